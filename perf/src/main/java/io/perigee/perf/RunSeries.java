package io.perigee.perf;

import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Spread;
import org.HdrHistogram.Histogram;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs of one load. Histograms are merged; percentiles are reported with median and spread, never averaged. A failed
 * run is reported and otherwise ignored.
 */
final class RunSeries
{
    private static final List<String> COMPARED =
        Stream.concat(LatencySummary.NAMES.stream(), Stream.of("throughput", "serverCpuUs", "loadCpuUs")).toList();

    private final LoadSettings settings;
    private final String name;
    private final List<LoadResult> results = new ArrayList<>();
    private final List<LoadResult> passed = new ArrayList<>();
    private final Histogram merged = LatencyRecorder.newHistogram();

    /** @param name for its files and its lines of progress. */
    RunSeries(final LoadSettings settings, final String name)
    {
        this.settings = settings;
        this.name = name;
    }

    String name()
    {
        return name;
    }

    /**
     * Add a run.
     *
     * @param result    of it.
     * @param latencies of it; null if there are none.
     */
    void add(final LoadResult result, final Histogram latencies)
    {
        results.add(result);
        if (!result.isFailed())
        {
            passed.add(result);
            if (null != latencies)
            {
                merged.add(latencies);
            }
        }
    }

    LoadSettings settings()
    {
        return settings;
    }

    List<LoadResult> results()
    {
        return results;
    }

    List<LoadResult> passed()
    {
        return passed;
    }

    boolean isFailed()
    {
        return passed.size() < results.size() || results.isEmpty();
    }

    boolean hasLatency()
    {
        return 0 < merged.getTotalCount();
    }

    /** Latencies of all passed runs. */
    Histogram merged()
    {
        return merged;
    }

    /** Median and spread of one figure over the passed runs; NaN without any. */
    Spread spread(final ToDoubleFunction<LoadResult> figure)
    {
        return Spread.of(passed.stream().mapToDouble(figure).toArray());
    }

    /** @param pointer of a figure in the JSON of a run, such as {@code /latencyUs/p50}. */
    Spread spread(final String pointer)
    {
        return spread((result) -> result.number(pointer));
    }

    /**
     * The ratios of these runs to those of another side, by the name of the figure; empty without a pair. Neighbouring
     * runs are a pair, which a slow quarter of an hour of the machine affects on both sides.
     */
    Map<String, MedianInterval> ratiosTo(final RunSeries other)
    {
        final Map<String, MedianInterval> ratios = new LinkedHashMap<>();
        for (final String name : COMPARED)
        {
            final String pointer = LatencySummary.NAMES.contains(name) ? "/latencyUs/" + name : "/" + name;
            final double[] values = pairsWith(other)
                .mapToDouble((i) -> results.get(i).number(pointer) / other.results.get(i).number(pointer))
                .filter((ratio) -> !Double.isNaN(ratio)).toArray();
            if (values.length > 0)
            {
                ratios.put(name, MedianInterval.of(values));
            }
        }
        return ratios;
    }

    /** The indexes at which the runs of both sides have passed. */
    IntStream pairsWith(final RunSeries other)
    {
        return IntStream.range(0, Math.min(results.size(), other.results.size()))
            .filter((i) -> !results.get(i).isFailed() && !other.results.get(i).isFailed());
    }

    /**
     * Difference between two halves of these runs, every other run against the rest. A smaller difference to other runs
     * means nothing.
     *
     * @param name of a percentile.
     * @return ratio of the larger median to the smaller one; 1 with fewer than two runs.
     */
    double noise(final String name)
    {
        final double[][] halves = new double[2][];
        for (int half = 0; half < halves.length; half++)
        {
            final int first = half;
            halves[half] = IntStream.range(0, passed.size()).filter((i) -> first == i % 2)
                .mapToDouble((i) -> passed.get(i).number("/latencyUs/" + name)).toArray();
        }
        final double ratio = Spread.of(halves[0]).median() / Spread.of(halves[1]).median();
        return halves[1].length == 0 ? 1 : Math.max(ratio, 1 / ratio);
    }

    /** Medians of the percentiles; empty if no run counts. */
    ObjectNode medianLatencyJson()
    {
        final ObjectNode node = JsonNodeFactory.instance.objectNode();
        if (hasLatency())
        {
            LatencySummary.NAMES.forEach((name) -> node.put(name, spread("/latencyUs/" + name).median()));
        }
        return node;
    }

    ArrayNode resultsJson()
    {
        final ArrayNode array = JsonNodeFactory.instance.arrayNode();
        results.forEach((result) -> array.add(result.json()));
        return array;
    }

    /**
     * Medians, spread and the merged histogram.
     *
     * @return the keys that apply.
     */
    ObjectNode summaryJson()
    {
        final ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("runs", results.size());
        node.put("failedRuns", results.size() - passed.size());
        if (hasLatency())
        {
            node.set("mergedLatencyUs", LatencySummary.of(merged).toJson());
            node.set("medianLatencyUs", medianLatencyJson());
            final ObjectNode min = node.putObject("minLatencyUs");
            final ObjectNode max = node.putObject("maxLatencyUs");
            for (final String name : LatencySummary.NAMES)
            {
                final Spread spread = spread("/latencyUs/" + name);
                min.put(name, spread.min());
                max.put(name, spread.max());
            }
        }
        if (!passed.isEmpty() && passed.get(0).json().has("throughput"))
        {
            final Spread spread = spread("/throughput");
            node.put("medianThroughput", spread.median());
            node.put("minThroughput", spread.min());
            node.put("maxThroughput", spread.max());
        }
        return node;
    }
}
