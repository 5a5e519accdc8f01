package io.perigee.perf.gate;

import java.util.Arrays;

/**
 * The exact, one-sided sign-flip test. If both sides of the pairs are the same, each difference is as likely to have
 * the other sign, so all 2^n assignments of signs are equally likely. The statistic is the sum of the ranks of the
 * positive differences (Wilcoxon's): a run that meets a pause of the host then weighs no more than any other pair.
 */
final class SignFlipTest
{
    private SignFlipTest()
    {
    }

    /**
     * The probability of differences at least as positive as these, if their true centre is zero.
     *
     * @param differences at most 62; zeros have no sign, and are ignored.
     */
    static double pValue(final double... differences)
    {
        final double[] values = Arrays.stream(differences).filter((value) -> 0 != value).toArray();
        // Ranks are doubled, so that the mean rank of equal values is whole. Index: sum of the positive ranks.
        final long[] assignments = new long[values.length * (values.length + 1) + 1];
        assignments[0] = 1;
        int observed = 0;
        for (final double value : values)
        {
            final int rank = doubledRank(Math.abs(value), values);
            observed += value > 0 ? rank : 0;
            for (int sum = assignments.length - 1; sum >= rank; sum--)
            {
                assignments[sum] += assignments[sum - rank];
            }
        }

        return Arrays.stream(assignments, observed, assignments.length).sum() / Math.pow(2, values.length);
    }

    private static int doubledRank(final double size, final double[] values)
    {
        int rank = 1;
        for (final double other : values)
        {
            rank += 1 + Double.compare(size, Math.abs(other));
        }
        return rank;
    }
}
