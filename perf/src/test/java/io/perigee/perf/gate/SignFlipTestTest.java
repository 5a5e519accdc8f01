package io.perigee.perf.gate;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.Random;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class SignFlipTestTest
{
    private static final double CAP = 10;

    @Test
    void shouldCountAssignmentsOfSigns()
    {
        assertEquals(1 / 256.0, SignFlipTest.pValue(CAP, 1, 2, 3, 4, 5, 6, 7, 8));
        // The negative ones can add up to at most 3 as {}, {1}, {2}, {3} and {1, 2}.
        assertEquals(5 / 256.0, SignFlipTest.pValue(CAP, 1, 2, -3, 4, 5, 6, 7, 8));
        assertEquals(1, SignFlipTest.pValue(CAP, -1, -2, -3));
    }

    @Test
    void shouldGiveAnOutlierTheWeightOfTheCap()
    {
        assertEquals(9 / 256.0, SignFlipTest.pValue(CAP, 10, 11, 12, 13, 14, 15, 16, -800));
    }

    @Test
    void shouldTakeNoEvidenceFromZeros()
    {
        assertEquals(1, SignFlipTest.pValue(CAP, 0, 0, 0));
        assertEquals(0.25, SignFlipTest.pValue(CAP, 0, 1, 0, 1));
    }

    @Test
    void shouldAgreeWithEnumeration()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 50; i++)
        {
            final double[] values = random.ints(10, -12, 20).asDoubleStream().toArray();
            final long count = IntStream.range(0, 1 << values.length)
                .filter((flips) -> sum(values, flips) >= sum(values, 0)).count();

            assertEquals(
                (double)count / (1 << values.length), SignFlipTest.pValue(CAP, values), Arrays.toString(values));
        }
    }

    private static double sum(final double[] values, final int flips)
    {
        return IntStream.range(0, values.length)
            .mapToDouble((i) -> Math.max(-CAP, Math.min(CAP, values[i])) * (1 - 2 * (flips >> i & 1))).sum();
    }
}
