package io.perigee.client.common;

/**
 * Starts and awaits the threads of producers and consumers.
 */
public final class ClientThreads
{
    private ClientThreads()
    {
    }

    /**
     * Run a task to its end in a thread that no interrupt reaches, and wait for it. The caller's interrupt flag is
     * kept. For the work of closing: an interrupt would end its waits, and close the channels that it uses.
     */
    public static void runUninterruptibly(final String name, final Runnable task)
    {
        join(start(name, task));
    }

    /** Start a thread that keeps the JVM alive. It may outlive its creator's application, so it inherits nothing. */
    static Thread start(final String name, final Runnable task)
    {
        final Thread thread = new Thread(null, task, name, 0, false);
        thread.setDaemon(false);
        thread.setPriority(Thread.NORM_PRIORITY);
        thread.setContextClassLoader(ClientThreads.class.getClassLoader());
        thread.start();
        return thread;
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
