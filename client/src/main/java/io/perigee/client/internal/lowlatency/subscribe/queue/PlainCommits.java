package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.protocol.ErrorCode;

/**
 * Sends the offsets that a subscriber commits: changes from time to time, without waiting for the disk; and during a
 * flush all offsets that are not known to be stored.
 */
public final class PlainCommits implements OffsetCommits
{
    private final RequestProxy requests;
    private final GroupMembership membership;
    private final SubscriberTopics topics;
    private final BoundCalls<QueueSubscription> pending;
    private final long intervalNs;
    private boolean hasChanges;
    private boolean isUrgent;
    private boolean isFlushing;
    private boolean canStore;
    private long nextSendNs;
    private PerigeeException refusal;

    public PlainCommits(
        final Calls calls,
        final GroupMembership membership,
        final SubscriberTopics topics,
        final long intervalNs,
        final long nowNs)
    {
        this.requests = calls.requests();
        this.pending = calls.bind(this::onAnswer);
        this.membership = membership;
        this.topics = topics;
        this.intervalNs = intervalNs;
        this.nextSendNs = nowNs;
    }

    /** A slave stores no offsets: they are kept until the master has them. */
    @Override
    public void onSessionOpen(final boolean isMaster)
    {
        canStore = isMaster;
        hasChanges = true;
    }

    @Override
    public void commit(final QueueSubscription queue, final long queueOffset)
    {
        queue.commit().offset(queueOffset);
        hasChanges = true;
    }

    @Override
    public void commitStart(final QueueSubscription queue)
    {
        commit(queue, queue.position().nextOffset());
        isUrgent = true;
    }

    @Override
    public void flush()
    {
        isFlushing = true;
    }

    @Override
    public boolean isFlushing()
    {
        return isFlushing;
    }

    @Override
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

    @Override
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

    /** An offset past the end of a queue is the application's error: it is reported, and the session continues. */
    private void onAnswer(final QueueSubscription queue, final Answer answer)
    {
        final ErrorCode status = answer.status();
        if (ErrorCode.OK != status && ErrorCode.OFFSET_TOO_LARGE != status && ErrorCode.LIMIT_REACHED != status)
        {
            requests.session().end(status, "an offset was not committed");
        }
        else if (answer.isLatest() && ErrorCode.OK == status)
        {
            queue.commit().onAccepted();
        }
        else if (answer.isLatest())
        {
            final long queueOffset = queue.commit().onRefused();
            final String limit = answer.limit();
            refusal = QueuePosition.UNKNOWN == queueOffset ? refusal : new PerigeeException(
                status, "commit of offset " + queueOffset + " in " + queue + (limit.isEmpty() ? "" : ": " + limit));
        }
    }

    @Override
    public void throwRefusal()
    {
        final PerigeeException failure = refusal;
        refusal = null;
        if (null != failure)
        {
            throw failure;
        }
    }

    @Override
    public boolean sendLast(final QueueSubscription queue)
    {
        return queue.commit().isHeld() || !queue.commit().isDue(false) || send(queue);
    }

    private boolean send(final QueueSubscription queue)
    {
        // A crash may have taken back the messages, or another member may have moved the group, since the commit.
        final boolean isHeld = queue.commit().isHeld() || !queue.lease().isHeld();
        final int flags = (isFlushing && canStore ? RequestProxy.COMMIT_DURABLE : 0) |
            (null != queue.loss() && queue.loss().isWaiting() ? RequestProxy.COMMIT_AFTER_LOSS : 0);
        final boolean isSent = !isHeld && pending.add(queue, requests.offsetCommit(
            queue.topic().topicId(), queue.queueId(), membership.groupId(), queue.lease().generation(),
            queue.commit().offset(), queue.position().logId(), queue.resetEpoch(), flags));
        if (isSent)
        {
            queue.commit().onSent(isFlushing && canStore);
        }

        return isSent;
    }
}
