package io.perigee.protocol;

import java.util.concurrent.TimeUnit;

/**
 * Selects the messages whose latency is measured. Each has the same chance, so that percentiles are those of all
 * messages, and not of the first ones of bursts. The chance is higher if the last second had few. Single-threaded.
 */
public final class TraceSampler
{
    private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(1);
    /** Average time between two samples at low rates. */
    private static final long GAP_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** More samples end a period early: the rate has risen. */
    private static final int MAX_SAMPLES = 256;
    /** Of a linear congruential generator, whose fixed start makes simulations repeatable. */
    private static final long MULTIPLIER = 6_364_136_223_846_793_005L;

    private long random = 1;
    private long threshold;
    private long startNs;
    private long messages;
    private int samples;

    /**
     * Count a message.
     *
     * @param interval messages for each sample at high rates; 0 for no samples.
     */
    public boolean isSampled(final int interval, final long nowNs)
    {
        if (0 == interval)
        {
            return false;
        }
        if (0 == threshold)
        {
            beginPeriod(interval, nowNs);
            return true;
        }
        if (nowNs - startNs >= PERIOD_NS || samples >= MAX_SAMPLES)
        {
            beginPeriod(Math.min(interval, messages * GAP_NS / Math.max(1, nowNs - startNs)), nowNs);
        }

        messages++;
        random = random * MULTIPLIER + 1;
        if (random >>> 1 > threshold)
        {
            return false;
        }
        samples++;

        return true;
    }

    private void beginPeriod(final long interval, final long nowNs)
    {
        threshold = Long.MAX_VALUE / Math.max(1, interval);
        startNs = nowNs;
        messages = 0;
        samples = 0;
    }
}
