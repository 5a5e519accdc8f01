package io.perigee.perf.load;

import io.perigee.perf.load.LoadControl.Phase;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LoadSettings;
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
    private static final long DRAIN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(10);

    private final LoadSettings settings;
    private final LoadTarget target;
    private final LoadControl control;
    private final LatencyRecorder ackRecorder;
    private final IdleStrategy idleStrategy;
    private final UnsafeBuffer message;
    private final int sizeBytes;
    private final long delayNs;
    private final boolean isMixed;
    private final Sampling sampling;
    private final boolean isTimed;
    private final boolean isTimedByAcks;
    private final long[] intendedNs;
    private final int intendedMask;
    private LoadPublisher publisher;
    private int window;
    private long sent;
    private long settled;
    private long refused;
    private long maxLatenessNs;
    private long lastSentNs;
    private long measuredBegin;
    private Schedule schedule;
    private long allocatedAtBegin;
    private volatile long allocatedBytes;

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
        this.isMixed = settings.isMixed();
        this.sampling = new Sampling(settings);
        this.sizeBytes = isMixed ? MixedLoad.MAX_LENGTH : settings.sizeBytes();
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
            control.publisherConnected();
            awaitPhase(Phase.WARMUP);
            warmUp();
            control.publisherDone(Phase.WARMUP);

            awaitPhase(Phase.MEASURE);
            measuredBegin = sent;
            maxLatenessNs = 0;
            allocatedAtBegin = ThreadAllocation.ofThisThread();
            load(settings.durationNs(), settings.messages());
            allocatedBytes = ThreadAllocation.ofThisThread() - allocatedAtBegin;
            control.publisherDone(Phase.MEASURE);

            awaitPhase(Phase.END);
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

    /** Bytes that this thread has allocated during the measurement. */
    long allocatedBytes()
    {
        return allocatedBytes;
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
    private void warmUp()
    {
        if (isTimed)
        {
            window = Math.max(settings.window(), QUICK_WINDOW);
            sendByWindow(settings.warmupNs() / 2, Math.max(1, Math.min(QUICK_MESSAGES, QUICK_BYTES / sizeBytes)));
            awaitSettled();
        }
        window = settings.window();
        load(settings.warmupNs(), 0);
    }

    private void load(final long durationNs, final long messages)
    {
        if (settings.isOpenLoop())
        {
            sendOnSchedule(durationNs);
        }
        else
        {
            sendByWindow(0 == messages ? durationNs : 0, messages);
        }
        awaitSettled();
    }

    private void sendOnSchedule(final long durationNs)
    {
        schedule = new Schedule(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1), settings.rate());
        if (durationNs <= 0)
        {
            return;
        }

        final long begin = sent;
        final long end = begin + schedule.count(durationNs);
        while (sent < end && isRunning())
        {
            final long nowNs = System.nanoTime();
            int workCount = 0;
            while (sent < end && workCount < BURST && sent - settled < window)
            {
                final long dueNs = schedule.intendedNs(sent - begin);
                if (nowNs - dueNs < 0 || !offer(dueNs))
                {
                    break;
                }
                lastSentNs = nowNs;
                maxLatenessNs = Math.max(maxLatenessNs, nowNs - dueNs);
                workCount++;
            }
            idleStrategy.idle(workCount + publisher.poll());
        }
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
        while (sent < end && isRunning())
        {
            int workCount = 0;
            while (sent < end && workCount < BURST && sent - settled < window && offer(timeToSendNs()))
            {
                workCount++;
            }
            if (0 != durationNs && System.nanoTime() - startNs >= durationNs)
            {
                break;
            }
            idleStrategy.idle(workCount + publisher.poll());
        }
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
        while (control.phase().compareTo(phase) < 0)
        {
            idleStrategy.idle(publisher.poll());
        }
    }

    private boolean isRunning()
    {
        return Phase.END != control.phase();
    }
}
