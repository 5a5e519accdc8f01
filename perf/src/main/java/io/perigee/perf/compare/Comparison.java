package io.perigee.perf.compare;

import io.perigee.perf.process.TextFiles;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import tools.jackson.databind.JsonNode;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * Measures rows. Rows with the same subject are a group, and each round gives each of them a pair. The separate runs
 * of a round share one run of the subject. In turns, the subject has new processes for each reference.
 */
public final class Comparison
{
    private static final Comparator<LoadStep> HEAVIEST_FIRST =
        Comparator.comparingInt(LoadStep::window).thenComparingLong(LoadStep::rate).reversed();

    private final List<Row> table;
    private final Path directory;
    private final String tableFile;
    private final Runs runner;
    private final PrintWriter progress;
    private final Map<Row, RowResult> results = new HashMap<>();

    /** Starts the processes. */
    public interface Runs
    {
        /** Do one run of a side. */
        LoadResult run(Side side, LoadSettings settings);

        /** Run two sides with their loads as a pair, by default one after the other. */
        default List<LoadResult> runInTurns(final List<Side> sides, final List<LoadSettings> loads, final int round)
        {
            return Runner.round(sides, round, (side) -> run(side, loads.get(sides.indexOf(side))));
        }
    }

    /**
     * Create a comparison.
     *
     * @param table     all rows.
     * @param directory that keeps the pairs, also those of earlier calls; null for none.
     * @param tableFile name of the table's file in that directory.
     * @param runner    of runs and pairs.
     * @param progress  for each finished row.
     */
    public Comparison(
        final List<Row> table,
        final Path directory,
        final String tableFile,
        final Runs runner,
        final PrintWriter progress)
    {
        this.table = table;
        this.directory = directory;
        this.tableFile = tableFile;
        this.runner = runner;
        this.progress = progress;
        if (null != directory)
        {
            table.forEach((row) -> results.computeIfAbsent(row, (unused) -> RowResult.read(row, directory)));
        }
    }

    /** Measure until each of these rows has so many pairs, or has failed. */
    public void measure(final List<Row> rows, final Method method, final int pairs)
    {
        save(List.of());
        for (final Side subject : rows.stream().map(Row::subject).distinct().toList())
        {
            final List<RowResult> group =
                rows.stream().filter((row) -> subject.equals(row.subject()))
                .map((row) -> resume(row, method.of(row))).toList();
            final List<LoadStep> steps =
                group.stream().map((result) -> result.row().step()).distinct().sorted(HEAVIEST_FIRST).toList();
            for (List<RowResult> open = open(group, pairs); !open.isEmpty(); open = open(group, pairs))
            {
                final Map<List<Side>, List<RowResult>> byPair = open.stream().collect(Collectors.groupingBy(
                    (result) -> result.method().isInTurns() ? result.row().sides() : List.of(),
                    LinkedHashMap::new, Collectors.toList()));
                byPair.values().forEach((sharing) -> runRound(sharing, steps));
            }
            group.forEach((result) -> progress.println(ComparisonTable.line(result)));
            progress.flush();
        }
    }

    public boolean isFailed()
    {
        return results.values().stream().anyMatch(RowResult::isFailed);
    }

    public String markdown()
    {
        return ComparisonTable.markdown(results());
    }

    /** The content of the table for programs, with the machine on which it was measured. */
    public String json(final JsonNode environment)
    {
        return ComparisonJson.of(results(), environment).toPrettyString() + "\n";
    }

    /** All rows that have pairs or have failed. */
    List<RowResult> results()
    {
        return table.stream().map(results::get).filter(Objects::nonNull)
            .filter((result) -> result.isFailed() || result.pairCount() > 0).toList();
    }

    private static List<RowResult> open(final List<RowResult> group, final int pairs)
    {
        return group.stream().filter((result) -> !result.isFailed() && result.pairCount() < pairs).toList();
    }

    private void runRound(final List<RowResult> open, final List<LoadStep> steps)
    {
        final Method method = open.get(0).method();
        final List<Side> sides = open.stream().flatMap((result) -> result.row().sides().stream()).distinct().toList();
        final int round = open.stream().mapToInt(RowResult::pairCount).min().orElseThrow();
        final List<LoadSettings> loads = sides.stream().map((side) ->
            LoadStep.combine(method.applyTo(side.settings()), steps.stream().map(side::adapt).toList())).toList();
        final List<LoadResult> runs = method.isInTurns() ? runner.runInTurns(sides, loads, round) :
            Runner.round(sides, round, (side) -> runner.run(side, loads.get(sides.indexOf(side))));
        for (final RowResult result : open)
        {
            final int step = steps.indexOf(result.row().step());
            result.add(result.row().sides().stream().map((side) -> runs.get(sides.indexOf(side)).step(step)).toList());
        }
        save(open);
    }

    private RowResult resume(final Row row, final Method method)
    {
        final RowResult earlier = results.get(row);
        if (null != earlier && earlier.method().equals(method))
        {
            return earlier;
        }

        if (null != earlier)
        {
            progress.println(row.id() + " starts again: its pairs had another build, --method, --warmup or --duration");
            progress.flush();
        }
        results.put(row, new RowResult(row, method));
        return results.get(row);
    }

    private void save(final List<RowResult> changed)
    {
        if (null != directory)
        {
            changed.forEach((result) -> result.write(directory));
            TextFiles.replace(directory.resolve(tableFile), markdown());
        }
    }
}
