package io.perigee.perf;

import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Spread;
import io.perigee.perf.scenario.Workload;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RunSeriesTest
{
    private final RunSeries series = new RunSeries(new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E), "e2e");

    @Test
    void shouldMergeHistogramsAndTakeMediansOfRuns()
    {
        add(10_000, true);
        add(30_000, true);
        add(20_000, true);

        final ObjectNode summary = series.summaryJson();
        assertEquals(3, series.merged().getTotalCount());
        assertEquals(20.0, summary.path("medianLatencyUs").path("p50").asDouble(), 0.05);
        assertEquals(10.0, summary.path("minLatencyUs").path("p50").asDouble(), 0.05);
        assertEquals(30.0, summary.path("maxLatencyUs").path("p50").asDouble(), 0.05);
        assertEquals(30.0, summary.path("mergedLatencyUs").path("max").asDouble(), 0.05);
        assertFalse(series.isFailed());
    }

    @Test
    void shouldComputeTheNoise()
    {
        assertEquals(1.0, series.noise("p50"));
        add(10_000, true);
        assertEquals(1.0, series.noise("p50"));
        add(30_000, true);
        add(20_000, true);
        add(30_000, true);
        add(15_000, true);
        assertEquals(2.0, series.noise("p50"), 0.01);
    }

    @Test
    void shouldIgnoreFailedRuns()
    {
        add(10_000, true);
        add(9_000_000, false);

        assertTrue(series.isFailed());
        assertEquals(1, series.merged().getTotalCount());
        assertEquals(10.0, series.spread("/latencyUs/max").max(), 0.05);
        assertEquals(1, series.summaryJson().path("failedRuns").asInt());
        assertEquals(2, series.resultsJson().size());
    }

    @Test
    void shouldHaveNoLatenciesIfAllRunsHaveFailed()
    {
        add(10_000, false);

        assertFalse(series.summaryJson().has("mergedLatencyUs"));
    }

    @Test
    void shouldComputeTheMedianOfAnEvenNumber()
    {
        assertEquals(new Spread(2.5, 1, 4), Spread.of(4, 1, 3, 2));
        assertTrue(Double.isNaN(Spread.of().median()));
    }

    private void add(final long latencyNs, final boolean isPassing)
    {
        final Histogram histogram = LatencyRecorder.newHistogram();
        histogram.recordValue(latencyNs);
        final LoadResult result = new LoadResult("e2e")
            .rates(1_000, isPassing ? 1_000 : 900)
            .counts(1, 1, 1, 0)
            .latency(LatencySummary.of(histogram))
            .judge();
        series.add(result, histogram);
    }
}
