package io.perigee.platform.thread;

/**
 * A thread that may outlive the application that creates it, because other applications of the process use it too.
 * An ordinary thread keeps its creator's class loader alive through its context class loader, its inheritable thread
 * locals and its thread group. This one has none of these, and the normal priority. It inherits only whether it is a
 * daemon.
 */
public final class SharedThread extends Thread
{
    private static final ClassLoader OWN_LOADER = SharedThread.class.getClassLoader();

    private final Runnable task;

    private SharedThread(final String name, final Runnable task)
    {
        super(group(), task, name, 0, false);
        this.task = task;
        setContextClassLoader(OWN_LOADER);
        setPriority(NORM_PRIORITY);
    }

    /** The thread is not started. */
    public static Thread create(final String name, final Runnable task)
    {
        return new SharedThread(name, task);
    }

    /** The task with which the calling thread was created; null in any other kind of thread. */
    public static Runnable currentTask()
    {
        return currentThread() instanceof SharedThread shared ? shared.task : null;
    }

    /**
     * An application that has loaded Perigee itself cannot end before this thread, and its group stays: a launcher
     * such as {@code mvn exec:java} waits only for the threads of that group. Otherwise the result is the root group.
     */
    private static ThreadGroup group()
    {
        final boolean isOwnApplication = OWN_LOADER == currentThread().getContextClassLoader();
        ThreadGroup group = currentThread().getThreadGroup();
        while (!isOwnApplication && null != group.getParent())
        {
            group = group.getParent();
        }

        return group;
    }
}
