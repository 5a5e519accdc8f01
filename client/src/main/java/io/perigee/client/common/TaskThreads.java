package io.perigee.client.common;

import io.perigee.client.annotation.Internal;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that run tasks of I/O threads, such as callbacks. While tasks come often, one idle thread polls for them:
 * waking a thread takes longer than a message through the broker. Other idle threads sleep, and the last one that went
 * to sleep wakes first. Threads start on demand and end after a minute without tasks; after a second if many
 * threads of the process sleep.
 */
@Internal
public final class TaskThreads implements Executor
{
    private static final long POLL_NS = TimeUnit.MICROSECONDS.toNanos(250);
    private static final long KEEP_ALIVE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SPARE_KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_KEPT_THREADS = 32;
    /** Sleeping threads of all clients that stay for the whole minute. */
    private static final AtomicInteger KEPT_COUNT = new AtomicInteger();

    private final ConcurrentLinkedQueue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedDeque<Thread> sleeping = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean isPolled = new AtomicBoolean();
    private final AtomicInteger threadCount = new AtomicInteger();
    private final ThreadFactory factory;
    private final NanoClock clock;
    /** That of the application: the I/O threads that start these threads serve other applications, too. */
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private volatile int maxThreads;
    private volatile boolean isClosed;

    /**
     * @param maxThreads that run tasks at the same time.
     */
    public TaskThreads(final int maxThreads, final ThreadFactory factory, final NanoClock clock)
    {
        this.maxThreads = maxThreads;
        this.factory = factory;
        this.clock = clock;
    }

    @Override
    public void execute(final Runnable task)
    {
        tasks.add(task);
        wakeOne();
    }

    /** Run a task in the thread of the caller, as a simulation without threads does; returns false if there is none. */
    public boolean runNext()
    {
        final Runnable task = tasks.poll();
        if (null != task)
        {
            task.run();
        }
        return null != task;
    }

    /** End the threads when all tasks are done. Later tasks start new ones. */
    public void close()
    {
        isClosed = true;
        sleeping.forEach(LockSupport::unpark);
    }

    /** Threads beyond the new limit end after their task. */
    public void maxThreads(final int newMaxThreads)
    {
        maxThreads = newMaxThreads;
        if (!tasks.isEmpty())
        {
            wakeOne();
        }
    }

    int threadCount()
    {
        return threadCount.get();
    }

    /** Called after a task was added, and by a thread that takes one and leaves others. */
    private void wakeOne()
    {
        if (isPolled.get())
        {
            return;
        }
        final Thread thread = sleeping.pollLast();
        final int count = threadCount.get();
        if (null != thread)
        {
            LockSupport.unpark(thread);
        }
        else if (count < maxThreads && threadCount.compareAndSet(count, count + 1))
        {
            startThread();
        }
    }

    /** If the system has no more threads, the next task tries again. */
    private void startThread()
    {
        try
        {
            final Thread thread = factory.newThread(this::run);
            thread.setDaemon(false);
            thread.setContextClassLoader(classLoader);
            thread.start();
        }
        catch (final OutOfMemoryError ex)
        {
            if (0 == threadCount.decrementAndGet())
            {
                throw ex;
            }
        }
    }

    private void run()
    {
        try
        {
            Runnable task;
            while (null != (task = next()))
            {
                task.run();
                Thread.interrupted(); // an interrupt of the task must not keep the thread awake
            }
        }
        finally
        {
            threadCount.decrementAndGet();
            if (!tasks.isEmpty())
            {
                wakeOne();
            }
        }
    }

    /** The next task; null if the thread must end. */
    private Runnable next()
    {
        while (threadCount.get() <= maxThreads)
        {
            final Runnable task = poll();
            if (null != task)
            {
                if (!tasks.isEmpty())
                {
                    wakeOne();
                }
                return task;
            }
            if (!sleep())
            {
                return null;
            }
        }
        return null;
    }

    private Runnable poll()
    {
        Runnable task = tasks.poll();
        if (null == task && isPolled.compareAndSet(false, true))
        {
            final long startNs = clock.nanoTime();
            while (null == task && clock.nanoTime() - startNs < POLL_NS)
            {
                Thread.yield();
                task = tasks.poll();
            }
            isPolled.set(false);
            // Whoever has added a task before that has not woken a thread.
            task = null == task ? tasks.poll() : task;
        }
        return task;
    }

    /** Returns false if the thread must end. */
    private boolean sleep()
    {
        final Thread thread = Thread.currentThread();
        final long startNs = clock.nanoTime();
        final boolean isKept = KEPT_COUNT.getAndUpdate((n) -> Math.min(n + 1, MAX_KEPT_THREADS)) < MAX_KEPT_THREADS;
        final long keepAliveNs = isKept ? KEEP_ALIVE_NS : SPARE_KEEP_ALIVE_NS;
        sleeping.addLast(thread);
        if (!isClosed && tasks.isEmpty())
        {
            LockSupport.parkNanos(keepAliveNs);
        }
        KEPT_COUNT.addAndGet(isKept ? -1 : 0);
        final boolean isWoken = !sleeping.remove(thread);
        return isWoken || !tasks.isEmpty() || !isClosed && clock.nanoTime() - startNs < keepAliveNs;
    }
}
