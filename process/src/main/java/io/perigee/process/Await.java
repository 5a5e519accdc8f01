package io.perigee.process;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/** The wait of a test for other threads and processes. */
public final class Await
{
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final long PAUSE_MS = 10;

    private Await()
    {
    }

    /** Return when a condition holds. The timeout of a test ends the wait by an interrupt. */
    public static void until(final Callable<Boolean> condition)
    {
        final Deadline deadline = Deadline.after(LIMIT);
        try
        {
            while (!condition.call())
            {
                if (deadline.isOver())
                {
                    throw new AssertionError("the condition did not hold within " + LIMIT.toMinutes() + " minutes");
                }
                TimeUnit.MILLISECONDS.sleep(PAUSE_MS);
            }
        }
        catch (final Exception ex)
        {
            throw new AssertionError("the wait has ended with " + ex, ex);
        }
    }
}
