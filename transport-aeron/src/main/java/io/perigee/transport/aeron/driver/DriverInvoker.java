package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;

/**
 * Runs a client's media driver and its Aeron client without threads, in the calls of all links. Nothing would send a
 * frame later, so each one leaves in the call that writes it. Thread-safe.
 */
public final class DriverInvoker implements Pacer
{
    /** Least time between two cycles of the conductors. */
    static final long INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(50);

    private final AtomicBoolean isInvoking = new AtomicBoolean();
    private final AgentInvoker driver;
    private final DriverSockets sockets;
    private final NanoClock clock;
    private volatile long dueNs;
    private volatile boolean isClosed;

    DriverInvoker(final AgentInvoker driver, final DriverSockets sockets, final NanoClock clock)
    {
        this.driver = driver;
        this.sockets = sockets;
        this.clock = clock;
        dueNs = clock.nanoTime();
        driver.start();
    }

    @Override
    public void onConnecting(final boolean hasProgress)
    {
        invoke();
    }

    @Override
    public void onFrame(final int length)
    {
        while (sockets.trySend() < 0 && !isClosed)
        {
            Thread.yield();
        }
        invoke();
    }

    @Override
    public void onFrames(final long imageId, final long position)
    {
        // The next empty poll lets the conductor report them.
    }

    @Override
    public void onRefusal()
    {
        invoke();
    }

    @Override
    public boolean onEmptyPoll()
    {
        return sockets.receive() + invoke() > 0;
    }

    /** Run the driver for some time. */
    void invokeFor(final long durationNs)
    {
        final long startNs = clock.nanoTime();
        while (clock.nanoTime() - startNs < durationNs)
        {
            invoke();
            LockSupport.parkNanos(INTERVAL_NS);
        }
    }

    /** Wait for the thread that is invoking; none does afterwards. */
    void close()
    {
        awaitTurn();
        isClosed = true;
        isInvoking.set(false);
    }

    private int invoke()
    {
        final long nowNs = clock.nanoTime();
        if (nowNs - dueNs < 0 || !isInvoking.compareAndSet(false, true))
        {
            return 0;
        }

        // An interrupt would close the files that the conductors map.
        final boolean wasInterrupted = Thread.interrupted();
        try
        {
            dueNs = nowNs + INTERVAL_NS;
            return isClosed ? 0 : driver.invoke();
        }
        finally
        {
            isInvoking.set(false);
            if (wasInterrupted)
            {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void awaitTurn()
    {
        while (!isInvoking.compareAndSet(false, true))
        {
            Thread.yield();
        }
    }
}
