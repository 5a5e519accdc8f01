package io.perigee.perf.load;

import io.perigee.client.PerigeeException;
import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.testkit.process.RunException;
import io.perigee.transport.host.CpuTimes;
import io.perigee.transport.thread.CoreLayout;
import io.perigee.transport.thread.ThreadPlacement;
import org.HdrHistogram.Histogram;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/**
 * One run against one target: connects both threads, warms up, waits until everything has arrived, measures, and waits
 * again; the same for each further step. Every second it takes out the latencies, and all the time it measures pauses
 * of the host.
 */
final class LoadRun
{
    /** Enough for hundreds of subscribers. */
    private static final long CONNECT_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(90);
    private static final long ARRIVAL_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long MIN_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    /** Each interval takes a quarter of a megabyte until the run is over. */
    private static final int MAX_INTERVALS = 120;
    /** The broker publishes its allocations four times a second. */
    private static final long BROKER_COUNTERS_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Threads that open files of segments and touch no message. */
    private static final Pattern HOUSEKEEPING = Pattern.compile("housekeeping|preparer|slave");
    private static final List<String> LOAD_THREADS = List.of(PublisherLoop.THREAD_NAME, SubscriberLoop.THREAD_NAME);
    private static final long LAG_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final double NANOS_PER_MICRO = 1_000.0;

    private final LoadSettings settings;
    /** Null if the steps are fixed. */
    private final RateSearch search;
    private final LoadTarget target;
    private final LoadControl control;
    private final LatencyRecorder recorder = new LatencyRecorder();
    private final Histogram slaveLags = LatencyRecorder.newHistogram();
    private final HostPause hostPause = new HostPause();
    private final CoreSpeed coreSpeed = new CoreSpeed(System::nanoTime);
    private final PublisherLoop publisher;
    private final SubscriberLoop subscriber;
    private Thread publisherThread;
    private Thread subscriberThread;

    LoadRun(final LoadSettings settings, final LoadTarget target, final LoadControl control)
    {
        this.settings = settings;
        this.search = RateSearch.of(settings);
        this.target = target;
        this.control = control;
        this.publisher = new PublisherLoop(settings, target, control, recorder);
        this.subscriber = new SubscriberLoop(settings, target, control, recorder);
    }

    /**
     * Do the run.
     *
     * @return the judged result.
     */
    LoadResult run()
    {
        final List<LoadResult> results = new ArrayList<>(List.of(new LoadResult(settings.workload().label())));
        String interruption = "";
        try
        {
            connect();
            runStep(settings, results.get(0));
            LoadSettings step;
            while (null != (step = LoadStep.next(settings, results)))
            {
                final LoadResult result = new LoadResult(step.workload().label());
                results.add(result);
                runStep(step, result);
            }
        }
        catch (final RunException exception)
        {
            interruption = exception.getMessage();
        }
        finally
        {
            control.phase(Phase.END);
            join(publisherThread);
            join(subscriberThread);
        }
        if (null != control.failure())
        {
            interruption = failureText();
        }
        for (final LoadResult result : results)
        {
            result.disorder(subscriber.duplicates(), subscriber.malformed()).judge(interruption);
        }
        results.stream().skip(1).forEach(results.get(0)::addStep);
        if (null != search)
        {
            results.get(0).conclude(search);
        }
        return settings.has(LoadFlag.DIRECT) ? results.get(0).directShare(subscriber.directShare()) : results.get(0);
    }

    private void connect()
    {
        if (settings.isScaled() && 1 != Runtime.getRuntime().availableProcessors())
        {
            throw new RunException("--scaled measures the speed of one core: start the command with 'taskset -c 1', " +
                "or set cpus = \"1\" in the scenario");
        }
        if (settings.has(LoadFlag.PLACED))
        {
            // Fails where broker and client would run without placement.
            ThreadPlacement.layout(CoreLayout.AUTO);
        }
        // The first reading loads classes, whose compilation must not meet a measurement.
        CpuTimes.read();
        DiskBytes.of(settings.serverPids());
        if (settings.workload().isReceiving())
        {
            subscriberThread = start(subscriber, SubscriberLoop.THREAD_NAME);
            await(control::isSubscriberConnected, "the subscriber did not connect");
        }
        publisherThread = start(publisher, PublisherLoop.THREAD_NAME);
        await(control::isPublisherConnected, "the publisher did not connect");
    }

    private void runStep(final LoadSettings step, final LoadResult result)
    {
        publisher.nextStep(step);
        subscriber.nextStep(step);
        warmUp(result);
        measure(step, result);
        if (null != search && result.judge().isBroken())
        {
            throw new RunException("at " + step.rate() + "/s, " + result.failure());
        }
    }

    private void warmUp(final LoadResult result)
    {
        control.phase(Phase.WARMUP);
        awaitPublisher(Phase.WARMUP, null);
        awaitArrival();
        control.phase(Phase.PAUSE);
        if (settings.silenceNs() > 0)
        {
            // In the first half the broker may still compile, or write what the warm-up has left.
            sleep(settings.silenceNs() / 2);
            final long beginNs = System.nanoTime();
            final long cpuBeforeNs = serverCpuNs();
            sleep(settings.silenceNs() / 2);
            result.idleCpuPercent(100.0 * (serverCpuNs() - cpuBeforeNs) / (System.nanoTime() - beginNs));
        }
    }

    private void measure(final LoadSettings step, final LoadResult result)
    {
        final AllocationSnapshot brokerBefore = brokerAllocation();
        final AllocationSnapshot slaveBefore = target.slaveAllocation();
        final AllocationSnapshot othersBefore = ThreadAllocation.ofThreads(target.dataPathThreads());
        final AllocationSnapshot loadBefore = ThreadAllocation.ofThreads(LOAD_THREADS);
        final long sentBefore = control.sent().get();
        final long receivedBefore = control.received().get();
        final long settledBefore = control.settled().get();
        recorder.restart();
        hostPause.restart();
        slaveLags.reset();
        target.beginMeasurement();

        final long elapsedNs;
        final long cpuNs;
        final long loadCpuNs;
        final Path log = settings.resultDirectory().resolve(settings.workload().label() + ".hlog");
        try (IntervalLog intervalLog = settings.workload().isTimed() ?
            new IntervalLog(log, settings.workload().label()) : null)
        {
            final DiskBytes diskBefore = DiskBytes.of(settings.serverPids());
            final CpuTimes timesBefore = CpuTimes.read();
            final long cpuBeforeNs = serverCpuNs();
            final long loadCpuBeforeNs = cpuNs(ProcessHandle.current().pid());
            final long beginNs = System.nanoTime();
            control.phase(Phase.MEASURE);
            awaitPublisher(Phase.MEASURE, intervalLog);
            awaitArrival();
            elapsedNs = System.nanoTime() - beginNs;
            cpuNs = serverCpuNs() - cpuBeforeNs;
            loadCpuNs = cpuNs(ProcessHandle.current().pid()) - loadCpuBeforeNs;
            result.withheld(CpuTimes.read().since(timesBefore), elapsedNs);
            final DiskBytes disk = DiskBytes.of(settings.serverPids()).since(diskBefore);
            result.disk(disk.read(), disk.written(), control.sent().get() - sentBefore);
            takeInterval(intervalLog);
        }

        final AllocationSnapshot load = ThreadAllocation.ofThreads(LOAD_THREADS).since(loadBefore);
        final AllocationSnapshot others = ThreadAllocation.ofThreads(target.dataPathThreads()).since(othersBefore);
        final AllocationSnapshot broker = brokerAllocation().since(brokerBefore);
        final AllocationSnapshot slave = target.slaveAllocation().since(slaveBefore);
        final long sent = control.sent().get() - sentBefore;
        final long received = settings.workload().isReceiving() ?
            control.received().get() - receivedBefore : control.settled().get() - settledBefore;
        report(step, result, sent, received, elapsedNs);
        target.endMeasurement(result, sent);
        if (!settings.has(LoadFlag.WITHOUT_ALLOCATION))
        {
            result.allocation(sent, allocation(broker, slave, load, others));
        }
        if (cpuNs > 0 && sent > 0)
        {
            result.serverCpuUs(cpuNs / NANOS_PER_MICRO / sent);
        }
        if (loadCpuNs > 0 && sent > 0)
        {
            result.loadCpuUs(loadCpuNs / NANOS_PER_MICRO / sent);
        }
        if (slaveLags.getTotalCount() > 0)
        {
            result.slaveLag(LatencySummary.of(slaveLags));
        }
    }

    /** Of all threads of a process, also while they spin or yield; 0 if it is not known. */
    private long serverCpuNs()
    {
        return settings.serverPids().stream().mapToLong(LoadRun::cpuNs).sum();
    }

    private static long cpuNs(final long pid)
    {
        return ProcessHandle.of(pid).flatMap((process) -> process.info().totalCpuDuration())
            .map(Duration::toNanos).orElse(0L);
    }

    private void report(
        final LoadSettings step, final LoadResult result, final long sent, final long received, final long elapsedNs)
    {
        if (settings.workload().isTimed())
        {
            result.latency(LatencySummary.of(recorder.total()));
        }
        // The single message after a silence has no rate.
        if (step.isOpenLoop() && 0 == step.silenceNs())
        {
            result.rates(step.rate(), publisher.achievedRate())
                .maxLatenessUs(publisher.maxLatenessNs() / NANOS_PER_MICRO);
        }
        else if (!step.isOpenLoop())
        {
            result.throughput((double)received * TimeUnit.SECONDS.toNanos(1) / elapsedNs);
        }
        result.counts(sent, received, publisher.refused()).hostPause(LatencySummary.of(hostPause.histogram()));
    }

    private Map<String, AllocationSnapshot> allocation(
        final AllocationSnapshot broker,
        final AllocationSnapshot slave,
        final AllocationSnapshot load,
        final AllocationSnapshot others)
    {
        final Map<String, AllocationSnapshot> sides = new LinkedHashMap<>();
        sides.put("broker", broker.of((thread) -> !HOUSEKEEPING.matcher(thread).find()));
        sides.put("slave", slave.of((thread) -> !HOUSEKEEPING.matcher(thread).find()));
        sides.put("publisher", load.of(PublisherLoop.THREAD_NAME::equals));
        sides.put("subscriber", load.of(SubscriberLoop.THREAD_NAME::equals));
        // Reported apart, as is the driver of the client, which belongs to neither side.
        sides.put("brokerHousekeeping", broker.of((thread) -> HOUSEKEEPING.matcher(thread).find()));
        sides.put("clientDriver", others);
        return sides;
    }

    private AllocationSnapshot brokerAllocation()
    {
        final boolean isReported = !settings.isOpenLoop() ||
            new Schedule(0, settings.rate()).count(settings.durationNs()) >= LoadResult.MIN_ALLOCATION_MESSAGES;
        if (isReported && !settings.has(LoadFlag.WITHOUT_ALLOCATION) && target.brokerAllocation().isKnown())
        {
            sleep(BROKER_COUNTERS_NS);
        }
        return target.brokerAllocation();
    }

    private void sleep(final long durationNs)
    {
        final long deadlineNs = System.nanoTime() + durationNs;
        while (System.nanoTime() - deadlineNs < 0)
        {
            hostPause.sleep();
            checkFailure();
        }
    }

    private void awaitPublisher(final Phase phase, final IntervalLog intervalLog)
    {
        final long intervalNs = Math.max(MIN_INTERVAL_NS, settings.durationNs() / MAX_INTERVALS);
        long nextIntervalNs = System.nanoTime() + intervalNs;
        final LongSupplier lagNs = settings.slaves() > 0 ? target.slaveLagNs() : null;
        long nextLagNs = System.nanoTime();
        final boolean isScaled = settings.isScaled();
        while (phase != control.publisherDone() && null == control.failure())
        {
            hostPause.sleep();
            if (isScaled)
            {
                recorder.coreSpeed(coreSpeed.measure());
            }
            if (null != lagNs && System.nanoTime() - nextLagNs >= 0)
            {
                nextLagNs += LAG_INTERVAL_NS;
                slaveLags.recordValue(Math.min(lagNs.getAsLong(), LatencyRecorder.HIGHEST_NS));
            }
            if (System.nanoTime() - nextIntervalNs >= 0)
            {
                nextIntervalNs += intervalNs;
                takeInterval(intervalLog);
            }
        }
        checkFailure();
    }

    private void takeInterval(final IntervalLog intervalLog)
    {
        if (null != intervalLog)
        {
            intervalLog.add(recorder.takeInterval());
        }
    }

    private void awaitArrival()
    {
        if (!settings.workload().isReceiving())
        {
            return;
        }

        long lastReceived = control.received().get();
        long deadlineNs = System.nanoTime() + ARRIVAL_TIMEOUT_NS;
        while (control.received().get() < control.sent().get() && null == control.failure())
        {
            hostPause.sleep();
            if (control.received().get() != lastReceived)
            {
                lastReceived = control.received().get();
                deadlineNs = System.nanoTime() + ARRIVAL_TIMEOUT_NS;
            }
            else if (System.nanoTime() - deadlineNs >= 0)
            {
                return;
            }
        }
        checkFailure();
    }

    private void await(final BooleanSupplier condition, final String failure)
    {
        final long deadlineNs = System.nanoTime() + CONNECT_TIMEOUT_NS;
        while (!condition.getAsBoolean())
        {
            checkFailure();
            if (System.nanoTime() - deadlineNs >= 0)
            {
                throw new RunException(failure);
            }
            hostPause.sleep();
        }
    }

    private void checkFailure()
    {
        if (null != control.failure())
        {
            throw new RunException(failureText());
        }
    }

    /** The message of an exception that is meant for users, or the whole exception. */
    private String failureText()
    {
        final Throwable failure = control.failure();
        return failure instanceof RunException || failure instanceof PerigeeException ?
            failure.getMessage() : "the load ended: " + failure;
    }

    private static Thread start(final Runnable loop, final String name)
    {
        final Thread thread = new Thread(loop, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private static void join(final Thread thread)
    {
        try
        {
            if (null != thread)
            {
                thread.join(TimeUnit.NANOSECONDS.toMillis(ARRIVAL_TIMEOUT_NS));
            }
        }
        catch (final InterruptedException ignored)
        {
            Thread.currentThread().interrupt();
        }
    }
}
