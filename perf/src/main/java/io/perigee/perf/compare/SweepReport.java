package io.perigee.perf.compare;

import io.perigee.perf.process.TextFiles;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.perf.scenario.Spread;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.perf.scenario.LoadResult.finite;

/**
 * The results of {@linkplain Rows#sweeps sweeps} beyond their table: notes, JSON and plots.
 */
public final class SweepReport
{
    private final List<RowResult> results;

    public SweepReport(final Comparison comparison)
    {
        this.results = comparison.results();
    }

    /** A sentence for each side whose figure lies outside the rates that were tried. */
    public List<String> notes()
    {
        final List<String> notes = new ArrayList<>();
        for (final RowResult result : results)
        {
            for (final Side side : result.row().sides())
            {
                addNote(notes, result, side, 0, "no rate", "raise --p99, or lower --min-rate");
                addNote(notes, result, side, RateSearch.of(side.settings()).maxRate(), "the highest rate",
                    "raise --max-rate");
            }
        }
        return notes;
    }

    public ObjectNode json()
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        final ArrayNode rows = json.putArray("rows");
        for (final RowResult result : results)
        {
            final Row row = result.row();
            final RateSearch search = RateSearch.of(row.subject().settings());
            final ObjectNode node = rows.addObject().put("name", row.name()).put("p99LimitUs", search.limitUs())
                .put("minRate", search.minRate()).put("maxRate", search.maxRate()).put("pairs", result.pairCount())
                .put("failure", result.isFailed() ? result.failure() : null);
            final MedianInterval ratio = result.ratio();
            node.putObject("ratio")
                .put("median", finite(ratio.median())).put("low", finite(ratio.low()))
                .put("high", finite(ratio.high()));
            describe(node.putObject("perigee"), result, row.subject());
            describe(node.putObject("peer"), result, row.reference());
        }
        return json;
    }

    /** Write a plot for each row that has pairs, and return the files. */
    public List<Path> writePlots(final Path directory)
    {
        final List<Path> files = new ArrayList<>();
        for (final RowResult result : results)
        {
            if (result.pairCount() > 0)
            {
                final Path file = directory.resolve("sweep-" + result.row().name() + ".svg");
                TextFiles.replace(file, SweepPlot.svg(result));
                files.add(file);
            }
        }
        return files;
    }

    private static void addNote(
        final List<String> notes,
        final RowResult result,
        final Side side,
        final long rate,
        final String passed,
        final String fix)
    {
        final long count = result.runs(side).stream().filter((run) -> rate == run.highestRate()).count();
        if (count > 0)
        {
            notes.add(result.row().name() + ": " + side.title() + " passed " + passed + " in " + count + " of " +
                result.pairCount() + " runs; " + fix + ".");
        }
    }

    private static void describe(final ObjectNode node, final RowResult result, final Side side)
    {
        final Spread rate = result.highestRate(side);
        node.put("name", side.title()).putObject("highestRate")
            .put("median", finite(rate.median())).put("min", finite(rate.min())).put("max", finite(rate.max()));
        final ArrayNode runs = node.putArray("runs");
        for (final LoadResult run : result.runs(side))
        {
            final ArrayNode probes = runs.addObject().put("highestRate", run.highestRate()).putArray("probes");
            run.steps().forEach((step) -> probes.add(step.json().deepCopy()
                .retain("targetRate", "achievedRate", "latencyUs", "stolenCores", "throttledCores")));
        }
    }
}
