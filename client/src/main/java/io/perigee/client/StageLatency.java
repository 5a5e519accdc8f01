package io.perigee.client;

import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * How long the sampled messages of a broker have spent in one stage. Immutable.
 *
 * @param stage   received, appended, durable, committed, dispatched, sent, delivered or handled, each measured from the
 *                stage before it; or broker, which is no stage but the whole time from received to sent.
 * @param buckets numbers of samples by their latency in ns, which is exact to 1 %.
 */
public record StageLatency(String stage, SortedMap<Long, Long> buckets)
{
    private static final double ALL = 100;

    public StageLatency
    {
        buckets = Collections.unmodifiableSortedMap(new TreeMap<>(buckets));
    }

    /** Number of samples. */
    public long count()
    {
        return buckets.values().stream().mapToLong(Long::longValue).sum();
    }

    /**
     * The latency that a part of the samples does not exceed.
     *
     * @param percent from 0 to 100.
     * @return ns; 0 without samples.
     */
    public long valueAtPercentile(final double percent)
    {
        // Math.nextDown: 99.9 % of 1,000 must not be rounded up to 1,000.
        long remaining = (long)Math.ceil(Math.nextDown(percent) / ALL * count());
        for (final Map.Entry<Long, Long> bucket : buckets.entrySet())
        {
            remaining -= bucket.getValue();
            if (remaining <= 0)
            {
                return bucket.getKey();
            }
        }

        return buckets.isEmpty() ? 0 : buckets.lastKey();
    }

    /** The samples that were added after an earlier query; all of them if the broker was restarted in between. */
    public StageLatency since(final StageLatency earlier)
    {
        final SortedMap<Long, Long> added = new TreeMap<>(buckets);
        earlier.buckets.forEach((latencyNs, samples) -> added.merge(latencyNs, -samples, Long::sum));
        added.values().removeIf((samples) -> 0 == samples);

        return added.values().stream().anyMatch((samples) -> samples < 0) ? this : new StageLatency(stage, added);
    }
}
