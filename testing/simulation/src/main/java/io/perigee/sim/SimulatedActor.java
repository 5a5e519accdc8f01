package io.perigee.sim;

import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Steps one node like a thread with a back-off idle strategy: at once while there is work, less and less often without,
 * and soon after an arrival. It can pause (a garbage collection, a SIGSTOP) and stop for good.
 */
public final class SimulatedActor
{
    private static final long BUSY_NS = TimeUnit.MICROSECONDS.toNanos(20);
    private static final long IDLE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Simulation simulation;
    private final RandomGenerator random;
    private final ActorDuty duty;
    private final String name;
    private final int id;
    private long idleNs = BUSY_NS;
    private long idleMaxNs = IDLE_MAX_NS;
    private long busyNs = BUSY_NS;
    private int backOffFactor = 2;
    private long dueNs;
    private long pausedUntilNs;
    private long generation;
    private boolean isStopped;

    SimulatedActor(final Simulation simulation, final int id, final String name, final ActorDuty duty)
    {
        this.simulation = simulation;
        this.id = id;
        this.name = name;
        this.duty = duty;
        random = simulation.random(name + '#' + id);
        scheduleStep(random.nextLong(1, busyNs));
    }

    /** Number in the trace, in the order of creation. */
    public int id()
    {
        return id;
    }

    public String name()
    {
        return name;
    }

    /** Set the longest time between two steps. */
    public SimulatedActor idleMaxNs(final long idleMaxNs)
    {
        this.idleMaxNs = idleMaxNs;
        return this;
    }

    /** Take fewer steps: react ten times as slowly, and back off faster. */
    public SimulatedActor coarse()
    {
        busyNs = 10 * BUSY_NS;
        backOffFactor = 16;
        return this;
    }

    /** Step soon, because something has arrived. */
    public void wake()
    {
        idleNs = busyNs;
        final long nowNs = simulation.nowNs();
        if (!isStopped && dueNs > nowNs + busyNs && nowNs >= pausedUntilNs)
        {
            scheduleStep(random.nextLong(1, busyNs));
        }
    }

    /** Pause for a while. */
    public void pause(final long durationNs)
    {
        if (!isStopped)
        {
            simulation.trace().record(TraceKind.PAUSE, id, durationNs);
            pausedUntilNs = simulation.nowNs() + durationNs;
            scheduleStep(durationNs);
        }
    }

    public boolean isPaused()
    {
        return simulation.nowNs() < pausedUntilNs;
    }

    public boolean isStopped()
    {
        return isStopped;
    }

    /** Stop for good. */
    public void stop()
    {
        isStopped = true;
        generation++;
    }

    private void scheduleStep(final long delayNs)
    {
        dueNs = simulation.nowNs() + delayNs;
        simulation.queue().scheduleAt(dueNs, new Step(this, ++generation));
    }

    private void onDue(final long stepGeneration)
    {
        // A wake or a pause has scheduled another step.
        if (stepGeneration != generation)
        {
            return;
        }

        final int workCount = duty.step();
        if (workCount > 0)
        {
            simulation.trace().record(TraceKind.STEP, id, workCount);
        }

        if (stepGeneration == generation && !isStopped)
        {
            idleNs = workCount > 0 ? busyNs : Math.min(idleNs * backOffFactor, idleMaxNs);
            scheduleStep(random.nextLong(1, idleNs));
        }
    }

    // A step is not a lambda, because code of the C1 compiler creates a lambda by a call into the JVM.
    private record Step(SimulatedActor actor, long generation) implements Runnable
    {
        @Override
        public void run()
        {
            actor.onDue(generation);
        }
    }
}
