package io.perigee.perf.compare;

import io.perigee.perf.gate.TextFiles;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;

/**
 * Measures rows. Rows that share a side are a group. A round runs each side of a group once, every other round in
 * reverse order, and gives each row one pair.
 */
public final class Comparison
{
    private static final Comparator<LoadStep> HEAVIEST_FIRST =
        Comparator.comparingInt(LoadStep::window).thenComparingLong(LoadStep::rate).reversed();

    private final List<Row> table;
    private final Path directory;
    private final String tableFile;
    private final BiFunction<Side, LoadSettings, LoadResult> runner;
    private final PrintWriter progress;
    private final Map<Row, RowResult> results = new HashMap<>();

    /**
     * Create a comparison.
     *
     * @param table     all rows.
     * @param directory that keeps the pairs, also those of earlier calls; null for none.
     * @param tableFile name of the table's file in that directory.
     * @param runner    of one run.
     * @param progress  for each finished row.
     */
    public Comparison(
        final List<Row> table,
        final Path directory,
        final String tableFile,
        final BiFunction<Side, LoadSettings, LoadResult> runner,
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
        final List<Row> remaining = new ArrayList<>(rows);
        while (!remaining.isEmpty())
        {
            final List<RowResult> group = takeGroup(remaining).stream().map((row) -> resume(row, method)).toList();
            for (List<RowResult> open = open(group, pairs); !open.isEmpty(); open = open(group, pairs))
            {
                runRound(open, method);
                save(open);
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

    /** All rows that have pairs or have failed. */
    List<RowResult> results()
    {
        return table.stream().map(results::get).filter(Objects::nonNull)
            .filter((result) -> result.isFailed() || result.pairCount() > 0).toList();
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
            progress.println(row.id() + " starts again: its pairs had another build, --warmup or --duration");
            progress.flush();
        }
        results.put(row, new RowResult(row, method));
        return results.get(row);
    }

    private void runRound(final List<RowResult> open, final Method method)
    {
        final Map<Side, List<LoadStep>> stepsBySide = new LinkedHashMap<>();
        for (final RowResult result : open)
        {
            result.row().sides().forEach((side) -> stepsBySide.put(side, steps(side, open)));
        }

        final List<Side> order = new ArrayList<>(stepsBySide.keySet());
        if (1 == open.get(0).pairCount() % 2)
        {
            Collections.reverse(order);
        }
        final Map<Side, LoadResult> runs = new HashMap<>();
        for (final Side side : order)
        {
            final LoadSettings settings = side.settings().copy();
            if (!settings.has(LoadFlag.COLD) && 0 == settings.warmupNs())
            {
                settings.warmupNs(method.warmupNs());
            }
            if (0 == settings.durationNs())
            {
                settings.durationNs(method.durationNs());
            }
            runs.put(side, runner.apply(side, LoadStep.combine(settings, stepsBySide.get(side))));
        }

        for (final RowResult result : open)
        {
            result.add(result.row().sides().stream()
                .map((side) -> runs.get(side).step(stepsBySide.get(side).indexOf(result.row().step()))).toList());
        }
    }

    private void save(final List<RowResult> changed)
    {
        if (null != directory)
        {
            changed.forEach((result) -> result.write(directory));
            TextFiles.replace(directory.resolve(tableFile), markdown());
        }
    }

    private static List<LoadStep> steps(final Side side, final List<RowResult> open)
    {
        return open.stream().map(RowResult::row).filter((row) -> row.sides().contains(side))
            .map(Row::step).distinct().sorted(HEAVIEST_FIRST).toList();
    }

    private static List<RowResult> open(final List<RowResult> group, final int pairs)
    {
        return group.stream().filter((result) -> !result.isFailed() && result.pairCount() < pairs).toList();
    }

    /** Remove the first row, and all rows that shared sides connect with it. */
    private static List<Row> takeGroup(final List<Row> rows)
    {
        final Set<Side> sides = new LinkedHashSet<>(rows.get(0).sides());
        List<Row> group;
        do
        {
            group = rows.stream().filter((row) -> !Collections.disjoint(sides, row.sides())).toList();
        }
        while (sides.addAll(group.stream().flatMap((row) -> row.sides().stream()).toList()));
        rows.removeAll(group);
        return group;
    }
}
