package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.shared.Gap;

/**
 * Messages that a subscriber knew of and had not handled, and that the broker no longer has.
 *
 * @param gap         why they are gone; null if only the offset of the group shows the loss.
 * @param unreadCount their number.
 * @param queueOffset at which the queue waits; {@link Long#MAX_VALUE} until it does.
 * @param isStored    whether the offset of the group shows the loss, so that the next member waits too.
 */
public record QueueLoss(Gap gap, long unreadCount, long queueOffset, boolean isStored)
{
    /** Null if all messages were handled. */
    public static QueueLoss of(final Gap gap, final long unreadCount)
    {
        return unreadCount > 0 ? new QueueLoss(gap, unreadCount, Long.MAX_VALUE, false) : null;
    }

    QueueLoss at(final long waitOffset)
    {
        return new QueueLoss(gap, unreadCount, waitOffset, isStored);
    }

    boolean isWaiting()
    {
        return Long.MAX_VALUE != queueOffset;
    }

    /** The broker has reported whether the offset of the group shows a loss. */
    public static void onReport(final QueueSubscription queue, final boolean isStored)
    {
        final QueueLoss known = queue.loss();
        if (null != known && null != known.gap)
        {
            queue.loss(new QueueLoss(known.gap, known.unreadCount, known.queueOffset, isStored));
        }
        else
        {
            queue.loss(isStored ? new QueueLoss(null, 0, Long.MAX_VALUE, true) : null);
        }
    }
}
