package io.perigee.perf.load;

import io.perigee.client.HotThread;
import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Workload;
import org.agrona.BitUtil;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/**
 * The thread of the publisher: sends on a schedule or as fast as the window allows, and counts acknowledgements.
 */
final class PublisherLoop implements Runnable, AckListener
{
    static final String THREAD_NAME = "perf-publisher";

    /** Messages between two polls for acknowledgements. */
    private static final int BURST = 64;
    /** HotSpot compiles a method after some 15,000 calls; the pipeline takes several messages in one call. */
    private static final int QUICK_MESSAGES = 200_000;
    private static final int QUICK_BYTES = 64 * 1024 * 1024;
    /** Window of the warm-up, even if that of the run is smaller. */
    static final int QUICK_WINDOW = 256;
    /** Bodies that subscribers may lag at full load, so that the run measures a rate that they can sustain. */
    private static final int MAX_BACKLOG_BYTES = 8 * 1024 * 1024;
    /** Of the warm-up before a burst, in messages a second. */
    private static final long LIGHT_RATE = 1_000;
    private static final long START_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The message after a silence must not meet the rig's own work at the start of a measurement. */
    private static final long LAST_SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final LoadSettings settings;
    private final LoadTarget target;
    private final LoadControl control;
    private final LatencyRecorder ackRecorder;
    private final IdleStrategy idleStrategy;
    private final UnsafeBuffer message;
    private final int sizeBytes;
    private final long maxBacklog;
    private final long delayNs;
    private final boolean isMixed;
    private final boolean isTimed;
    private final boolean isTimedByAcks;
    private final long[] intendedNs;
    private final int intendedMask;
    private LoadSettings nextStep;
    private Sampling sampling;
    private LoadPublisher publisher;
    private int window;
    private long sent;
    private long settled;
    private long refused;
    private long maxLatenessNs;
    private long lastSentNs;
    private long measuredBegin;
    private Schedule schedule;
    private long backlogLimit;

    PublisherLoop(
        final LoadSettings settings,
        final LoadTarget target,
        final LoadControl control,
        final LatencyRecorder recorder)
    {
        this.settings = settings;
        this.target = target;
        this.control = control;
        this.ackRecorder = recorder;
        this.idleStrategy = IdleStrategies.byName(settings.idle());
        this.isMixed = settings.has(LoadFlag.MIXED);
        nextStep(settings);
        this.sizeBytes = isMixed ? MixedLoad.MAX_LENGTH : settings.sizeBytes();
        final boolean isHeldBack = Workload.E2E == settings.workload() || settings.subscribers() > 1;
        this.maxBacklog = isHeldBack ? Math.max(settings.window(), MAX_BACKLOG_BYTES / sizeBytes) : Long.MAX_VALUE / 2;
        this.delayNs = settings.delayNs();
        this.isTimed = settings.workload().isTimed();
        this.isTimedByAcks = settings.workload().isTimedByAcks();
        this.message = new UnsafeBuffer(new byte[sizeBytes]);
        this.message.setMemory(0, sizeBytes, (byte)'p');
        this.intendedNs = new long[BitUtil.findNextPositivePowerOfTwo(Math.max(settings.window(), QUICK_WINDOW))];
        this.intendedMask = intendedNs.length - 1;
    }

    @Override
    public void run()
    {
        try (LoadPublisher connected = target.newPublisher(this))
        {
            publisher = connected;
            if (settings.has(LoadFlag.PLACED))
            {
                HotThread.place();
            }
            control.publisherConnected();
            for (awaitPhase(Phase.WARMUP); isRunning(); awaitPhase(Phase.WARMUP))
            {
                runStep(nextStep);
            }
        }
        catch (final Throwable throwable)
        {
            control.failed(throwable);
        }
    }

    @Override
    public void onSettled(final int count, final boolean isStored)
    {
        if (!isStored)
        {
            refused += count;
        }
        else if (isTimedByAcks)
        {
            recordAcks(count);
        }
        settled += count;
        control.settled().setRelease(settled);
    }

    /** Called by the conductor between two steps. The next phase publishes it. */
    void nextStep(final LoadSettings step)
    {
        nextStep = step;
        sampling = new Sampling(step);
    }

    /** Number of the first measured message. */
    long measuredBegin()
    {
        return measuredBegin;
    }

    /** Messages that were refused or have an unknown outcome. */
    long refused()
    {
        return refused;
    }

    /** Lateness of the latest message. */
    long maxLatenessNs()
    {
        return maxLatenessNs;
    }

    /** The achieved rate of a schedule. */
    double achievedRate()
    {
        return schedule.achievedRate(sent - measuredBegin, lastSentNs);
    }

    private void runStep(final LoadSettings step)
    {
        final long rate = step.isOpenLoop() ? step.rate() : LoadSettings.MAX_RATE;
        final boolean isBurst = settings.has(LoadFlag.BURST);
        if (isTimed && 0 == sent && step.warmupNs() > 0 && !settings.isRocketMq() && !isBurst)
        {
            warmUpQuickly();
        }
        window = step.window();
        load(isBurst ? LIGHT_RATE : rate, step.warmupNs(), 0);
        control.publisherDone(Phase.WARMUP);

        awaitPhase(Phase.MEASURE);
        measuredBegin = sent;
        maxLatenessNs = 0;
        if (step.silenceNs() > 0)
        {
            sendOnSchedule(rate, LAST_SILENCE_NS, 1);
            awaitSettled();
        }
        else
        {
            load(rate, step.durationNs(), step.messages());
        }
        control.publisherDone(Phase.MEASURE);
    }

    private void recordAcks(final int count)
    {
        long nowNs = 0;
        for (long index = settled; index < settled + count; index++)
        {
            if (sampling.isTimed(index))
            {
                nowNs = 0 == nowNs ? System.nanoTime() : nowNs;
                ackRecorder.record(nowNs - intendedNs[(int)index & intendedMask]);
            }
        }
    }

    /**
     * Load with a wide window first. At a thousand messages a second a method would run for a minute before it is
     * compiled, and the compiler would take cores from the measurement.
     */
    private void warmUpQuickly()
    {
        window = Math.max(settings.window(), QUICK_WINDOW);
        sendByWindow(settings.warmupNs() / 2, Math.max(1, Math.min(QUICK_MESSAGES, QUICK_BYTES / sizeBytes)));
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
            sendByWindow(0 == messages ? durationNs : 0, messages);
        }
        awaitSettled();
    }

    private void sendOnSchedule(final long rate, final long startInNs, final long durationNs)
    {
        schedule = new Schedule(System.nanoTime() + startInNs, rate);
        final long begin = sent;
        final long end = durationNs > 0 ? begin + schedule.count(durationNs) : begin;
        while (sent < end && isRunning())
        {
            sendDue(begin, end);
        }
    }

    /** A cycle is a method of its own, so that its compiled code survives the end of the warm-up's loop. */
    private void sendDue(final long begin, final long end)
    {
        final long first = sent;
        final long limit = burstLimit(end);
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
        idleStrategy.idle((int)(sent - first) + (nowNs - dueNs < 0 ? publisher.pollBefore(dueNs) : publisher.poll()));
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
        while (sent < end && isRunning() && (0 == durationNs || System.nanoTime() - startNs < durationNs))
        {
            sendBurst(end);
        }
    }

    private void sendBurst(final long end)
    {
        if (sent + BURST > backlogLimit)
        {
            backlogLimit = control.received().get() + maxBacklog;
        }

        final long limit = burstLimit(Math.min(end, backlogLimit));
        int workCount = 0;
        while (sent < limit && offer(timeToSendNs()))
        {
            workCount++;
        }
        idleStrategy.idle(workCount + publisher.poll());
    }

    private long burstLimit(final long end)
    {
        return Math.min(end, Math.min(sent + BURST, settled + window));
    }

    /** Without a schedule a message is meant to be sent when there is room for it. */
    private long timeToSendNs()
    {
        return sampling.isTimed(sent) ? System.nanoTime() : 0;
    }

    private boolean offer(final long dueNs)
    {
        if (delayNs > 0)
        {
            spin((long)(delayNs / ackRecorder.coreSpeed()));
        }
        message.putLong(0, dueNs);
        message.putLong(MessageCheck.SEQUENCE_OFFSET, sent);
        int length = sizeBytes;
        if (isMixed)
        {
            length = MixedLoad.length(sent);
            message.putLong(length - Long.BYTES, sent);
        }
        if (!publisher.offer(message, 0, length))
        {
            return false;
        }

        if (isTimedByAcks)
        {
            intendedNs[(int)sent & intendedMask] = dueNs;
        }
        sent++;
        return true;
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

    private void awaitSettled()
    {
        control.sent().setRelease(sent);
        long lastSettled = settled;
        long deadlineNs = System.nanoTime() + DRAIN_TIMEOUT_NS;
        while (settled < sent && isRunning())
        {
            idleStrategy.idle(publisher.poll());
            if (settled != lastSettled)
            {
                lastSettled = settled;
                deadlineNs = System.nanoTime() + DRAIN_TIMEOUT_NS;
            }
            else if (System.nanoTime() - deadlineNs >= 0)
            {
                break;
            }
        }
    }

    private void awaitPhase(final Phase phase)
    {
        while (phase != control.phase() && isRunning())
        {
            idleStrategy.idle(publisher.poll());
        }
    }

    private boolean isRunning()
    {
        return Phase.END != control.phase();
    }
}
