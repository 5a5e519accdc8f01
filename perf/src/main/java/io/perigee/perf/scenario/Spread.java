package io.perigee.perf.scenario;

import java.util.Arrays;

/**
 * One figure of several runs.
 *
 * @param median the mean of the middle two if their number is even.
 * @param min    smallest value.
 * @param max    largest value.
 */
public record Spread(double median, double min, double max)
{
    public static Spread of(final double... values)
    {
        if (0 == values.length)
        {
            return new Spread(Double.NaN, Double.NaN, Double.NaN);
        }

        final double[] sorted = values.clone();
        Arrays.sort(sorted);
        final int middle = sorted.length / 2;
        final double median = 1 == sorted.length % 2 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
        return new Spread(median, sorted[0], sorted[sorted.length - 1]);
    }
}
