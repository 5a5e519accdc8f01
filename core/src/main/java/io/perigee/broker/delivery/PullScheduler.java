package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.watch.Router;
import io.perigee.broker.watch.Selection;
import io.perigee.broker.watch.SessionList;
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
 * Gives all pulls that have something to send their turns: first those at the tail, then a few frames of those that
 * catch up. The others stand in the list of what they wait for. Part of delivery.
 */
final class PullScheduler
{
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int FRAMES_PER_TURN = 16;
    private static final int CATCH_UP_FRAMES_PER_TURN = 2;
    private static final int CATCH_UP_FRAMES_PER_CYCLE = 16;
    private static final int CATCH_UP_TURNS_PER_CYCLE = 64;
    private static final int TIMEOUTS_PER_CYCLE = 64;
    /** A turn is longer by a multiple of the growth of the log, so that a reader gains on producers at full load. */
    private static final int GROWTH_FACTOR = 4;
    private static final int MAX_GROWTH_LENGTH = 256 * 1024;
    /**
     * A waiting pull reports its offset after so many unwanted messages, and stays open. Its successor would have to
     * scan for itself what arrives in between.
     */
    private static final int MAX_UNREPORTED = 1024;
    /** It reports fewer after this time without a frame, so that its group can commit them. */
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(1);
    /** A pull that cannot send for so long leaves the memory of its matches to the others, if that is scarce. */
    private static final long STALLED_NS = TimeUnit.SECONDS.toNanos(1);

    record Readers(TailReader tail, CatchUpReader catchUp, WatchReader watch)
    {
    }

    private final Router router;
    private final WatchReader watchReader;
    private final TailReader tailReader;
    private final CatchUpReader catchUpReader;
    private final RecordPublisher publisher;
    private final WindowPublisher direct;
    private final WakeQueue wakeQueue;
    private final LongPolls longPolls;
    private final ConsumeQueueStore consumeQueues;
    private final PrefetchQueue singlePrefetches = new PrefetchQueue();
    private final PrefetchQueue prefetches = new PrefetchQueue();
    private final PrefetchQueue scans;
    private final Position dispatch;
    private final AtomicCounter pullCount;
    private final AtomicCounter longPollsWoken;
    private final ArrayDeque<PullSession> tail = new ArrayDeque<>();
    private final ArrayDeque<PullSession> catchUp = new ArrayDeque<>();
    private final ArrayDeque<PullSession> ending = new ArrayDeque<>();
    /** Ready pulls that wait for the rate of their users. */
    private final ArrayDeque<PullSession> paused = new ArrayDeque<>();
    private final ArrayList<PullSession> unreadable = new ArrayList<>();
    /** All pulls; those that have ended leave it at the next check of timeouts. */
    private final ArrayList<PullSession> pulls = new ArrayList<>();
    /** Pulls whose timeout is still to be checked in this round. */
    private int uncheckedCount;
    private long dispatchPosition;
    /** Of the log since the last cycle. */
    private int growthLength;
    private long seenReadiness;
    private long nextTickNs;

    PullScheduler(
        final BrokerContext ctx,
        final Readers readers,
        final Router router,
        final RecordPublisher publisher,
        final WindowPublisher direct,
        final WakeQueue wakeQueue,
        final ConsumeQueueStore consumeQueues,
        final PrefetchQueue scans)
    {
        this.scans = scans;
        this.tailReader = readers.tail;
        this.catchUpReader = readers.catchUp;
        this.watchReader = readers.watch;
        this.router = router;
        this.longPolls = new LongPolls(router);
        this.publisher = publisher;
        this.direct = direct;
        this.wakeQueue = wakeQueue;
        this.consumeQueues = consumeQueues;
        this.dispatch = ctx.positions().dispatch();
        this.pullCount = ctx.counters().pulls();
        this.longPollsWoken = ctx.counters().longPollsWoken();
    }

    /** For the prefetcher: pulls that need one message. */
    PrefetchQueue singlePrefetches()
    {
        return singlePrefetches;
    }

    /** For the prefetcher: pulls that need a stretch of messages. */
    PrefetchQueue prefetches()
    {
        return prefetches;
    }

    void onStart(final long nowNs)
    {
        nextTickNs = nowNs + TICK_NS;
    }

    int doWork(final long nowNs)
    {
        int workCount = wake() + resume(singlePrefetches, nowNs) + resume(prefetches, nowNs) + resume(scans, nowNs) +
            retryUnreadable() + router.doWork();
        resumePaused(nowNs);
        publisher.beginCycle(nowNs);
        final long lastPosition = dispatchPosition;
        dispatchPosition = dispatch.get();
        growthLength = (int)Math.min(dispatchPosition - lastPosition, MAX_GROWTH_LENGTH);

        int frames = 0;
        for (int turns = Math.min(tail.size(), FRAMES_PER_CYCLE); turns > 0 && frames < FRAMES_PER_CYCLE; turns--)
        {
            final PullSession pull = tail.pollFirst();
            frames += takeTurn(pull, tailReader, publisher.isBlocked(pull.session()) ? 0 : FRAMES_PER_TURN, nowNs);
        }
        workCount += frames;

        frames = 0;
        for (int turns = Math.min(catchUp.size(), CATCH_UP_TURNS_PER_CYCLE);
            turns > 0 && frames < CATCH_UP_FRAMES_PER_CYCLE; turns--)
        {
            final PullSession pull = catchUp.pollFirst();
            final boolean isBlocked = nowNs - pull.session().retryNs < 0;
            frames += takeTurn(pull, catchUpReader, isBlocked ? 0 : CATCH_UP_FRAMES_PER_TURN, nowNs);
        }
        workCount += frames;

        for (int turns = Math.min(ending.size(), FRAMES_PER_CYCLE); turns > 0; turns--)
        {
            workCount += sendEnd(ending.pollFirst(), nowNs);
        }
        checkTimeouts(nowNs);

        return workCount;
    }

    /** Add a pull that was just opened. */
    void add(final PullSession pull, final long nowNs)
    {
        pull.lastActivityNs = nowNs;
        pulls.add(pull);
        count(pull, 1);
        enlist(pull);
    }

    /** For a pull that is going to be added. One of the lists may be null. */
    Selection newSelection(final PullSession pull, final SessionList keys, final SessionList tags)
    {
        return router.open(pull.queue(), keys, tags, () -> onMessage(pull));
    }

    void onKeysChanged(final PullSession pull)
    {
        pull.onKeysChanged();
        if (PullSession.State.LONG_POLL == pull.state() || PullSession.State.NO_CREDIT == pull.state())
        {
            leaveLongPolls(pull);
            pull.transition(PullSession.State.READY, "its keys have changed");
            ready(pull);
        }
    }

    /** Raise the credit of a pull; a limit lower than before has no effect. */
    void credit(final PullSession pull, final long creditLimit)
    {
        pull.creditLimit = Math.max(pull.creditLimit, creditLimit);
        if (PullSession.State.NO_CREDIT == pull.state() && pull.hasCredit())
        {
            pull.transition(PullSession.State.READY, "the client has room again");
            enlist(pull);
        }
    }

    /** Send records again for a pull that its client has read directly up to an offset. */
    void takeBack(final PullSession pull, final long nextOffset, final long creditLimit, final long nowNs)
    {
        if (nextOffset < pull.nextOffset || nextOffset > pull.queue().consumeQueue().maxOffset())
        {
            end(pull, ErrorCode.OK == pull.readStatus() ? ErrorCode.REQUEST_INVALID : pull.readStatus());
            return;
        }
        pull.nextOffset = nextOffset;
        pull.creditLimit = creditLimit;
        pull.sentBytes = 0;
        pull.prefetchedOffset = 0;
        pull.isCatchingUp = true;
        pull.lastActivityNs = nowNs;
        pull.transition(PullSession.State.READY, "the client has returned it");
        enlist(pull);
    }

    /** End a pull and tell the client why. */
    void end(final PullSession pull, final ErrorCode status)
    {
        if (PullSession.State.ENDING != pull.state())
        {
            leaveLongPolls(pull);
            pull.end(status);
            enlist(pull);
        }
    }

    /** Forget a pull whose session is over. */
    void drop(final PullSession pull)
    {
        leaveLongPolls(pull);
        pull.transition(PullSession.State.ENDED, "its session is over");
        count(pull, -1);
        if (null != pull.selection)
        {
            router.close(pull.selection);
        }
    }

    /** Release the files that were read last. */
    void release()
    {
        catchUpReader.release();
        publisher.release();
    }

    /** Put a pull where its state says. It stands in no other list, or in one that drops it because of its state. */
    private void enlist(final PullSession pull)
    {
        switch (pull.state())
        {
            case READY -> ready(pull);
            case LONG_POLL -> awaitMessage(pull);
            case PREFETCH -> prefetchQueue(pull).add(pull);
            case UNREADABLE -> unreadable.add(pull);
            case ENDING -> ending.addLast(detach(pull));
            case DIRECT -> detach(pull);
            default ->
            {
                // Without credit it waits for its client, and after its end for nothing.
            }
        }
    }

    /** Give a turn to a pull that has become ready, and stands in no list. */
    void ready(final PullSession pull)
    {
        (pull.isCatchingUp ? catchUp : tail).addLast(pull);
    }

    private PullSession detach(final PullSession pull)
    {
        if (null != pull.selection)
        {
            router.detach(pull.selection);
        }
        return pull;
    }

    /** Follow the router, once the start of a pull is certain. The evaluator of a SQL filter examines all messages. */
    private void followRouter(final PullSession pull)
    {
        if (null != pull.selection && null == pull.scan && null == pull.startSearch)
        {
            pull.skipUnwanted();
            router.passTo(pull.selection, pull.seenOffset());
        }
    }

    private static boolean isRouted(final PullSession pull)
    {
        return null != pull.selection && pull.selection.isRouted();
    }

    private PrefetchQueue prefetchQueue(final PullSession pull)
    {
        if (null != pull.scan && null == pull.startSearch)
        {
            return scans;
        }
        return 0 == pull.prefetchedOffset || null != pull.startSearch ? singlePrefetches : prefetches;
    }

    private int takeTurn(final PullSession pull, final PullReader reader, final int frames, final long nowNs)
    {
        if (PullSession.State.READY != pull.state())
        {
            return 0;
        }
        final ErrorCode readStatus = pull.readStatus();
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

        followRouter(pull);
        final boolean wasCatchingUp = pull.isCatchingUp;
        int sent = 0;
        final int limit = 0 == frames ?
            0 : frames + GROWTH_FACTOR * growthLength / pull.session().link().maxFrameLengthBytes();
        while (sent < limit && (pull.isChanging() || !direct.tryHandOver(pull, nowNs)) &&
            send(pull, watchReader.isDue(pull) ? watchReader : reader, nowNs))
        {
            sent++;
        }
        if (sent > 0)
        {
            pull.lastActivityNs = nowNs;
            pull.session().lastSentNs = nowNs;
        }
        enlist(pull);

        // To pass messages that the client does not want takes the time of a turn.
        final boolean hasMore = PullSession.State.READY == pull.state() && wasCatchingUp == pull.isCatchingUp;
        return hasMore && !publisher.isBlocked(pull.session()) ? limit : sent;
    }

    private static boolean send(final PullSession pull, final PullReader reader, final long nowNs)
    {
        final long claimedBytes = pull.session().claimedBytes;
        final boolean isSent = !pull.isPaused(nowNs) && (null == pull.log ? reader : pull.log.reader).send(pull, nowNs);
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
        pull.session().pulls.remove(pull.id());
        drop(pull);
        return 1;
    }

    private void awaitMessage(final PullSession pull)
    {
        followRouter(pull);
        if (pull.isChanging() || isRouted(pull) && !pull.selection.tryAwait(pull.nextOffset))
        {
            pull.transition(PullSession.State.READY, "it has a mark or a match to send");
            ready(pull);
        }
        else if (!isRouted(pull))
        {
            awaitAnyMessage(pull);
        }
    }

    private void awaitAnyMessage(final PullSession pull)
    {
        final TopicQueue queue = pull.queue();
        longPolls.add(pull);
        wakeQueue.announceWaiter(queue);
        if (pull.nextOffset < queue.consumeQueue().maxOffset())
        {
            longPolls.remove(pull);
            pull.transition(PullSession.State.READY, "a message came before the announcement");
            ready(pull);
        }
    }

    private void leaveLongPolls(final PullSession pull)
    {
        if (PullSession.State.LONG_POLL == pull.state() && isRouted(pull))
        {
            pull.selection.stopWaiting();
            pull.skipUnwanted();
        }
        else if (PullSession.State.LONG_POLL == pull.state())
        {
            longPolls.remove(pull);
        }
    }

    private void onMessage(final PullSession pull)
    {
        pull.transition(PullSession.State.READY, "a message came");
        ready(pull);
        longPollsWoken.incrementRelease();
    }

    private int wake()
    {
        int count = 0;
        TopicQueue queue;
        while (null != (queue = wakeQueue.poll()))
        {
            PullSession pull;
            while (null != (pull = longPolls.poll(queue)))
            {
                onMessage(pull);
            }
            router.onMessages(queue);
            count++;
        }
        return count;
    }

    private int resume(final PrefetchQueue queue, final long nowNs)
    {
        int count = 0;
        PullSession pull;
        while (null != (pull = queue.poll()))
        {
            pull.lastActivityNs = nowNs;
            pull.prefetchedNs = nowNs;
            pull.transition(PullSession.State.READY, "the next messages were prefetched");
            catchUp.addLast(pull);
            count++;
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
                pull.prefetchedOffset = 0;
                pull.transition(PullSession.State.READY, "the queue may be readable");
                enlist(pull);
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
            singlePrefetches.removeEnded();
            prefetches.removeEnded();
            scans.removeEnded();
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
            else if (null != pull.queue() && ErrorCode.OK != pull.readStatus())
            {
                end(pull, pull.readStatus());
            }
            else if (PullSession.State.LONG_POLL == pull.state() && null != pull.scan &&
                pull.scan.isUnreported(pull.nextOffset))
            {
                longPolls.remove(pull);
                pull.transition(PullSession.State.READY, "its filter has left messages out");
                ready(pull);
            }
            else if (isRouted(pull))
            {
                checkRouted(pull, nowNs);
            }

            if (pull.isLongPollOver(nowNs))
            {
                end(pull, ErrorCode.LONG_POLL_EXPIRED);
            }
        }
    }

    private void checkRouted(final PullSession pull, final long nowNs)
    {
        final boolean isWaiting = PullSession.State.LONG_POLL == pull.state();
        final boolean isReportDue = nowNs - pull.lastActivityNs >= REPORT_NS && !pull.isLongPollOver(nowNs);
        if (isWaiting && pull.selection.limitOffset() - pull.nextOffset >= (isReportDue ? 1 : MAX_UNREPORTED))
        {
            leaveLongPolls(pull);
            pull.isUnconfirmed = true;
            pull.transition(PullSession.State.READY, "the router has left messages out");
            ready(pull);
        }
        else if (!isWaiting && nowNs - pull.lastActivityNs >= STALLED_NS && router.needsMemoryOf(pull.selection))
        {
            pull.skipUnwanted();
            detach(pull);
        }
    }
}
