package io.perigee.pipeline;

import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.IdleStrategy;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.concurrent.locks.LockSupport;

/**
 * An idle strategy whose thread sleeps until another one signals, or for a given time. For an agent that waits
 * for the disk: one that yields is scheduled after all others by Linux (each {@code sched_yield} gives up a slice), and
 * takes a core from the kernel threads that complete its force.
 * <p>
 * No signal is missed: the sleeper announces its sleep and runs one more duty cycle before it; the other side publishes
 * its work first and then reads the announcement, with a full fence in between on both sides (Dekker's algorithm). A
 * signal costs a fence, and a system call if the thread sleeps.
 */
public final class SignalledIdleStrategy implements IdleStrategy
{
    private static final VarHandle IS_ASLEEP;

    static
    {
        try
        {
            IS_ASLEEP = MethodHandles.lookup().findVarHandle(SignalledIdleStrategy.class, "isAsleep", boolean.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }

    private final long maxParkNs;
    private final Lull lull;
    private Thread sleeper;
    private boolean isAsleep;
    private boolean isAboutToSleep;
    private volatile boolean isStopped;

    /**
     * @param maxParkNs longest sleep, for duties that also have work without a signal.
     */
    public SignalledIdleStrategy(final long maxParkNs)
    {
        this(maxParkNs, new Lull());
    }

    /**
     * @param lull during which the thread sleeps longer.
     */
    public SignalledIdleStrategy(final long maxParkNs, final Lull lull)
    {
        this.maxParkNs = maxParkNs;
        this.lull = lull;
    }

    /**
     * Wake the agent if it sleeps. Call it after what the agent shall see was published. Any thread.
     */
    public void signal()
    {
        VarHandle.fullFence();
        if ((boolean)IS_ASLEEP.getAcquire(this))
        {
            final Thread thread = sleeper;
            IS_ASLEEP.setRelease(this, false);
            LockSupport.unpark(thread);
        }
    }

    /** Wake the agent, and let it sleep no more, so that its thread can end at once. Any thread. */
    public void stop()
    {
        isStopped = true;
        signal();
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0 || isStopped)
        {
            reset();
        }
        else if (isAboutToSleep)
        {
            lull.park(maxParkNs, Lull.REST_NS);
            reset();
        }
        else
        {
            // One more duty cycle finds what was published before this could be seen.
            isAboutToSleep = true;
            sleeper = Thread.currentThread();
            IS_ASLEEP.setVolatile(this, true);
            VarHandle.fullFence();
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
        if (isAboutToSleep)
        {
            isAboutToSleep = false;
            IS_ASLEEP.setRelease(this, false);
        }
    }

    @Override
    public String alias()
    {
        return "signalled";
    }
}
