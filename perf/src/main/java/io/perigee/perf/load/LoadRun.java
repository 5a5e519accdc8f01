package io.perigee.perf.load;

import io.perigee.perf.cost.ProcessCosts;
import io.perigee.perf.cost.SystemCalls;
import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.process.CoreSpeed;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.perf.turn.Turn;
import io.perigee.perf.turn.TurnLink;
import io.perigee.perf.turn.TurnState;
import io.perigee.perf.turn.WarmUp;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.ThreadPlacement;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import org.HdrHistogram.Histogram;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * The conductor of one run against one target. It connects the loops, warms up, waits until everything has arrived,
 * measures, and waits again; the same for each further step. All the time it measures pauses of the host.
 * <p>
 * With a warm-up of a fixed time and no other side, the publishers follow the phases, also those of other hosts.
 * Otherwise the conductor starts each {@link Turn}.
 */
final class LoadRun
{
    /** Enough for hundreds of subscribers. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(180);
    private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration END_TIMEOUT = Duration.ofSeconds(10);
    /** The broker publishes its allocations four times a second. */
    private static final Duration BROKER_COUNTERS = Duration.ofMillis(500);
    private static final long LAG_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long COUNTED_CALLS_NS = TimeUnit.MILLISECONDS.toNanos(400);

    private final LatencyRecorder recorder = new LatencyRecorder();
    private final LatencyRecorder ackRecorder = new LatencyRecorder();
    private final Histogram slaveLags = LatencyRecorder.newHistogram();
    private final HostPause hostPause = new HostPause();
    private final CoreSpeed coreSpeed = new CoreSpeed(System::nanoTime);
    private final List<PublisherLoop> publishers = new ArrayList<>();
    /** The loops of the live subscriptions on this host. */
    private final List<SubscriberLoop> subscribers = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final LoadSettings settings;
    private final LoadTarget target;
    private final LoadControl control;
    /** Null on one host. */
    private final Hosts hosts;
    /** Null if the run has no first and last reader. */
    private final ReaderLatencies readers;
    private final RunWatch watch;
    private final TurnLink link;
    private final boolean isScaled;

    /** Null without late subscriptions. */
    private SubscriberLoop late;
    /** Null between measurements. */
    private Measurement measurement;
    private LongSupplier slaveLagNs;
    /** That of the pair, as of the last turn. */
    private TurnState pair;
    private long nextLagNs;
    private long measureNs;
    private int loadCount;

    LoadRun(final LoadSettings settings, final LoadTarget target, final LoadControl control)
    {
        this(settings, target, control, null);
    }

    LoadRun(final LoadSettings settings, final LoadTarget target, final LoadControl control, final Hosts hosts)
    {
        this.settings = settings;
        this.target = target;
        this.control = control;
        this.hosts = hosts;
        readers = ReaderLatencies.of(settings);
        watch = new RunWatch(settings, control);
        link = new TurnLink(settings);
        isScaled = settings.has(LoadKey.SCALED);
    }

    /** Do the run, and return its judged result. */
    LoadResult run()
    {
        final List<LoadResult> results = new ArrayList<>(List.of(new LoadResult(settings)));
        final RateSearch search = RateSearch.of(settings);
        try (link)
        {
            connect();
            if (settings.get(LoadKey.ROLE).isEmpty())
            {
                runSteps(results, null != search);
                link.awaitEnd();
            }
            else
            {
                // The first host conducts.
                awaitCondition(() -> !control.isRunning());
            }
        }
        catch (final RuntimeException exception)
        {
            control.failed(exception);
        }
        control.phase(Phase.END);
        Deadline.after(END_TIMEOUT).await(() -> threads.stream().noneMatch(Thread::isAlive));

        results.forEach((result) -> judge(result, control.failureText()));
        results.stream().skip(1).forEach(results.get(0)::addStep);
        if (null != search)
        {
            results.get(0).conclude(search);
        }
        if (settings.has(LoadKey.DIRECT) && !subscribers.isEmpty())
        {
            results.get(0).json().put("directShare",
                round(subscribers.stream().mapToDouble(SubscriberLoop::directShare).average().orElseThrow(), 3));
        }
        return results.get(0);
    }

    private void connect()
    {
        if (isScaled && 1 != Runtime.getRuntime().availableProcessors())
        {
            throw new RunException("--scaled measures the speed of one core: start the command with 'taskset -c 1', " +
                "or set cpus = \"1\" in the scenario");
        }
        if (settings.has(LoadKey.PLACED))
        {
            // Fails where broker and client would run without placement.
            ThreadPlacement.layout(CoreLayout.AUTO);
        }
        Measurement.prepare(settings);
        if (settings.subscriptions() > 0)
        {
            addSubscribers();
        }
        if (null == hosts || hosts.publisherIndex() >= 0)
        {
            addPublishers(null == hosts ? 0 : hosts.publisherIndex());
        }
        if (null != hosts)
        {
            hosts.start(publishers.stream().map(PublisherLoop::progress).toArray(Progress[]::new),
                subscribers.stream().map(SubscriberLoop::progress).toArray(Progress[]::new), this::record);
        }
        subscribers.forEach((subscriber) -> start(subscriber, SubscriberLoop.THREAD_NAME));
        awaitConnected(() -> 1 == control.ofSubscribers(Count.CONNECTED), "subscribers");
        publishers.forEach((publisher) -> start(publisher, PublisherLoop.THREAD_NAME));
        awaitConnected(() -> 1 == control.ofPublishers(Count.CONNECTED), "publishers");
        if (settings.has(LoadKey.READY))
        {
            target.warmUp();
        }
    }

    private void addSubscribers()
    {
        final int liveCount = settings.get(LoadKey.SUBSCRIBERS) - settings.get(LoadKey.LATE_SUBSCRIBERS);
        final int[] live = IntStream.range(0, liveCount).filter((i) -> null == hosts || hosts.hasSubscription(i))
            .toArray();
        final int loopCount = Math.min(live.length, target.subscriberThreads());
        for (int loop = 0; loop < loopCount; loop++)
        {
            final int[] share = Arrays.copyOfRange(
                live, live.length * loop / loopCount, live.length * (loop + 1) / loopCount);
            final SubscriberLoop subscriber = new SubscriberLoop(share, settings, target, control,
                settings.get(LoadKey.ROLE).isEmpty() ? this::recordLive : (sequence, timeNs) -> hosts.echo(timeNs));
            subscribers.add(subscriber);
            control.addSubscriber(subscriber.progress());
        }
        if (liveCount < settings.get(LoadKey.SUBSCRIBERS))
        {
            late = new SubscriberLoop(IntStream.range(liveCount, settings.get(LoadKey.SUBSCRIBERS)).toArray(), settings,
                target, control, this::recordLate);
        }
    }

    private void addPublishers(final int host)
    {
        LatencyRecorder acks = settings.has(LoadKey.DETAILED) ? ackRecorder : null;
        acks = settings.get(LoadKey.WORKLOAD).isTimedByAcks() ? recorder : acks;
        final int count = settings.get(LoadKey.THREADS);
        for (int i = 0; i < count; i++)
        {
            publishers.add(new PublisherLoop(host * count + i, settings, target, control, recorder, acks));
        }
    }

    private void record(final long intendedNs)
    {
        recorder.record(System.nanoTime() - intendedNs);
    }

    private void recordLive(final long sequence, final long intendedNs)
    {
        final long latencyNs = System.nanoTime() - intendedNs;
        recorder.record(latencyNs);
        if (null != readers)
        {
            readers.record(sequence, latencyNs);
        }
    }

    /** Late subscriptions give the latency only if there are no others, and only that of the measured messages. */
    private void recordLate(final long sequence, final long intendedNs)
    {
        if (subscribers.isEmpty() && intendedNs - measureNs >= 0)
        {
            record(intendedNs);
        }
    }

    private void runSteps(final List<LoadResult> results, final boolean isSearch)
    {
        for (LoadSettings step = settings; null != step; step = LoadStep.next(settings, results))
        {
            if (step != settings)
            {
                results.add(new LoadResult(step));
            }
            final LoadResult result = results.get(results.size() - 1);
            for (final PublisherLoop publisher : publishers)
            {
                publisher.nextStep(step);
            }
            if (settings.isInTurns())
            {
                warmUpInTurns(step, results.size(), result);
            }
            else
            {
                warmUp(result);
            }
            measure(step, result);
            countSystemCalls(step, result);
            if (isSearch && judge(result, "").isBroken())
            {
                throw new RunException("at " + step.get(LoadKey.RATE) + "/s, " + result.failure());
            }
        }
    }

    private void warmUp(final LoadResult result)
    {
        load(Phase.WARMUP);
        control.phase(Phase.PAUSE);
        for (int i = 0; i < settings.get(LoadKey.WARMUP_REPLAYS); i++)
        {
            replayOnce(settings.get(LoadKey.SUBSCRIBERS) + i);
        }
        if (settings.get(LoadKey.SILENCE_NS) > 0)
        {
            // In the first half the broker may still compile, or write what the warm-up has left.
            final Duration half = Duration.ofNanos(settings.get(LoadKey.SILENCE_NS) / 2);
            awaitCondition(Deadline.after(half)::isOver);
            final long beginNs = System.nanoTime();
            final ProcessCosts before = ProcessCosts.of(settings.get(LoadKey.SERVER_PIDS));
            awaitCondition(Deadline.after(half)::isOver);
            final long cpuNs = ProcessCosts.of(settings.get(LoadKey.SERVER_PIDS)).since(before).cpuNs();
            result.json().put("idleCpuPercent", round(100.0 * cpuNs / (System.nanoTime() - beginNs), 2));
        }
        awaitBrokerAllocation();
    }

    /** Read the backlog with a subscription that is closed afterwards. */
    private void replayOnce(final int index)
    {
        final SubscriberLoop loop =
            new SubscriberLoop(new int[] {index}, settings, target, control, (sequence, timeNs) -> {});
        final Progress progress = loop.progress();
        final LongSupplier lag = () -> control.ofPublishers(Count.WANTED) - progress.get(Count.RECEIVED);
        final Thread thread = start(loop, SubscriberLoop.THREAD_NAME);
        awaitConnected(() -> 1 == progress.get(Count.CONNECTED), "subscribers");
        awaitArrival(lag);
        loop.stop();
        awaitCondition(() -> !thread.isAlive());
        if (0 != lag.getAsLong() + progress.get(Count.DUPLICATES) + progress.get(Count.MALFORMED))
        {
            throw new RunException("a replay of the warm-up did not get each message once and unchanged");
        }
    }

    /**
     * The turns run inside measurements that are thrown away. Code that first runs at the start of the real one would
     * make the compilers start again, also in the servers.
     *
     * @param number of the step, from 1.
     */
    private void warmUpInTurns(final LoadSettings step, final int number, final LoadResult result)
    {
        final WarmUp warmUp = new WarmUp(step, 1 == number);
        control.phase(Phase.WARMUP);
        for (int count = 1; ; count++)
        {
            pair = link.awaitTurn(new TurnState(warmUp.isOver() ? number : number - 1, warmUp.neededNs()));
            if (pair.warmSteps() >= number)
            {
                break;
            }
            if (1 == Integer.bitCount(count))
            {
                startMeasurement(step);
            }
            final Turn turn = warmUp.next(pair.lengthNs());
            final Measurement.Load load = take(turn);
            warmUp.add(turn, load.elapsedNs(), load.messages(), measurement.takeCompilerNs());
        }
        warmUp.addTo(result);
    }

    private Measurement startMeasurement(final LoadSettings step)
    {
        slaveLagNs = settings.get(LoadKey.SLAVES) > 0 ? target.slaveLagNs() : null;
        slaveLags.reset();
        ackRecorder.restart();
        if (null != readers)
        {
            readers.restart();
        }
        hostPause.restart();
        measurement = new Measurement(step, target, control, recorder, this::received);
        measureNs = System.nanoTime();
        nextLagNs = measureNs;
        return measurement;
    }

    private void measure(final LoadSettings step, final LoadResult result)
    {
        final long backlog = control.ofPublishers(Count.WANTED);
        try (Measurement started = startMeasurement(step))
        {
            if (null != late)
            {
                late.backlog(backlog);
                start(late, SubscriberLoop.THREAD_NAME);
            }
            if (settings.isInTurns())
            {
                takeMeasuredTurns(step, result);
            }
            else
            {
                started.begin();
                load(Phase.MEASURE);
                started.end();
            }
            started.addCosts(result);
            if (null != late)
            {
                awaitCondition(() -> 1 == late.progress().get(Count.CONNECTED));
                awaitArrival(() -> control.ofPublishers(Count.WANTED) - late.progress().get(Count.RECEIVED));
                result.json().put("backlog", backlog)
                    .put("catchUpRate", 0 == late.catchUpNs() ? 0 : round(1e9 * backlog / late.catchUpNs(), 1));
            }
            started.endLastInterval();
            measurement = null;
            result.json().set("hostPauseUs", LatencySummary.of(hostPause.histogram()).toJson());
            // The rest takes long, so the other side has its last turn first.
            link.awaitTurn(pair);
            if (!settings.has(LoadKey.WITHOUT_ALLOCATION))
            {
                started.addAllocation(result, this::awaitBrokerAllocation);
            }
            if (ackRecorder.takeInterval().getTotalCount() > 0)
            {
                result.json().set("ackLatencyUs", LatencySummary.of(ackRecorder.total()).toJson());
            }
            started.addLatencies(result);
        }
        if (null != readers)
        {
            readers.addTo(result.json());
        }
        if (slaveLags.getTotalCount() > 0)
        {
            result.json().set("slaveLagUs", LatencySummary.of(slaveLags).toJson());
        }
    }

    private void takeMeasuredTurns(final LoadSettings step, final LoadResult result)
    {
        control.phase(Phase.MEASURE);
        final List<Turn> turns = Turn.measured(step, pair.lengthNs());
        take(turns.get(0));
        for (final Turn turn : turns.subList(1, turns.size()))
        {
            link.awaitTurn(pair);
            take(turn);
        }
        if (step.has(LoadKey.TURNS))
        {
            result.json().putObject("turns")
                .put("count", turns.size()).put("lengthSeconds", round(turns.get(0).durationNs() / 1e9, 3));
        }
    }

    private Measurement.Load take(final Turn turn)
    {
        measurement.begin();
        runTurn(turn);
        final Measurement.Load load = measurement.end();
        watch.onTurn(load);
        return load;
    }

    private void runTurn(final Turn turn)
    {
        control.startTurn(turn);
        awaitLoad();
        // Each further turn would wait for the same messages again.
        if (control.lag() > 0)
        {
            throw new RunException(control.lag() + LoadResult.LOST);
        }
    }

    /** After the measurement, and only with the rig's own servers and no late subscriptions. */
    private void countSystemCalls(final LoadSettings step, final LoadResult result)
    {
        if (step.has(LoadKey.SYSTEM_CALLS) && result.json().has("serverCpuUs") && 0 == control.lag())
        {
            SystemCalls.count(step.get(LoadKey.SERVER_PIDS), () ->
            {
                final long sentBefore = control.ofPublishers(Count.SENT);
                runTurn(new Turn(step, 0, COUNTED_CALLS_NS, 0));
                return control.ofPublishers(Count.SENT) - sentBefore;
            }, result.json());
        }
    }

    private void load(final Phase phase)
    {
        control.phase(phase);
        awaitLoad();
    }

    private void awaitLoad()
    {
        loadCount++;
        awaitCondition(() -> control.ofPublishers(Count.LOADS_DONE) >= loadCount);
        awaitArrival(control::lag);
    }

    private long received()
    {
        final long live = control.ofPublishers(Count.WANTED) - control.lag();
        return null == late ? live : Math.min(live, late.progress().get(Count.RECEIVED));
    }

    private LoadResult judge(final LoadResult result, final String interruption)
    {
        final ToLongFunction<Count> total =
            (count) -> control.ofSubscribers(count) + (null == late ? 0 : late.progress().get(count));
        result.disorder(total.applyAsLong(Count.DUPLICATES), total.applyAsLong(Count.MALFORMED)).judge(interruption);
        return target.offsets.judge(result, control, late);
    }

    private void awaitBrokerAllocation()
    {
        final long count = !settings.isOpenLoop() ? Long.MAX_VALUE :
            new Schedule(0, settings.get(LoadKey.RATE)).count(settings.get(LoadKey.DURATION_NS));
        final boolean isReported = count >= LoadResult.MIN_ALLOCATION_MESSAGES;
        if (isReported && !settings.has(LoadKey.WITHOUT_ALLOCATION) && target.brokerAllocation().isKnown())
        {
            awaitCondition(Deadline.after(BROKER_COUNTERS)::isOver);
        }
    }

    /** Wait while the lag shrinks. A rest of it is reported as lost. */
    private void awaitArrival(final LongSupplier lag)
    {
        long last = Long.MAX_VALUE;
        for (long now = lag.getAsLong(); now > 0 && now < last; now = lag.getAsLong())
        {
            last = now;
            final long before = now;
            final Deadline deadline = Deadline.after(ARRIVAL_TIMEOUT);
            awaitCondition(() -> lag.getAsLong() != before || deadline.isOver());
        }
    }

    private void awaitConnected(final BooleanSupplier condition, final String clients)
    {
        final Deadline deadline = Deadline.after(CONNECT_TIMEOUT);
        awaitCondition(() -> condition.getAsBoolean() || deadline.isOver() || !control.isRunning());
        if (deadline.isOver())
        {
            throw new RunException("the " + clients + " did not connect in " + CONNECT_TIMEOUT.toSeconds() + " s");
        }
    }

    /** Every wait of the conductor: it sleeps for a millisecond at a time, and does its periodic work. */
    private void awaitCondition(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean() && null == control.failure())
        {
            hostPause.sleep();
            if (isScaled)
            {
                recorder.coreSpeed(coreSpeed.measure());
            }
            final long nowNs = System.nanoTime();
            watch.check(nowNs);
            if (null != measurement)
            {
                sample(nowNs);
            }
        }
        control.checkFailure();
    }

    private void sample(final long nowNs)
    {
        if (null != slaveLagNs && nowNs - nextLagNs >= 0)
        {
            nextLagNs += LAG_INTERVAL_NS;
            slaveLags.recordValue(Math.min(slaveLagNs.getAsLong(), LatencyRecorder.HIGHEST_NS));
        }
        measurement.sample();
    }

    private Thread start(final Runnable loop, final String name)
    {
        final Thread thread = new Thread(loop, name);
        thread.setDaemon(true);
        thread.start();
        threads.add(thread);
        return thread;
    }
}
