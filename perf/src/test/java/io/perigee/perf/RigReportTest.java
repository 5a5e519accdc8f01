package io.perigee.perf;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.Workload;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RigReportTest
{
    private final LoadSettings settings = new LoadSettings().with(LoadKey.WORKLOAD, Workload.THROUGHPUT)
        .with(LoadKey.CARRIER, Carrier.IPC);
    private final RigReport report = new RigReport();
    private final StringWriter out = new StringWriter();
    private final RunSeries series = new RunSeries(settings.copy(), "e2e");
    private final RunSeries peer = new RunSeries(settings.copy().with(LoadKey.PEER, Peer.ARCHIVE), "e2e");

    @Test
    void shouldTakeTheMedianOfTheRatiosOfPairs()
    {
        addPair(100, 200);
        addPair(900, 300);
        addPair(400, 400);

        // The ratio of the medians would be 1.333.
        assertEquals(
            Map.of("throughput", new MedianInterval(1, Double.NaN, Double.NaN)),
            series.ratiosTo(peer));
    }

    @Test
    void shouldIgnorePairsWithAFailedRun()
    {
        addPair(100, 200);
        addPair(100, 0);
        addPair(0, 100);

        assertEquals(0.5, series.ratiosTo(peer).get("throughput").median());
    }

    @Test
    void shouldHaveNoRatiosWithoutPairs()
    {
        series.add(result(100), null);

        assertTrue(series.ratiosTo(peer).isEmpty());
    }

    @Test
    void shouldGiveTheSameIntervalInTheTableAndInJson()
    {
        for (int i = 1; i <= 5; i++)
        {
            addPair(i * 100, 200);
        }
        report.addTable(peer, series);
        report.addPeer(series, peer);

        assertEquals(0, finish());
        assertEquals(0, finish("-o", "json"));
        final String text = out.toString().replaceAll("\\s+", " ");
        assertTrue(text.contains("messages/s 200 300 (100-500) 1.50 (0.500-2.50)"), text);
        assertTrue(text.contains("\"throughput\" : { \"median\" : 1.5, \"low\" : 0.5, \"high\" : 2.5 }"), text);
    }

    @Test
    void shouldFailWithTheReasonOfALateOrBrokenRun()
    {
        series.add(new LoadResult("e2e").rates(1_000, 995).judge(), null);
        series.add(result(0), null);
        report.addTable(series);

        assertEquals(1, finish());
        assertTrue(out.toString().contains("FAILED: Perigee: the rate was 995.0/s instead of 1000/s"), out.toString());
        assertTrue(out.toString().contains("A run failed: no throughput"), out.toString());
    }

    private int finish(final String... arguments)
    {
        final RigCommand command = new ThroughputCommand();
        new CommandLine(command).setOut(new PrintWriter(out)).parseArgs(arguments);
        return report.finish(command.options);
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
