package io.perigee.perf.scenario;

import java.util.Arrays;

/**
 * The median of a sample, and an interval that holds the true median with a probability of at least 90 %. Its ends are
 * values of the sample, so it needs no assumption about their distribution.
 *
 * @param median of the sample; NaN without one.
 * @param low    end of the interval; NaN for fewer than five values.
 * @param high   end of the interval; NaN for fewer than five values.
 */
public record MedianInterval(double median, double low, double high)
{
    /** Probability that the true median is below the interval, and that it is above. */
    private static final double MAX_TAIL = 0.05;

    public static MedianInterval of(final double... values)
    {
        final double[] sorted = values.clone();
        Arrays.sort(sorted);
        // The number of values below the true median has a binomial distribution.
        int rank = 0;
        double probability = Math.pow(0.5, sorted.length);
        double tail = probability;
        while (tail <= MAX_TAIL)
        {
            rank++;
            probability *= (sorted.length - rank + 1) / (double)rank;
            tail += probability;
        }

        return new MedianInterval(
            Spread.of(sorted).median(),
            0 == rank ? Double.NaN : sorted[rank - 1],
            0 == rank ? Double.NaN : sorted[sorted.length - rank]);
    }

    public boolean hasInterval()
    {
        return !Double.isNaN(low);
    }
}
