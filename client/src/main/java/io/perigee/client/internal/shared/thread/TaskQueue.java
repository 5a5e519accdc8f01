package io.perigee.client.internal.shared.thread;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A queue to which tasks are added in runs, and from which they are taken one by one, so that a slow task holds up no
 * other one. For any number of threads. A run is visible when all calls of {@link #add} up to its own have returned.
 */
final class TaskQueue
{
    private final AtomicReference<Run> head = new AtomicReference<>(new Run(new Runnable[0]));
    private final AtomicReference<Run> tail = new AtomicReference<>(head.get());

    /**
     * @param tasks which belong to the queue from now on.
     */
    void add(final Runnable[] tasks)
    {
        final Run run = new Run(tasks);
        tail.getAndSet(run).next = run;
    }

    /** The oldest task; null for none. */
    Runnable poll()
    {
        Run run;
        while (null != (run = firstWithTasks()))
        {
            final int index = run.takenCount.getAndIncrement();
            if (index < run.tasks.length)
            {
                final Runnable task = run.tasks[index];
                run.tasks[index] = null;
                return task;
            }
        }
        return null;
    }

    boolean isEmpty()
    {
        return null == firstWithTasks();
    }

    private Run firstWithTasks()
    {
        Run run;
        while ((run = head.get()).takenCount.get() >= run.tasks.length)
        {
            final Run next = run.next;
            if (null == next)
            {
                return null;
            }
            if (head.compareAndSet(run, next))
            {
                run.next = run; // in the old generation it would keep all later runs alive
            }
        }
        return run;
    }

    private static final class Run
    {
        private final AtomicInteger takenCount = new AtomicInteger();
        private final Runnable[] tasks;
        private volatile Run next;

        Run(final Runnable[] tasks)
        {
            this.tasks = tasks;
        }
    }
}
