package io.perigee.perf.gate;

/**
 * Two neighbouring runs.
 *
 * @param baseline  one run.
 * @param candidate the other run.
 */
record Pair(Sample baseline, Sample candidate)
{
    double ratio(final Metric metric)
    {
        return candidate.value(metric) / baseline.value(metric);
    }
}
