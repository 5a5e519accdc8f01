package io.perigee.broker.latency;

import org.HdrHistogram.AtomicHistogram;

import java.util.concurrent.TimeUnit;

/**
 * The samples of a stage since the start, exact to 1 %. One agent writes; any thread may read.
 */
public final class StageHistogram
{
    /** Longer times count as this one. */
    static final long MAX_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long RESOLUTION_NS = 8;
    private static final int DIGITS = 2;

    private final AtomicHistogram histogram = new AtomicHistogram(RESOLUTION_NS, MAX_NS, DIGITS);

    void add(final long latencyNs)
    {
        histogram.recordValue(Math.max(0, Math.min(latencyNs, MAX_NS)));
    }

    /** Whether no sample lies in the bucket of a latency or after it. */
    public boolean isPastEnd(final long latencyNs)
    {
        return latencyNs > histogram.getMaxValue() || latencyNs > MAX_NS;
    }

    /** Start of the bucket after that of a latency. */
    public long next(final long latencyNs)
    {
        return histogram.nextNonEquivalentValue(latencyNs);
    }

    /** Middle of the bucket of a latency. */
    public long middle(final long latencyNs)
    {
        return histogram.medianEquivalentValue(latencyNs);
    }

    /** Samples in the bucket of a latency that is not past the end. */
    public long samples(final long latencyNs)
    {
        return histogram.getCountAtValue(latencyNs);
    }
}
