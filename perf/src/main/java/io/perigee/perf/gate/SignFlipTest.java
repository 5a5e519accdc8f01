package io.perigee.perf.gate;

import java.util.Arrays;

/**
 * The exact, one-sided sign-flip test. If both sides of the pairs are the same, each difference is as likely to have
 * the other sign, so all 2^n assignments of signs are equally likely. The statistic is the sum of the differences, each
 * limited to a cap: a run that the host disturbs then weighs no more than a pair that shows the effect in question.
 */
final class SignFlipTest
{
    /** A difference is rounded to so many parts of the cap. */
    private static final int STEPS = 100;

    private SignFlipTest()
    {
    }

    /**
     * The probability of differences at least as positive as these, if their true centre is zero.
     *
     * @param cap         above 0.
     * @param differences at most 62.
     */
    static double pValue(final double cap, final double... differences)
    {
        // Index: sum of the weights of the positive differences.
        final long[] assignments = new long[differences.length * STEPS + 1];
        assignments[0] = 1;
        int observed = 0;
        for (final double difference : differences)
        {
            final int weight = (int)Math.round(STEPS * Math.min(1, Math.abs(difference) / cap));
            observed += difference > 0 ? weight : 0;
            for (int sum = assignments.length - 1; sum >= weight; sum--)
            {
                assignments[sum] += assignments[sum - weight];
            }
        }

        return Arrays.stream(assignments, observed, assignments.length).sum() / Math.pow(2, differences.length);
    }
}
