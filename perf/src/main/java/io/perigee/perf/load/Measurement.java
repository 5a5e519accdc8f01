package io.perigee.perf.load;

import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.transport.host.CpuTimes;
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
 * The figures of one step of a run: the counters at its start, its intervals, and the differences at its end.
 */
final class Measurement implements AutoCloseable
{
    static final List<String> LOAD_THREADS = List.of(PublisherLoop.THREAD_NAME, SubscriberLoop.THREAD_NAME);

    /** Threads that open files of segments and touch no message. */
    private static final Pattern HOUSEKEEPING = Pattern.compile("housekeeping|preparer|slave");
    private static final List<Long> SELF = List.of(ProcessHandle.current().pid());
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
    private final long compilerBeforeNs;
    private final CpuTimes timesBefore;
    private final ProcessCosts serversBefore;
    private final ProcessCosts selfBefore;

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
        target.beginMeasurement();
        final String label = step.get(LoadKey.WORKLOAD).label();
        log = step.get(LoadKey.WORKLOAD).isTimed() ?
            new IntervalLog(step.get(LoadKey.RESULT_DIRECTORY).resolve(label + ".hlog"), label) : null;
        compilerBeforeNs = compilerNs();
        timesBefore = CpuTimes.read();
        serversBefore = ProcessCosts.of(step.get(LoadKey.SERVER_PIDS));
        selfBefore = ProcessCosts.of(SELF);
        recorder.restart();
        points.add(newPoint());
    }

    /** The first reading loads classes, whose compilation must not meet a measurement. */
    static void prepare()
    {
        CpuTimes.read();
        ProcessCosts.of(SELF);
    }

    /** Take out the latencies and counts since the last call. */
    void endInterval()
    {
        points.add(newPoint());
        if (null != log)
        {
            log.add(recorder.takeInterval());
        }
    }

    long sent()
    {
        return control.ofPublishers(Count.SENT) - sentBefore;
    }

    /** Add the rate and the costs, when the subscriptions that are not late have all messages. */
    void addCosts(final LoadResult result)
    {
        final long elapsedNs = System.nanoTime() - points.get(0).timeNs;
        final ProcessCosts servers = ProcessCosts.of(step.get(LoadKey.SERVER_PIDS)).since(serversBefore);
        final ProcessCosts self = ProcessCosts.of(SELF).since(selfBefore);
        final long sent = sent();
        final ObjectNode json = result.json();
        final CpuTimes withheld = CpuTimes.read().since(timesBefore);
        if (!Double.isNaN(withheld.stolenSeconds()))
        {
            json.put("stolenCores", round(1e9 * withheld.stolenSeconds() / elapsedNs, 3));
        }
        if (!Double.isNaN(withheld.throttledSeconds()))
        {
            json.put("throttledCores", round(1e9 * withheld.throttledSeconds() / elapsedNs, 3));
        }
        if (servers.writtenBytes() > 0 && sent > 0)
        {
            json.put("diskReadBytesPerMessage", round((double)servers.readBytes() / sent, 2))
                .put("diskWrittenBytesPerMessage", round((double)servers.writtenBytes() / sent, 2));
        }
        if (step.has(LoadKey.DETAILED))
        {
            json.put("compilerCores", round(Math.max(0, compilerNs() - compilerBeforeNs) / (double)elapsedNs, 3));
        }
        // The costs of a backlog belong to no sent message, and those of other hosts are unknown.
        final boolean areCostsOfSent = sent > 0 && 0 == step.get(LoadKey.LATE_SUBSCRIBERS);
        if (servers.cpuNs() > 0 && areCostsOfSent)
        {
            json.put("serverCpuUs", round(servers.cpuNs() / NANOS_PER_MICRO / sent, 3));
        }
        if (self.cpuNs() > 0 && areCostsOfSent && !step.hasSeveralHosts())
        {
            json.put("loadCpuUs", round(self.cpuNs() / NANOS_PER_MICRO / sent, 3));
        }
        if (!step.isOpenLoop())
        {
            result.throughput((double)(sent - control.lag()) * TimeUnit.SECONDS.toNanos(1) / elapsedNs);
        }
        else if (0 == step.get(LoadKey.SILENCE_NS))
        {
            // The single message after a silence has no rate.
            result.rates(step.get(LoadKey.RATE), control.ofPublishers(Count.MILLI_RATE) / 1_000.0);
            json.put("maxLatenessUs", round(control.ofPublishers(Count.MAX_LATENESS_NS) / NANOS_PER_MICRO, 1));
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
        result.counts(sent(), sent() - lost, control.ofPublishers(Count.REFUSED));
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
                .put("second", (point.timeNs - points.get(0).timeNs) / 1e9).put("lengthSeconds", seconds)
                .put("storedRate", Math.round((point.settled - before.settled) / seconds))
                .put("receivedRate", Math.round((point.received - before.received) / seconds))
                .put("lag", point.lag);
            if (null != log && log.intervals().get(i - 1).getTotalCount() > 0)
            {
                entry.set("latencyUs", LatencySummary.of(log.intervals().get(i - 1)).toJson());
            }
        }
    }

    private long compilerNs()
    {
        return step.has(LoadKey.DETAILED) ?
            ProcessCosts.compilerNs(SELF) + ProcessCosts.compilerNs(step.get(LoadKey.SERVER_PIDS)) : 0;
    }

    private Point newPoint()
    {
        final long count = received.getAsLong();
        return new Point(System.nanoTime(), control.ofPublishers(Count.SETTLED), count,
            control.ofPublishers(Count.WANTED) - count);
    }

    private record Point(long timeNs, long settled, long received, long lag)
    {
    }
}
