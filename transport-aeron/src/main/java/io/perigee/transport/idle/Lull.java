package io.perigee.transport.idle;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A time without messages, in which the background threads of a broker sleep longer. The hot thread, which gives them
 * their work, begins and ends it, and wakes them. The media driver also ends it, when a client comes or goes.
 */
public final class Lull
{
    /** Time for which an agent sleeps whose work comes from the hot thread or from slow timers. */
    public static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private volatile Thread[] sleepers = {};
    private volatile Runnable endHandler = () -> {};
    private volatile Runnable workHandler = () -> {};
    private volatile boolean isOn;

    public boolean isOn()
    {
        return isOn;
    }

    public void begin()
    {
        isOn = true;
    }

    public void end()
    {
        if (isOn)
        {
            isOn = false;
            wakeAll();
            work();
            endHandler.run();
        }
    }

    /** The hot thread has had work, and may have written frames that a media driver must send. */
    public void work()
    {
        workHandler.run();
    }

    /** Set what wakes the media driver for such frames, and at the end. */
    public void onWork(final Runnable handler)
    {
        workHandler = handler;
    }

    /** Set what wakes one further thread that sleeps elsewhere than in {@link #park(long, long)}. */
    public void onEnd(final Runnable handler)
    {
        endHandler = handler;
    }

    /** Give each background thread a duty cycle. */
    public void wakeAll()
    {
        for (final Thread sleeper : sleepers)
        {
            LockSupport.unpark(sleeper);
        }
    }

    /** Park a background thread for its usual time, or for a longer one during a lull. */
    public void park(final long usualNs, final long lullNs)
    {
        if (isOn && !isSleeper())
        {
            addSleeper();
        }
        LockSupport.parkNanos(isOn && isSleeper() ? lullNs : usualNs);
    }

    private boolean isSleeper()
    {
        for (final Thread sleeper : sleepers)
        {
            if (Thread.currentThread() == sleeper)
            {
                return true;
            }
        }
        return false;
    }

    private synchronized void addSleeper()
    {
        final Thread[] more = Arrays.copyOf(sleepers, sleepers.length + 1);
        more[more.length - 1] = Thread.currentThread();
        sleepers = more;
    }
}
