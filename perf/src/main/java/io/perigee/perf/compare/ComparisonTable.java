package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Quantity;
import io.perigee.perf.scenario.Spread;
import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Formats results as Markdown: a table of all rows, and the methods that gave them.
 */
public final class ComparisonTable
{
    private static final MathContext DIGITS = new MathContext(3);

    private ComparisonTable()
    {
    }

    static String markdown(final List<RowResult> results)
    {
        final List<String> lines = new ArrayList<>(List.of(
            "| row | load | figure | Perigee | against | its figure | ratio | result |",
            "|---|---|---|---:|---|---:|---:|---|"));
        results.forEach((result) -> lines.add(line(result)));
        lines.add("");
        lines.addAll(methods(results));
        return String.join("\n", lines) + "\n";
    }

    static String line(final RowResult result)
    {
        final Row row = result.row();
        final boolean isPaired = null != row.reference();
        final boolean hasFigures = result.pairCount() > 0;
        return cells(
            row.name(),
            row.load(),
            row.figure().title(),
            hasFigures ? spread(result.subject()) : "",
            isPaired ? row.reference().title() : "",
            hasFigures && isPaired ? spread(result.reference()) : "",
            hasFigures && isPaired ? ratio(result.ratio()) : "",
            verdict(result));
    }

    static String verdict(final RowResult result)
    {
        if (result.isFailed())
        {
            return "**failed**: " + result.failure().replace('|', '/');
        }
        final Row row = result.row();
        return null == row.reference() ? "" : row.figure().verdict(result.ratio(), "Perigee", row.reference().title());
    }

    /** One sentence, or one for each method with its rows. */
    static List<String> methods(final List<RowResult> all)
    {
        final List<RowResult> results = all.stream().filter((result) -> result.pairCount() > 0).toList();
        final Map<String, Set<String>> namesByMethod = new LinkedHashMap<>();
        for (final RowResult result : results)
        {
            final String method = result.method().text(result.row(), result.pairCount());
            namesByMethod.computeIfAbsent(method, (unused) -> new LinkedHashSet<>()).add(result.row().name());
        }

        final List<String> lines = new ArrayList<>();
        namesByMethod.forEach((method, names) ->
            lines.add(method + (1 == namesByMethod.size() ? "." : ": " + String.join(", ", names) + ".")));
        if (results.stream().map((result) -> result.method().build()).distinct().count() > 1)
        {
            lines.add("The rows come from different builds.");
        }
        results.stream().flatMap(ComparisonTable::notes).distinct().forEach(lines::add);
        return lines;
    }

    /** The sentences on the sides of a row. */
    private static Stream<String> notes(final RowResult result)
    {
        final Row row = result.row();
        final List<String> notes = new ArrayList<>();
        result.method().againstTurns(row).filter((reason) -> null != row.reference())
            .ifPresent((reason) -> notes.add("The sides cannot take turns with " + reason + "."));
        for (final Side side : row.sides())
        {
            final List<LoadResult> runs = result.runs(side);
            MethodNotes.warmUp(side.title(), runs).ifPresent(notes::add);
            MethodNotes.unsteady(side.title(), runs)
                .ifPresent((fact) -> notes.add(fact + " Raise the limit with --warmup auto/TIME."));
            final double compilerCores =
                Spread.of(runs.stream().mapToDouble((run) -> run.number("/compilerCores")).toArray()).median();
            if (compilerCores > LoadResult.MAX_COMPILER_CORES && !side.settings().has(LoadKey.COLD))
            {
                notes.add("The compilers of " + side.title() + " took " + number(compilerCores) +
                    " cores during the measurement.");
            }
            TailCause.of(runs).ifPresent((cause) -> notes.add(side.title() + ": " + cause.fact()));
            final JsonNode network = runs.get(0).json().path("network");
            if (network.has("text") && !"shared-memory".equals(network.path("name").asString("")))
            {
                notes.add(("The network was " + network.path("text").asString("") + ". " +
                    network.path("warning").asString("")).strip());
            }
        }
        final String load = row.step().rate() > 0 ? String.format(Locale.ROOT, " at %,d/s", row.step().rate()) : "";
        return notes.stream().map((note) -> "- " + row.name() + load + ": " + note);
    }

    private static String cells(final String... cells)
    {
        return ("| " + String.join(" | ", cells) + " |").replace("  ", " ");
    }

    public static String spread(final Spread spread)
    {
        return spread.min() == spread.max() ?
            number(spread.median()) : range(spread.median(), spread.min(), spread.max());
    }

    public static String ratio(final MedianInterval ratio)
    {
        return ratio.hasInterval() ? range(ratio.median(), ratio.low(), ratio.high()) : number(ratio.median());
    }

    private static String range(final double median, final double low, final double high)
    {
        return number(median) + " (" + number(low) + "-" + number(high) + ")";
    }

    /** Three significant digits, and at most three decimals. */
    public static String number(final double value)
    {
        if (!Double.isFinite(value) || 0 == value)
        {
            return Double.isNaN(value) ? "-" : 0 == value ? "0" : "infinite";
        }
        final double rounded = new BigDecimal(value).round(DIGITS).doubleValue();
        return String.format(Locale.ROOT, "%,." + (rounded < 1 ? 3 : rounded < 10 ? 2 : rounded < 100 ? 1 : 0) + "f",
            rounded);
    }

    public static String exactTime(final double micros)
    {
        return scaled(micros, " us", " ms", " s");
    }

    /** All digits, in the largest unit that fits. */
    public static String scaled(final double value, final String one, final String thousand, final String million)
    {
        return value < 1e3 ? Quantity.plain(value) + one :
            value < 1e6 ? Quantity.plain(value / 1e3) + thousand : Quantity.plain(value / 1e6) + million;
    }
}
