package io.perigee.platform.idle;

import org.agrona.collections.ArrayUtil;

/**
 * A time without messages, in which the background threads of a broker sleep longer. The hot thread, which gives them
 * their work, begins and ends it, and wakes them. The media driver also ends it, when a client comes or goes.
 */
public final class Lull
{
    private volatile Waiter[] waiters = {};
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
}
