package io.perigee.broker.timer;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.Signals;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time of the timers: the wall clock, plus an offset that cancels its steps. The log holds the offset, so the time
 * continues in the next term. A term starts from the first of these sources that exists:
 * <ol>
 * <li>The wall clock itself, if no timer waits and the log has no service, whose timers the broker cannot see.
 * <li>The monotonic clock, if this replica has led or followed in this boot: {@link ReplicaState#timerBaseMs}.
 * <li>The wall clock with the offset of the log, unless that is more than ten years past the last time of a log in
 *     which a timer waits.
 * <li>The last time that the log shows. The time never starts before it.
 * </ol>
 * Part of the sequencer.
 */
final class TimerClock
{
    /** A smaller change of the wall clock against the monotonic one is followed. */
    private static final long MIN_STEP_MS = 50;
    private static final long MAX_READING_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int MAX_READINGS = 10;
    private static final long MAX_DOWNTIME_MS = TimeUnit.DAYS.toMillis(3650);

    private final EpochClock epochClock;
    private final NanoClock nanoClock;
    private final LongSupplier skippedNs;
    private final ReplicaState replica;
    private final Signals signals;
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
        replica = ctx.replica();
        signals = ctx.signals();
    }

    /** Choose the time of a term. */
    void begin(final TimerTable table, final boolean hasServices)
    {
        skewMs = readSkewMs();
        offsetMs = Math.max(table.isEmpty() && !hasServices ? 0 : continuedOffsetMs(table), table.timeMs - wallMs);
        timeMs = wallMs + offsetMs;
        replica.timerBaseMs = skewMs + offsetMs;
        if (!table.isEmpty() && offsetMs != table.clockOffsetMs)
        {
            replica.ignoredClockMs = -offsetMs;
        }
        signals.wakeHousekeeping();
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

    private long continuedOffsetMs(final TimerTable table)
    {
        if (ReplicaState.NO_BASE == replica.timerBaseMs)
        {
            final long downtimeMs = table.isEmpty() ? 0 : wallMs + table.clockOffsetMs - table.timeMs;
            return downtimeMs > MAX_DOWNTIME_MS ? Long.MIN_VALUE : table.clockOffsetMs;
        }

        final long measuredMs = replica.timerBaseMs - skewMs;
        return Math.abs(measuredMs - table.clockOffsetMs) < MIN_STEP_MS ? table.clockOffsetMs : measuredMs;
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
