package io.perigee.client.internal.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.GroupAssignment;
import io.perigee.client.MessageHandler;
import io.perigee.client.ProcessorListener;
import io.perigee.client.Subscription;
import io.perigee.client.internal.session.Calls;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.ConnectionHandler;
import io.perigee.client.internal.subscribe.delivery.DeliverySession;
import io.perigee.client.internal.subscribe.delivery.Pulls;
import io.perigee.client.internal.subscribe.queue.GroupMembership;
import io.perigee.client.internal.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.subscribe.queue.PlainCommits;
import io.perigee.client.internal.subscribe.queue.QueueRefusals;
import io.perigee.client.internal.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.subscribe.queue.SubscriberTopics;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.thread.CompileBoundary;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;

import static io.perigee.client.ClientContext.COMMIT_INTERVAL;
import static io.perigee.client.ClientContext.ROUTE_INTERVAL;
import static io.perigee.client.internal.session.Connection.ANY_REPLICA;

/**
 * The two sessions of a subscriber, which start and end together: one for requests and commits, one for messages. After
 * a failure the next ones go on after the last message that was handed out.
 */
final class SubscriberSessions implements ConnectionHandler
{
    private static final int FRAME_LIMIT = 64;
    /** A poll of a group member hands out messages for this part of the session timeout. */
    private static final int POLLS_PER_TIMEOUT = 16;
    /** While messages flow, the request lane has nothing urgent, and is kept off the hot path. */
    private static final long REQUEST_POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(500);

    final SubscriberTopics topics;
    final GroupMembership membership;
    final Connection connection;
    final OffsetCommits commits;
    final DeliverySession delivery;
    final SentBackMessages sentBack;
    final QueueRefusals refusals;

    private final ClientContext context;
    private final Subscription subscription;
    private final BrokerSession session;
    private final SubscriptionSetup setup;
    private final QueueLeases leases;
    private final SubscriberStarts starts;
    /** Whether the application's code runs within the polls of a group member. The classic API only copies there. */
    private final boolean isPaced;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final GroupMembersDecoder membersDecoder = new GroupMembersDecoder();
    /** The arguments of the last poll. */
    private MessageHandler handler;
    private int limit;
    private long requestPollNs;
    private boolean isConnected;

    /** @param steps null unless the offsets are stored in steps, which only a master can do. */
    SubscriberSessions(final ClientContext context, final Subscription subscription, final ProcessorListener steps)
    {
        this.context = context;
        this.subscription = subscription;
        this.topics = new SubscriberTopics(subscription.topics());
        this.connection = new Connection(context, topics.topics()[0].name(), subscription.broker(),
            null == steps ? ANY_REPLICA : Connection.MASTER, this);
        this.session = connection.session();
        this.requestPollNs = context.nanoClock().nanoTime();
        final SubscriberProxy requests = new SubscriberProxy(session, connection.namespace());
        this.membership = new GroupMembership(null != subscription.assignment() ? subscription.assignment() :
            new GroupAssignment("one broker", subscription, GroupAssignment::averagely, context.random()));
        final Calls calls = connection.calls();
        this.commits = null != steps ? new StepCommits(context, connection, membership, topics, this::pulls, steps) :
            new PlainCommits(calls, membership, topics, context.get(COMMIT_INTERVAL), requestPollNs);
        this.refusals = new QueueRefusals(topics, subscription.listener(), connection.namespace());
        this.delivery = new DeliverySession(context, subscription, topics, membership, commits, refusals);
        this.isPaced = subscription.hasGroup() && !subscription.returnsCredit();
        if (isPaced)
        {
            delivery.invoker().pace(context.nanoClock(), null != steps);
        }
        this.starts = new SubscriberStarts(context, connection, requests, subscription, topics, membership, commits);
        final QueueLocator locator = new QueueLocator(
            session, calls, subscription.listener(), topics, membership, commits, refusals, delivery.pulls());
        this.setup = new SubscriptionSetup(connection, requests, subscription, topics, membership, starts, locator,
            context.get(ROUTE_INTERVAL));
        this.sentBack = new SentBackMessages(calls, membership, subscription.listener());
        this.leases = new QueueLeases(connection, requests, membership, topics, subscription.listener(), setup, commits,
            delivery.pulls());
    }

    /** Returns the number of messages that were handed out. */
    int poll(final MessageHandler messageHandler, final int messageLimit)
    {
        handler = messageHandler;
        limit = messageLimit;

        return CompileBoundary.call(SubscriberSessions::pollSessions, this);
    }

    private int pollSessions()
    {
        final long nowNs = context.nanoClock().nanoTime();
        if (!isConnected || commits.isFlushing() || nowNs - requestPollNs >= REQUEST_POLL_INTERVAL_NS)
        {
            requestPollNs = nowNs;
            CompileBoundary.run(SubscriberSessions::pollRequests, this);
        }
        else if (commits.awaitsAnswers())
        {
            connection.poll(nowNs, FRAME_LIMIT);
        }
        if (delivery.session().isIdle())
        {
            return 0;
        }

        delivery.invoker().deadlineNs(nowNs + session.handshake().timeoutNs() / POLLS_PER_TIMEOUT);
        final int delivered = delivery.poll(nowNs, handler, membership.isLeaseValid(nowNs) ? limit : 0);
        if (isPaced && (delivered > 0 || delivery.invoker().hasFailed()))
        {
            onHandled(nowNs);
        }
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

    /** Whether both sessions are open, and each queue is read or refused. */
    boolean isConnected()
    {
        return isConnected;
    }

    boolean leaveGroup()
    {
        return isConnected && (leases.hasLeft() || leases.leave());
    }

    boolean tryRelease()
    {
        leases.releaseAll();
        return leases.areRequestsAnswered();
    }

    void close()
    {
        connection.close();
        endDelivery();
        commits.onSessionEnded(ErrorCode.SHUTTING_DOWN);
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
        commits.onSessionEnded(code);
        subscription.listener().onDisconnected(code, explanation);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (GroupMembersDecoder.TEMPLATE_ID != templateId)
        {
            return commits.onFrame(templateId, buffer, offset) ?
                FrameAction.CONTINUE : connection.calls().onFrame(templateId, buffer, offset);
        }
        leases.onMembers(membersDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        return FrameAction.CONTINUE;
    }

    private Pulls pulls()
    {
        return delivery.pulls();
    }

    private void onHandled(final long startNs)
    {
        final long nowNs = context.nanoClock().nanoTime();
        final boolean mayBeExpired = nowNs - startNs >= session.handshake().timeoutNs() / 4 * 3;
        if (mayBeExpired)
        {
            membership.onSlowPoll(nowNs - startNs, nowNs);
        }
        commits.onHandled(nowNs - startNs, mayBeExpired);
    }

    private void pollRequests()
    {
        final long nowNs = requestPollNs;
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
        if (session.isOpen() && leases.hasLeft())
        {
            leases.releaseAll();
        }
        else if (session.isOpen())
        {
            final boolean wasDone = setup.isDone();
            setup.poll(nowNs, delivery.isReady());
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
}
