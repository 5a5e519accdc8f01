package io.perigee.broker.append;

import io.perigee.broker.config.BrokerContext;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * Writes a TERM record at the start of a term and after each step of the wall clock. A step changes the skew: the wall
 * clock less the monotonic one. The skew outlasts a restart of the process. If it differs between two terms, as on
 * another host, the time between their records is a gap, and all of it counts as a step. Part of the sequencer.
 */
public final class ClockRecorder
{
    /** More than the rounding of both clocks and the time of a reading. */
    private static final long MIN_STEP_MS = 5;
    private static final long MAX_READING_NS = MILLISECONDS.toNanos(1);
    private static final int MAX_READINGS = 10;
    /** Makes each skew positive. */
    private static final long SKEW_BIAS_MS = 1L << 60;

    private final EpochClock epochClock;
    private final NanoClock nanoClock;
    private final RecordWriter writer;
    private final ClockTable table;
    /** With the uncommitted records; null until this broker has written one in the term. */
    private ClockSteps steps;
    private long skewMs;

    ClockRecorder(final BrokerContext ctx, final RecordWriter writer, final ClockTable table)
    {
        this.writer = writer;
        this.table = table;
        epochClock = ctx.epochClock();
        nanoClock = ctx.nanoClock();
    }

    /** Whether the wall clock has stepped since the last record. Called after the writer has read the clock. */
    public boolean hasStepped(final long nowNs)
    {
        return isStep(skewMs(writer.clockMs(), nowNs) - skewMs) && isStep(readSkewMs() - skewMs);
    }

    /** Append a TERM record; false if the log does not take it now. */
    public boolean tryAppend(final DirectBuffer body)
    {
        final long newSkewMs = readSkewMs();
        writer.readClock();
        final long stepMs = stepMs(newSkewMs);
        final boolean isAfterGap = isAfterGap(newSkewMs);
        final ClockSteps earlier = recordedSteps();
        if (writer.appendTerm(body, newSkewMs | (isAfterGap ? ClockTable.AFTER_GAP : 0), stepMs) < 0)
        {
            return false;
        }
        steps = withStep(earlier, stepMs, isAfterGap);
        skewMs = newSkewMs;

        return true;
    }

    public void endTerm()
    {
        steps = null;
    }

    /** All steps up to now, also one that has no record yet. */
    public ClockSteps steps()
    {
        final long newSkewMs = readSkewMs();
        return withStep(recordedSteps(), stepMs(newSkewMs), isAfterGap(newSkewMs));
    }

    /** The part of these steps back that the tables have not applied yet. */
    public long uncommittedBackMs(final ClockSteps current)
    {
        return current.backMs() - table.steps().backMs();
    }

    private ClockSteps recordedSteps()
    {
        return null == steps ? table.steps() : steps;
    }

    /** Allocates. */
    private ClockSteps withStep(final ClockSteps earlier, final long stepMs, final boolean isAfterGap)
    {
        final long nowMs = writer.storeTimestampMs();
        final ClockSteps all = earlier.with(nowMs, stepMs);

        return isAfterGap ? all.withGap(nowMs) : all;
    }

    private boolean isAfterGap(final long newSkewMs)
    {
        return null == steps && 0 != writer.appender().lastStoreTimestampMs() && isStep(newSkewMs - table.skewMs());
    }

    private long stepMs(final long newSkewMs)
    {
        if (null != steps)
        {
            return isStep(newSkewMs - skewMs) ? newSkewMs - skewMs : 0;
        }

        return isAfterGap(newSkewMs) ? writer.clockMs() - writer.appender().lastStoreTimestampMs() : 0;
    }

    /** A pause of the thread between the two clocks must not look like a step. */
    private long readSkewMs()
    {
        for (int readings = 1; ; readings++)
        {
            final long beforeNs = nanoClock.nanoTime();
            final long wallMs = epochClock.time();
            if (nanoClock.nanoTime() - beforeNs <= MAX_READING_NS || MAX_READINGS == readings)
            {
                return skewMs(wallMs, beforeNs);
            }
        }
    }

    private static long skewMs(final long wallMs, final long nowNs)
    {
        return SKEW_BIAS_MS + wallMs - NANOSECONDS.toMillis(nowNs);
    }

    private static boolean isStep(final long differenceMs)
    {
        return Math.abs(differenceMs) >= MIN_STEP_MS;
    }
}
