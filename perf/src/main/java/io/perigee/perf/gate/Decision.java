package io.perigee.perf.gate;

import java.util.List;

/**
 * The result of a look, with all runs up to it.
 *
 * @param budget   such as 0.1 for 10 %.
 * @param findings one for each metric.
 * @param pairs    in the order of time.
 * @param control  without runs if the scenario has none.
 */
record Decision(double budget, List<Finding> findings, List<Pair> pairs, Control control)
{
    /**
     * The result for one metric.
     *
     * @param metric  that was tested.
     * @param pWorse  p-value against "the candidate is no worse"; for p99 against "no grossly worse".
     * @param pWithin p-value against "the candidate is worse by the whole budget".
     * @param verdict regardless of the control.
     */
    record Finding(Metric metric, double pWorse, double pWithin, Verdict verdict)
    {
    }

    Verdict verdict()
    {
        if (control.hasMoved(budget))
        {
            return Verdict.INCONCLUSIVE;
        }
        if (!metricsWith(Verdict.REGRESSION).isEmpty())
        {
            return Verdict.REGRESSION;
        }
        return metricsWith(Verdict.INCONCLUSIVE).isEmpty() ? Verdict.PASS : Verdict.INCONCLUSIVE;
    }

    List<String> metricsWith(final Verdict verdict)
    {
        return findings.stream().filter((finding) -> verdict == finding.verdict())
            .map((finding) -> finding.metric().label()).toList();
    }
}
