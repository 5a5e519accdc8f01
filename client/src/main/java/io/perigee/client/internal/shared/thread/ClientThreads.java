package io.perigee.client.internal.shared.thread;

import io.perigee.platform.thread.SharedThread;

import java.util.concurrent.ThreadFactory;

/**
 * Starts and awaits the threads of producers and consumers.
 */
final class ClientThreads
{
    private ClientThreads()
    {
    }

    /** Start a thread that keeps the JVM alive. It may outlive its creator's application, so it inherits nothing. */
    static Thread start(final String name, final Runnable task)
    {
        return start(name, task, false);
    }

    static Thread startDaemon(final String name, final Runnable task)
    {
        return start(name, task, true);
    }

    private static Thread start(final String name, final Runnable task, final boolean isDaemon)
    {
        final Thread thread = SharedThread.create(name, task);
        thread.setDaemon(isDaemon);
        thread.start();
        return thread;
    }

    /** For code of the calling application: the I/O threads that start such threads serve other applications, too. */
    static ThreadFactory ofApplication(final String name)
    {
        final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
        return (task) ->
        {
            final Thread thread = SharedThread.create(name, task);
            thread.setDaemon(false);
            thread.setContextClassLoader(classLoader);
            return thread;
        };
    }

    /** Wait for the end of a thread, whatever interrupts there are, and keep the interrupt flag. */
    static void join(final Thread thread)
    {
        boolean isInterrupted = false;
        while (thread.isAlive())
        {
            try
            {
                thread.join();
            }
            catch (final InterruptedException ex)
            {
                isInterrupted = true;
            }
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }
}
