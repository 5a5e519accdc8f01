package io.perigee.perf.scenario;

import java.util.Arrays;
import java.util.stream.DoubleStream;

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
    private static final double ROUNDING = 1e-9;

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

        return of(sorted, rank);
    }

    /**
     * The ratio of two samples that are no pairs: the median of the ratios of any two values, with the interval of the
     * Mann-Whitney test. Three values on each side are enough for an interval.
     */
    public static MedianInterval ofRatio(final double[] dividends, final double[] divisors)
    {
        final double[] ratios = DoubleStream.of(dividends)
            .flatMap((dividend) -> DoubleStream.of(divisors).map((divisor) -> ratio(dividend, divisor))).sorted()
            .toArray();
        // The distribution of the number of ratios below the true one, from its generating function.
        final double[] probabilities = new double[ratios.length / 2 + 1];
        probabilities[0] = 1;
        for (int i = 1; i <= dividends.length; i++)
        {
            final int step = divisors.length + i;
            for (int count = probabilities.length - 1; count >= 0; count--)
            {
                probabilities[count] -= count >= step ? probabilities[count - step] : 0;
                probabilities[count] *= (double)i / step;
            }
            for (int count = i; count < probabilities.length; count++)
            {
                probabilities[count] += probabilities[count - i];
            }
        }
        int rank = 0;
        for (double tail = probabilities[0]; tail <= MAX_TAIL + ROUNDING; tail += probabilities[rank])
        {
            rank++;
        }
        return of(ratios, rank);
    }

    /** Two figures of 0 are equal. */
    public static double ratio(final double dividend, final double divisor)
    {
        return dividend == divisor ? 1 : dividend / divisor;
    }

    private static MedianInterval of(final double[] sorted, final int rank)
    {
        return new MedianInterval(
            Spread.of(sorted).median(),
            0 == rank ? Double.NaN : sorted[rank - 1],
            0 == rank ? Double.NaN : sorted[sorted.length - rank]);
    }

    public boolean hasInterval()
    {
        return !Double.isNaN(low) && !Double.isNaN(high);
    }
}
