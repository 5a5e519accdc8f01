package io.perigee.broker.delivery.pull;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.ArrayListUtil;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.FRAMES_PER_CYCLE;

/**
 * Gives turns to the pulls that have something to send. A cycle has these steps:
 * <ol>
 * <li>Pulls whose prefetch, repair or pause is over become ready.</li>
 * <li>Each <i>live</i> pull, which is near the end of the log, sends its messages.</li>
 * <li>The <i>late</i> pulls share a budget of work, in equal turns for each session. The next cycle follows at once, so
 * they get all time that live messages leave. The budget is short while such messages flow.</li>
 * <li>Ending pulls send their last frames, and timeouts are checked.</li>
 * </ol>
 * A ready pull stands in exactly one list. A list drops a pull that has ended when its turn comes.
 */
public final class PullScheduler
{
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int FRAMES_PER_TURN = 16;
    private static final int TIMEOUTS_PER_CYCLE = 64;
    /** A live turn is longer by a multiple of the growth of the log, so that a reader keeps up at full load. */
    private static final int GROWTH_FACTOR = 4;
    /** The least budget of late pulls in a cycle while messages flow. A new message waits for such a turn. */
    private static final int SHORT_TURN_LENGTH = 8 * 1024;
    /** The budget of late pulls grows by a byte in each such time, so that long cycles do not starve them. */
    private static final int NS_PER_LATE_BYTE = 16;
    private static final int MAX_SAVED_LENGTH = 512 * 1024;
    /** Messages count as flowing for this time after the log has grown. */
    private static final long FLOW_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MAX_GROWTH_LENGTH = 256 * 1024;
    /** A live pull is at most this part of a stretch before the end of the log. */
    private static final int LIVE_DIVISOR = 4;
    /** One that has reached the end stays live for so many times that length, so that a short pause costs nothing. */
    private static final int SLIP_FACTOR = 32;
    /** Each visit of a late session is charged this much, even if its link has no room. */
    private static final int VISIT_LENGTH = 512;

    public final RecordPublisher publisher;
    private final ReadBudget budget;
    private final ConsumeQueueStore consumeQueues;
    private final PrefetchQueue[] prefetches;
    private final Position dispatch;
    private final AtomicCounter pullCount;
    private final int liveLength;
    private final ArrayDeque<PullSession> live = new ArrayDeque<>();
    /** The sessions whose list of late pulls is not empty. */
    private final ArrayDeque<DeliverySession> late = new ArrayDeque<>();
    private final ArrayDeque<PullSession> ending = new ArrayDeque<>();
    /** Ready pulls that wait for the rate of their users, or for the long records of their sessions. */
    private final ArrayDeque<PullSession> paused = new ArrayDeque<>();
    private final ArrayList<PullSession> unreadable = new ArrayList<>();
    /** All pulls; those that have ended leave it at the next check of timeouts. */
    private final ArrayList<PullSession> pulls = new ArrayList<>();
    /** Pulls whose timeout is still to be checked in this round. */
    private int uncheckedCount;
    private long dispatchPosition;
    /** The growth of the log since the last cycle. */
    private int growthLength;
    private long grownNs;
    /** Time of the last cycle in which late pulls could run. */
    private long lateNs;
    /** Whether the late pulls wait for the next cycle. They never do so twice in a row. */
    private boolean isLateDeferred;
    private long catchUpBytes;
    /** When that number last grew. */
    private long catchUpNs;
    private long seenReadiness;
    private long nextTickNs;

    /** @param scans the requests to an agent that prefetches for some pulls in the place of the prefetcher. */
    public PullScheduler(
        final BrokerContext ctx,
        final RecordPublisher publisher,
        final ConsumeQueueStore consumeQueues,
        final Prefetcher prefetcher,
        final PrefetchQueue scans)
    {
        this.publisher = publisher;
        this.budget = publisher.budget();
        this.consumeQueues = consumeQueues;
        this.prefetches = new PrefetchQueue[] {prefetcher.singles, prefetcher.stretches, scans};
        this.dispatch = ctx.positions().dispatch();
        this.pullCount = ctx.counters().pulls();
        this.liveLength = Stretch.fullLength(ctx.journal().get(JournalContext.SEGMENT_LENGTH)) / LIVE_DIVISOR;
    }

    public void onStart(final long nowNs)
    {
        nextTickNs = nowNs + TICK_NS;
        catchUpNs = nowNs - TICK_NS;
        grownNs = nowNs - FLOW_NS;
        lateNs = nowNs;
    }

    public int doWork(final long nowNs)
    {
        int workCount = resumePrefetched(nowNs) + retryUnreadable();
        resumePaused(nowNs);
        publisher.beginCycle(nowNs);
        final long lastPosition = dispatchPosition;
        dispatchPosition = dispatch.get();
        growthLength = (int)Math.min(dispatchPosition - lastPosition, MAX_GROWTH_LENGTH);
        grownNs = growthLength > 0 ? nowNs : grownNs;
        // New messages leave, and are acknowledged, at the end of their cycle.
        isLateDeferred = growthLength > 0 && !isLateDeferred;

        workCount += serveLive(nowNs) + (late.isEmpty() ? 0 : serveLate(nowNs));
        lateNs = isLateDeferred ? lateNs : nowNs;
        for (int turns = Math.min(ending.size(), FRAMES_PER_CYCLE); turns > 0; turns--)
        {
            workCount += sendEnd(ending.pollFirst(), nowNs);
        }
        checkTimeouts(nowNs);

        return workCount;
    }

    /** Grows while late pulls have more work than their turns hold. */
    public long catchUpBytes()
    {
        return catchUpBytes;
    }

    /** Whether late pulls have lately had more work than their turns hold. */
    public boolean isCatchingUp(final long nowNs)
    {
        return nowNs - catchUpNs < FLOW_NS;
    }

    /** Add a pull that was just opened. */
    public void add(final PullSession pull, final long nowNs)
    {
        if (nowNs - catchUpNs >= TICK_NS)
        {
            // Copies that no other reader needs must not put off the repair of a damaged segment.
            budget.cache().clear();
        }
        pull.lastActivityNs = nowNs;
        pull.lag.onOpen(pull);
        pull.session().pulls.put(pull.id(), pull);
        pulls.add(pull);
        count(pull, 1);
        enlist(pull);
    }

    /** Raise the credit of a pull; a limit lower than before has no effect. */
    public void credit(final PullSession pull, final long creditLimit)
    {
        pull.creditLimit = Math.max(pull.creditLimit, creditLimit);
        if (PullSession.State.NO_CREDIT == pull.state() && pull.hasCredit())
        {
            wake(pull, "the client has room again");
        }
    }

    /** Give a turn to a pull that has waited, and stands in no list. */
    public void wake(final PullSession pull, final String reason)
    {
        pull.transition(PullSession.State.READY, reason);
        ready(pull);
    }

    /** Give a turn to a pull that waits for a message or for credit, although neither has come. */
    public void interrupt(final PullSession pull, final String reason)
    {
        if (PullSession.State.LONG_POLL == pull.state() || PullSession.State.NO_CREDIT == pull.state())
        {
            stopWaiting(pull);
            wake(pull, reason);
        }
    }

    /** End a pull and tell the client why. */
    public void end(final PullSession pull, final ErrorCode status)
    {
        if (!pull.isOver())
        {
            stopWaiting(pull);
            pull.end(status);
            enlist(pull);
        }
    }

    /** Forget a pull whose session is over. */
    public void drop(final PullSession pull)
    {
        if (!pull.isOver())
        {
            stopWaiting(pull);
            pull.source().close();
        }
        pull.transition(PullSession.State.ENDED, "its session is over");
        count(pull, -1);
    }

    /** Put a pull where its state says. */
    private void enlist(final PullSession pull)
    {
        switch (pull.state())
        {
            case READY -> ready(pull);
            case LONG_POLL ->
            {
                pull.hasCaughtUp = true;
                pull.source().await();
            }
            case UNREADABLE -> unreadable.add(pull);
            case ENDING ->
            {
                pull.source().close();
                pull.session().endingCount++;
                ending.addLast(pull);
            }
            default ->
            {
                // Its client or the answer to its prefetch wakes it.
            }
        }
    }

    private void ready(final PullSession pull)
    {
        if (isLive(pull))
        {
            live.addLast(pull);
            return;
        }
        pull.hasCaughtUp = false;
        if (pull.session().late.isEmpty())
        {
            late.addLast(pull.session());
        }
        pull.session().late.add(pull);
    }

    private boolean isLive(final PullSession pull)
    {
        final int maxLag = pull.hasCaughtUp ? SLIP_FACTOR * liveLength : liveLength;
        return pull.source().position() >= dispatchPosition - growthLength - maxLag;
    }

    private int serveLive(final long nowNs)
    {
        int frames = 0;
        for (int turns = Math.min(live.size(), FRAMES_PER_CYCLE); turns > 0 && frames < FRAMES_PER_CYCLE; turns--)
        {
            final PullSession pull = live.pollFirst();
            final int limit =
                FRAMES_PER_TURN + GROWTH_FACTOR * growthLength / pull.session().link().maxFrameLengthBytes();
            budget.renew(ReadBudget.TURN_LENGTH);
            frames += takeTurn(pull, publisher.isBlocked(pull.session()) ? 0 : limit, true, nowNs);
        }
        return frames;
    }

    private int serveLate(final long nowNs)
    {
        if (isLateDeferred)
        {
            return 1;
        }

        final int savedLength = (int)Math.min((nowNs - lateNs) / NS_PER_LATE_BYTE, MAX_SAVED_LENGTH);
        final int length = savedLength + (nowNs - grownNs < FLOW_NS ? SHORT_TURN_LENGTH : ReadBudget.TURN_LENGTH);
        final long limit = budget.spent() + length;
        int workCount = 0;
        int blockedCount = 0;
        while (blockedCount < late.size() && budget.spent() < limit)
        {
            budget.onBytes(VISIT_LENGTH);
            final DeliverySession session = late.pollFirst();
            if (nowNs - session.retryNs < 0)
            {
                late.addLast(session);
                blockedCount++;
                continue;
            }

            blockedCount = 0;
            final PullSession pull = session.late.next();
            if (!session.late.isEmpty())
            {
                late.addLast(session);
            }
            budget.renew(length);
            workCount += takeTurn(pull, FRAMES_PER_TURN, false, nowNs);
            if (!budget.isLeft() && !publisher.isBlocked(session))
            {
                catchUpBytes += ReadBudget.TURN_LENGTH;
                catchUpNs = nowNs;
            }
        }
        return workCount;
    }

    /** A late turn has one budget, and a live turn one for each frame. */
    private int takeTurn(final PullSession pull, final int frameLimit, final boolean isLiveTurn, final long nowNs)
    {
        if (PullSession.State.READY != pull.state())
        {
            return 0;
        }
        final ErrorCode readStatus = pull.source().readStatus();
        if (ErrorCode.OK != readStatus)
        {
            end(pull, readStatus);
            return 0;
        }
        if (pull.isPaused(nowNs))
        {
            paused.addLast(pull);
            return 0;
        }

        pull.source().beginTurn();
        final DeliverySession session = pull.session();
        final long claimedBytes = session.claimedBytes;
        int sent = 0;
        while (sent < frameLimit && budget.isLeft() && send(pull, nowNs))
        {
            // A block counts with all its frames.
            final int length = (int)(session.claimedBytes - claimedBytes);
            sent = Math.max(sent + 1, length / session.link().maxFrameLengthBytes());
            if (isLiveTurn && isLive(pull))
            {
                budget.renew(ReadBudget.TURN_LENGTH);
            }
        }
        if (sent > 0)
        {
            pull.lastActivityNs = nowNs;
            session.lastSentNs = nowNs;
        }
        enlist(pull);

        // To pass messages that the client does not want takes the time of a turn.
        return PullSession.State.READY == pull.state() && !publisher.isBlocked(session) ? frameLimit : sent;
    }

    private boolean send(final PullSession pull, final long nowNs)
    {
        final long claimedBytes = pull.session().claimedBytes;
        final boolean isSent = !pull.isPaused(nowNs) && pull.source().send(nowNs);
        budget.onBytes(pull.session().claimedBytes - claimedBytes);
        if (isSent && null != pull.access)
        {
            pull.access.throttle.onBytes(pull.session().claimedBytes - claimedBytes, nowNs);
        }

        return isSent;
    }

    private void resumePaused(final long nowNs)
    {
        for (int turns = Math.min(paused.size(), FRAMES_PER_CYCLE); turns > 0; turns--)
        {
            final PullSession pull = paused.pollFirst();
            if (PullSession.State.READY == pull.state() && pull.isPaused(nowNs))
            {
                paused.addLast(pull);
            }
            else if (PullSession.State.READY == pull.state())
            {
                ready(pull);
            }
        }
    }

    private void count(final PullSession pull, final int added)
    {
        pullCount.getAndAddRelease(added);
        if (null != pull.session().user)
        {
            pull.session().user.pullCount += added;
        }
    }

    private int sendEnd(final PullSession pull, final long nowNs)
    {
        if (PullSession.State.ENDING != pull.state())
        {
            return 0;
        }
        if (publisher.isBlocked(pull.session()) || !publisher.sendEnd(pull))
        {
            ending.addLast(pull);
            return 0;
        }
        pull.session().lastSentNs = nowNs;
        pull.session().endingCount--;
        pull.session().pulls.remove(pull.id());
        drop(pull);
        return 1;
    }

    private static void stopWaiting(final PullSession pull)
    {
        if (PullSession.State.LONG_POLL == pull.state())
        {
            pull.source().stopWaiting();
        }
    }

    private int resumePrefetched(final long nowNs)
    {
        int count = 0;
        for (final PrefetchQueue queue : prefetches)
        {
            for (PullSession pull = queue.poll(); null != pull; pull = queue.poll())
            {
                pull.lastActivityNs = nowNs;
                pull.prefetch.onAnswered(nowNs);
                if (PullSession.State.PREFETCH == pull.state())
                {
                    wake(pull, "the next messages were prefetched");
                }
                count++;
            }
        }
        return count;
    }

    /** Housekeeping has opened or repaired something: all try again, as that is rare. */
    private int retryUnreadable()
    {
        final int count = unreadable.size();
        if (0 == count || seenReadiness == consumeQueues.readiness())
        {
            return 0;
        }
        seenReadiness = consumeQueues.readiness();
        for (final PullSession pull : unreadable)
        {
            if (PullSession.State.UNREADABLE == pull.state())
            {
                pull.prefetch.forget();
                wake(pull, "the queue may be readable");
            }
        }
        unreadable.clear();
        return count;
    }

    /**
     * End the long polls that got no message in time, and the pulls that may not read any more; bounded in a cycle, and
     * coarse, as they are long.
     */
    private void checkTimeouts(final long nowNs)
    {
        if (0 == uncheckedCount && nowNs - nextTickNs >= 0)
        {
            nextTickNs = nowNs + TICK_NS;
            uncheckedCount = pulls.size();
            for (final PrefetchQueue queue : prefetches)
            {
                queue.removeEnded();
            }
            // Housekeeping may have had no room for their requests.
            seenReadiness = consumeQueues.readiness() - 1;
        }
        for (int i = Math.min(uncheckedCount, TIMEOUTS_PER_CYCLE); i > 0; i--)
        {
            final PullSession pull = pulls.get(--uncheckedCount);
            if (PullSession.State.ENDED == pull.state())
            {
                ArrayListUtil.fastUnorderedRemove(pulls, uncheckedCount);
            }
            else if (!pull.isOver())
            {
                onTick(pull, nowNs);
            }
        }
    }

    private void onTick(final PullSession pull, final long nowNs)
    {
        if (ErrorCode.OK != pull.source().readStatus())
        {
            end(pull, pull.source().readStatus());
            return;
        }

        pull.source().onTick(nowNs);
        // The end would wait behind the unhandled messages, and until then the client's lag would have no pull.
        if (pull.isLongPollOver(nowNs) && !pull.lag.isClientBehind())
        {
            end(pull, ErrorCode.LONG_POLL_EXPIRED);
        }
    }
}
