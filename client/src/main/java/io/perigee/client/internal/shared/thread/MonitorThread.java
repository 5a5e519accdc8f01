package io.perigee.client.internal.shared.thread;

import io.perigee.client.internal.shared.ClientMonitor;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The daemon thread that checks the {@link ClientMonitor}s of a process and runs their tasks, while it has any. The
 * only other threads of a low-latency client are Aeron's, where a blocked log handler would end all sessions.
 */
final class MonitorThread
{
    /** The references are weak, so that a client that was never closed can be collected. */
    private final List<WeakReference<ClientMonitor>> monitors = new ArrayList<>();
    private Thread thread;
    private boolean hasTasks;

    synchronized void add(final ClientMonitor monitor)
    {
        if (null == thread)
        {
            thread = ClientThreads.startDaemon("perigee-monitor", this::run);
        }
        monitors.add(new WeakReference<>(monitor));
    }

    /** A monitor has a task. */
    synchronized void wake()
    {
        hasTasks = true;
        notifyAll();
    }

    /** After the last monitor, waits for the end of the thread. */
    void remove(final ClientMonitor monitor)
    {
        final Thread ending;
        synchronized (this)
        {
            monitors.removeIf((it) -> it.refersTo(monitor) || it.refersTo(null));
            if (!monitors.isEmpty() || null == thread)
            {
                return;
            }
            ending = thread;
            thread = null;
            notifyAll();
        }
        if (Thread.currentThread() != ending)
        {
            ClientThreads.join(ending);
        }
    }

    private void run()
    {
        final List<ClientMonitor> due = new ArrayList<>();
        long checkNs = System.nanoTime() + ClientMonitor.CHECK_INTERVAL_NS;
        while (awaitWork(due, checkNs))
        {
            final boolean isCheckDue = System.nanoTime() - checkNs >= 0;
            checkNs = isCheckDue ? System.nanoTime() + ClientMonitor.CHECK_INTERVAL_NS : checkNs;
            while (!due.isEmpty())
            {
                try
                {
                    serve(due.remove(due.size() - 1), isCheckDue);
                }
                catch (final RuntimeException | OutOfMemoryError failure)
                {
                    // The application's log handler may have thrown, so the log cannot take this.
                    final Thread current = Thread.currentThread();
                    current.getUncaughtExceptionHandler().uncaughtException(current, failure);
                }
            }
        }
    }

    private static void serve(final ClientMonitor monitor, final boolean isCheckDue)
    {
        monitor.runTasks();
        if (isCheckDue)
        {
            monitor.check();
        }
    }

    /** Returns false if the calling thread must end. */
    private synchronized boolean awaitWork(final List<ClientMonitor> due, final long checkNs)
    {
        try
        {
            if (Thread.currentThread() == thread && !hasTasks)
            {
                TimeUnit.NANOSECONDS.timedWait(this, checkNs - System.nanoTime());
            }
        }
        catch (final InterruptedException ignored)
        {
            // Only the close of the last client ends the thread.
        }
        hasTasks &= Thread.currentThread() != thread;
        for (int i = 0; i < monitors.size(); i++)
        {
            final ClientMonitor monitor = monitors.get(i).get();
            if (null != monitor)
            {
                due.add(monitor);
            }
        }
        return Thread.currentThread() == thread;
    }
}
