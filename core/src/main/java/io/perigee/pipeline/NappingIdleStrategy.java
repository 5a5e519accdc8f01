package io.perigee.pipeline;

import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * For an agent that gets its work from the hot thread. After work it polls between short naps, and only later sleeps
 * until it is signalled. So the hot thread rarely pays the system call that wakes it.
 */
public final class NappingIdleStrategy implements IdleStrategy
{
    private static final long NAP_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final int NAPS_BEFORE_SLEEP = 100;

    private final SignalledIdleStrategy sleep;
    private int naps = NAPS_BEFORE_SLEEP;

    public NappingIdleStrategy(final SignalledIdleStrategy sleep)
    {
        this.sleep = sleep;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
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
        }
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
}
