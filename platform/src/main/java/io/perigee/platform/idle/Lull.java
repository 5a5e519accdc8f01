package io.perigee.platform.idle;

import org.agrona.collections.ArrayUtil;

import java.util.function.LongSupplier;

/**
 * A time without messages, in which the background threads of a broker sleep longer. The hot thread, which gives them
 * their work, begins and ends it, and wakes them. The media driver also ends it, when a client comes or goes.
 * <p>
 * Some work comes without a signal, such as a command from another process. The hot thread {@linkplain #watch watches}
 * for it between its duty cycles, so the threads that do this work can sleep long outside a lull too.
 */
public final class Lull
{
    private volatile Waiter[] waiters = {};
    private volatile Watch[] watches = {};
    private volatile boolean isWatching;
    private volatile boolean isOn;
    private volatile boolean isDisabled;

    public boolean isOn()
    {
        return isOn && !isDisabled;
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
        }
    }

    /** From now on there is work that neither the hot thread nor the media driver would notice. */
    public void disable()
    {
        isDisabled = true;
        end();
    }

    /** Give each background thread a duty cycle. */
    public void wakeAll()
    {
        for (final Waiter waiter : waiters)
        {
            waiter.wake();
        }
    }

    /** Have the hot thread run an action after each change of a number. Neither may block or allocate. */
    public synchronized void watch(final LongSupplier number, final Runnable action)
    {
        watches = ArrayUtil.add(watches, new Watch(number, action));
    }

    /** Whether a hot thread calls {@link #checkWatches()}. */
    public boolean isWatching()
    {
        return isWatching && !isDisabled;
    }

    public void startWatching()
    {
        isWatching = true;
    }

    public void stopWatching()
    {
        isWatching = false;
    }

    /** The hot thread calls it every millisecond, and after each longer sleep. */
    public void checkWatches()
    {
        for (final Watch watch : watches)
        {
            watch.check();
        }
    }

    /** Add a background thread that selects its plans itself. */
    public synchronized Waiter add(final Waiter waiter)
    {
        waiters = ArrayUtil.add(waiters, waiter);
        return waiter;
    }

    public Waiter newWaiter(final WaitPlan usual, final WaitPlan inLull)
    {
        return newWaiter(usual, inLull, null);
    }

    /** @param blocker null to park. */
    public Waiter newWaiter(final WaitPlan usual, final WaitPlan inLull, final Blocker blocker)
    {
        return add(new Waiter(() -> isOn() ? inLull : usual, blocker));
    }

    private static final class Watch
    {
        private final LongSupplier number;
        private final Runnable action;
        private long last;

        Watch(final LongSupplier number, final Runnable action)
        {
            this.number = number;
            this.action = action;
        }

        void check()
        {
            final long current = number.getAsLong();
            if (current != last)
            {
                last = current;
                action.run();
            }
        }
    }
}
