package io.perigee.transport.idle;

import org.agrona.collections.ArrayUtil;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A time without messages, in which the background threads of a broker sleep longer. The hot thread, which gives them
 * their work, begins and ends it, and wakes them. The media driver also ends it, when a client comes or goes.
 */
public final class Lull
{
    /** @deprecated use {@link WaitPlan#LULL_NS}. */
    @Deprecated(since = "0.4")
    public static final long REST_NS = WaitPlan.LULL_NS;

    private final Map<Thread, Waiter> parked = new ConcurrentHashMap<>();
    private volatile Waiter[] waiters = {};
    private volatile Runnable workHandler = () -> {};
    private volatile Runnable endHandler = () -> {};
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
            workHandler.run();
            endHandler.run();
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

    /**
     * Park a background thread for its usual time, or for a longer one during a lull.
     *
     * @deprecated use {@link #newWaiter(WaitPlan, WaitPlan)}.
     */
    @Deprecated(since = "0.4")
    public void park(final long usualNs, final long lullNs)
    {
        parked.computeIfAbsent(Thread.currentThread(), (thread) -> add(new Waiter(WaitPlan.LULL)))
            .idle(0, WaitPlan.every(isOn() ? lullNs : usualNs));
    }

    /**
     * Run the handler of {@link #onWork}.
     *
     * @deprecated the broker does not call it: use {@link Waiter#afterWork}.
     */
    @Deprecated(since = "0.4")
    public void work()
    {
        workHandler.run();
    }

    /**
     * Set the handler that runs in {@link #work()}, and at the end of a lull.
     *
     * @deprecated use {@link Waiter#afterWork}.
     */
    @Deprecated(since = "0.4")
    public void onWork(final Runnable handler)
    {
        workHandler = handler;
    }

    /**
     * Set the handler that runs at the end of a lull.
     *
     * @deprecated use {@link #newWaiter(WaitPlan, WaitPlan, Blocker)}.
     */
    @Deprecated(since = "0.4")
    public void onEnd(final Runnable handler)
    {
        endHandler = handler;
    }
}
