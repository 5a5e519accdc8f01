package io.perigee.server.terminal;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Asks a command to end: after a signal of the operating system, or a fault of its server.
 */
public final class ShutdownSignal
{
    private final CountDownLatch requested = new CountDownLatch(1);
    private volatile ShutdownSignal child;

    /** May be called by any thread. */
    public void request()
    {
        requested.countDown();
        final ShutdownSignal current = child;
        if (null != current)
        {
            current.request();
        }
    }

    /** A signal that ends a part of the command, and is requested with this one, too. Replaces the last child. */
    public ShutdownSignal child()
    {
        child = new ShutdownSignal();
        if (isRequested())
        {
            child.request();
        }
        return child;
    }

    public boolean isRequested()
    {
        return 0 == requested.getCount();
    }

    public void await()
    {
        while (!await(Duration.ofDays(1)))
        {
            Thread.onSpinWait();
        }
    }

    /** Returns true if the end was requested, or the thread interrupted. */
    public boolean await(final Duration timeout)
    {
        try
        {
            return requested.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
