package io.perigee.perf.gate;

import java.util.List;

/**
 * The result of a look, with all runs up to it.
 *
 * @param budgets   of the metrics.
 * @param findings  one for each metric.
 * @param unmatched metrics that only one side has.
 * @param pairs     in the order of time.
 * @param control   without runs if the scenario has none. It only explains noise, because pairs cancel a drift.
 */
record Decision(Budgets budgets, List<Finding> findings, List<Metric> unmatched, List<Pair> pairs, Control control)
{
    /**
     * The result for one metric.
     *
     * @param metric  that was tested.
     * @param pWorse  p-value against "the candidate is no worse".
     * @param pWithin p-value against "the candidate is worse by the whole budget".
     * @param verdict of this metric.
     */
    record Finding(Metric metric, double pWorse, double pWithin, Verdict verdict)
    {
    }

    Verdict verdict()
    {
        if (!metricsWith(Verdict.REGRESSION).isEmpty())
        {
            return Verdict.REGRESSION;
        }
        return metricsWith(Verdict.INCONCLUSIVE).isEmpty() && vanished().isEmpty() ?
            Verdict.PASS : Verdict.INCONCLUSIVE;
    }

    /** The metrics that only the baseline has. JMH leaves out a benchmark that throws, so they prevent a pass. */
    List<Metric> vanished()
    {
        return unmatched.stream().filter(pairs.get(0).baseline()::has).toList();
    }

    List<Metric> metricsWith(final Verdict verdict)
    {
        return findings.stream().filter((finding) -> verdict == finding.verdict()).map(Finding::metric).toList();
    }

    double limit(final Metric metric)
    {
        return metric.limit(budgets.of(metric));
    }
}
