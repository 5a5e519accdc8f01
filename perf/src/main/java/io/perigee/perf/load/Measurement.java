package io.perigee.perf.load;

import io.perigee.perf.cost.CostMeter;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import org.HdrHistogram.Histogram;
import org.agrona.CloseHelper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.regex.Pattern;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * The figures of one step of a run: the counters at its start, its intervals, and the differences at its end. It has
 * one load, or several turns. Its clock and its costs leave out the time between two of them.
 */
final class Measurement implements AutoCloseable
{
    static final List<String> LOAD_THREADS = List.of(PublisherLoop.THREAD_NAME, SubscriberLoop.THREAD_NAME);

    /** Threads that open files of segments and touch no message. */
    private static final Pattern HOUSEKEEPING = Pattern.compile("housekeeping|preparer|slave");
    private static final long MIN_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** Each interval takes a quarter of a megabyte until the run is over. */
    private static final int MAX_INTERVALS = 120;
    private static final double NANOS_PER_MICRO = 1_000.0;

    private final List<Point> points = new ArrayList<>();
    private final LoadSettings step;
    private final LoadTarget target;
    private final LoadControl control;
    private final LatencyRecorder recorder;
    private final LongSupplier received;
    /** Null if nothing is timed. */
    private final IntervalLog log;

    private final AllocationSnapshot brokerBefore;
    private final AllocationSnapshot slaveBefore;
    private final AllocationSnapshot othersBefore;
    private final AllocationSnapshot loadBefore;
    private final long sentBefore;
    private final long dueBefore;
    private final CostMeter costs;

    private long intervalNs;
    private long nextIntervalNs;
    private long beginNs;
    private long sentAtBegin;
    /** The length of the loads before the last {@link #begin}, and of those that have ended. */
    private long earlierNs;
    private long elapsedNs;
    /** The time that the schedules have taken. */
    private double scheduleSeconds;
    private long maxLatenessNs;
    private long compilerNs;

    /** @param received messages that all subscriptions have, the late ones too. */
    Measurement(
        final LoadSettings step,
        final LoadTarget target,
        final LoadControl control,
        final LatencyRecorder recorder,
        final LongSupplier received)
    {
        this.step = step;
        this.target = target;
        this.control = control;
        this.recorder = recorder;
        this.received = received;
        brokerBefore = target.brokerAllocation();
        slaveBefore = target.slaveAllocation();
        othersBefore = ThreadAllocation.ofThreads(target.dataPathThreads());
        loadBefore = ThreadAllocation.ofThreads(LOAD_THREADS);
        sentBefore = control.ofPublishers(Count.SENT);
        dueBefore = control.ofPublishers(Count.WANTED);
        target.beginMeasurement();
        final String label = step.get(LoadKey.WORKLOAD).label();
        log = step.get(LoadKey.WORKLOAD).isTimed() ?
            new IntervalLog(step.get(LoadKey.RESULT_DIRECTORY).resolve(label + ".hlog"), label) : null;
        costs = new CostMeter(step);
        intervalNs = Math.max(MIN_INTERVAL_NS, step.get(LoadKey.DURATION_NS) / MAX_INTERVALS);
        nextIntervalNs = intervalNs;
        recorder.restart();
        points.add(newPoint(0));
    }

    /** The first reading loads classes, whose compilation must not meet a measurement. */
    static void prepare(final LoadSettings settings)
    {
        new CostMeter(settings).begin();
    }

    /** Called before each load. */
    void begin()
    {
        costs.begin();
        sentAtBegin = sent();
        earlierNs = elapsedNs;
        beginNs = System.nanoTime();
    }

    /** Called when the subscriptions that are not late have all messages of a load. */
    Load end()
    {
        elapsedNs = clockNs();
        costs.end();
        final Load load = new Load(elapsedNs - earlierNs, sent() - sentAtBegin);
        final long milliRate = control.ofPublishers(Count.MILLI_RATE);
        scheduleSeconds += 0 == milliRate ? load.elapsedNs / 1e9 : 1_000.0 * load.messages / milliRate;
        maxLatenessNs = Math.max(maxLatenessNs, control.ofPublishers(Count.MAX_LATENESS_NS));
        return load;
    }

    /** The processor time of the compilers of all processes since the last call, or since the first load. */
    long takeCompilerNs()
    {
        final long earlier = compilerNs;
        compilerNs = costs.readCompilerNs();
        return compilerNs - earlier;
    }

    /** End the interval, if it is over. */
    void sample()
    {
        if (clockNs() >= nextIntervalNs)
        {
            // A late subscription can prolong the measurement.
            intervalNs *= 0 == points.size() % MAX_INTERVALS ? 2 : 1;
            nextIntervalNs = clockNs() + intervalNs;
            endInterval(clockNs());
        }
    }

    /** The last interval ends with the last load, unless late subscriptions have read on. */
    void endLastInterval()
    {
        endInterval(0 == step.get(LoadKey.LATE_SUBSCRIBERS) ? elapsedNs : clockNs());
    }

    /** Take out the latencies and counts since the last call. */
    private void endInterval(final long timeNs)
    {
        points.add(newPoint(timeNs));
        if (null != log)
        {
            log.add(recorder.takeInterval());
        }
    }

    long sent()
    {
        return control.ofPublishers(Count.SENT) - sentBefore;
    }

    /** Add the rate and the costs, after the last load. */
    void addCosts(final LoadResult result)
    {
        final long sent = sent();
        costs.addTo(result.json(), elapsedNs, sent);
        if (!step.isOpenLoop())
        {
            result.throughput((double)(sent - control.lag()) * TimeUnit.SECONDS.toNanos(1) / elapsedNs);
        }
        else if (0 == step.get(LoadKey.SILENCE_NS))
        {
            // The single message after a silence has no rate.
            result.rates(step.get(LoadKey.RATE), sent / scheduleSeconds);
            result.json().put("maxLatenessUs", round(maxLatenessNs / NANOS_PER_MICRO, 1));
        }
    }

    /** @param awaitBroker waits until the broker has published its allocations. */
    void addAllocation(final LoadResult result, final Runnable awaitBroker)
    {
        final AllocationSnapshot load = ThreadAllocation.ofThreads(LOAD_THREADS).since(loadBefore);
        final AllocationSnapshot others = ThreadAllocation.ofThreads(target.dataPathThreads()).since(othersBefore);
        awaitBroker.run();
        final AllocationSnapshot broker = target.brokerAllocation().since(brokerBefore);
        final Predicate<String> isHousekeeping = HOUSEKEEPING.asPredicate();
        final Map<String, AllocationSnapshot> sides = new LinkedHashMap<>();
        sides.put("broker", broker.of(isHousekeeping.negate()));
        sides.put("slave", target.slaveAllocation().since(slaveBefore).of(isHousekeeping.negate()));
        sides.put("publisher", load.of(PublisherLoop.THREAD_NAME::equals));
        sides.put("subscriber", load.of(SubscriberLoop.THREAD_NAME::equals));
        // Reported apart, as is the driver of the client, which belongs to neither side.
        sides.put("brokerHousekeeping", broker.of(isHousekeeping));
        sides.put("clientDriver", others);
        result.allocation(sent(), sides);
    }

    /** Add the latencies and counts, after the last interval. */
    void addLatencies(final LoadResult result)
    {
        final long lost = points.get(points.size() - 1).lag;
        final long due = control.ofPublishers(Count.WANTED) - dueBefore;
        result.counts(sent(), due, due - lost, control.ofPublishers(Count.REFUSED));
        if (null != log)
        {
            result.latency(LatencySummary.of(recorder.total()));
        }
        if (step.has(LoadKey.DETAILED))
        {
            addPercentiles(result.json().putArray("percentilesUs"));
            addTimeline(result.json().putArray("timeline"));
        }
        target.endMeasurement(result, sent());
    }

    @Override
    public void close()
    {
        CloseHelper.close(log);
    }

    /** Each entry has the latency that one message in so many exceeds. */
    private void addPercentiles(final ArrayNode entries)
    {
        final Histogram total = recorder.total();
        for (int half = 2; Math.pow(2, half / 2.0) <= total.getTotalCount(); half++)
        {
            final double oneIn = Math.pow(2, half / 2.0);
            entries.addArray().add(oneIn).add(total.getValueAtPercentile(100 - 100 / oneIn) / NANOS_PER_MICRO);
        }
    }

    private void addTimeline(final ArrayNode entries)
    {
        for (int i = 1; i < points.size(); i++)
        {
            final Point before = points.get(i - 1);
            final Point point = points.get(i);
            final double seconds = (point.timeNs - before.timeNs) / 1e9;
            final ObjectNode entry = entries.addObject()
                .put("second", point.timeNs / 1e9).put("lengthSeconds", seconds)
                .put("storedRate", Math.round((point.settled - before.settled) / seconds))
                .put("receivedRate", Math.round((point.received - before.received) / seconds))
                .put("lag", point.lag);
            if (null != log && log.intervals().get(i - 1).getTotalCount() > 0)
            {
                entry.set("latencyUs", LatencySummary.of(log.intervals().get(i - 1)).toJson());
            }
        }
    }

    private long clockNs()
    {
        return earlierNs + System.nanoTime() - beginNs;
    }

    private Point newPoint(final long timeNs)
    {
        final long count = received.getAsLong();
        return new Point(
            timeNs, control.ofPublishers(Count.SETTLED), count, control.ofPublishers(Count.WANTED) - count);
    }

    record Load(long elapsedNs, long messages)
    {
    }

    private record Point(long timeNs, long settled, long received, long lag)
    {
    }
}
