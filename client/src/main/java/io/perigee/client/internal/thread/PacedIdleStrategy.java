package io.perigee.client.internal.thread;

import io.perigee.transport.idle.DoorbellWait;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Idles the I/O threads of producers and consumers. They poll for a moment after each message, because waking a thread
 * takes longer than a message through the broker. Then they sleep: briefly while an answer is expected, otherwise up to
 * a millisecond or until a doorbell rings. {@link #wake()} ends each of these.
 */
public final class PacedIdleStrategy implements IdleStrategy
{
    private static final long POLL_NS = 250_000;
    private static final long EXPECTING_MAX_PARK_NS = 20_000;
    private static final long MIN_PARK_NS = 1_000;
    private static final long MAX_PARK_NS = 1_000_000;

    private final BooleanSupplier isExpecting;
    private final DoorbellWait wait = new DoorbellWait();
    private boolean isIdle;
    private long idleSinceNs;
    private long parkNs = MIN_PARK_NS;
    private volatile Thread parked;

    /**
     * A strategy for one thread.
     *
     * @param isExpecting whether an answer is expected soon.
     */
    public PacedIdleStrategy(final BooleanSupplier isExpecting)
    {
        this.isExpecting = isExpecting;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        if (!isIdle)
        {
            isIdle = true;
            idleSinceNs = System.nanoTime();
        }
        if (System.nanoTime() - idleSinceNs < POLL_NS)
        {
            Thread.yield();
        }
        else
        {
            park(parkNs);
            parkNs = Math.min(2 * parkNs, isExpecting.getAsBoolean() ? EXPECTING_MAX_PARK_NS : MAX_PARK_NS);
        }
    }

    /** Whether the time to poll after a message is over. */
    boolean isParking()
    {
        return isIdle && System.nanoTime() - idleSinceNs >= POLL_NS;
    }

    DoorbellWait doorbellWait()
    {
        return wait;
    }

    /** Sleep for a time, which {@link #wake()} ends. */
    void park(final long durationNs)
    {
        parked = Thread.currentThread();
        LockSupport.parkNanos(durationNs);
        parked = null;
    }

    @Override
    public void reset()
    {
        isIdle = false;
        parkNs = MIN_PARK_NS;
    }

    @Override
    public String alias()
    {
        return "paced";
    }

    /**
     * Wake the thread. Called by any thread; a call just before the thread sleeps may have no effect, which costs one
     * sleep at most. A wait for the doorbell misses no call.
     */
    public void wake()
    {
        final Thread thread = parked;
        if (null != thread)
        {
            LockSupport.unpark(thread);
        }
        wait.wake();
    }
}
