package io.perigee.sim;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * The clocks of one node. The monotonic clock starts anywhere; the wall clock can be stepped.
 */
public final class SimulatedClock implements NanoClock, EpochClock, EpochMicroClock
{
    /** Start of the wall clock, the same in every run. */
    public static final long EPOCH_START_MS = 1_800_000_000_000L;

    private final EventQueue queue;
    private final long nanoOffsetNs;
    private long epochOffsetMs;

    /**
     * Create the clocks.
     *
     * @param queue        with the simulated time.
     * @param nanoOffsetNs start of the monotonic clock; may be negative.
     */
    public SimulatedClock(final EventQueue queue, final long nanoOffsetNs)
    {
        this.queue = queue;
        this.nanoOffsetNs = nanoOffsetNs;
    }

    @Override
    public long nanoTime()
    {
        return nanoOffsetNs + queue.nowNs();
    }

    @Override
    public long time()
    {
        return EPOCH_START_MS + epochOffsetMs + TimeUnit.NANOSECONDS.toMillis(queue.nowNs() + queue.skippedNs());
    }

    @Override
    public long microTime()
    {
        return TimeUnit.MILLISECONDS.toMicros(EPOCH_START_MS + epochOffsetMs) +
            TimeUnit.NANOSECONDS.toMicros(queue.nowNs() + queue.skippedNs());
    }

    /** Step the wall clock; a negative delta goes back. */
    public void stepEpochMs(final long deltaMs)
    {
        epochOffsetMs += deltaMs;
    }
}
