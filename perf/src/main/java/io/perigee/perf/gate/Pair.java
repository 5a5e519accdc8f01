package io.perigee.perf.gate;

/**
 * Two neighbouring runs.
 *
 * @param baseline  the earlier run in every other pair.
 * @param candidate the other run.
 */
record Pair(Sample baseline, Sample candidate)
{
    double ratio(final Metric metric)
    {
        return candidate.value(metric) / baseline.value(metric);
    }
}
