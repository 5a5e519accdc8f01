package io.perigee.perf.compare;

import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.RateSearch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SweepReportTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldReportRatesRatioAndPlot() throws Exception
    {
        final SweepReport report = sweep(null, 40_000, 20_000);

        assertTable("| 40.0 | Cluster | 20.0 | 2.00 (2.00-2.00) | Perigee is ahead |");
        assertEquals(List.of(), report.notes());
        assertEquals(2, report.json().at("/rows/0/ratio/low").asDouble());
        assertEquals(20_000, report.json().at("/rows/0/peer/highestRate/median").asDouble());
        assertEquals(20_000, report.json().at("/rows/0/perigee/runs/4/probes/2/targetRate").asLong());
        assertPlot(report, "Perigee: 40,000 /s");
    }

    @Test
    void shouldHaveNoRatioIfNoRatePasses() throws Exception
    {
        final SweepReport report = sweep(null, 0, 0);

        assertTable("| 0 | Cluster | 0 | - | too few runs |");
        assertTrue(report.json().at("/rows/0/ratio/median").isNull());
        assertPlot(report, "Cluster: no rate passed");
    }

    @Test
    void shouldNameFiguresOutsideTheRange() throws Exception
    {
        assertEquals(List.of(
            "raft-durable: Perigee passed the highest rate in 5 of 5 runs; raise --max-rate.",
            "raft-durable: Cluster passed no rate in 5 of 5 runs; raise --p99, or lower --min-rate."),
            sweep(null, 80_000, 0).notes());
        assertTable("| 80.0 | Cluster | 0 | infinite ");
    }

    @Test
    void shouldKeepSavedPairsOnlyForTheSameLimit() throws Exception
    {
        sweep(null, 40_000, 20_000);
        assertPlot(sweep(null, 10_000, 10_000), "Perigee: 40,000 /s");

        sweep(1_500_000L, 10_000, 10_000);
        assertTable("p99 below 1.5 ms");
        assertTable("| 10.0 | Cluster | 10.0 | 1.00 (1.00-1.00) | no clear difference |");
    }

    private SweepReport sweep(final Long limitNs, final long ownKnee, final long peerKnee)
    {
        final List<Row> table = Rows.sweeps(limitNs, 10_000, 80_000);
        final Comparison comparison = new Comparison(table, directory, "sweep.md",
            (side, settings) -> run(settings, null == settings.get(LoadKey.PEER) ? ownKnee : peerKnee),
            new PrintWriter(Writer.nullWriter()));
        comparison.measure(
            table.stream().filter((row) -> "raft-durable".equals(row.name())).toList(), new Method(1, 1, "a"), 5);
        return new SweepReport(comparison);
    }

    private static LoadResult run(final LoadSettings settings, final long knee)
    {
        final List<LoadResult> steps = new ArrayList<>();
        for (LoadSettings step = settings; null != step; step = LoadStep.next(settings, steps))
        {
            steps.add(new LoadResult("ack").rates(step.get(LoadKey.RATE), step.get(LoadKey.RATE))
                .latency(new LatencySummary(Map.of("p99", step.get(LoadKey.RATE) <= knee ? 900.0 : 90_000.0))).judge());
        }
        steps.stream().skip(1).forEach(steps.get(0)::addStep);
        return steps.get(0).conclude(RateSearch.of(settings));
    }

    private void assertTable(final String part) throws Exception
    {
        final String table = Files.readString(directory.resolve("sweep.md"));
        assertTrue(table.contains(part), table);
    }

    private void assertPlot(final SweepReport report, final String legend) throws Exception
    {
        final Path file = report.writePlots(directory).get(0);
        final String svg = Files.readString(file);
        assertTrue(svg.contains(legend), svg);
        assertFalse(svg.contains("NaN") || svg.contains("Infinity"), svg);
        assertEquals(2, DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile())
            .getElementsByTagName("polyline").getLength());
    }
}
