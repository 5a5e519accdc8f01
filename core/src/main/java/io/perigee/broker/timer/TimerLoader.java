package io.perigee.broker.timer;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.pipeline.Duty;
import io.perigee.platform.invariant.Transitions;
import org.agrona.collections.LongArrayList;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;

/**
 * Keeps the index of the timers on every replica, and answers the requests of a leader's sequencer from it. Runs on a
 * thread that may wait for the disk.
 */
public final class TimerLoader implements Duty
{
    /** The queue holds a timer for this many bytes of a segment, so that tiny segments make everything overflow. */
    private static final int SEGMENT_BYTES_PER_TIMER = 512;
    private static final int MIN_QUEUE_SIZE = 64;
    private static final int MAX_QUEUE_SIZE = 128 * 1024;
    private static final int LOADS_PER_QUEUE = 16;
    private static final int RUNS_PER_CYCLE = 16;
    private static final int LENGTH_PER_CYCLE = 256 * 1024;
    /** A load that is not urgent takes small steps with pauses, so that it keeps no core from the hot threads. */
    private static final int STEPS_PER_CYCLE = 16;
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(500);
    /** It makes no further pause after this time. */
    private static final long MAX_PACED_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private enum State
    {
        /** Extends the index. */
        FOLLOWING,
        /** Collects the keys of a load from the runs. */
        SEARCHING,
        /** Reads the records of those keys. */
        PREFETCHING
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.FOLLOWING, State.SEARCHING)
        .from(State.SEARCHING, State.PREFETCHING, State.FOLLOWING)
        .from(State.PREFETCHING, State.FOLLOWING);

    final TimerLoad load;
    final TimerMove move = new TimerMove();
    final TimerPrefetch prefetch = new TimerPrefetch();
    /** Of ingress: asks for the records of one message. */
    final TimerLoad lookup = new TimerLoad(MIN_QUEUE_SIZE);
    /** Of {@link WaitingTimers}, which reads the records itself. It gives way to the other two. */
    final TimerLoad listing = new TimerLoad(WaitingTimers.MAX_KEYS);
    final TimerScanner scanner;

    private final TimerTable table;
    private final TimerIndex index;
    private final BrokerPositions positions;
    private final TimerKey key = new TimerKey();
    private final long recoveredPosition;
    private final int maxQueueSize;
    private State state = State.FOLLOWING;
    /** Start of the last run that was searched, or the number of records that were read. */
    private long progress;
    /** The load or the lookup, outside the state FOLLOWING. */
    private final boolean areCoresShared;
    private TimerLoad served;
    private long fullUntilNs;
    private long searchStartNs;
    private long lastStepNs;
    private boolean isRecovered;

    public TimerLoader(final BrokerContext ctx, final CommitLog log, final TimerTable table)
    {
        this.table = table;
        areCoresShared = ctx.cpuBudget().areCoresShared();
        positions = ctx.positions();
        recoveredPosition = log.recoveredPosition();
        maxQueueSize = Math.max(MIN_QUEUE_SIZE,
            Math.min(MAX_QUEUE_SIZE, ctx.journal().get(JournalContext.SEGMENT_LENGTH) / SEGMENT_BYTES_PER_TIMER));
        load = new TimerLoad(maxQueueSize / LOADS_PER_QUEUE);
        scanner = new TimerScanner(log, ctx.errorHandler());
        index = new TimerIndex(table, log, scanner, maxQueueSize / 2, ctx.errorHandler());
        Stream.of(load, move, prefetch, lookup).forEach((request) -> request.onSubmit(ctx.signals()::wakeHousekeeping));
    }

    @Override
    public void onStart(final long nowNs)
    {
        fullUntilNs = nowNs;
    }

    @Override
    public int perform(final long nowNs)
    {
        // Stored runs can be compared with the log only when its recovered records are committed or cut off.
        isRecovered = isRecovered || positions.commit().get() >= Math.min(recoveredPosition, positions.append().get());
        if (!isRecovered)
        {
            return 0;
        }

        final int workCount = scanForMove() + prefetchQueued() + switch (state)
        {
            case FOLLOWING -> follow(nowNs);
            case SEARCHING, PREFETCHING -> continueLoad(nowNs);
        };
        scanner.release();
        return workCount;
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        if (State.FOLLOWING != state)
        {
            return PAUSE_NS;
        }

        // An open request waits for a commit or a repair.
        return load.isOpen() || move.isOpen() || prefetch.isOpen() || lookup.isOpen() ? MIN_TICK_NS : FOREVER;
    }

    @Override
    public String roleName()
    {
        return "timers";
    }

    int maxQueueSize()
    {
        return maxQueueSize;
    }

    private int follow(final long nowNs)
    {
        final long commitPosition = positions.commit().get();
        // The two requests take turns.
        served = lookup.isOpen() && (load == served || !load.isOpen()) ? lookup : load;
        served = !served.isOpen() && listing.isOpen() ? listing : served;
        if (served.isOpen())
        {
            if (!served.isAwaited())
            {
                served.answer();
            }
            else if (commitPosition >= served.endPosition)
            {
                // Later timers do not delay the answer.
                searchStartNs = nowNs;
                lastStepNs = nowNs;
                return write(nowNs) + (index.follow(commitPosition, served.endPosition) ? 1 :
                    transition(State.SEARCHING));
            }
        }
        return write(nowNs) + (index.follow(commitPosition, commitPosition) ? 1 : 0);
    }

    private int prefetchQueued()
    {
        if (!prefetch.isOpen())
        {
            return 0;
        }

        final LongArrayList unread = prefetch.positions;
        int length = 0;
        while (!unread.isEmpty() && length < LENGTH_PER_CYCLE)
        {
            length += Math.max(RecordLayout.HEADER_LENGTH, scanner.read(unread.popLong()));
        }
        if (unread.isEmpty())
        {
            prefetch.answer();
        }
        return 1;
    }

    private int write(final long nowNs)
    {
        try
        {
            return nowNs - fullUntilNs >= 0 && index.write() ? 1 : 0;
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            fullUntilNs = nowNs + BrokerContext.FULL_DISK_PAUSE_NS;
            return 0;
        }
    }

    private int continueLoad(final long nowNs)
    {
        if (!served.isAwaited())
        {
            served.answer();
            return transition(State.FOLLOWING);
        }

        final boolean isPaced = areCoresShared && !served.isUrgent && nowNs - searchStartNs < MAX_PACED_NS;
        if (isPaced && nowNs - lastStepNs < PAUSE_NS)
        {
            return 0;
        }
        lastStepNs = nowNs;
        final int divisor = isPaced ? STEPS_PER_CYCLE : 1;

        return State.SEARCHING == state ? search(RUNS_PER_CYCLE / divisor) : prefetch(LENGTH_PER_CYCLE / divisor);
    }

    private int search(final int runCount)
    {
        for (int i = 0; i < runCount; i++)
        {
            final TimerRun run = index.after(progress - 1);
            if (null == run && listing == served)
            {
                served.answer();
                return transition(State.FOLLOWING);
            }
            if (null == run)
            {
                return transition(State.PREFETCHING);
            }
            if (!index.search(run, served))
            {
                served.restart();
                return transition(State.FOLLOWING);
            }
            progress = run.startPosition + 1;
        }
        return 1;
    }

    private int prefetch(final int maxLength)
    {
        int length = 0;
        while (progress < served.keys.size() && length < maxLength)
        {
            served.keys.get((int)progress++, key);
            length += Math.max(RecordLayout.HEADER_LENGTH, scanner.read(key.position()));
        }

        if (progress < served.keys.size())
        {
            return 1;
        }
        served.answer();
        return transition(State.FOLLOWING);
    }

    private int scanForMove()
    {
        if (!move.isOpen() || move.isAwaited() && positions.commit().get() < move.endPosition)
        {
            return 0;
        }

        final TimerSpan span = Stream.of(table.spans())
            .filter((candidate) -> candidate.endPosition > move.position).findFirst().orElse(null);
        final long position = null == span ? Long.MAX_VALUE : Math.max(move.position, span.startPosition);
        if (position >= move.endPosition || !move.isAwaited())
        {
            move.position = move.endPosition;
        }
        else
        {
            scanner.begin(position, span.endPosition);
            while (move.count < move.positions.length && scanner.next())
            {
                move.positions[move.count] = scanner.key.position();
                move.count += move.cursor.isBefore(scanner.key) ? 1 : 0;
            }
            move.position = scanner.cursor();
            if (0 == move.count && scanner.awaitsRepair())
            {
                return 0;
            }
        }

        if (move.count > 0 || move.position >= move.endPosition)
        {
            move.answer();
        }
        return 1;
    }

    private int transition(final State newState)
    {
        state = TRANSITIONS.check(state, newState);
        progress = 0;
        return 1;
    }
}
