package io.perigee.perf.gate;

import io.perigee.perf.scenario.Spread;

import java.util.List;

/**
 * The runs of the raw Aeron echo, which contains no code of either side and so shows changes of the machine.
 *
 * @param p50sUs in the order of time.
 */
record Control(List<Double> p50sUs)
{
    /** Ratio of the median of the later half to that of the earlier half. */
    double ratio()
    {
        return half(1).median() / half(0).median();
    }

    /** The halves must also not overlap, because two runs of the echo can differ by a budget on a steady machine. */
    boolean hasMoved(final double budget)
    {
        final boolean isApart = half(1).min() > half(0).max() || half(1).max() < half(0).min();
        return isApart && Math.max(ratio(), 1 / ratio()) > 1 + budget;
    }

    double medianUs()
    {
        return Estimate.median(p50sUs.stream().mapToDouble(Double::doubleValue));
    }

    private Spread half(final int index)
    {
        final int length = p50sUs.size() / 2;
        return Spread.of(p50sUs.stream().skip(index * length).limit(length).mapToDouble(Double::doubleValue).toArray());
    }
}
