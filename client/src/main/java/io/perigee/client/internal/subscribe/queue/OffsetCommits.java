package io.perigee.client.internal.subscribe.queue;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Sends the offsets that a subscriber commits: changes from time to time, without waiting for the disk; and during a
 * flush all offsets that are not known to be stored.
 */
public final class OffsetCommits
{
    private final SubscriberProxy requests;
    private final GroupMembership membership;
    private final SubscriberTopics topics;
    private final Long2ObjectHashMap<QueueSubscription> pending = new Long2ObjectHashMap<>();
    private final long intervalNs;
    private boolean hasChanges;
    private boolean isUrgent;
    private boolean isFlushing;
    private boolean canStore;
    private long nextSendNs;
    private PerigeeException refusal;

    public OffsetCommits(
        final SubscriberProxy requests,
        final GroupMembership membership,
        final SubscriberTopics topics,
        final long intervalNs,
        final long nowNs)
    {
        this.requests = requests;
        this.membership = membership;
        this.topics = topics;
        this.intervalNs = intervalNs;
        this.nextSendNs = nowNs;
    }

    /** A slave stores no offsets: they are kept until the master has them. */
    public void onSessionOpen(final boolean isMaster)
    {
        pending.clear();
        canStore = isMaster;
        hasChanges = true;
    }

    public void commit(final QueueSubscription queue, final long queueOffset)
    {
        queue.commit().offset(queueOffset);
        hasChanges = true;
    }

    /** Commit where the group starts in a queue, without delay: the next member must not start elsewhere. */
    public void commitStart(final QueueSubscription queue)
    {
        commit(queue, queue.position().nextOffset());
        isUrgent = true;
    }

    /** Have all commits stored. */
    public void flush()
    {
        isFlushing = true;
    }

    public boolean isFlushing()
    {
        return isFlushing;
    }

    /** Whether the broker has stored all commits. */
    public boolean areStored()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (!queue.commit().isStored())
            {
                return false;
            }
        }

        return true;
    }

    public void poll(final long nowNs)
    {
        isFlushing = isFlushing && !areStored();
        if (!membership.isMember() || !isFlushing && (!hasChanges || !isUrgent && nowNs - nextSendNs < 0))
        {
            return;
        }

        hasChanges = false;
        isUrgent = false;
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.commit().isDue(isFlushing && canStore))
            {
                if (send(queue))
                {
                    nextSendNs = nowNs + intervalNs;
                }
                else
                {
                    hasChanges = true;
                }
            }
        }
    }

    public void onAccepted(final long requestSequence)
    {
        final QueueSubscription queue = pending.remove(requestSequence);
        if (null != queue)
        {
            queue.commit().onAccepted(requestSequence);
        }
    }

    /** The application has committed an offset past the end of a queue: report it and keep the session. */
    public void onRefused(final long requestSequence, final ErrorCode code, final String limit)
    {
        final QueueSubscription queue = pending.remove(requestSequence);
        final long queueOffset = null == queue ? QueuePosition.UNKNOWN : queue.commit().onRefused(requestSequence);
        if (QueuePosition.UNKNOWN != queueOffset)
        {
            refusal = new PerigeeException(
                code, "commit of offset " + queueOffset + " in " + queue + (limit.isEmpty() ? "" : ": " + limit));
        }
    }

    /** Report a refused commit, once. */
    public void throwRefusal()
    {
        final PerigeeException failure = refusal;
        refusal = null;
        if (null != failure)
        {
            throw failure;
        }
    }

    /**
     * Send the last commit of a queue that this member releases.
     *
     * @return false if there was no room for it.
     */
    public boolean sendLast(final QueueSubscription queue)
    {
        return queue.commit().isHeld() || !queue.commit().isDue(false) || send(queue);
    }

    private boolean send(final QueueSubscription queue)
    {
        // A crash may have taken back the messages, or another member may have moved the group, since the commit.
        final boolean isHeld = queue.commit().isHeld() || !queue.lease().isHeld() &&
            (membership.hasLeases() || QueueSubscription.State.GROUP_OFFSET_DUE == queue.state());
        final long sequence = isHeld ? 0 : requests.offsetCommit(membership, queue, isFlushing && canStore);
        if (sequence > 0)
        {
            queue.commit().onSent(sequence, isFlushing && canStore);
            pending.put(sequence, queue);
        }

        return sequence > 0;
    }
}
