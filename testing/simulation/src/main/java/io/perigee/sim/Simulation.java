package io.perigee.sim;

import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * One run with its seed, time, trace and actors. Single-threaded.
 */
public final class Simulation
{
    private final long seed;
    private final EventQueue queue = new EventQueue();
    private final Trace trace = new Trace(queue);
    private int nextActor;

    public Simulation(final long seed)
    {
        this.seed = seed;
    }

    public long seed()
    {
        return seed;
    }

    public EventQueue queue()
    {
        return queue;
    }

    public Trace trace()
    {
        return trace;
    }

    /** Simulated time since the start of the run. */
    public long nowNs()
    {
        return queue.nowNs();
    }

    /**
     * Create random numbers for one component, so that another draw in one component does not change the others.
     *
     * @param component name; the same name gives the same numbers.
     */
    public RandomGenerator random(final String component)
    {
        return new SplittableRandom(seed * 0x9E37_79B9_7F4A_7C15L + component.hashCode()).split();
    }

    /** Create the clocks of one node. */
    public SimulatedClock clock(final String component)
    {
        return new SimulatedClock(queue, random(component + ".clock").nextLong(-1L << 40, 1L << 40));
    }

    /**
     * Add an actor that is stepped until it is stopped.
     *
     * @param name for its random numbers and the trace.
     * @param duty one duty cycle.
     */
    public SimulatedActor actor(final String name, final ActorDuty duty)
    {
        trace.actor(name);
        return new SimulatedActor(this, nextActor++, name, duty);
    }

    /**
     * Run until a condition holds.
     *
     * @param isDone   checked after every event.
     * @param budgetNs of simulated time.
     * @return false if time is up or no event is left.
     */
    public boolean runUntil(final BooleanSupplier isDone, final long budgetNs)
    {
        final long deadlineNs = queue.nowNs() + budgetNs;
        while (!isDone.getAsBoolean())
        {
            if (queue.nowNs() > deadlineNs || !queue.runNext())
            {
                return false;
            }
        }

        return true;
    }
}
