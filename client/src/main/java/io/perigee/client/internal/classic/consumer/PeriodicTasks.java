package io.perigee.client.internal.classic.consumer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs tasks from time to time, in the thread that polls.
 */
final class PeriodicTasks
{
    private static final class Task
    {
        private final Runnable action;
        private final long intervalNs;
        private long dueNs;

        private Task(final Runnable action, final long intervalNs, final long dueNs)
        {
            this.action = action;
            this.intervalNs = intervalNs;
            this.dueNs = dueNs;
        }
    }

    private final List<Task> tasks = new ArrayList<>();

    /** Add a task, which is due at once. */
    void add(final Runnable action, final long intervalMs, final long nowNs)
    {
        tasks.add(new Task(action, TimeUnit.MILLISECONDS.toNanos(intervalMs), nowNs));
    }

    void poll(final long nowNs)
    {
        for (int i = 0; i < tasks.size(); i++)
        {
            final Task task = tasks.get(i);
            if (nowNs - task.dueNs >= 0)
            {
                task.dueNs = nowNs + task.intervalNs;
                task.action.run();
            }
        }
    }
}
