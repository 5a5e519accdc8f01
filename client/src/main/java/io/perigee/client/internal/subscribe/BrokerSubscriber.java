package io.perigee.client.internal.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.DirectReadState;
import io.perigee.client.GroupAssignment;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.ConnectionHandler;
import io.perigee.client.internal.session.Deadline;
import io.perigee.client.internal.subscribe.delivery.DeliverySession;
import io.perigee.client.internal.subscribe.queue.GroupMembership;
import io.perigee.client.internal.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.subscribe.queue.QueuePosition;
import io.perigee.client.internal.subscribe.queue.QueueRefusals;
import io.perigee.client.internal.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.subscribe.queue.TopicSubscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.CLOSE_TIMEOUT;
import static io.perigee.client.ClientContext.COMMIT_INTERVAL;
import static io.perigee.client.ClientContext.ROUTE_INTERVAL;
import static io.perigee.client.internal.session.Connection.ANY_REPLICA;

/**
 * Subscribes at one broker, in two sessions that start and end together: one for requests and commits, one for
 * messages. After a failure the next ones go on after the last message that was handed out.
 */
public final class BrokerSubscriber implements Subscriber, ConnectionHandler
{
    private static final MessageHandler NO_HANDLER = (message) -> {};
    private static final int FRAME_LIMIT = 64;
    /** While messages flow, the request lane has nothing urgent, and is kept off the hot path. */
    private static final long REQUEST_POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private final ClientContext context;
    private final Subscription subscription;
    private final SubscriberTopics topics;
    private final GroupMembership membership;
    private final Connection connection;
    private final BrokerSession session;
    private final SubscriptionSetup setup;
    private final OffsetCommits commits;
    private final DeliverySession delivery;
    private final QueueLeases leases;
    private final SentBackMessages sentBack;
    private final SubscriberStarts starts;
    private final QueueRefusals refusals;
    private final ReplyAdapter replies;
    private long nextRequestPollNs;
    private boolean isConnected;
    private boolean isPolling;
    private boolean isClosed;

    public BrokerSubscriber(final ClientContext context, final Subscription subscription)
    {
        this.context = context;
        this.subscription = subscription;
        this.topics = new SubscriberTopics(subscription.topics());
        this.connection = new Connection(context, topics.topics()[0].name(), subscription.broker(), ANY_REPLICA, this);
        this.session = connection.session();
        this.nextRequestPollNs = context.nanoClock().nanoTime();
        final SubscriberProxy requests = new SubscriberProxy(session);
        this.membership = new GroupMembership(null != subscription.assignment() ? subscription.assignment() :
            new GroupAssignment("one broker", subscription, GroupAssignment::averagely, context.random()));
        this.commits =
            new OffsetCommits(requests, membership, topics, context.get(COMMIT_INTERVAL), nextRequestPollNs);
        this.refusals = new QueueRefusals(topics, subscription.listener());
        this.delivery = new DeliverySession(context, subscription, topics, membership, commits, refusals);
        this.starts = new SubscriberStarts(context, connection, requests, subscription, topics, membership);
        final QueueLocator locator = new QueueLocator(
            session, requests, subscription.listener(), topics, membership, commits, refusals, delivery.pulls());
        this.setup = new SubscriptionSetup(connection, requests, subscription, topics, membership, starts, locator,
            context.get(ROUTE_INTERVAL));
        this.sentBack = new SentBackMessages(requests, membership, subscription.listener());
        this.leases = new QueueLeases(connection, requests, membership, topics, subscription.listener(), setup, commits,
            delivery.pulls());
        this.replies = new ReplyAdapter(session, setup, leases, commits, sentBack);
    }

    @Override
    public int poll(final MessageHandler handler, final int limit)
    {
        if (isPolling)
        {
            throw new IllegalStateException("a message handler must not poll its subscriber");
        }

        isPolling = true;
        try
        {
            return isClosed ? 0 : poll(context.nanoClock().nanoTime(), handler, limit);
        }
        finally
        {
            isPolling = false;
        }
    }

    @Override
    public boolean isConnected()
    {
        return isConnected;
    }

    @Override
    public boolean hasLease()
    {
        return membership.isLeaseValid(context.nanoClock().nanoTime());
    }

    @Override
    public boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public ErrorCode fault()
    {
        return isConnected && ErrorCode.OK == connection.fault() ? refusals.fault() : connection.fault();
    }

    @Override
    public String faultDetail()
    {
        return isConnected && ErrorCode.OK == connection.fault() ? refusals.faultDetail() : connection.explanation();
    }

    @Override
    public ErrorCode lastSessionEnd()
    {
        return connection.lastSessionEnd();
    }

    @Override
    public DirectReadState directReadState()
    {
        return null == delivery.direct() ? DirectReadState.OFF : delivery.direct().state();
    }

    @Override
    public long directMessages()
    {
        return null == delivery.direct() ? 0 : delivery.direct().messageCount();
    }

    @Override
    public BrokerInfo broker()
    {
        return connection.broker();
    }

    @Override
    public int topicId(final String topic)
    {
        final TopicSubscription known = topics.topic(topic);
        return null == known ? 0 : known.topicId();
    }

    @Override
    public String topic(final int topicId)
    {
        final TopicSubscription known = topics.topic(topicId);
        return null == known ? null : known.name();
    }

    @Override
    public int queueCount(final String topic)
    {
        final TopicSubscription known = topics.topic(topic);
        return null == known ? 0 : known.queueCount();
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
        final QueueSubscription queue = queue(topicId, queueId);
        if (null == queue || isClosed || position.queueOffset() < 0)
        {
            return false;
        }

        delivery.pulls().seek(queue, position);
        return true;
    }

    @Override
    public Position position(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? null : queue.position().toStore();
    }

    @Override
    public boolean sendBack(
        final int topicId, final int queueId, final long position, final int delayLevel, final int maxReconsumeCount)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null != queue && sentBack.send(queue, position, delayLevel, maxReconsumeCount);
    }

    @Override
    public void returnCredit(final int topicId, final int queueId, final int recordLengthBytes)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        if (null != queue && subscription.returnsCredit())
        {
            queue.pull().onReturned(recordLengthBytes);
            delivery.pulls().giveCredit(queue);
        }
    }

    @Override
    public Runnable deferHandled(final long position)
    {
        return delivery.session().tracer().defer(position);
    }

    @Override
    public long nextOffset(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? QueuePosition.UNKNOWN : queue.position().nextOffset();
    }

    @Override
    public long missedMessages(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? 0 : queue.missedMessages();
    }

    @Override
    public long maxOffset(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? QueuePosition.UNKNOWN : queue.maxOffset();
    }

    @Override
    public long minOffset(final int topicId, final int queueId)
    {
        final QueueSubscription queue = queue(topicId, queueId);
        return null == queue ? QueuePosition.UNKNOWN : queue.minOffset();
    }

    @Override
    public void awaitConnected(final Duration timeout)
    {
        if (isClosed)
        {
            throw new IllegalStateException("the subscriber is closed");
        }
        final Deadline deadline = new Deadline(context, timeout);
        connection.clearFault();
        while (!isConnected)
        {
            poll(NO_HANDLER, 0);
            if (!isConnected)
            {
                deadline.check(connection.fault(), connection.explanation());
                deadline.idle(0);
            }
        }
    }

    @Override
    public boolean awaitCommits(final Duration timeout)
    {
        return awaitCommits(new Deadline(context, timeout));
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
                awaitCommits(new Deadline(context, context.get(CLOSE_TIMEOUT)));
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
    public void closeNow()
    {
        checkNotPolling();
        if (!isClosed)
        {
            isClosed = true;
            connection.close();
            endDelivery();
        }
    }

    @Override
    public void onSessionOpen()
    {
        explainSessionEnd(session);
        setup.onSessionOpen(context.nanoClock().nanoTime());
        commits.onSessionOpen(connection.broker().isMaster());
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        endDelivery();
        subscription.listener().onDisconnected(code, explanation);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        replies.onFrame(templateId, buffer, offset);
        return FrameAction.CONTINUE;
    }

    private int poll(final long nowNs, final MessageHandler handler, final int limit)
    {
        if (!isConnected || commits.isFlushing() || nowNs - nextRequestPollNs >= 0)
        {
            nextRequestPollNs = nowNs + REQUEST_POLL_INTERVAL_NS;
            pollRequests(nowNs);
        }
        if (delivery.session().isIdle())
        {
            return 0;
        }

        final int delivered = delivery.poll(nowNs, handler, membership.isLeaseValid(nowNs) ? limit : 0);
        if (isConnected != (setup.isDone() && delivery.isPulling() && leases.isSettled()))
        {
            onPullingChanged();
        }
        if (delivery.session().isIdle())
        {
            session.end(delivery.session().endCode(), delivery.session().endExplanation());
        }
        delivery.invoker().rethrowFailure();
        if (limit > 0)
        {
            refusals.throwBlockage();
        }

        return delivered;
    }

    private void pollRequests(final long nowNs)
    {
        starts.pollApplication();
        if (refusals.poll(nowNs))
        {
            // The topic of a refused queue may have changed.
            setup.checkSoon();
            setup.locator().resume();
            delivery.pulls().resume();
        }
        connection.poll(nowNs, FRAME_LIMIT);
        commits.throwRefusal();
        if (session.isOpen())
        {
            final boolean wasDone = setup.isDone();
            setup.poll(nowNs, delivery.session().isOpen());
            if (delivery.session().isIdle() && (setup.isJoining() || setup.isDone()))
            {
                delivery.connect(connection.broker(), nowNs);
            }
            if (!wasDone && setup.isDone())
            {
                delivery.pulls().start(topics.queues());
                leases.onJoined(nowNs);
            }
            if (setup.isDone())
            {
                leases.poll(nowNs);
            }
            commits.poll(nowNs);
        }
    }

    private void onPullingChanged()
    {
        isConnected = !isConnected;
        if (isConnected)
        {
            leases.acquireAll();
            explainSessionEnd(delivery.session());
            connection.clearFailures();
            subscription.listener().onConnected();
        }
    }

    private void explainSessionEnd(final BrokerSession opened)
    {
        if (connection.explainSessionEnd(opened))
        {
            subscription.listener().onSessionEndExplained(connection.lastSessionEnd());
        }
    }

    private void endDelivery()
    {
        delivery.close();
        membership.onSessionEnded();
        leases.onSessionEnded();
        sentBack.onSessionEnded();
        refusals.onSessionEnded();
        isConnected = false;
    }

    private void checkNotPolling()
    {
        if (isPolling)
        {
            throw new IllegalStateException("a message handler must not close its subscriber");
        }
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
        if (null == queue || isClosed || !subscription.hasGroup() || nextOffset < 0 ||
            !membership.mayCommit(queue.lease()))
        {
            return false;
        }

        commits.commit(queue, nextOffset);
        return true;
    }

    private QueueSubscription queue(final int topicId, final int queueId)
    {
        final TopicSubscription topic = topics.topic(topicId);
        return null == topic ? null : topic.queue(queueId);
    }
}
