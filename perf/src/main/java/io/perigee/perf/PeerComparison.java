package io.perigee.perf;

import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.MedianInterval;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Compares runs of Perigee with those of its peer. Neighbouring runs are a pair, which a slow quarter of an hour of the
 * machine affects on both sides.
 */
final class PeerComparison
{
    private final RunSeries series;
    private final RunSeries peer;
    private final int[] pairs;

    PeerComparison(final RunSeries series, final RunSeries peer)
    {
        this.series = series;
        this.peer = peer;
        this.pairs = IntStream.range(0, Math.min(series.results().size(), peer.results().size()))
            .filter((i) -> !series.results().get(i).isFailed() && !peer.results().get(i).isFailed())
            .toArray();
    }

    /** Add the runs of the peer, and the ratios. */
    void addTo(final RigReport report)
    {
        final Map<String, MedianInterval> ratios = ratios();
        final ObjectNode node = JsonNodeFactory.instance.objectNode();
        node.put("name", peer.settings().peer().label());
        node.set("runs", peer.resultsJson());
        node.set("summary", peer.summaryJson());
        node.put("pairs", pairs.length);
        final ObjectNode ratiosNode = node.putObject("ratios");
        ratios.forEach((name, ratio) ->
        {
            final ObjectNode figure = ratiosNode.putObject(name);
            figure.put("median", round(ratio.median()));
            if (ratio.hasInterval())
            {
                figure.put("low", round(ratio.low()));
                figure.put("high", round(ratio.high()));
            }
        });
        report.addPeer(node);
        if (series.settings().slaves() > 0)
        {
            report.addLines(List.of(String.format(Locale.ROOT, "  lag of the slaves: p50 %.0f us  p99 %.0f us",
                series.spread((result) -> result.json().at("/slaveLagUs/p50").asDouble()).median(),
                series.spread((result) -> result.json().at("/slaveLagUs/p99").asDouble()).median())));
        }
        report.addLines(RigTable.table(RigCommand.title(peer.settings()), peer));
        if (!ratios.isEmpty())
        {
            report.addLines(RigTable.ratios("times " + peer.settings().peer().title(), pairs.length, ratios));
        }
        report.addVerdict(peer.isFailed());
    }

    int pairCount()
    {
        return pairs.length;
    }

    /** Ratios of Perigee to the peer by the name of the figure; empty without a pair. */
    Map<String, MedianInterval> ratios()
    {
        final Map<String, MedianInterval> ratios = new LinkedHashMap<>();
        if (0 < pairs.length)
        {
            final LoadResult first = series.results().get(pairs[0]);
            final List<String> percentiles = first.json().has("latencyUs") ? LatencySummary.NAMES : List.of();
            percentiles.forEach((name) ->
                ratios.put(name, ratio((result) -> result.json().path("latencyUs").path(name).asDouble())));
            for (final String name : List.of("throughput", "serverCpuUs", "loadCpuUs"))
            {
                if (first.json().has(name))
                {
                    ratios.put(name, ratio((result) -> result.json().path(name).asDouble()));
                }
            }
        }
        return ratios;
    }

    private MedianInterval ratio(final ToDoubleFunction<LoadResult> figure)
    {
        return MedianInterval.of(IntStream.of(pairs).mapToDouble((i) ->
            figure.applyAsDouble(series.results().get(i)) / figure.applyAsDouble(peer.results().get(i))).toArray());
    }

    private static double round(final double ratio)
    {
        return Math.round(ratio * 1000) / 1000.0;
    }
}
