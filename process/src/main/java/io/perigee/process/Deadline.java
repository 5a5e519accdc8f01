package io.perigee.process;

import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A bounded wait.
 */
public final class Deadline
{
    private static final long POLL_NS = 2_000_000;

    private final long endNs;

    private Deadline(final long endNs)
    {
        this.endNs = endNs;
    }

    public static Deadline after(final Duration timeout)
    {
        return new Deadline(System.nanoTime() + timeout.toNanos());
    }

    public boolean isOver()
    {
        return System.nanoTime() - endNs >= 0;
    }

    /**
     * Wait for a condition, evaluated every two milliseconds.
     *
     * @return false if the time has passed before.
     */
    public boolean await(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            if (isOver() || Thread.currentThread().isInterrupted())
            {
                return condition.getAsBoolean();
            }
            LockSupport.parkNanos(POLL_NS);
        }

        return true;
    }
}
