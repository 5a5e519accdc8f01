package io.perigee.perf.gate;

import java.util.Arrays;
import java.util.Locale;

/**
 * Estimates what would decide a metric, from the noise and the loss that its pairs show.
 */
final class Advice
{
    /** In standard errors: the distance at which the last look decides four times in five. */
    private static final double DISTANCE = 3.7;
    private static final long MAX_PERCENT = 999;

    private Advice()
    {
    }

    static String of(final Decision decision, final Metric metric)
    {
        final int count = decision.pairs().size();
        final double[] losses = Estimate.losses(decision.pairs(), metric);
        final int least = Gate.leastPairs(decision.findings().size());
        if (count < Gate.MIN_PAIRS || count < least && Arrays.stream(losses).allMatch((loss) -> loss > 0))
        {
            return metric.label() + " has only " + count + " pairs: " + least + " or more would decide it";
        }
        final double loss = Math.max(0, Estimate.centre(losses));
        final double noise = noise(losses);
        final double margin = Math.max(loss, metric.loss(decision.limit(metric)) - loss);
        final long pairs = Math.max(count + count / 2, Math.round(Math.pow(DISTANCE * noise / margin, 2)));
        return String.format(Locale.ROOT, "%s varies by %.0f %% between neighbouring runs: %s would decide it, or " +
            "budget.%s = %d%%", metric.label(), 100 * Math.expm1(noise),
            pairs <= Gate.MAX_PAIRS ? "a time for about " + pairs + " pairs" : "longer runs or a quieter machine",
            metric.kind(), Math.max(percent(metric, loss, noise, count),
            Math.round(100 * decision.budgets().of(metric)) + 5));
    }

    /** The budget at which so many pairs of an unchanged build usually pass. */
    static long percent(final Metric metric, final double[] losses, final int pairCount)
    {
        return percent(metric, 0, noise(losses), pairCount);
    }

    private static long percent(final Metric metric, final double loss, final double noise, final int pairCount)
    {
        final double budget = metric.budgetOf(loss + DISTANCE * noise / Math.sqrt(pairCount));
        return Math.min(MAX_PERCENT, (long)Math.ceil(100 * budget));
    }

    /** The tests cap a pair but do not ignore it, so outliers count in part. */
    private static double noise(final double[] losses)
    {
        final double centre = Estimate.centre(losses);
        final double meanDeviation = Arrays.stream(losses).map((loss) -> Math.abs(loss - centre)).average().orElse(0);
        return Math.sqrt(Math.PI / 2) * meanDeviation;
    }
}
