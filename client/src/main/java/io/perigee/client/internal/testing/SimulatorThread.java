package io.perigee.client.internal.testing;

import io.perigee.client.ClientContext;

import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/**
 * The one thread of a simulation. A client that starts in it belongs to the simulation, and runs that where it would
 * otherwise wait. In other threads the static methods do what the client would do without them.
 */
public abstract class SimulatorThread extends Thread
{
    /** The address of every simulated cluster. No name service resolves it. */
    public static final String NAME_SERVER = "simulation.invalid:9876";

    protected SimulatorThread(final String name)
    {
        super(name);
    }

    /** Null outside a simulation. */
    public static SimulatorThread current()
    {
        return Thread.currentThread() instanceof SimulatorThread simulator ? simulator : null;
    }

    /** As {@link Condition#awaitNanos(long)}, for a condition of a reentrant lock. */
    public static long awaitNanos(final Condition condition, final long timeoutNs) throws InterruptedException
    {
        final SimulatorThread simulator = current();
        return null == simulator ? condition.awaitNanos(timeoutNs) : simulator.parkInterruptibly(timeoutNs);
    }

    /** Call this before a wait without a timeout: in a simulation it returns when that wait is over. */
    public static void runUntil(final BooleanSupplier isDone)
    {
        final SimulatorThread simulator = current();
        if (null != simulator)
        {
            simulator.await(isDone);
        }
    }

    /** A listener has thrown: in a simulation a failed assertion fails the test, and not only the message. */
    public static void onListenerFailure(final Throwable failure)
    {
        final SimulatorThread simulator = current();
        if (null != simulator && failure instanceof AssertionError)
        {
            simulator.fail(failure);
        }
    }

    /**
     * Run the simulation in the place of a wait with a timeout.
     *
     * @return 0, the time that is left for that wait.
     */
    public final long await(final BooleanSupplier isDone, final long timeoutNs) throws InterruptedException
    {
        long leftNs = timeoutNs;
        while (!isDone.getAsBoolean() && leftNs > 0)
        {
            leftNs = parkInterruptibly(leftNs);
        }

        return 0;
    }

    /** Give a new client its network, its random numbers, and a {@link SimulatedProcess} as its clock. */
    public abstract void connect(ClientContext context);

    /** For ids and choices that belong to no client. */
    public abstract RandomGenerator random();

    /** The time of day. */
    public abstract long epochMs();

    /** End the test, whatever the application catches. */
    public abstract void fail(Throwable failure);

    /** Run the simulation for a moment, at most for a timeout, and return the rest of that. */
    protected abstract long park(long timeoutNs);

    /** Run the simulation until a condition holds, or throw. */
    protected abstract void await(BooleanSupplier isDone);

    private long parkInterruptibly(final long timeoutNs) throws InterruptedException
    {
        if (Thread.interrupted())
        {
            throw new InterruptedException();
        }

        return park(timeoutNs);
    }
}
