package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.DirectReadState;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.subscribe.delivery.QueueStream;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.WatchedKeys;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;

import static io.perigee.client.ClientContext.CLOSE_TIMEOUT;

/**
 * The application's side of a subscriber at one broker: checks its calls, finds the queues that they name, and waits
 * where they block. In a poll, its {@link SubscriberSessions} take these steps in the caller's thread:
 * <ol>
 * <li>Serve the request lane if it is due: connect, set up the session, renew and move leases, and send commits.</li>
 * <li>Let the {@link QueueStream} hand out messages, and send the pulls and credits that are due.</li>
 * <li>Report a new connection to the listener, and once a second the progress to the broker.</li>
 * <li>Throw the exception of the handler, if it has thrown one.</li>
 * </ol>
 */
public final class QueueSubscriber extends PolledSubscriber
{
    private final Subscription subscription;
    private final SubscriberSessions sessions;
    private final GroupMembership membership;
    private final OffsetCommits commits;
    private final QueueStream delivery;

    public QueueSubscriber(final ClientContext context, final Subscription subscription)
    {
        this(context, subscription, new SubscriberSessions(context, subscription, null));
    }

    /** The subscriber of a processor, which restores bodies itself: one that cannot be restored is a failed input. */
    public QueueSubscriber(final ClientContext context, final Subscription subscription, final StepCommitsFactory steps)
    {
        this(context, subscription.copy().decompress(false), new SubscriberSessions(context, subscription, steps));
    }

    private QueueSubscriber(
        final ClientContext context, final Subscription subscription, final SubscriberSessions sessions)
    {
        super(context, subscription, sessions);
        this.subscription = subscription;
        this.sessions = sessions;
        this.membership = sessions.membership;
        this.commits = sessions.commits;
        this.delivery = sessions.delivery;
    }

    public OffsetCommits commits()
    {
        return commits;
    }

    @Override
    public boolean isSnapshotComplete()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.awaitsSnapshot())
            {
                return false;
            }
        }
        return isConnected();
    }

    @Override
    public boolean isAtEnd()
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (!isAtEnd(queue))
            {
                return false;
            }
        }
        for (final TopicSubscription topic : topics.topics())
        {
            if (!topic.isDescribed() && !topic.isOptional())
            {
                return false;
            }
        }

        return subscription.period().hasEnd() && isConnected() && sessions.knowsAllQueues();
    }

    @Override
    public boolean isAtEnd(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return subscription.period().hasEnd() && isConnected() && (null == queue || isAtEnd(queue));
    }

    @Override
    public void watch(final String topic, final String... patterns)
    {
        final long outer = guard.enter();
        try
        {
            changeableKeys(topic).watch(patterns);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public void unwatch(final String topic, final String... patterns)
    {
        final long outer = guard.enter();
        try
        {
            changeableKeys(topic).unwatch(patterns);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public boolean isWatching(final String topic, final String pattern)
    {
        final TopicSubscription known = topics.topic(topic);
        return isConnected() && null != known && null != known.keys() && known.keys().isWatching(pattern);
    }

    @Override
    public boolean hasLease()
    {
        return membership.isLeaseValid(context.nanoClock().nanoTime());
    }

    @Override
    public PerigeeException refusal(final String topic)
    {
        if (connection.hasAccessFault())
        {
            return new PerigeeException(connection.fault(), connection.explanation());
        }
        final TopicSubscription known = topics.topic(topic);
        return null == known || !known.isDenied() ?
            null : new PerigeeException(ErrorCode.ACCESS_DENIED, sessions.refusals.denial(known));
    }

    @Override
    public DirectReadState directReadState()
    {
        return delivery.direct().state();
    }

    @Override
    public long directMessages()
    {
        return delivery.direct().messageCount();
    }

    @Override
    public boolean commit(final int queueId, final long nextOffset)
    {
        return commit(topics.topics()[0].queue(queueId), nextOffset);
    }

    @Override
    public boolean commit(final int topicId, final int queueId, final long nextOffset)
    {
        return commit(queue(topicId, queueId), nextOffset);
    }

    @Override
    public void flushCommits()
    {
        commits.flush();
        connection.skipPause();
    }

    @Override
    public boolean areCommitsStored()
    {
        return commits.areStored();
    }

    @Override
    public boolean seek(final int topicId, final int queueId, final Position position)
    {
        final long outer = guard.enter();
        try
        {
            final QueueSubscription queue = queue(topicId, queueId);
            if (null == queue || isClosed() || position.queueOffset() < 0)
            {
                return false;
            }

            delivery.pulls().seek(queue, position);
            return true;
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public Position position(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? null : queue.positionToStore();
    }

    @Override
    public boolean sendBack(
        final int topicId, final int queueId, final long position, final int delayLevel, final int maxReconsumeCount)
    {
        final long outer = guard.enter();
        try
        {
            final QueueSubscription queue = queue(topicId, queueId);
            return null != queue && sessions.sentBack.send(queue, position, delayLevel, maxReconsumeCount);
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public void returnCredit(final int topicId, final int queueId, final int recordLengthBytes)
    {
        final long outer = guard.enter();
        try
        {
            final TopicSubscription topic = topics.topic(topicId);
            final QueueSubscription queue = null == topic ? null : topic.knownQueue(queueId);
            if (null != queue && subscription.returnsCredit())
            {
                queue.pull().onReturned(recordLengthBytes);
                delivery.pulls().giveCredit(queue);
            }
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public Runnable deferHandled(final long position)
    {
        return delivery.session().tracer().defer(position);
    }

    @Override
    public boolean awaitCommits(final Duration timeout)
    {
        return awaitCommits(new Deadline(context, timeout));
    }

    @Override
    public boolean leaveGroup()
    {
        return guard.run(sessions::leaveGroup);
    }

    @Override
    public void close()
    {
        checkNotPolling();
        if (!isClosed)
        {
            delivery.dropMessages();
            // An interrupt would end each wait for the broker at once.
            final boolean isInterrupted = Thread.interrupted();
            try
            {
                // A further poll would throw the same exception again.
                if (!sessions.isStopped())
                {
                    awaitCommits(new Deadline(context, context.get(CLOSE_TIMEOUT)));
                }
            }
            finally
            {
                closeNow();
                if (isInterrupted)
                {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    @Override
    public boolean tryRelease()
    {
        return guard.run(sessions::tryRelease);
    }

    @Override
    public void closeKeepingLeases()
    {
        // A session that has ended sends no CloseSession.
        connection.session().end(ErrorCode.SHUTTING_DOWN, "");
        closeNow();
    }

    private static boolean isAtEnd(final QueueSubscription queue)
    {
        return QueueSubscription.State.NOT_OWNED == queue.state() ? !queue.lease().isAssigned() : queue.isAtEnd();
    }

    private WatchedKeys changeableKeys(final String topic)
    {
        if (isClosed())
        {
            throw new IllegalStateException("the subscriber is closed");
        }
        final TopicSubscription known = topics.topic(topic);
        if (null == known || null == known.keys())
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID,
                "topic '" + topic + "' has no watch list: subscribe to it with keys(), which may be empty");
        }
        if (subscription.hasGroup())
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID,
                "the members of a group share a fixed watch list: subscribe without a group to change it");
        }
        return known.keys();
    }

    private boolean awaitCommits(final Deadline deadline)
    {
        flushCommits();
        while (!commits.areStored() && !isClosed && !deadline.isOver())
        {
            poll(NO_HANDLER, 0);
            deadline.idle(0);
        }

        return commits.areStored();
    }

    private boolean commit(final QueueSubscription queue, final long nextOffset)
    {
        final long outer = guard.enter();
        try
        {
            if (null == queue || isClosed() || !subscription.hasGroup() || nextOffset < 0 ||
                !membership.mayCommit(queue.lease()))
            {
                return false;
            }

            commits.commit(queue, nextOffset);
            return true;
        }
        finally
        {
            guard.leave(outer);
        }
    }
}
