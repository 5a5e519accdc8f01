package io.perigee.client.subscribe;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.GroupAssignment;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.session.BrokerSession;
import io.perigee.client.session.Connection;
import io.perigee.client.session.ConnectionHandler;
import io.perigee.client.session.Deadline;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.CLOSE_TIMEOUT;
import static io.perigee.client.ClientContext.COMMIT_INTERVAL;
import static io.perigee.client.ClientContext.ROUTE_INTERVAL;
import static io.perigee.client.session.Connection.ANY_REPLICA;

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
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final TopicReplyDecoder topicReplyDecoder = new TopicReplyDecoder();
    private final GroupReplyDecoder groupReplyDecoder = new GroupReplyDecoder();
    private final GroupMembersDecoder groupMembersDecoder = new GroupMembersDecoder();
    private final LeaseReplyDecoder leaseReplyDecoder = new LeaseReplyDecoder();
    private final OffsetReplyDecoder offsetReplyDecoder = new OffsetReplyDecoder();
    private final MessageQueryReplyDecoder queryReplyDecoder = new MessageQueryReplyDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();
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
        this.setup = new SubscriptionSetup(connection, requests, subscription, topics, membership, commits,
            context.get(ROUTE_INTERVAL));
        this.sentBack = new SentBackMessages(requests, membership, subscription.listener());
        this.delivery = new DeliverySession(context, subscription, membership, commits);
        this.leases = new QueueLeases(connection, requests, membership, topics, subscription.listener(), setup, commits,
            delivery.pulls());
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
        return ErrorCode.OK == connection.fault() ? leases.fault() : connection.fault();
    }

    @Override
    public ErrorCode lastSessionEnd()
    {
        return connection.lastSessionEnd();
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
        if (isPolling)
        {
            throw new IllegalStateException("a message handler must not close its subscriber");
        }
        if (!isClosed)
        {
            delivery.dropMessages();
            try
            {
                awaitCommits(new Deadline(context, context.get(CLOSE_TIMEOUT)));
            }
            finally
            {
                isClosed = true;
                connection.close();
                endDelivery();
            }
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
        switch (templateId)
        {
            case TopicReplyDecoder.TEMPLATE_ID ->
                setup.onTopicReply(topicReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case GroupReplyDecoder.TEMPLATE_ID ->
            {
                groupReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                if (!leases.onPollReply(groupReplyDecoder))
                {
                    setup.onGroupReply(groupReplyDecoder);
                }
            }
            case GroupMembersDecoder.TEMPLATE_ID ->
                leases.onMembers(groupMembersDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case LeaseReplyDecoder.TEMPLATE_ID ->
                leases.onReply(leaseReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case OffsetReplyDecoder.TEMPLATE_ID ->
                onOffsetReply(offsetReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case MessageQueryReplyDecoder.TEMPLATE_ID ->
                onQueryReply(queryReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case ErrorReplyDecoder.TEMPLATE_ID ->
                onErrorReply(errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            default -> session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }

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
        delivery.rethrowFailure();

        return delivered;
    }

    private void pollRequests(final long nowNs)
    {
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
        isConnected = false;
    }

    private void onOffsetReply(final OffsetReplyDecoder reply)
    {
        final long sequence = reply.requestSequence();
        final ErrorCode status = ErrorCode.of(reply.status());
        if (setup.onOffset(sequence, status, reply.queueOffset(), reply.resetEpoch()))
        {
            delivery.pulls().resume();
        }
        else if (!sentBack.onReply(sequence, status))
        {
            switch (status)
            {
                case OK -> commits.onAccepted(sequence);
                case OFFSET_TOO_LARGE, LIMIT_REACHED -> commits.onRefused(sequence, status);
                default -> session.end(status, "an offset was not committed");
            }
        }
    }

    private void onQueryReply(final MessageQueryReplyDecoder reply)
    {
        final ErrorCode status = ErrorCode.of(reply.status());
        final MessageQueryReplyDecoder.MessagesDecoder messages = reply.messages();
        setup.onOffset(reply.requestSequence(), status, messages.hasNext() ? messages.next().queueOffset() : 0, 0);
        delivery.pulls().resume();
    }

    private void onErrorReply(final ErrorReplyDecoder reply)
    {
        final ErrorCode code = ErrorCode.of(reply.status());
        if (setup.isDone())
        {
            session.end(code, reply.explanation());
        }
        else
        {
            setup.onError(reply.correlationId(), code, reply.explanation());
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
