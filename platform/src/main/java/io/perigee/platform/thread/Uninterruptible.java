package io.perigee.platform.thread;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Runs rare work that an interrupt would break off, such as Aeron's waits and the use of file channels, on a thread of
 * its own. The caller waits until the work is done, and keeps its interrupt flag. Threads that Aeron starts during the
 * work inherit from that {@link SharedThread}, and not from the caller.
 */
public final class Uninterruptible
{
    private Uninterruptible()
    {
    }

    public static void run(final Runnable work)
    {
        call(() ->
        {
            work.run();
            return null;
        });
    }

    public static <T> T call(final Supplier<T> work)
    {
        try
        {
            return CompletableFuture.supplyAsync(work, (task) -> SharedThread.create("perigee-transport", task).start())
                .join();
        }
        catch (final CompletionException ex)
        {
            if (ex.getCause() instanceof Error error)
            {
                throw error;
            }
            throw ex.getCause() instanceof RuntimeException cause ? cause : ex;
        }
    }
}
