package io.perigee.platform.host;

import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.EpochMicroClock;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * The wall clock of the system, with microseconds. {@link Instant#now()} allocates until it is fully compiled, so this
 * adds an offset to the monotonic clock. Linux adjusts the rate of both clocks alike, so only a step changes the
 * offset, and a reading looks for one at most every millisecond. Thread-safe.
 */
public final class WallClock implements EpochClock, EpochMicroClock
{
    public static final WallClock INSTANCE = new WallClock();

    private static final long NS_PER_US = 1_000;
    private static final long US_PER_MS = 1_000;
    private static final long NS_PER_MS = NS_PER_US * US_PER_MS;
    private static final int SAMPLES = 8;

    private volatile long offsetNs = measureOffsetNs();
    private volatile long checkedNs = System.nanoTime();

    private WallClock()
    {
    }

    /** The microseconds of an injected clock. One that has none gives whole milliseconds. */
    public static EpochMicroClock inMicroseconds(final EpochClock clock)
    {
        return clock instanceof EpochMicroClock fine ? fine : () -> clock.time() * US_PER_MS;
    }

    @Override
    public long time()
    {
        return System.currentTimeMillis();
    }

    @Override
    public long microTime()
    {
        final long nowNs = System.nanoTime();
        if (nowNs - checkedNs > NS_PER_MS)
        {
            followStep(nowNs);
        }
        return (nowNs + offsetNs) / NS_PER_US;
    }

    private void followStep(final long beforeNs)
    {
        final long wallMs = System.currentTimeMillis();
        if (wallMs < (beforeNs + offsetNs - NS_PER_US) / NS_PER_MS ||
            wallMs > (System.nanoTime() + offsetNs + NS_PER_US) / NS_PER_MS)
        {
            offsetNs = measureOffsetNs();
        }
        checkedNs = beforeNs;
    }

    /** The quickest of several readings was the least disturbed. */
    private static long measureOffsetNs()
    {
        long shortestNs = Long.MAX_VALUE;
        long bestNs = 0;
        for (int i = 0; i < SAMPLES; i++)
        {
            final long beforeNs = System.nanoTime();
            final Instant now = Instant.now();
            final long tookNs = System.nanoTime() - beforeNs;
            if (tookNs < shortestNs)
            {
                shortestNs = tookNs;
                bestNs = Instant.EPOCH.until(now, ChronoUnit.NANOS) - beforeNs - tookNs / 2;
            }
        }
        return bestNs;
    }
}
