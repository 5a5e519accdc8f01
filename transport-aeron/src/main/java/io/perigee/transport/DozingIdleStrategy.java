package io.perigee.transport;

import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Idles as another strategy does, but for several milliseconds at a time while the process is quiet. The other strategy
 * takes keep-alives for work, so it would never rest.
 */
public final class DozingIdleStrategy implements IdleStrategy
{
    /** Time of one rest. */
    public static final long DOZE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final IdleStrategy awake;
    private final BooleanSupplier isQuiet;

    public DozingIdleStrategy(final IdleStrategy awake, final BooleanSupplier isQuiet)
    {
        this.awake = awake;
        this.isQuiet = isQuiet;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount <= 0 && isQuiet.getAsBoolean())
        {
            LockSupport.parkNanos(DOZE_NS);
        }
        else
        {
            awake.idle(workCount);
        }
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
        awake.reset();
    }

    @Override
    public String alias()
    {
        return awake.alias();
    }
}
