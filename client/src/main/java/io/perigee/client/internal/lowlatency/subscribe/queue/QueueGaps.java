package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.shared.Gap;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;

import java.util.Set;

/**
 * Decides whether a queue continues after messages that it cannot deliver, and otherwise makes it wait.
 * <ul>
 * <li>At damage, and after retention, the queue stays before the missing messages. It is pulled again each second, so
 * it continues after a repair. A restarted reader meets the same gap.</li>
 * <li>After a loss or a deletion the broker has no trace of the messages, so only a reader that knew of them starts
 * to wait. Its queue has moved, and is not pulled until a seek or a reset. A member stores the wait with the offset of
 * its group, so later members wait too.</li>
 * </ul>
 */
public final class QueueGaps
{
    private final Set<Gap> skipped;
    private final QueueRefusals refusals;
    private final Namespace namespace;
    private final String group;

    public QueueGaps(
        final Set<Gap> skipped, final QueueRefusals refusals, final Namespace namespace, final String group)
    {
        this.skipped = skipped;
        this.refusals = refusals;
        this.namespace = namespace;
        this.group = namespace.qualify(group);
    }

    /** The name of the group at the broker; empty for none. */
    public String group()
    {
        return group;
    }

    /** Last values continue with a new snapshot, which has the effect of the missing messages. */
    public boolean skips(final QueueSubscription queue, final Gap gap)
    {
        return skipped.contains(gap) || queue.readsLastValues() ||
            skipped.contains(Gap.LAST_VALUES) && queue.topic().readsLastValues();
    }

    public void waitAtDamage(final QueueSubscription queue, final long position, final String file)
    {
        refuse(queue, ErrorCode.WAITS_AT_DAMAGE, "offset " + queue.position().nextOffset() +
            " is damaged at position " + position + " in " + file + " of the broker; restore that file, or ");
    }

    public void waitAtGap(final QueueSubscription queue, final long firstOffset)
    {
        refuse(queue, ErrorCode.WAITS_AT_GAP,
            "the offsets " + queue.position().nextOffset() + " to " + (firstOffset - 1) + " are gone; ");
    }

    /** Returns false, and forgets the loss, if the queue may continue. */
    public boolean waitsAfterLoss(final QueueSubscription queue)
    {
        final QueueLoss loss = queue.loss();
        if (null == loss ||
            (null == loss.gap() ? skips(queue, Gap.LOSS) && skips(queue, Gap.DELETION) : skips(queue, loss.gap())))
        {
            queue.loss(null);
            return false;
        }

        queue.loss(loss.at(queue.position().nextOffset()));
        refuse(queue, ErrorCode.WAITS_AFTER_LOSS, null == loss.gap() ? "an earlier member knew of them; " :
            "at least " + loss.unreadCount() + " were unread when " +
            (Gap.DELETION == loss.gap() ? "the topic was deleted; " : "the log was shortened or replaced; "));
        return true;
    }

    private void refuse(final QueueSubscription queue, final ErrorCode reason, final String cause)
    {
        refusals.refuse(queue, reason, cause + new WaitingQueue(group, namespace.qualify(queue.topic().name()),
            queue.queueId(), queue.position().nextOffset(), reason).fix());
    }
}
