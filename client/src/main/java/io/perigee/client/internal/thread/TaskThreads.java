package io.perigee.client.internal.thread;

import io.perigee.transport.idle.WaitPlan;
import io.perigee.transport.idle.Waiter;
import io.perigee.transport.thread.CompileBoundary;
import io.perigee.transport.thread.ThreadPlacement;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Threads that run tasks of I/O threads, such as callbacks. While tasks come often, one idle thread polls for them:
 * waking a thread takes longer than a message through the broker. Other idle threads sleep, and the last one that went
 * to sleep wakes first. Threads start on demand and end after a minute without tasks; after a second if many
 * threads of the process sleep.
 * <p>
 * One thread at a time searches for a task: the one that polls, or one that was woken and has not run yet. It wakes the
 * next one if it leaves tasks, so a burst of short tasks wakes few threads.
 */
public final class TaskThreads implements Executor
{
    private static final long KEEP_ALIVE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SPARE_KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_KEPT_THREADS = 32;

    private final ClientRuntime runtime = ClientRuntime.current();
    private final TaskQueue tasks = new TaskQueue();
    private final ConcurrentLinkedDeque<Thread> sleeping = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean isSearched = new AtomicBoolean();
    private final AtomicInteger threadCount = new AtomicInteger();
    private final Waiter searcher = new Waiter(WaitPlan.YIELD);
    private final BooleanSupplier hasTasks = this::hasTasks;
    private final ThreadFactory factory;
    private final NanoClock clock;
    private volatile PollingTurn turn;
    private volatile Thread lastPoller;
    private volatile int maxThreads;
    private volatile boolean isClosed;

    /**
     * @param maxThreads that run tasks at the same time.
     */
    public TaskThreads(final int maxThreads, final ThreadFactory factory, final NanoClock clock)
    {
        this.maxThreads = maxThreads;
        this.factory = ClientThreads.ofApplication(factory);
        this.clock = clock;
    }

    @Override
    public void execute(final Runnable task)
    {
        executeAll(new Runnable[]{task});
    }

    /**
     * Hand tasks over at once. They start in their order, each in any of the threads.
     *
     * @param run which the caller must not use again.
     */
    public void executeAll(final Runnable[] run)
    {
        tasks.add(run);
        wakeOne();
    }

    /** An idle thread polls the agent that brings the tasks from now on, and runs them without a hand-over. */
    public void pollWith(final PollingTurn pollingTurn)
    {
        turn = pollingTurn;
    }

    /** Whether tasks wait for a thread. */
    public boolean hasTasks()
    {
        return !tasks.isEmpty();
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
        final PollingTurn current = turn;
        if (null != current)
        {
            current.end();
        }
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
        while (!isSearched.get() && (!sleeping.isEmpty() || threadCount.get() < maxThreads) && !tasks.isEmpty() &&
            isSearched.compareAndSet(false, true))
        {
            if (CompileBoundary.call(TaskThreads::wakeOrStart, this) > 0)
            {
                return;
            }
            isSearched.set(false);
        }
    }

    /** Pass the search on to another thread; returns 0 if there is none. */
    private int wakeOrStart()
    {
        final Thread poller = lastPoller;
        final Thread thread = null != poller && sleeping.remove(poller) ? poller : sleeping.pollLast();
        if (null != thread)
        {
            LockSupport.unpark(thread);
            return 1;
        }
        final int count = threadCount.get();
        if (count < maxThreads && threadCount.compareAndSet(count, count + 1))
        {
            runtime.startWorker(clock, this);
            return 1;
        }
        return 0;
    }

    /** If the system has no more threads, the next task tries again. */
    void startThread()
    {
        try
        {
            factory.newThread(this::run).start();
        }
        catch (final OutOfMemoryError ex)
        {
            final int count = threadCount.decrementAndGet();
            isSearched.set(false);
            if (0 == count)
            {
                throw ex;
            }
        }
    }

    /**
     * The life of a worker without a thread of its own: one task.
     *
     * @param mayBeOvertaken whether further workers start while the task waits.
     */
    public void workOnce(final boolean mayBeOvertaken)
    {
        final Runnable task = tasks.poll();
        if (mayBeOvertaken)
        {
            endSearch();
        }
        try
        {
            if (null != task)
            {
                task.run();
            }
        }
        finally
        {
            threadCount.decrementAndGet();
            if (!mayBeOvertaken)
            {
                isSearched.set(false);
            }
            wakeOne();
        }
    }

    private void run()
    {
        try
        {
            Runnable task = search();
            while (null != task || null != (task = next()))
            {
                runTask(task);
                task = null;
            }
        }
        finally
        {
            threadCount.decrementAndGet();
            wakeOne();
        }
    }

    private static void runTask(final Runnable task)
    {
        CompileBoundary.run(Runnable::run, task);
        Thread.interrupted(); // an interrupt of the task must not keep the thread awake
    }

    /** The next task; null if the thread must end. */
    private Runnable next()
    {
        boolean hasSearched = false;
        while (threadCount.get() <= maxThreads)
        {
            Runnable task = take();
            if (null == task && !hasSearched && isSearched.compareAndSet(false, true))
            {
                hasSearched = true;
                task = search();
            }
            else if (null == task)
            {
                final long endNs = sleep();
                if (!sleeping.remove(Thread.currentThread()))
                {
                    task = search(); // the waker has passed the search on
                }
                else if (tasks.isEmpty() && (isClosed || clock.nanoTime() - endNs >= 0))
                {
                    return null;
                }
            }
            if (null != task)
            {
                return task;
            }
        }
        return null;
    }

    private Runnable take()
    {
        final Runnable task = tasks.poll();
        if (null != task)
        {
            wakeOne();
        }
        return task;
    }

    /** Called by the thread that may search; it may not afterwards. Returns null if no task has come. */
    private Runnable search()
    {
        if (threadCount.get() > maxThreads)
        {
            endSearch();
            return null;
        }
        // The last poller is woken next and keeps its job, because it may be placed. Moving another thread takes long.
        if (tasks.isEmpty() && !isClosed && !sleeping.contains(lastPoller))
        {
            final PollingTurn current = turn;
            if (null != current && current.tryTake(clock.nanoTime(), this::endSearch))
            {
                serve(current);
                return take();
            }
            runtime.poll(searcher, WaitPlan.POLL_NS, hasTasks);
        }
        isSearched.set(false);
        return take();
    }

    private void endSearch()
    {
        isSearched.set(false);
        wakeOne();
    }

    /** Poll the agent and run its tasks, until there is a silence or the tasks are slow. */
    private void serve(final PollingTurn current)
    {
        try
        {
            if (Thread.currentThread() != lastPoller)
            {
                ThreadPlacement.unfollow(lastPoller);
                lastPoller = Thread.currentThread();
                ThreadPlacement.follow();
            }
            final Waiter waiter = new Waiter(WaitPlan.YIELD);
            while (!isClosed && waiter.idleNs() < WaitPlan.MAX_WAIT_NS && current.isHeldByCaller())
            {
                final int workCount = current.poll(clock.nanoTime()) + (tasks.isEmpty() ? 0 : 1);
                if (workCount > 0 && !runBriefly())
                {
                    return;
                }
                waiter.idle(workCount);
            }
        }
        finally
        {
            current.onReturned();
        }
    }

    /** Returns false if the tasks take too long for one thread. */
    private boolean runBriefly()
    {
        final long startNs = clock.nanoTime();
        Runnable task;
        while (null != (task = tasks.poll()))
        {
            runTask(task);
            if (!tasks.isEmpty() && clock.nanoTime() - startNs >= WaitPlan.MIN_TICK_NS)
            {
                return false;
            }
        }
        return true;
    }

    /** Returns the end of the keep-alive. */
    private long sleep()
    {
        final long startNs = clock.nanoTime();
        final AtomicInteger keptCount = SystemRuntime.INSTANCE.keptThreadCount;
        final boolean isKept = keptCount.getAndUpdate((n) -> Math.min(n + 1, MAX_KEPT_THREADS)) < MAX_KEPT_THREADS;
        final long keepAliveNs = isKept ? KEEP_ALIVE_NS : SPARE_KEEP_ALIVE_NS;
        sleeping.addLast(Thread.currentThread());
        // A thread that searches takes the tasks, and wakes this one if it leaves some.
        if (!isClosed && (tasks.isEmpty() || isSearched.get()))
        {
            LockSupport.parkNanos(keepAliveNs);
            Thread.interrupted();
        }
        keptCount.addAndGet(isKept ? -1 : 0);
        return startNs + keepAliveNs;
    }
}
