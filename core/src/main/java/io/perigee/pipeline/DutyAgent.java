package io.perigee.pipeline;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.status.AtomicCounter;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;

/**
 * Runs duties one after the other on one thread. Reads the clock once a cycle, and reports the longest cycle in a
 * counter: the first one to check when latency is high.
 * <p>
 * If a duty throws, its state is undefined: the agent does not step any duty after that.
 */
public final class DutyAgent implements Agent
{
    private final String roleName;
    private final boolean isHot;
    private final Duty[] duties;
    private final NanoClock nanoClock;
    private final AtomicCounter maxCycleTimeNs;
    private long lastCycleNs;
    private long longestCycleNs;
    private boolean isBroken;

    /**
     * Create an agent.
     *
     * @param roleName       becomes the name of its thread.
     * @param isHot          whether messages wait for it.
     * @param nanoClock      read once a cycle.
     * @param maxCycleTimeNs counter of the longest cycle so far.
     * @param duties         in the order in which they are performed.
     */
    public DutyAgent(
        final String roleName,
        final boolean isHot,
        final NanoClock nanoClock,
        final AtomicCounter maxCycleTimeNs,
        final Duty... duties)
    {
        this.roleName = roleName;
        this.isHot = isHot;
        this.nanoClock = nanoClock;
        this.maxCycleTimeNs = maxCycleTimeNs;
        this.duties = duties.clone();
    }

    /** Create an agent that is not hot. */
    public DutyAgent(
        final String roleName, final NanoClock nanoClock, final AtomicCounter maxCycleTimeNs, final Duty... duties)
    {
        this(roleName, false, nanoClock, maxCycleTimeNs, duties);
    }

    /** Whether messages wait for this agent, so that its thread may get a core of its own. */
    public boolean isHot()
    {
        return isHot;
    }

    /** Start of the last cycle, unless the thread has slept since. */
    public long cycleNs()
    {
        return lastCycleNs;
    }

    /** Time until the first of its duties is due, after a cycle without work. At least a nap, so that none spins. */
    public long dueInNs()
    {
        long dueInNs = FOREVER;
        for (final Duty duty : duties)
        {
            dueInNs = Math.min(dueInNs, isBroken ? FOREVER : duty.dueInNs(lastCycleNs));
        }

        return Math.max(NAP_NS, dueInNs - Math.max(0, nanoClock.nanoTime() - lastCycleNs));
    }

    /** The thread has slept for lack of work, which is no part of a cycle. */
    public void onWake()
    {
        lastCycleNs = nanoClock.nanoTime();
    }

    @Override
    public void onStart()
    {
        lastCycleNs = nanoClock.nanoTime();
        for (final Duty duty : duties)
        {
            duty.onStart(lastCycleNs);
        }
        lastCycleNs = nanoClock.nanoTime();
    }

    @Override
    public int doWork()
    {
        if (isBroken)
        {
            return 0;
        }

        final long nowNs = nanoClock.nanoTime();
        final long cycleNs = nowNs - lastCycleNs;
        lastCycleNs = nowNs;
        if (cycleNs > longestCycleNs)
        {
            longestCycleNs = cycleNs;
            maxCycleTimeNs.setRelease(cycleNs);
        }

        int workCount = 0;
        isBroken = true;
        for (final Duty duty : duties)
        {
            workCount += duty.perform(nowNs);
        }
        isBroken = false;

        return workCount;
    }

    @Override
    public void onClose()
    {
        if (!isBroken)
        {
            for (final Duty duty : duties)
            {
                duty.onClose();
            }
        }
    }

    @Override
    public String roleName()
    {
        return roleName;
    }
}
