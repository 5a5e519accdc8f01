package io.perigee.perf.compare;

import io.perigee.perf.compare.Row.Bound;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Spread;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Formats results as Markdown: a table of all rows, and a shorter one by API and flush mode.
 */
final class ComparisonTable
{
    private static final MathContext DIGITS = new MathContext(3);
    private static final double MICROS_PER_MILLI = 1_000;

    private ComparisonTable()
    {
    }

    static String markdown(final List<RowResult> results)
    {
        final List<String> lines = new ArrayList<>(List.of(
            "| row | load | figure | Perigee | against | its figure | ratio | bound (aim) | met |",
            "|---|---|---|---:|---|---:|---:|---:|---|"));
        results.forEach((result) -> lines.add(line(result)));
        lines.add("");
        lines.addAll(methods(results.stream().filter((result) -> result.pairCount() > 0).toList()));

        final List<String> summary = new ArrayList<>();
        addSummary(summary, "classic | sync (default)", "classic-sync", "classic-sync", results);
        addSummary(summary, "classic | async", "classic-async", "classic-async", results);
        addSummary(summary, "low-latency | sync (default)", "sync", "forces", results);
        addSummary(summary, "low-latency | async", "latency", "throughput", results);
        if (!summary.isEmpty())
        {
            lines.addAll(List.of("", "| API | flush | figure | Perigee | Aeron Archive |", "|---|---|---|---:|---:|"));
            lines.addAll(summary);
        }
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
            bound(row),
            verdict(result));
    }

    private static String verdict(final RowResult result)
    {
        final Bound bound = result.row().bound();
        if (result.isFailed())
        {
            return "**failed**: " + result.failure().replace('|', '/');
        }
        return null == bound ? "" : result.meets(bound.limit()) ? "yes" : "**no**";
    }

    private static String bound(final Row row)
    {
        final Bound bound = row.bound();
        return null == bound ? "" : (row.figure().isHigherBetter() ? ">= " : "<= ") + plain(bound.limit()) +
            (bound.aim() == bound.limit() ? "" : " (" + plain(bound.aim()) + ")");
    }

    /** One sentence, or one for each method with its rows. */
    private static List<String> methods(final List<RowResult> results)
    {
        final Map<String, Set<String>> namesByMethod = new LinkedHashMap<>();
        for (final RowResult result : results)
        {
            final String method = result.pairCount() + (1 == result.pairCount() ? " run" : " runs") +
                " of each side, " + result.method().text();
            namesByMethod.computeIfAbsent(method, (unused) -> new LinkedHashSet<>()).add(result.row().name());
        }

        final List<String> lines = new ArrayList<>();
        namesByMethod.forEach((method, names) ->
            lines.add(method + (1 == namesByMethod.size() ? "." : ": " + String.join(", ", names) + ".")));
        if (results.stream().map((result) -> result.method().build()).distinct().count() > 1)
        {
            lines.add("The rows come from different builds.");
        }
        return lines;
    }

    private static void addSummary(
        final List<String> lines,
        final String title,
        final String latencyName,
        final String throughputName,
        final List<RowResult> results)
    {
        final List<RowResult> latencies = find(results, latencyName, Rows.RATE_10K);
        if (2 == latencies.size())
        {
            lines.add(summaryLine(title, "p50 / p99 at 10,000/s", latencies, ComparisonTable::time));
        }
        final List<RowResult> throughput = find(results, throughputName, Rows.FULL_LOAD);
        if (!throughput.isEmpty())
        {
            lines.add(summaryLine(title, "messages/s", throughput, (millions) -> number(millions) + " M"));
        }
    }

    /** Bold marks where Archive is ahead. */
    private static String summaryLine(
        final String title, final String figure, final List<RowResult> results, final Function<Double, String> format)
    {
        return cells(title, figure,
            results.stream().map((result) -> format.apply(result.subject().median()))
                .collect(Collectors.joining(" / ")),
            results.stream().map((result) ->
                String.format(result.meets(1) ? "%s" : "**%s**", format.apply(result.reference().median())))
                .collect(Collectors.joining(" / ")));
    }

    private static List<RowResult> find(final List<RowResult> results, final String name, final LoadStep step)
    {
        return results.stream().filter((result) ->
            result.pairCount() > 0 && name.equals(result.row().name()) && step.equals(result.row().step())).toList();
    }

    private static String cells(final String... cells)
    {
        return ("| " + String.join(" | ", cells) + " |").replace("  ", " ");
    }

    static String spread(final Spread spread)
    {
        return spread.min() == spread.max() ?
            number(spread.median()) : range(spread.median(), spread.min(), spread.max());
    }

    private static String ratio(final MedianInterval ratio)
    {
        return ratio.hasInterval() ? range(ratio.median(), ratio.low(), ratio.high()) : number(ratio.median());
    }

    private static String range(final double median, final double low, final double high)
    {
        return number(median) + " (" + number(low) + "-" + number(high) + ")";
    }

    private static String time(final double micros)
    {
        return micros < MICROS_PER_MILLI ? number(micros) + " us" : number(micros / MICROS_PER_MILLI) + " ms";
    }

    /** Three significant digits, and at most three decimals. */
    private static String number(final double value)
    {
        if (!Double.isFinite(value) || 0 == value)
        {
            return Double.isNaN(value) ? "-" : 0 == value ? "0" : "infinite";
        }
        final double rounded = new BigDecimal(value).round(DIGITS).doubleValue();
        return String.format(Locale.ROOT, "%,." + (rounded < 1 ? 3 : rounded < 10 ? 2 : rounded < 100 ? 1 : 0) + "f",
            rounded);
    }

    static String exactTime(final double micros)
    {
        return scaled(micros, " us", " ms", " s");
    }

    /** All digits, in the largest unit that fits. */
    static String scaled(final double value, final String one, final String thousand, final String million)
    {
        return value < 1e3 ? plain(value) + one :
            value < 1e6 ? plain(value / 1e3) + thousand : plain(value / 1e6) + million;
    }

    private static String plain(final double value)
    {
        return BigDecimal.valueOf(value).stripTrailingZeros().toPlainString();
    }
}
