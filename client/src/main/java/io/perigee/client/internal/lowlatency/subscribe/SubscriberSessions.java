package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.GapPolicy;
import io.perigee.client.GroupAssignment;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.subscribe.delivery.Pulls;
import io.perigee.client.internal.lowlatency.subscribe.delivery.QueueStream;
import io.perigee.client.internal.lowlatency.subscribe.queue.GroupMembership;
import io.perigee.client.internal.lowlatency.subscribe.queue.OffsetCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.PlainCommits;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueGaps;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueRefusals;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.client.internal.shared.Gap;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;

import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.client.ClientContext.COMMIT_INTERVAL;
import static io.perigee.client.ClientContext.ROUTE_INTERVAL;
import static io.perigee.client.internal.lowlatency.session.Connection.ANY_REPLICA;

/** The start of a subscriber that reads by queue, and its group: setup, leases and commits. */
final class SubscriberSessions extends SessionPair
{
    /** A poll of a group member hands out messages for this part of the session timeout. */
    private static final int POLLS_PER_TIMEOUT = 16;

    final GroupMembership membership;
    final OffsetCommits commits;
    final QueueStream delivery;
    final SentBackMessages sentBack;
    final QueueRefusals refusals;

    private final SubscriptionSetup setup;
    private final MemberLeases leases;
    private final SubscriberStarts starts;
    private final MissedStarts missed;
    private final BoundCalls<QueueSubscription> endQueries;
    /** Whether the application's code runs within the polls of a group member. The classic API only copies there. */
    private final boolean isPaced;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final GroupMembersDecoder membersDecoder = new GroupMembersDecoder();

    /** @param steps null unless the offsets are stored in steps. */
    SubscriberSessions(final ClientContext context, final Subscription subscription, final StepCommitsFactory steps)
    {
        super(context, subscription, null == steps ? ANY_REPLICA : Connection.MASTER);
        final SubscriberProxy requests = new SubscriberProxy(session, connection.namespace());
        this.membership = new GroupMembership(null != subscription.assignment() ? subscription.assignment() :
            new GroupAssignment("one broker", subscription, GroupAssignment::averagely, context.random()));
        final Calls calls = connection.calls();
        this.endQueries =
            calls.bind((queue, answer) -> queue.queriedEnd(ErrorCode.OK == answer.status() ? answer.queueOffset() : 0));
        this.commits = null != steps ? steps.create(connection, membership, topics, this::pulls) :
            new PlainCommits(calls, membership, topics, context.get(COMMIT_INTERVAL), requestPollNs);
        this.refusals = new QueueRefusals(topics, subscription.listener(), connection.namespace());
        final QueueGaps gaps = new QueueGaps(skippedGaps(context, subscription, null != steps),
            refusals, connection.namespace(), subscription.group());
        this.delivery = new QueueStream(context, subscription, topics, membership, commits, refusals, gaps);
        this.isPaced = subscription.hasGroup() && !subscription.returnsCredit();
        if (isPaced)
        {
            delivery.invoker().pace(clock, null != steps);
        }
        this.starts = new SubscriberStarts(context, connection, requests, subscription, topics, membership, commits);
        this.missed = new MissedStarts(context, connection, requests, subscription);
        final QueueLocator locator = new QueueLocator(this, subscription, starts, missed, gaps);
        this.setup = new SubscriptionSetup(this, requests, subscription, starts, locator, context.get(ROUTE_INTERVAL));
        this.sentBack = new SentBackMessages(calls, membership, subscription.listener());
        this.leases =
            new MemberLeases(connection, requests, membership, topics, subscription.listener(), setup, commits,
            delivery.pulls());
    }

    @Override
    void close()
    {
        starts.close();
        missed.clear();
        super.close();
    }

    @Override
    int poll(final MessageHandler handler, final int limit)
    {
        final int delivered = super.poll(handler, limit);
        if (limit > 0 && !delivery.session().isIdle())
        {
            refusals.throwBlockage();
        }
        return delivered;
    }

    @Override
    QueueStream delivery()
    {
        return delivery;
    }

    @Override
    boolean hasUrgentRequests()
    {
        return commits.isFlushing();
    }

    @Override
    boolean awaitsAnswers()
    {
        return commits.awaitsAnswers();
    }

    @Override
    int pollDelivery(final long nowNs, final MessageHandler handler, final int limit)
    {
        delivery.invoker().deadlineNs(nowNs + session.handshake().timeoutNs() / POLLS_PER_TIMEOUT);
        final int delivered = delivery.poll(nowNs, handler, membership.isLeaseValid(nowNs) ? limit : 0);
        if (isPaced && (delivered > 0 || delivery.invoker().hasFailed()))
        {
            onHandled(nowNs);
        }
        return delivered;
    }

    @Override
    boolean isReading()
    {
        return setup.isDone() && delivery.isPulling() && leases.isSettled();
    }

    boolean knowsAllQueues()
    {
        return setup.knowsAllQueues();
    }

    @Override
    ErrorCode ownFault()
    {
        return hasSessionFault() ? connection.fault() : refusals.fault();
    }

    @Override
    String ownFaultDetail()
    {
        return hasSessionFault() ? connection.explanation() : refusals.faultDetail();
    }

    boolean leaveGroup()
    {
        return isConnected() && (leases.hasLeft() || leases.leave());
    }

    boolean tryRelease()
    {
        leases.releaseAll();
        return leases.areRequestsAnswered();
    }

    @Override
    void onOpen()
    {
        setup.onSessionOpen(clock.nanoTime());
        commits.onSessionOpen(connection.broker().isMaster());
    }

    @Override
    void onDescription(final TopicSubscription topic, final Answer answer)
    {
        setup.onDescription(topic, answer);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (GroupMembersDecoder.TEMPLATE_ID != templateId)
        {
            return commits.onFrame(templateId, buffer, offset) ?
                FrameAction.CONTINUE : super.onSessionFrame(templateId, buffer, offset);
        }
        leases.onMembers(membersDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        return FrameAction.CONTINUE;
    }

    /** A processor promises each input exactly once, so its listener does not count as a request to skip. */
    private static Set<Gap> skippedGaps(
        final ClientContext context, final Subscription subscription, final boolean makesSteps)
    {
        if (null != subscription.skippedGaps())
        {
            return subscription.skippedGaps();
        }
        final boolean skipsAll = GapPolicy.SKIP == context.get(ClientContext.GAPS);
        return Stream.of(Gap.values())
            .filter((gap) -> skipsAll || !makesSteps && ReportingListener.takes(subscription.listener(), gap))
            .collect(Collectors.toSet());
    }

    private boolean hasSessionFault()
    {
        return !isConnected() || ErrorCode.OK != connection.fault();
    }

    private Pulls pulls()
    {
        return delivery.pulls();
    }

    private void onHandled(final long startNs)
    {
        final long nowNs = clock.nanoTime();
        final boolean mayBeExpired = nowNs - startNs >= session.handshake().timeoutNs() / 4 * 3;
        if (mayBeExpired)
        {
            membership.onSlowPoll(nowNs - startNs, nowNs);
        }
        commits.onHandled(nowNs - startNs, mayBeExpired);
    }

    @Override
    void pollRequests()
    {
        final long nowNs = requestPollNs;
        starts.pollApplication(nowNs);
        missed.poll(nowNs);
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

    @Override
    void reportProgress(final boolean isBehind)
    {
        delivery.pulls().reportProgress(isBehind);
        if (endQueries.isEmpty())
        {
            queryEnds(isBehind);
        }
    }

    @Override
    void sample(final CounterTable.Levels out)
    {
        long lag = 0;
        for (final QueueSubscription queue : topics.queues())
        {
            lag += queue.lag();
        }
        out.lag(lag);
        out.inFlight(commits.inFlight());
    }

    /** Each frame names the end of its queue, but a slow reader gets old frames, and a full or stopped one none. */
    private void queryEnds(final boolean isBehind)
    {
        for (final QueueSubscription queue : topics.queues())
        {
            if (queue.isStopped() || counters.isWatched() && 0 != queue.pull().id() && (isBehind || queue.lag() > 0))
            {
                endQueries.add(queue, connection.calls().requests()
                    .offsetQuery(queue.topic().topicId(), queue.queueId(), 0, RequestProxy.OFFSET_MAX));
            }
            else
            {
                queue.queriedEnd(0);
            }
        }
    }

    @Override
    void onEnded(final ErrorCode code)
    {
        membership.onSessionEnded();
        leases.onSessionEnded();
        sentBack.onSessionEnded();
        refusals.onSessionEnded();
        commits.onSessionEnded(code);
    }
}
