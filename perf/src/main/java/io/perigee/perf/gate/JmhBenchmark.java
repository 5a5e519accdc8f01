package io.perigee.perf.gate;

import io.perigee.perf.gate.Metric.Origin;
import tools.jackson.databind.JsonNode;

import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * An entry of JMH's result file: a benchmark in one mode and with one set of parameters. Its figures are the score, the
 * percentiles of the mode {@code sample}, and the secondary results of groups, counters and profilers.
 */
final class JmhBenchmark
{
    /** In place of a fork's index: the figures of all forks together. */
    static final int ALL_FORKS = -1;

    private static final String ALLOCATION = "gc.alloc.rate.norm";
    /** Such as {@code p0.99} or {@code read:p0.99}; older versions repeat the method. */
    private static final Pattern PERCENTILE = Pattern.compile("(?:([^:]+):)*p([01]\\.\\d+)");
    private static final List<String> MAIN_PERCENTILES = List.of(Metric.P50.kind(), Metric.P99.kind());

    private final JsonNode json;
    private final Metric score;

    /** @param name of the score in reports, and the start of the other figures' names. */
    JmhBenchmark(final JsonNode json, final String name)
    {
        this.json = json;
        score = new Metric(name, Metric.JMH, name, " " + unit(json.path("primaryMetric")),
            "thrpt".equals(json.path("mode").asString("")), 0, Origin.JMH_MAIN, null);
    }

    int forks()
    {
        return Math.max(json.at("/primaryMetric/rawData").size(), json.at("/primaryMetric/rawDataHistogram").size());
    }

    void addTo(final Sample sample, final int fork)
    {
        final JsonNode primary = json.path("primaryMetric");
        final NavigableMap<Double, Long> histogram = histogram(primary.path("rawDataHistogram").path(fork));
        sample.with(score, histogram.isEmpty() ? mean(primary, fork) : mean(histogram));
        if ("sample".equals(json.path("mode").asString("")))
        {
            // In the other modes, these are percentiles of the iterations and not of the operations.
            primary.path("scorePercentiles").properties().stream()
                .filter((entry) -> entry.getKey().matches("\\d+(\\.\\d+)?")).forEach((entry) ->
                {
                    final BigDecimal percent = new BigDecimal(entry.getKey());
                    final double whole = isWholeRun(fork) ? entry.getValue().asDouble(Double.NaN) : Double.NaN;
                    sample.with(percentile("", percent, unit(primary)),
                        histogram.isEmpty() ? whole : valueAt(histogram, percent.doubleValue()));
                });
        }
        json.path("secondaryMetrics").forEachEntry((label, figure) -> addSecondary(sample, label, figure, fork));
    }

    private void addSecondary(final Sample sample, final String label, final JsonNode figure, final int fork)
    {
        // Up to JMH 1.36, a middle dot starts the label of a profiler, and follows the method of a percentile.
        final String name = label.replaceFirst("^\u00b7", "").replaceFirst(":?\u00b7", ":");
        final Matcher percentile = PERCENTILE.matcher(name);
        if (!percentile.matches())
        {
            sample.with(secondary(name, unit(figure)), mean(figure, fork));
        }
        else if (null != percentile.group(1) &&
            !json.path("benchmark").asString("").endsWith("." + percentile.group(1)))
        {
            final BigDecimal percent = new BigDecimal(percentile.group(2)).movePointRight(2);
            sample.with(percentile(percentile.group(1) + " ", percent, unit(figure)), mean(figure, fork));
        }
        if ("gc.count".equals(name))
        {
            // The profiler leaves out these figures instead of reporting 0.
            Stream.of(Map.entry(ALLOCATION, "B/op"), Map.entry("gc.time", "ms"))
                .filter((other) -> isWholeRun(fork) || !hasNoSamples(label.replace(name, other.getKey())))
                .map((other) -> secondary(other.getKey(), other.getValue()))
                .filter((metric) -> !sample.has(metric)).forEach((metric) -> sample.with(metric, 0));
        }
    }

    private boolean hasNoSamples(final String label)
    {
        final JsonNode figure = json.path("secondaryMetrics").path(label);
        return figure.has("score") && figure.path("rawData").isEmpty();
    }

    private boolean isWholeRun(final int fork)
    {
        return ALL_FORKS == fork || forks() <= 1;
    }

    private Metric secondary(final String name, final String unit)
    {
        if (ALLOCATION.equals(name))
        {
            return figure("allocated", Metric.ALLOCATED.kind(), "B", Origin.JMH_FURTHER, null);
        }
        // A total or a rate grows with the operations of an iteration.
        final boolean growsWithSpeed = !JmhUnit.isSpeed(unit) && unit.matches("[^/]*|.*/sec");
        return figure(name, Metric.SECONDARY, unit, Origin.JMH_FURTHER, growsWithSpeed ? score : null);
    }

    /** @param method of a group, with a blank after it; empty for the whole benchmark. */
    private Metric percentile(final String method, final BigDecimal percent, final String unit)
    {
        final String name = "p" + percent.stripTrailingZeros().toPlainString();
        return figure(method + name, Metric.KINDS.contains(name) ? name : Metric.SECONDARY, unit,
            method.isEmpty() && MAIN_PERCENTILES.contains(name) ? Origin.JMH_MAIN : Origin.JMH_FURTHER, null);
    }

    private Metric figure(
        final String name, final String kind, final String unit, final Origin origin, final Metric speed)
    {
        final String key = score.key() + " " + name;
        return new Metric(key, kind, key, " " + unit, JmhUnit.isHigherBetter(unit), JmhUnit.floor(unit), origin, speed);
    }

    private static String unit(final JsonNode figure)
    {
        return figure.path("scoreUnit").asString("");
    }

    /** Of the iterations of a fork. A figure that JMH has only for the whole run belongs to no fork. */
    private double mean(final JsonNode figure, final int fork)
    {
        if (isWholeRun(fork))
        {
            return figure.path("score").asDouble(Double.NaN);
        }
        return figure.path("rawData").path(fork).valueStream().mapToDouble((value) -> value.asDouble(Double.NaN))
            .average().orElse(Double.NaN);
    }

    /** In the mode {@code sample}, an iteration is a list of values with their counts. */
    private static NavigableMap<Double, Long> histogram(final JsonNode iterations)
    {
        final NavigableMap<Double, Long> counts = new TreeMap<>();
        iterations.forEach((iteration) -> iteration.forEach((bucket) ->
            counts.merge(bucket.path(0).asDouble(Double.NaN), bucket.path(1).asLong(0), Long::sum)));
        return counts;
    }

    private static double mean(final NavigableMap<Double, Long> histogram)
    {
        return histogram.entrySet().stream().mapToDouble((bucket) -> bucket.getKey() * bucket.getValue()).sum() /
            count(histogram);
    }

    private static double valueAt(final NavigableMap<Double, Long> histogram, final double percent)
    {
        double rest = count(histogram) * percent / 100;
        for (final Map.Entry<Double, Long> bucket : histogram.entrySet())
        {
            rest -= bucket.getValue();
            if (rest <= 0)
            {
                return bucket.getKey();
            }
        }
        return histogram.lastKey();
    }

    private static long count(final NavigableMap<Double, Long> histogram)
    {
        return histogram.values().stream().mapToLong(Long::longValue).sum();
    }
}
