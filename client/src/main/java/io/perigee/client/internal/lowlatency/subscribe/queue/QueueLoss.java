package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.shared.Gap;

/**
 * Messages that a subscriber knew of and had not handled, and that the broker no longer has.
 *
 * @param gap         why they are gone.
 * @param unreadCount their number.
 * @param queueOffset at which the queue waits; {@link Long#MAX_VALUE} until it does.
 */
public record QueueLoss(Gap gap, long unreadCount, long queueOffset)
{
    /** Null if all messages were handled. */
    public static QueueLoss of(final Gap gap, final long unreadCount)
    {
        return unreadCount > 0 ? new QueueLoss(gap, unreadCount, Long.MAX_VALUE) : null;
    }

    QueueLoss at(final long waitOffset)
    {
        return new QueueLoss(gap, unreadCount, waitOffset);
    }
}
