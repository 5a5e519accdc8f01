package io.perigee.server.command.console;

import io.perigee.client.StageLatency;
import io.perigee.server.terminal.JsonText;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The latencies of one broker by stage: the histograms of the last minute, and two percentiles of each second of the
 * last hour. One thread writes, and any reads.
 */
final class LatencyHistory
{
    static final int MAX_WINDOW_S = 60;

    private static final long MS_PER_S = 1_000;
    private static final int POINTS_PER_NINE = 10;
    private static final int MAX_NINES = 6;

    private final String broker;
    private final History medians = new History();
    private final History tails = new History();
    private volatile State state = new State(0, 0, List.of(), List.of());

    LatencyHistory(final String broker)
    {
        this.broker = broker;
    }

    /** Add the histograms of a replica, which are cumulative since its start. */
    void add(final long timeMs, final int replicaId, final List<StageLatency> stages)
    {
        final State last = state;
        if (replicaId != last.replicaId || stages.size() != last.stages.size())
        {
            state = new State(timeMs, replicaId, stages, List.of());
            return;
        }

        final List<StageLatency> added =
            IntStream.range(0, stages.size()).mapToObj((i) -> stages.get(i).since(last.stages.get(i))).toList();
        medians.add(timeMs, percentiles(added, 50));
        tails.add(timeMs, percentiles(added, 99));
        state = new State(timeMs, replicaId, stages, Stream.concat(
            last.intervals.stream().skip(last.intervals.size() < MAX_WINDOW_S ? 0 : 1),
            Stream.of(new Interval(last.timeMs, added))).toList());
    }

    /**
     * @param windowS of the histograms; 0 for the time since the start of the broker.
     * @param rangeS  of the percentiles over time.
     */
    String json(final int windowS, final int rangeS)
    {
        final State last = state;
        final long fromMs = last.timeMs - windowS * MS_PER_S - MS_PER_S / 2;
        final List<Interval> window = last.intervals.stream().filter((other) -> other.fromMs >= fromMs).toList();
        final JsonText json = new JsonText().beginObject().field("broker", broker)
            .field("fromMs", window.isEmpty() || 0 == windowS ? null : window.get(0).fromMs)
            .field("toMs", last.timeMs).name("stages").beginArray();
        for (int i = 0; i < last.stages.size(); i++)
        {
            addTo(json, 0 == windowS ? last.stages.get(i) : sum(window, i, last.stages.get(i).stage()));
        }

        final List<String> names = last.stages.stream().map(StageLatency::stage).toList();
        final long nowMs = System.currentTimeMillis();
        medians.addTo(json.endArray().name("p50"), names, nowMs, rangeS);

        return tails.addTo(json.name("p99"), names, nowMs, rangeS).endObject().toString();
    }

    private static void addTo(final JsonText json, final StageLatency stage)
    {
        final long count = stage.count();
        json.beginObject().field("stage", stage.stage()).field("count", count);
        if (count > 0)
        {
            json.field("p50Ns", stage.valueAtPercentile(50)).field("p90Ns", stage.valueAtPercentile(90))
                .field("p99Ns", stage.valueAtPercentile(99)).field("p999Ns", stage.valueAtPercentile(99.9))
                .field("maxNs", stage.valueAtPercentile(100));
        }

        // The curve ends at the last percentile that the samples support: 99 % for 100 of them.
        final List<List<Number>> curve = new ArrayList<>();
        for (int i = 0; i <= MAX_NINES * POINTS_PER_NINE; i++)
        {
            final double nines = (double)i / POINTS_PER_NINE;
            if (Math.pow(10, nines) <= count)
            {
                curve.add(List.of(nines, stage.valueAtPercentile(100 - 100 * Math.pow(10, -nines))));
            }
        }
        json.field("curve", curve).endObject();
    }

    private static Map<String, Long> percentiles(final List<StageLatency> stages, final double percent)
    {
        final Map<String, Long> values = new HashMap<>();
        stages.stream().filter((stage) -> stage.count() > 0)
            .forEach((stage) -> values.put(stage.stage(), stage.valueAtPercentile(percent)));

        return values;
    }

    private static StageLatency sum(final List<Interval> intervals, final int index, final String stage)
    {
        return intervals.stream().map((interval) -> interval.stages.get(index))
            .reduce(new StageLatency(stage), StageLatency::plus);
    }

    /**
     * The samples between two queries.
     *
     * @param fromMs time of the first query.
     * @param stages that were added until the second one.
     */
    private record Interval(long fromMs, List<StageLatency> stages)
    {
    }

    /**
     * The last answer.
     *
     * @param timeMs    of it.
     * @param replicaId that has answered.
     * @param stages    since the start of that replica.
     * @param intervals before it, the oldest first.
     */
    private record State(long timeMs, int replicaId, List<StageLatency> stages, List<Interval> intervals)
    {
    }
}
