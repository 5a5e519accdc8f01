package io.perigee.broker.delay;

import java.util.concurrent.TimeUnit;

/**
 * The wall clock without its steps. Unlike the monotonic clock it ticks together with the wall clock, so that rounding
 * never reorders two times that are converted at different moments. One owner.
 */
public final class SteadyClock
{
    /** The two clocks are not read at the same moment. */
    private static final long MAX_JITTER_MS = 50;

    private long offsetMs;

    /** The steady time of two readings; only its differences have a meaning. */
    public long timeMs(final long wallMs, final long nowNs)
    {
        final long currentOffsetMs = wallMs - TimeUnit.NANOSECONDS.toMillis(nowNs);
        if (Math.abs(currentOffsetMs - offsetMs) > MAX_JITTER_MS)
        {
            offsetMs = currentOffsetMs;
        }

        return wallMs - offsetMs;
    }
}
