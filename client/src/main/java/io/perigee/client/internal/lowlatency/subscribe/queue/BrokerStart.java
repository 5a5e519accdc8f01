package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.start.StartPoint;
import io.perigee.client.internal.shared.start.StartReading;
import io.perigee.client.internal.shared.start.TopicStart;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartReplyDecoder;

import java.util.Arrays;
import java.util.Set;
import java.util.stream.IntStream;

import static io.perigee.client.internal.lowlatency.subscribe.queue.QueuePosition.UNKNOWN;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * The start in a topic at one broker. In each session it reads what the broker has stored, lets the member choose among
 * the answers of all brokers, and stores the result. Times are converted by a reading of the broker's clock, so the
 * clocks of the hosts need not agree.
 * <p>
 * A group that is new everywhere first reads where the queues end, and sets its start after that: it needs no search,
 * and begins exactly after the stored messages.
 */
public final class BrokerStart
{
    /** The round trip is the error of a converted time, so a slower reading is repeated. */
    private static final long SLOW_READING_NS = MILLISECONDS.toNanos(20);
    private static final int MAX_READINGS = 3;
    /** More than the rounding of two readings. */
    private static final long MIN_STEP_MS = 3;
    private static final long DENIED_PAUSE_NS = MILLISECONDS.toNanos(1_000);
    private static final long MILLISECOND_NS = MILLISECONDS.toNanos(1);

    private enum State
    {
        IDLE, READING, FINDING_ENDS, CHOOSING, CORRECTING, STORING, DONE
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.IDLE, State.READING, State.FINDING_ENDS, State.CHOOSING)
        .from(State.READING, State.FINDING_ENDS, State.CHOOSING)
        .from(State.FINDING_ENDS, State.CHOOSING)
        .from(State.CHOOSING, State.CORRECTING, State.STORING, State.DONE)
        .from(State.CORRECTING, State.READING)
        .from(State.STORING, State.READING)
        .from(State.DONE, State.CORRECTING, State.STORING, State.DONE)
        .fromAny(State.IDLE);

    private final ClientContext context;
    private final Connection connection;
    private final SubscriberProxy requests;
    private final GroupMembership membership;
    private final TopicSubscription topic;
    /** If false, an earlier start applies only to the queues in which the group has no offset. */
    private final boolean mayMoveBack;
    private final TopicStart start;
    private final OffsetScan endScan;
    private final BoundCalls<TopicSubscription> request;
    private State state = State.IDLE;
    private long sentNs;
    private int readings;
    /** The broker's clock has shown this time, or a later one, at {@link #clockNs}. */
    private long clockMs;
    private long clockNs;
    /** The forward steps of that clock, the oldest first: pairs of the store time after a step, and its size. */
    private final long[] steps = new long[GroupStartReplyDecoder.stepsLength()];
    private int storedId;
    private long storedMs;
    private long sentReadings;
    private long answeredReadings;
    private StartPoint stored;
    private boolean hasOffsets;
    private boolean canStore;
    private boolean isDenied;
    private StartPoint chosen;
    private int comparedCount;
    private StartCorrection correction;
    /** By queue id, where the queues have ended before the start of this member. */
    private long[] ends = {};

    public BrokerStart(
        final ClientContext context,
        final Connection connection,
        final SubscriberProxy requests,
        final GroupMembership membership,
        final TopicSubscription topic,
        final boolean mayMoveBack)
    {
        this.context = context;
        this.connection = connection;
        this.requests = requests;
        this.membership = membership;
        this.topic = topic;
        this.mayMoveBack = mayMoveBack;
        this.start = membership.assignment().start(topic.name());
        this.endScan = new OffsetScan(connection.calls(), RequestProxy.OFFSET_MAX, this::onEnd);
        this.request = connection.calls().bind((ignore, answer) -> onReply(answer.start()));
        start.onConnecting(context.nanoClock().nanoTime());
        if (TopicFilter.BY_TIME == topic.startOffset(0))
        {
            start.onNamed(topic.startTimestampMs());
        }
    }

    /** Whether the start in a topic is a moment in time that must hold for other queues and brokers too. */
    public static boolean isNeeded(final TopicSubscription topic, final boolean hasGroup)
    {
        return topic.hasTimedStart(hasGroup) || hasGroup && TopicFilter.BY_TIME == topic.startOffset(0);
    }

    public TopicSubscription topic()
    {
        return topic;
    }

    /** Take over the time that the application has named, if it has one by now. Returns whether the start is set. */
    public boolean isOwnStartSet()
    {
        final long sinceMs = null == start.own() ? topic.startTimestampMs() : 0;
        if (0 != sinceMs)
        {
            final long nowNs = context.nanoClock().nanoTime();
            start.onExpected(nowNs - TopicStart.toNs(context.epochClock().time() - sinceMs + 1), nowNs);
        }

        return null != start.own();
    }

    /** The broker has not described the topic: what it gets later is after the start. */
    public void onAbsent(final long nowNs)
    {
        start.onAnswered(connection.broker().name(), nowNs);
        setOwnStart();
    }

    public void onSessionOpen()
    {
        endScan.onSessionOpen();
        ends = new long[0];
        storedId = StartPoint.NONE;
        hasOffsets = false;
        transition(State.IDLE);
    }

    /** The topic is described, and the session has joined its group, if it has one. */
    public void begin()
    {
        canStore = membership.isMember() && connection.broker().isMaster();
        transition(State.READING);
    }

    /** Whether the queues can be located. */
    public boolean isSettled()
    {
        return State.DONE == state || State.IDLE == state || isDenied && State.READING == state;
    }

    /** Whether the start is not known because the policy has denied its reading, which is repeated. */
    public boolean isDenied()
    {
        return isDenied;
    }

    /** Where a queue has ended just before the start; {@link QueuePosition#UNKNOWN} if a search must find that. */
    public long endOffset(final int queueId)
    {
        final boolean isOwn = effective() == start.own() && start.allStored().stream().allMatch(StartPoint::isDated);

        return queueId < ends.length && isOwn ? ends[queueId] : UNKNOWN;
    }

    /** The number of the next reading of the broker's clock. */
    public long nextReading()
    {
        return sentReadings + 1;
    }

    /** Whether {@link #startMs()} is as of a reading; rereads it if not. A start moves when the clock steps back. */
    public boolean ensureCurrent(final long reading)
    {
        final boolean isCurrent = State.DONE != state || answeredReadings >= reading;
        if (!isCurrent && request.isEmpty())
        {
            read();
        }
        return isCurrent;
    }

    /** The start as a store time of the broker. */
    public long startMs()
    {
        return toStoreTime(effective());
    }

    public void poll(final long nowNs)
    {
        if (isReadDue(nowNs))
        {
            read();
        }
        if (State.FINDING_ENDS == state)
        {
            endScan.poll();
            if (endScan.isDone())
            {
                onAnswered(nowNs);
            }
        }
        if (State.CHOOSING == state && (hasOffsets || start.isDecided(nowNs)) ||
            State.DONE == state && (chosen != start.chosen() || comparedCount != start.allStored().size()))
        {
            choose(nowNs);
        }
        if (State.CORRECTING == state && request.isEmpty())
        {
            request.add(topic, correction.poll(membership.groupId(), nowNs));
        }
        if (State.STORING == state && request.isEmpty())
        {
            request.add(topic, requests.groupStart(GroupStartAction.STORE,
                membership.groupId(), topic.topicId(), chosen.id(), earliestMs(), storedId));
        }
    }

    private void read()
    {
        sentNs = context.nanoClock().nanoTime();
        sentReadings++;
        request.add(topic, requests.readStart(membership.groupId(), topic.topicId()));
    }

    private boolean isReadDue(final long nowNs)
    {
        return State.READING == state && request.isEmpty() && (!isDenied || nowNs - sentNs >= DENIED_PAUSE_NS);
    }

    private void onReply(final GroupStartReplyDecoder reply)
    {
        final ErrorCode status = ErrorCode.of(reply.status());
        if (State.DONE == state)
        {
            answeredReadings = sentReadings;
            if (ErrorCode.OK == status)
            {
                onRereading(reply);
            }
        }
        else if (State.READING != state)
        {
            // Without room for the start the queues are read all the same. The next session tries again.
            canStore = ErrorCode.OK == status;
            transition(State.READING);
        }
        else if (ErrorCode.OK == status)
        {
            onReading(reply);
        }
        else if (ErrorCode.ACCESS_DENIED == status)
        {
            isDenied = true;
            onAbsent(context.nanoClock().nanoTime());
        }
        else
        {
            connection.session().end(status, "the start in " + topic.name());
        }
    }

    /** Without a step the first reading stays, because this one may have been slow. */
    private void onRereading(final GroupStartReplyDecoder reply)
    {
        storedMs = storedId == reply.startId() ? reply.startMs() : storedMs;
        if (clockMs + NANOSECONDS.toMillis(sentNs - clockNs) - reply.nowMs() >= MIN_STEP_MS ||
            IntStream.range(0, steps.length).anyMatch((i) -> reply.steps(i) > steps[i]))
        {
            setClock(reply);
        }
    }

    private void setClock(final GroupStartReplyDecoder reply)
    {
        clockMs = reply.nowMs();
        Arrays.setAll(steps, reply::steps);
        clockNs = context.nanoClock().nanoTime();
    }

    private void onReading(final GroupStartReplyDecoder reply)
    {
        setClock(reply);
        if (clockNs - sentNs > SLOW_READING_NS && ++readings < MAX_READINGS)
        {
            return;
        }

        storedId = reply.startId();
        storedMs = reply.startMs();
        hasOffsets = 0 != reply.hasOffsets();
        stored = start.onReading(connection.broker().name(), StartReading.of(reply), sentNs, clockNs);
        onRead(clockNs);
    }

    private void onRead(final long nowNs)
    {
        if (isOwnStartSet() || start.isKnown())
        {
            onAnswered(nowNs);
            return;
        }

        ends = new long[Math.max(topic.queueCount(), Arrays.stream(topic.queueIds()).max().orElse(0) + 1)];
        Arrays.fill(ends, UNKNOWN);
        endScan.begin(topic.queues());
        transition(State.FINDING_ENDS);
    }

    /** An answer that comes after the start may count messages that the application expects. */
    private void onEnd(final QueueSubscription queue, final long queueOffset)
    {
        ends[queue.queueId()] = isOwnStartSet() ? UNKNOWN : queueOffset;
    }

    private void onAnswered(final long nowNs)
    {
        start.onAnswered(connection.broker().name(), nowNs);
        transition(State.CHOOSING);
    }

    private void choose(final long nowNs)
    {
        setOwnStart();
        chosen = start.chosen();
        final boolean isTooLate = compareStarts();
        final boolean isOlderHere = StartPoint.NONE == storedId ? hasOffsets : StartPoint.UNKNOWN.id() == storedId;
        final boolean isReplaced = storedId > StartPoint.UNKNOWN.id() &&
            (isTooLate || StartPoint.UNKNOWN == chosen || chosen.isBefore(stored));
        if (!canStore || isOlderHere || storedId == chosen.id() && !isTooLate)
        {
            transition(State.DONE);
        }
        else if (isReplaced && mayMoveBack)
        {
            correction = new StartCorrection(
                connection.calls(), requests, topic, storedId, storedMs, chosen.id(), earliestMs(), nowNs);
            transition(State.CORRECTING);
        }
        else
        {
            transition(
                isReplaced || StartPoint.NONE == storedId || chosen.supersedes(stored) ? State.STORING : State.DONE);
        }
    }

    /**
     * Returns whether another start may precede the one at this broker. A step or gap of a clock can put starts in the
     * wrong order, so those that were not chosen count too.
     */
    private boolean compareStarts()
    {
        final Set<Integer> coveredIds = start.coveredIds(connection.broker().name());
        comparedCount = start.allStored().size();
        if (StartPoint.NONE == storedId)
        {
            coveredIds.clear();
            return false;
        }
        start.allStored().stream()
            .filter((other) -> toStoreTime(other) >= storedMs - NANOSECONDS.toMillis(SLOW_READING_NS))
            .forEach((other) -> coveredIds.add(other.id()));

        return coveredIds.size() < comparedCount;
    }

    /** The store time that misses no message of any start. */
    private long earliestMs()
    {
        final Set<Integer> coveredIds = start.coveredIds(connection.broker().name());

        return start.allStored().stream().filter((other) -> !coveredIds.contains(other.id()))
            .mapToLong(this::toStoreTime)
            .reduce(Math.min(toStoreTime(chosen), StartPoint.NONE == storedId ? Long.MAX_VALUE : storedMs), Math::min);
    }

    private void setOwnStart()
    {
        if (!isOwnStartSet())
        {
            final long nowNs = context.nanoClock().nanoTime();
            start.onExpected(nowNs, nowNs);
        }
    }

    /** A group with offsets and no start may be older than any message of a queue in which it has no offset. */
    private StartPoint effective()
    {
        return StartPoint.UNKNOWN.id() == storedId ? StartPoint.UNKNOWN : start.chosen();
    }

    private long toStoreTime(final StartPoint point)
    {
        if (StartPoint.UNKNOWN == point || !point.isDated() && point.id() != storedId)
        {
            return 0;
        }

        if (point.id() == storedId)
        {
            return storedMs;
        }
        if (null != start.namedTimeMs(point))
        {
            return start.namedTimeMs(point);
        }

        long timeMs = clockMs + Math.floorDiv(point.earliestNs() - clockNs, MILLISECOND_NS);
        for (int i = steps.length - 2; i >= 0; i -= 2)
        {
            // The size is a difference of rounded clocks, and can be 1 ms too small.
            timeMs -= timeMs <= steps[i] ? steps[i + 1] + 1 : 0;
        }

        return Math.max(0, timeMs);
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
        request.cancel(topic);
        readings = 0;
        isDenied &= State.DONE != next && State.IDLE != next;
    }
}
