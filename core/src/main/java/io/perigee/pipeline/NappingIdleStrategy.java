package io.perigee.pipeline;

import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * For an agent that gets its work from the hot thread. After work it polls between short naps, and only later sleeps
 * until it is signalled. So the hot thread rarely pays the system call that wakes it.
 * <p>
 * Without a spare core, the agent takes its time from the hot thread or from a client. While messages flow, it then
 * also naps during long work, so that it runs a seventh of the time, and most messages meet no delay.
 */
public final class NappingIdleStrategy implements IdleStrategy
{
    private static final long NAP_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final int NAPS_BEFORE_SLEEP = 100;
    private static final int REST_PER_WORK = 6;
    /** A longer cycle was mostly spent waiting, for the disk or for a core. */
    private static final long MAX_REST_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final SignalledIdleStrategy sleep;
    private final NanoClock clock;
    private final boolean hasSpareCore;
    private final LongSupplier position;
    private final Runnable onWake;
    private int naps = NAPS_BEFORE_SLEEP;
    private long countedNs;
    private long lastPosition;
    private long lastMessageNs;
    /** Rest that the work has earned. It is negative after a nap that was too long. */
    private long restNs;

    /**
     * @param position of the log, which moves with each message.
     * @param onWake   runs after each sleep.
     */
    public NappingIdleStrategy(
        final SignalledIdleStrategy sleep,
        final NanoClock clock,
        final boolean hasSpareCore,
        final LongSupplier position,
        final Runnable onWake)
    {
        this.sleep = sleep;
        this.clock = clock;
        this.hasSpareCore = hasSpareCore;
        this.position = position;
        this.onWake = onWake;
        this.countedNs = clock.nanoTime();
        this.lastMessageNs = countedNs;
    }

    @Override
    public void idle(final int workCount)
    {
        if (0 == workCount)
        {
            idle();
            return;
        }

        reset();
        restNs = Math.min(MAX_REST_NS, restNs + REST_PER_WORK * elapsedNs());
        if (hasSpareCore || isSilent())
        {
            restNs = 0;
        }
        else if (restNs >= NAP_NS)
        {
            LockSupport.parkNanos(restNs);
            onRested();
        }
    }

    @Override
    public void idle()
    {
        if (naps < NAPS_BEFORE_SLEEP)
        {
            naps++;
            LockSupport.parkNanos(NAP_NS);
        }
        else
        {
            sleep.idle();
            onWake.run();
        }
        onRested();
    }

    @Override
    public void reset()
    {
        naps = 0;
        sleep.reset();
    }

    @Override
    public String alias()
    {
        return "napping";
    }

    /** After such a silence the hot thread leaves its core. */
    private boolean isSilent()
    {
        final long newPosition = position.getAsLong();
        lastMessageNs = newPosition == lastPosition ? lastMessageNs : countedNs;
        lastPosition = newPosition;
        return countedNs - lastMessageNs >= ParkingIdleStrategy.SILENCE_NS;
    }

    private void onRested()
    {
        restNs = Math.max(-2 * NAP_NS, restNs - elapsedNs());
    }

    private long elapsedNs()
    {
        final long sinceNs = countedNs;
        countedNs = clock.nanoTime();
        return countedNs - sinceNs;
    }
}
