package io.perigee.perf.load;

import io.perigee.client.HotThread;
import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.load.Progress.Count;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Sizes;
import io.perigee.perf.scenario.Workload;
import io.perigee.perf.turn.Turn;
import io.perigee.process.RunException;
import org.agrona.CloseHelper;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A thread of the publishers. It sends its share of the load through its producers in turn, on a schedule or as fast as
 * their windows allow.
 */
final class PublisherLoop implements Runnable
{
    static final String THREAD_NAME = "perf-publisher";
    /** Window of the warm-up, even if that of the run is smaller. */
    static final int QUICK_WINDOW = 256;

    /** Messages between two polls for acknowledgements. */
    private static final int BURST = 64;
    /** HotSpot compiles a method after some 15,000 calls; the pipeline takes several messages in one call. */
    private static final int QUICK_MESSAGES = 200_000;
    private static final int QUICK_BYTES = 64 * 1024 * 1024;
    /** Bodies that subscribers may lag at full load, so that the run measures a rate that they can sustain. */
    private static final int MAX_LAG_BYTES = 8 * 1024 * 1024;
    /** Of the warm-up before a burst, in messages a second. */
    private static final long LIGHT_RATE = 1_000;
    private static final long START_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The message after a silence must not meet the rig's own work at the start of a measurement. */
    private static final long LAST_SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A schedule that is this late at its end is given up, so that a rate beyond reach does not prolong the run. */
    private static final long OVERTIME_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(30);
    /** For each message of a full window; far less than a client with threads takes to send it. */
    private static final long WINDOW_PAUSE_NS = 250;
    private static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Linux ends a sleep about this late. */
    private static final long TIMER_SLACK_NS = TimeUnit.MICROSECONDS.toNanos(60);

    private final Progress progress = new Progress();
    private final LoadSettings settings;
    private final Traffic traffic;
    private final LoadTarget target;
    private final LoadControl control;
    private final LatencyRecorder recorder;
    private final LatencyRecorder ackRecorder;
    private final IdleStrategy idleStrategy;
    private final boolean isSleeping;
    private final int index;
    private final int loopCount;
    private final long maxLag;
    private final long delayNs;
    private final Producer[] producers;

    private LoadSettings nextStep;
    private Sampling sampling;
    private Schedule schedule;
    private boolean isDense;
    private int window;
    private int producerIndex;
    private long leadNs;
    /** The number of sent messages at the end of a turn's lead. */
    private long firstTimed;
    private long sent;
    private long settled;
    private long lagLimit;
    private long lastSentNs;
    private long maxLatenessNs;

    /**
     * Create a loop, and add its progress to the control.
     *
     * @param index       among the loops of all hosts.
     * @param recorder    of the run, which has the speed of the core.
     * @param ackRecorder null if acknowledgements are not timed.
     */
    PublisherLoop(
        final int index,
        final LoadSettings settings,
        final LoadTarget target,
        final LoadControl control,
        final LatencyRecorder recorder,
        final LatencyRecorder ackRecorder)
    {
        this.index = index;
        this.settings = settings;
        traffic = target.traffic;
        this.target = target;
        this.control = control;
        this.recorder = recorder;
        this.ackRecorder = ackRecorder;
        nextStep = settings;
        idleStrategy = IdleStrategies.of(settings);
        isSleeping = target.needsCores();
        delayNs = settings.get(LoadKey.DELAY_NS);
        final int threads = settings.get(LoadKey.THREADS);
        loopCount = threads * settings.get(LoadKey.PUBLISHER_HOSTS);
        producers = new Producer[(settings.get(LoadKey.PRODUCERS) + threads - 1 - index % threads) / threads];
        maxLag = maxLag(settings);
        control.addPublisher(progress);
    }

    @Override
    public void run()
    {
        try
        {
            connect();
            final boolean followsPhases = !settings.isInTurns();
            int turnCount = 0;
            while (control.isRunning())
            {
                if (turnCount < control.turnCount())
                {
                    turnCount++;
                    take(control.turn());
                }
                else if (followsPhases && Phase.WARMUP == control.phase())
                {
                    runStep(nextStep);
                }
                else
                {
                    idle(poll());
                }
            }
        }
        catch (final Throwable throwable)
        {
            control.failed(throwable);
        }
        finally
        {
            CloseHelper.closeAll(control::failed, producers);
        }
    }

    /** Called by the conductor between two steps. The next phase publishes it. */
    void nextStep(final LoadSettings step)
    {
        nextStep = step;
    }

    Progress progress()
    {
        return progress;
    }

    private static long maxLag(final LoadSettings settings)
    {
        if (settings.get(LoadKey.MAX_LAG) > 0)
        {
            return settings.get(LoadKey.MAX_LAG);
        }
        return Workload.E2E == settings.get(LoadKey.WORKLOAD) || settings.get(LoadKey.SUBSCRIBERS) > 1 ?
            Math.max(settings.get(LoadKey.WINDOW), MAX_LAG_BYTES / Sizes.of(settings).max()) : Long.MAX_VALUE / 4;
    }

    private void connect()
    {
        final int threads = settings.get(LoadKey.THREADS);
        final int first = index / threads * settings.get(LoadKey.PRODUCERS) + index % threads;
        final UnsafeBuffer bodies = traffic.newBodies();
        for (int i = 0; i < producers.length && control.isRunning(); i++)
        {
            producers[i] = new Producer(
                first + i * threads, bodies, Math.max(windowOf(settings), QUICK_WINDOW), ackRecorder, target);
            Arrays.stream(producers, 0, i).forEach(Producer::poll);
        }
        if (settings.has(LoadKey.PLACED))
        {
            HotThread.place();
        }
        progress.set(Count.CONNECTED, 1);
    }

    /** The producers of a host divide the window. */
    private int windowOf(final LoadSettings step)
    {
        return step.has(LoadKey.SYNCHRONOUS) ? 1 : Math.max(1, step.get(LoadKey.WINDOW) / step.get(LoadKey.PRODUCERS));
    }

    private long shareOf(final long total)
    {
        return (total + loopCount - 1 - index) / loopCount;
    }

    private void take(final Turn next)
    {
        final LoadSettings step = next.step();
        sampling = new Sampling(step);
        window = windowOf(step);
        leadNs = next.leadNs();
        load(step.isOpenLoop() ? step.get(LoadKey.RATE) : LoadSettings.MAX_RATE, leadNs + next.durationNs(),
            next.messages());
        progress.set(Count.LOADS_DONE, progress.get(Count.LOADS_DONE) + 1);
    }

    private void runStep(final LoadSettings step)
    {
        final long rate = step.isOpenLoop() ? step.get(LoadKey.RATE) : LoadSettings.MAX_RATE;
        final boolean isBurst = settings.has(LoadKey.BURST);
        // The first loads are at full load, whose timed messages other hosts must be able to return.
        sampling = new Sampling(step.hasSeveralHosts() ? step.copy().with(LoadKey.RATE, LoadSettings.MAX_RATE) : step);
        if (settings.get(LoadKey.WORKLOAD).isTimed() && 0 == sent && step.get(LoadKey.WARMUP_NS) > 0 &&
            !settings.isRocketMq() && !isBurst && !settings.has(LoadKey.READY))
        {
            warmUpQuickly();
        }
        window = windowOf(step);
        final long fullNs = step.has(LoadKey.FULL_WARMUP) && 0 == step.get(LoadKey.BACKLOG) ?
            step.get(LoadKey.WARMUP_NS) : 0;
        load(LoadSettings.MAX_RATE, fullNs, 0);
        sampling = new Sampling(step);
        load(isBurst ? LIGHT_RATE : rate, 0 == fullNs ? step.get(LoadKey.WARMUP_NS) : fullNs / 10, 0);
        sampling = new Sampling(step.copy().with(LoadKey.RATE, LoadSettings.MAX_RATE));
        load(LoadSettings.MAX_RATE, 0, step.get(LoadKey.BACKLOG));
        sampling = new Sampling(step);
        progress.set(Count.LOADS_DONE, progress.get(Count.LOADS_DONE) + 1);

        awaitPhase(Phase.MEASURE);
        measure(step, rate);
    }

    private void measure(final LoadSettings step, final long rate)
    {
        if (step.get(LoadKey.SILENCE_NS) > 0)
        {
            sendOnSchedule(rate, LAST_SILENCE_NS, 1);
            awaitSettled();
        }
        else if (step.isOpenLoop() && step.get(LoadKey.MIDDLE_BURST) > 0)
        {
            load(rate, step.get(LoadKey.DURATION_NS) / 2, 0);
            final long firstLatenessNs = maxLatenessNs;
            final long firstMilliRate = progress.get(Count.MILLI_RATE);
            // The latency of its messages is only that of their own queue.
            firstTimed = Long.MAX_VALUE;
            load(LoadSettings.MAX_RATE, 0, step.get(LoadKey.MIDDLE_BURST));
            load(rate, step.get(LoadKey.DURATION_NS) / 2, 0);
            progress.set(Count.MAX_LATENESS_NS, Math.max(firstLatenessNs, maxLatenessNs));
            progress.set(Count.MILLI_RATE, Math.min(firstMilliRate, progress.get(Count.MILLI_RATE)));
        }
        else
        {
            load(rate, step.get(LoadKey.DURATION_NS), step.get(LoadKey.MESSAGES));
        }
        progress.set(Count.LOADS_DONE, progress.get(Count.LOADS_DONE) + 1);
    }

    /**
     * Load with a wide window first. At a thousand messages a second a method would run for a minute before it is
     * compiled, and the compiler would take cores from the measurement.
     */
    private void warmUpQuickly()
    {
        window = Math.max(windowOf(settings), QUICK_WINDOW);
        final int messages = Math.min(QUICK_MESSAGES, QUICK_BYTES / Sizes.of(settings).max());
        sendByWindow(settings.get(LoadKey.WARMUP_NS) / 2, Math.max(1, shareOf(messages)));
        awaitSettled();
    }

    private void load(final long rate, final long durationNs, final long messages)
    {
        if (LoadSettings.MAX_RATE != rate)
        {
            sendOnSchedule(rate, START_NS, durationNs);
        }
        else
        {
            sendByWindow(0 == messages ? durationNs : 0, shareOf(messages));
        }
        awaitSettled();
    }

    private void sendOnSchedule(final long rate, final long startInNs, final long durationNs)
    {
        // The loops take turns within the spacing of the whole load.
        final long startNs = System.nanoTime() + startInNs + index * TimeUnit.SECONDS.toNanos(1) / rate;
        schedule = new Schedule(startNs, Math.max(1, shareOf(rate)), settings.get(LoadKey.BURST_SIZE));
        isDense = schedule.count(TIMER_SLACK_NS * 2) > settings.get(LoadKey.BURST_SIZE);
        maxLatenessNs = 0;
        final long begin = sent;
        firstTimed = leadNs > 0 ? begin + schedule.count(leadNs) : begin;
        final long end = durationNs > 0 ? begin + schedule.count(durationNs) : begin;
        final long endNs = startNs + durationNs + OVERTIME_NS;
        long nowNs = startNs;
        while (sent < end && nowNs - endNs < 0 && control.isRunning())
        {
            nowNs = sendDue(begin, end);
        }
        if (sent < end)
        {
            lastSentNs = nowNs;
        }
        progress.set(Count.MAX_LATENESS_NS, maxLatenessNs);
        progress.set(Count.MILLI_RATE, Math.round(1_000 * schedule.achievedRate(sent - begin, lastSentNs)));
    }

    /** A cycle is a method of its own, so that its compiled code survives the end of the warm-up's loop. */
    private long sendDue(final long begin, final long end)
    {
        final long first = sent;
        final long limit = Math.min(end, sent + BURST);
        final long nowNs = System.nanoTime();
        long dueNs = nowNs;
        while (sent < limit)
        {
            dueNs = schedule.intendedNs(sent - begin);
            if (nowNs - dueNs < 0 || !offer(dueNs))
            {
                break;
            }
            lastSentNs = nowNs;
            maxLatenessNs = Math.max(maxLatenessNs, nowNs - dueNs);
        }
        final int workCount = (int)(sent - first) + poll();
        if (isSleeping && nowNs - dueNs < 0)
        {
            // Without time to sleep between two messages, this thread would hold a core.
            LockSupport.parkNanos(Math.max(isDense ? 1 : 0, dueNs - TIMER_SLACK_NS - System.nanoTime()));
        }
        else
        {
            idle(workCount);
        }
        return nowNs;
    }

    /** Until so many messages were sent, or for so long; what is 0 does not count. Without either there is no load. */
    private void sendByWindow(final long durationNs, final long messages)
    {
        if (0 == durationNs && 0 == messages)
        {
            return;
        }
        final long startNs = System.nanoTime();
        final long end = 0 == messages ? Long.MAX_VALUE : sent + messages;
        while (sent < end && control.isRunning() && (0 == durationNs || System.nanoTime() - startNs < durationNs))
        {
            sendBurst(end);
        }
    }

    private void sendBurst(final long end)
    {
        if (sent + BURST > lagLimit)
        {
            lagLimit = sent + Math.floorDiv(maxLag - control.lag() + loopCount - 1, loopCount);
        }
        final long limit = Math.min(Math.min(end, lagLimit), sent + BURST);
        int workCount = 0;
        while (sent < limit && offer(0))
        {
            workCount++;
        }
        idle(workCount + poll());
    }

    /** @param dueNs 0 without a schedule, when a message is meant to be sent as soon as there is room for it. */
    private boolean offer(final long dueNs)
    {
        final Producer producer = producers[producerIndex];
        producerIndex = producerIndex + 1 == producers.length ? 0 : producerIndex + 1;
        if (producer.sent() - producer.settled() >= window)
        {
            return false;
        }
        long stampNs = 0;
        if (sampling.isTimed(producer.sent()) && sent >= firstTimed)
        {
            stampNs = 0 == dueNs ? System.nanoTime() : dueNs;
        }
        if (delayNs > 0)
        {
            spin((long)(delayNs / recorder.coreSpeed()));
        }
        final boolean isSent = producer.offer(stampNs);
        sent += isSent ? 1 : 0;
        return isSent;
    }

    private static void spin(final long durationNs)
    {
        final long startNs = System.nanoTime();
        long nowNs = System.nanoTime();
        // One reading of the clock lies outside the measured time, and half of one after its end.
        final long endNs = startNs + durationNs - (nowNs - startNs) * 3 / 2;
        while (nowNs - endNs < 0)
        {
            nowNs = System.nanoTime();
        }
    }

    /** Poll the producers, and publish their counts. */
    private int poll()
    {
        int workCount = 0;
        long wanted = 0;
        settled = 0;
        for (final Producer producer : producers)
        {
            workCount += producer.poll();
            wanted += traffic.wantedBefore(producer.sent());
            settled += producer.settled();
        }
        progress.set(Count.SENT, sent);
        progress.set(Count.WANTED, wanted);
        progress.set(Count.SETTLED, settled);
        return workCount;
    }

    private void idle(final int workCount)
    {
        // A sleep would prolong each round trip of a single thread that waits for its answers.
        if (!isSleeping || 1 == window && 1 == loopCount)
        {
            idleStrategy.idle(workCount);
        }
        else if (0 == workCount)
        {
            LockSupport.parkNanos(Math.min(MAX_PAUSE_NS, Math.max(1, window) * WINDOW_PAUSE_NS));
        }
    }

    private void awaitSettled()
    {
        long lastSettled = settled;
        long deadlineNs = System.nanoTime() + DRAIN_TIMEOUT_NS;
        while (settled < sent && control.isRunning())
        {
            idle(poll());
            if (settled != lastSettled)
            {
                lastSettled = settled;
                deadlineNs = System.nanoTime() + DRAIN_TIMEOUT_NS;
            }
            else if (System.nanoTime() - deadlineNs >= 0)
            {
                throw new RunException(sent - settled + " messages have had no acknowledgement for " +
                    TimeUnit.NANOSECONDS.toSeconds(DRAIN_TIMEOUT_NS) + " s");
            }
        }
        progress.set(Count.REFUSED, Arrays.stream(producers).mapToLong(Producer::refused).sum());
        progress.set(Count.ACKED_OFFSETS, Arrays.stream(producers).mapToLong(Producer::offsetSum).sum());
    }

    private void awaitPhase(final Phase phase)
    {
        while (phase != control.phase() && control.isRunning())
        {
            idle(poll());
        }
    }
}
