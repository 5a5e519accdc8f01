package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.ReplicaState;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Relates the time of the leader's timers to the monotonic clock of this replica, so that a replica that takes over
 * does not need its wall clock. A frame is late by its way, so the estimate is never ahead of the leader. Part of the
 * sequencer.
 */
final class LeaderTime
{
    /** A leader sends its time at least this often. */
    static final long INTERVAL_MS = 1000;
    /** By so much the two monotonic clocks may drift apart from one sample to the next. */
    private static final long DRIFT_MS = 1;

    private final ReplicaState replica;
    private final NanoClock nanoClock;
    private final LongSupplier skippedNs;
    private long leaderBaseMs = ReplicaState.NO_BASE;
    private long sampledMs;

    LeaderTime(final BrokerContext ctx)
    {
        replica = ctx.replica();
        nanoClock = ctx.nanoClock();
        skippedNs = ctx.get(BrokerContext.SKIPPED_TIME);
    }

    /** The next sample replaces the estimate. */
    void reset()
    {
        leaderBaseMs = ReplicaState.NO_BASE;
    }

    /**
     * @param baseMs of the leader, which changes if its time does not continue.
     * @param timeMs of its timers in its last frame.
     */
    void sample(final long baseMs, final long timeMs)
    {
        final boolean isContinued = baseMs == leaderBaseMs;
        if (ReplicaState.NO_BASE == baseMs || isContinued && timeMs - sampledMs < INTERVAL_MS / 2)
        {
            return;
        }

        final long estimateMs = timeMs - TimeUnit.NANOSECONDS.toMillis(nanoClock.nanoTime() + skippedNs.getAsLong());
        replica.timerBaseMs = isContinued ? Math.max(estimateMs, replica.timerBaseMs - DRIFT_MS) : estimateMs;
        leaderBaseMs = baseMs;
        sampledMs = timeMs;
    }
}
