package io.perigee.broker.timer;

import io.perigee.broker.config.BrokerContext;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time of the timers: the wall clock, plus an offset that cancels its steps. The log holds the offset, so the time
 * continues in the next term. Part of the sequencer.
 */
final class TimerClock
{
    /** A smaller change of the wall clock against the monotonic one is followed. */
    private static final long MIN_STEP_MS = 50;
    private static final long MAX_READING_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_READINGS = 10;

    private final EpochClock epochClock;
    private final NanoClock nanoClock;
    private final LongSupplier skippedNs;
    private long wallMs;
    /** The wall clock less the monotonic one. */
    private long skewMs;
    private long offsetMs;
    private long timeMs;

    TimerClock(final BrokerContext ctx)
    {
        epochClock = ctx.epochClock();
        nanoClock = ctx.nanoClock();
        skippedNs = ctx.get(BrokerContext.SKIPPED_TIME);
    }

    /** Continue with the offset of the log, but not before the last time that the log shows. */
    void begin(final long storedOffsetMs, final long storedTimeMs)
    {
        skewMs = readSkewMs();
        offsetMs = Math.max(storedOffsetMs, storedTimeMs - wallMs);
        timeMs = wallMs + offsetMs;
    }

    void read()
    {
        final long stepMs = readSkewMs() - skewMs;
        if (Math.abs(stepMs) >= MIN_STEP_MS)
        {
            skewMs += stepMs;
            offsetMs -= stepMs;
        }
        timeMs = Math.max(timeMs, wallMs + offsetMs);
    }

    /** Of the last reading. It never falls. */
    long timeMs()
    {
        return timeMs;
    }

    /** Of the last reading. */
    long wallMs()
    {
        return wallMs;
    }

    long offsetMs()
    {
        return offsetMs;
    }

    /** Convert a time to one of the monotonic clock, with the skipped time. */
    long monotonicMs(final long timeMs)
    {
        return timeMs - offsetMs - skewMs;
    }

    /** A pause of the thread between the two clocks must not look like a step. */
    private long readSkewMs()
    {
        long beforeNs;
        long afterNs = nanoClock.nanoTime();
        int readings = 0;
        do
        {
            beforeNs = afterNs;
            wallMs = epochClock.time();
            afterNs = nanoClock.nanoTime();
        }
        while (afterNs - beforeNs > MAX_READING_NS && ++readings < MAX_READINGS);
        return wallMs - TimeUnit.NANOSECONDS.toMillis(afterNs + skippedNs.getAsLong());
    }
}
