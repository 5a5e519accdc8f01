package io.perigee.perf;

import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.Workload;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PeerComparisonTest
{
    private final RunSeries series = new RunSeries(new LoadSettings().workload(Workload.THROUGHPUT), "e2e");
    private final RunSeries peer =
        new RunSeries(new LoadSettings().workload(Workload.THROUGHPUT).peer(Peer.ARCHIVE), "e2e");

    @Test
    void shouldTakeTheMedianOfTheRatiosOfPairs()
    {
        addPair(100, 200);
        addPair(900, 300);
        addPair(400, 400);

        // The ratio of the medians would be 1.333.
        assertEquals(
            Map.of("throughput", new MedianInterval(1, Double.NaN, Double.NaN)),
            new PeerComparison(series, peer).ratios());
    }

    @Test
    void shouldIgnorePairsWithAFailedRun()
    {
        addPair(100, 200);
        addPair(100, 0);
        addPair(0, 100);

        assertEquals(0.5, new PeerComparison(series, peer).ratios().get("throughput").median());
    }

    @Test
    void shouldHaveNoRatiosWithoutPairs()
    {
        series.add(result(100), null);

        assertTrue(new PeerComparison(series, peer).ratios().isEmpty());
    }

    @Test
    void shouldPrintTheInterval()
    {
        for (int i = 1; i <= 5; i++)
        {
            addPair(i * 100, 200);
        }

        final List<String> lines = RigTable.ratios("title", 5, new PeerComparison(series, peer).ratios());
        assertEquals(4, lines.size());
        assertTrue(lines.get(1).endsWith(" 1.500"), lines.get(1));
        assertTrue(lines.get(2).endsWith(" 0.500"), lines.get(2));
        assertTrue(lines.get(3).endsWith(" 2.500"), lines.get(3));
    }

    /** A throughput of 0 is a failed run. */
    private void addPair(final double throughput, final double peerThroughput)
    {
        series.add(result(throughput), null);
        peer.add(result(peerThroughput), null);
    }

    private static LoadResult result(final double throughput)
    {
        return new LoadResult("throughput").throughput(throughput).judge(0 == throughput ? "no throughput" : "");
    }
}
