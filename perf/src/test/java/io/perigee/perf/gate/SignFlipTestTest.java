package io.perigee.perf.gate;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SignFlipTestTest
{
    @Test
    void shouldCountAssignmentsOfSigns()
    {
        assertEquals(1 / 256.0, SignFlipTest.pValue(1, 2, 3, 4, 5, 6, 7, 8));
        // The negative ranks can add up to at most 3 as {}, {1}, {2}, {3} and {1, 2}.
        assertEquals(5 / 256.0, SignFlipTest.pValue(1, 2, -3, 4, 5, 6, 7, 800));
        assertEquals(1, SignFlipTest.pValue(-1, -2, -3));
    }

    @Test
    void shouldTakeNoEvidenceFromZeros()
    {
        assertEquals(1, SignFlipTest.pValue(0, 0, 0));
        assertEquals(0.25, SignFlipTest.pValue(0, 1, 0, 1));
    }

    @Test
    void shouldAgreeWithEnumerationForSyntheticValuesWithTies()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 50; i++)
        {
            final double[] values = random.ints(10, -4, 7).filter((value) -> 0 != value).asDoubleStream().toArray();
            final long observed = positiveMeans(values, 0);
            final long count = IntStream.range(0, 1 << values.length)
                .filter((flips) -> positiveMeans(values, flips) >= observed).count();

            assertEquals((double)count / (1 << values.length), SignFlipTest.pValue(values), Arrays.toString(values));
        }
    }

    /** The same statistic without ranks: the signs of the means of any two values. */
    private static long positiveMeans(final double[] values, final int flips)
    {
        long sum = 0;
        for (int i = 0; i < values.length; i++)
        {
            for (int j = i; j < values.length; j++)
            {
                sum += Math.round(Math.signum(
                    values[i] * (1 - 2 * (flips >> i & 1)) + values[j] * (1 - 2 * (flips >> j & 1))));
            }
        }
        return sum;
    }
}
