package io.perigee.client;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An immutable histogram of the time that a broker's sampled messages have spent in one processing stage. It uses
 * arrays instead of a map for speed, because the web console processes thousands of buckets each second, often on the
 * same CPU cores as the broker.
 */
public final class StageLatency
{
    private static final double ALL = 100;

    private final String stage;
    private final long[] latenciesNs;
    /** For each histogram bucket, the cumulative number of samples in that bucket and all lower ones. */
    private final long[] totals;

    /**
     * Create the latency histogram of one stage.
     *
     * @param stage as {@link #stage()}.
     * @param pairs two numbers for each bucket with samples: its latency in ns, and its number of samples. The lowest
     *              latency comes first.
     */
    public StageLatency(final String stage, final long... pairs)
    {
        this.stage = stage;
        latenciesNs = new long[pairs.length / 2];
        totals = new long[latenciesNs.length];
        for (int i = 0; i < latenciesNs.length; i++)
        {
            latenciesNs[i] = pairs[2 * i];
            totals[i] = totalBefore(i) + pairs[2 * i + 1];
        }
    }

    /**
     * The name of the processing stage: {@code received}, {@code appended}, {@code durable}, {@code committed},
     * {@code dispatched}, {@code sent}, {@code delivered} or {@code handled}. Each stage's latency is measured from the
     * stage before it. The special name {@code broker} stands for the whole time from {@code received} to {@code sent}.
     */
    public String stage()
    {
        return stage;
    }

    /** A new map from each latency in ns, accurate to 1 %, to its number of samples. */
    public SortedMap<Long, Long> buckets()
    {
        final SortedMap<Long, Long> buckets = new TreeMap<>();
        for (int i = 0; i < latenciesNs.length; i++)
        {
            buckets.put(latenciesNs[i], samples(i));
        }

        return buckets;
    }

    /** Number of samples. */
    public long count()
    {
        return totalBefore(totals.length);
    }

    /**
     * The latency that the given percentage of the samples does not exceed.
     *
     * @param percent from 0 to 100.
     * @return ns; 0 without samples.
     */
    public long valueAtPercentile(final double percent)
    {
        // Math.nextDown compensates for floating-point error: without it, 99.9 % of 1,000 samples would be slightly
        // more than 999, and so be rounded up to 1,000.
        final int found = Arrays.binarySearch(totals, (long)Math.ceil(Math.nextDown(percent) / ALL * count()));

        return 0 == totals.length ? 0 : latenciesNs[Math.min(found < 0 ? -found - 1 : found, totals.length - 1)];
    }

    /**
     * Returns a histogram of only the samples that were recorded after the given earlier histogram was taken. If the
     * broker was restarted in between, all samples of this histogram are returned.
     */
    public StageLatency since(final StageLatency earlier)
    {
        return merge(earlier, -1);
    }

    /** A new instance with the samples of this one and of another one. */
    public StageLatency plus(final StageLatency other)
    {
        return merge(other, 1);
    }

    @Override
    public String toString()
    {
        return stage + " " + buckets();
    }

    /**
     * Add the samples of another histogram (sign 1) or subtract them (sign -1). Returns this histogram unchanged if a
     * bucket's count would become negative.
     */
    private StageLatency merge(final StageLatency other, final int sign)
    {
        final long[] theirsNs = other.latenciesNs;
        final long[] pairs = new long[2 * (latenciesNs.length + theirsNs.length)];
        int length = 0;
        int i = 0;
        int j = 0;
        while (i < latenciesNs.length || j < theirsNs.length)
        {
            final int order = i == latenciesNs.length ? 1 :
                j == theirsNs.length ? -1 : Long.compare(latenciesNs[i], theirsNs[j]);
            final long latencyNs = order <= 0 ? latenciesNs[i] : theirsNs[j];
            final long samples = (order <= 0 ? samples(i++) : 0) + (order >= 0 ? sign * other.samples(j++) : 0);
            if (samples < 0)
            {
                return this;
            }
            if (samples > 0)
            {
                pairs[length++] = latencyNs;
                pairs[length++] = samples;
            }
        }

        return new StageLatency(stage, Arrays.copyOf(pairs, length));
    }

    private long samples(final int index)
    {
        return totals[index] - totalBefore(index);
    }

    private long totalBefore(final int index)
    {
        return 0 == index ? 0 : totals[index - 1];
    }
}
