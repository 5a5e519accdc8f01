package io.perigee.platform.idle;

import io.perigee.platform.host.CpuBudget;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;

/**
 * The way in which a thread waits: it polls for a time, announces its sleep, checks again, and blocks until it is woken
 * or due. The thread calls one {@code idle} method after each duty cycle. Other threads may only wake and stop it.
 * <p>
 * No wake-up is lost. A waker stores its request and then reads the announcement; the thread stores the announcement
 * and then reads the request. A request is cleared only before a duty cycle.
 * <p>
 * Other processes read the announcement in a {@link Doorbell}, and the check is one more duty cycle. Their writers have
 * no fence, which each message would pay for, so they may miss a doorbell that is being armed. The first wait after
 * arming is therefore short, and the doorbell stays armed during the longer ones that follow.
 */
public final class Waiter implements IdleStrategy
{
    private static final int ARMED_GROWTH = 4;

    private final AtomicLong requestedNs = new AtomicLong(FOREVER);
    private final Supplier<WaitPlan> plans;
    private final NanoClock clock;
    private final Blocker blocker;
    private final boolean isRationed;
    private Runnable afterWork = () -> {};
    private Runnable afterSleep = () -> {};
    private LongSupplier deadline = () -> FOREVER;

    /** Length of the current sleep; 0 outside one. It publishes the two fields after it. */
    private volatile long announcedNs;
    private Blocker blockedIn;
    private Thread thread;
    private volatile boolean isStopped;

    private boolean isAwake;
    private boolean isIdle;
    private long idleSinceNs;
    private long idleNs;
    private long sleepNs;
    private Doorbell armed;
    private boolean hasChecked;
    private long armedWaitNs = MIN_TICK_NS;

    public Waiter(final WaitPlan plan)
    {
        this(() -> plan);
    }

    /** @param plans supplies the plan of each {@link #idle(int)}. */
    public Waiter(final Supplier<WaitPlan> plans)
    {
        this(plans, null);
    }

    public Waiter(final Supplier<WaitPlan> plans, final Blocker blocker)
    {
        this(plans, blocker, SystemNanoClock.INSTANCE, CpuBudget.ofProcess());
    }

    /** @param blocker in which the thread sleeps unless a call names another; null to park. */
    public Waiter(final Supplier<WaitPlan> plans, final Blocker blocker, final NanoClock clock, final CpuBudget budget)
    {
        this.plans = plans;
        this.blocker = null == blocker ? new Park() : blocker;
        this.clock = clock;
        this.isRationed = budget.isRationed();
    }

    /** Set the action that follows each duty cycle with work, before the thread starts. */
    public Waiter afterWork(final Runnable action)
    {
        afterWork = action;
        return this;
    }

    /** Set the action that follows each sleep, before the thread starts. */
    public Waiter afterSleep(final Runnable action)
    {
        afterSleep = action;
        return this;
    }

    /** Set the source of the time until the thread's next deadline, which bounds the sleeps of its plans. */
    public Waiter until(final LongSupplier dueInNs)
    {
        deadline = dueInNs;
        return this;
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void idle(final int workCount)
    {
        idle(workCount, plans.get());
    }

    public void idle(final int workCount, final WaitPlan plan)
    {
        idle(workCount, plan, blocker);
    }

    /** Spend the sleeps of the plan in a selector. */
    public void idle(final int workCount, final WaitPlan plan, final Blocker selector)
    {
        step(workCount, plan, selector, Doorbell.NONE, FOREVER);
    }

    /**
     * Sleep on a doorbell after the plan's polling. The plan's sleeps apply while the doorbell cannot be armed.
     *
     * @param dueInNs time until the thread's next deadline, which bounds each sleep.
     */
    public void idle(final int workCount, final WaitPlan plan, final Doorbell doorbell, final long dueInNs)
    {
        step(workCount, plan, blocker, doorbell, dueInNs);
    }

    /** Start the plan again, as after work. */
    @Override
    public void reset()
    {
        isIdle = false;
        idleNs = 0;
        sleepNs = 0;
        disarm();
    }

    /** As {@link #reset()}, but the next sleep is half of the last one. So the sleeps follow the rate of the work. */
    public void shorten()
    {
        final long lastNs = sleepNs;
        reset();
        sleepNs = lastNs / 4;
    }

    /** Have a duty cycle begin, after its work was published. Costs a fence, and a system call during a sleep. */
    public void wake()
    {
        wakeWithin(0);
    }

    /** As {@link #wake()}, but a sleep of at most this length continues, which saves the system call. */
    public void wakeWithin(final long delayNs)
    {
        VarHandle.fullFence();
        if (delayNs < requestedNs.get())
        {
            requestedNs.accumulateAndGet(delayNs, Math::min);
            if (delayNs < announcedNs)
            {
                blockedIn.wakeUp();
            }
        }
    }

    /** End this sleep and prevent all later ones, so that the thread can end at once. */
    public void stop()
    {
        isStopped = true;
        wake();
    }

    /** Leave the core to other threads although there is work. Wakers do not end this sleep. */
    public void pause(final long durationNs)
    {
        if (durationNs > 0)
        {
            blocker.await(durationNs);
        }
    }

    /** Time without work, as of the last call of {@code idle}. */
    public long idleNs()
    {
        return idleNs;
    }

    /** Whether the last call of {@code idle} has neither slept nor armed a doorbell. */
    public boolean isAwake()
    {
        return isAwake;
    }

    public boolean isArmed()
    {
        return null != armed;
    }

    /** False while the thread sleeps where its plan would poll, because polling would use up a CPU quota. */
    public boolean mayPoll()
    {
        return !isRationed;
    }

    private void step(
        final int workCount, final WaitPlan plan, final Blocker sleepIn, final Doorbell doorbell, final long dueInNs)
    {
        isAwake = true;
        if (workCount > 0)
        {
            reset();
            afterWork.run();
        }
        else if (WaitPlan.SPIN == plan)
        {
            Thread.onSpinWait();
        }
        else
        {
            pollOrSleep(plan, sleepIn, doorbell, dueInNs);
        }

        if (FOREVER != requestedNs.get())
        {
            requestedNs.getAndSet(FOREVER);
        }
    }

    private void pollOrSleep(final WaitPlan plan, final Blocker sleepIn, final Doorbell doorbell, final long dueInNs)
    {
        final long nowNs = clock.nanoTime();
        idleSinceNs = isIdle ? idleSinceNs : nowNs;
        isIdle = true;
        idleNs = nowNs - idleSinceNs;

        final boolean isPolling = idleNs < plan.pollNs();
        isAwake = isPolling && mayPoll() || isStopped;
        if (isAwake)
        {
            disarm();
            blocker.giveWay();
        }
        else if (!tryDoorbell(doorbell, dueInNs))
        {
            final long plannedNs = isPolling ? Math.min(NAP_NS, plan.minSleepNs()) : nextSleepNs(plan);
            block(isPolling ? blocker : sleepIn, Math.min(Math.min(plannedNs, dueInNs), deadline.getAsLong()));
        }
    }

    private long nextSleepNs(final WaitPlan plan)
    {
        sleepNs = Math.max(plan.minSleepNs(), Math.min(2 * sleepNs, plan.maxSleepNs()));
        return idleNs < plan.restAfterNs() ? sleepNs : plan.restNs();
    }

    /** Arms the doorbell in one call, and waits for it in the next. */
    private boolean tryDoorbell(final Doorbell doorbell, final long dueInNs)
    {
        if (doorbell != armed)
        {
            disarm();
        }

        if (hasChecked)
        {
            hasChecked = false;
            if (block(doorbell, Math.min(armedWaitNs, dueInNs)))
            {
                disarm();
            }
            return true;
        }

        armed = doorbell;
        hasChecked = doorbell.tryArm();
        if (!hasChecked)
        {
            disarm();
        }
        return hasChecked;
    }

    private void disarm()
    {
        if (null != armed)
        {
            armed.disarm();
            armed = null;
            hasChecked = false;
            armedWaitNs = MIN_TICK_NS;
        }
    }

    private boolean block(final Blocker sleepIn, final long timeoutNs)
    {
        thread = Thread.currentThread();
        blockedIn = sleepIn;
        announcedNs = timeoutNs;
        final boolean maySleep = timeoutNs > 0 && timeoutNs <= requestedNs.get();
        final boolean isRung = maySleep && sleepIn.await(timeoutNs);
        announcedNs = 0;
        if (maySleep && sleepIn == armed)
        {
            armedWaitNs = armed.ringsForAllWork() && timeoutNs >= MIN_TICK_NS ?
                FOREVER : Math.max(armedWaitNs, ARMED_GROWTH * timeoutNs);
        }
        afterSleep.run();

        return isRung;
    }

    private final class Park implements Blocker
    {
        @Override
        public boolean await(final long timeoutNs)
        {
            LockSupport.parkNanos(timeoutNs);
            return false;
        }

        @Override
        public void wakeUp()
        {
            LockSupport.unpark(thread);
        }
    }
}
