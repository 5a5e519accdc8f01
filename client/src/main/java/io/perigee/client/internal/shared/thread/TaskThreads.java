package io.perigee.client.internal.shared.thread;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.platform.thread.ThreadPlacement;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/**
 * Runs the tasks of one client, such as callbacks, in a limited number of the {@link Workers} of the process.
 * <ol>
 * <li>A task waits in the client's queue, and the client requests a worker. It has at most one request at a time.</li>
 * <li>The worker runs tasks with the client's thread name and class loader.</li>
 * <li>A worker that takes a task and leaves others makes the next request, so that a task that blocks holds up no other
 * one.</li>
 * </ol>
 */
public final class TaskThreads implements Executor
{
    private final ClientRuntime runtime = ClientRuntime.current();
    private final ClassLoader classLoader = Thread.currentThread().getContextClassLoader();
    private final TaskQueue tasks = new TaskQueue();
    /** Whether a requested worker has yet to take a task, or a worker polls the agent. */
    private final AtomicBoolean isRequested = new AtomicBoolean();
    /** The workers that visit this client, and the requested one. */
    private final AtomicInteger workerCount = new AtomicInteger();
    private final IntFunction<String> names;
    private final NanoClock clock;
    private volatile Workers workers;
    private volatile PollingTurn turn;
    private volatile Thread lastPoller;
    private volatile int maxThreads;
    private volatile boolean isForCallbacks;
    private volatile boolean isClosed;

    /**
     * @param maxThreads that run tasks at the same time.
     * @param names      gives the name of a thread from its number in the process.
     */
    public TaskThreads(final int maxThreads, final IntFunction<String> names, final NanoClock clock)
    {
        this(SystemRuntime.INSTANCE.workers, maxThreads, names, clock);
    }

    TaskThreads(final Workers workers, final int maxThreads, final IntFunction<String> names, final NanoClock clock)
    {
        this.workers = workers;
        this.maxThreads = maxThreads;
        this.names = names;
        this.clock = clock;
    }

    /** Declare that the tasks are the callbacks of a producer. Called before the first task. */
    public TaskThreads forCallbacks()
    {
        isForCallbacks = true;
        return this;
    }

    /** Whether the caller is a worker that runs the callbacks of any producer. */
    public static boolean isInCallback()
    {
        final TaskThreads client = Workers.visitedClient();
        return null != client && client.isForCallbacks;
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
        requestWorker();
    }

    /**
     * An idle worker polls the agent that brings the tasks from now on, and runs them without a hand-over. That thread
     * may be placed on a hot core, so the client gets workers of its own. Called before the first task.
     */
    public void pollWith(final PollingTurn pollingTurn)
    {
        workers = new Workers();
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

    /** Let the workers end when all tasks are done. Later tasks still run. */
    public void close()
    {
        isClosed = true;
        final PollingTurn current = turn;
        if (null != current)
        {
            current.end();
        }
        workers.onClosed(this);
    }

    /** Workers beyond the new limit leave after their task. */
    public void maxThreads(final int newMaxThreads)
    {
        maxThreads = newMaxThreads;
        requestWorker();
    }

    /**
     * The visit of a worker without a thread of its own: one task.
     *
     * @param mayBeOvertaken whether further workers start while the task waits.
     */
    public void workOnce(final boolean mayBeOvertaken)
    {
        final Runnable task = tasks.poll();
        if (mayBeOvertaken)
        {
            endRequest();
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
            workerCount.decrementAndGet();
            if (!mayBeOvertaken)
            {
                isRequested.set(false);
            }
            requestWorker();
        }
    }

    /** The visit of a requested worker, which runs tasks until none is left. */
    void work()
    {
        try
        {
            Runnable task = workerCount.get() > maxThreads ? null : tasks.poll();
            endRequest();
            while (null != task || null != (task = next()))
            {
                runTask(task);
                task = null;
            }
        }
        finally
        {
            workerCount.decrementAndGet();
            requestWorker();
        }
    }

    /** Give the calling worker the name and class loader of this client, and undo another client's priority. */
    void adoptThread(final int number)
    {
        final Thread thread = Thread.currentThread();
        thread.setName(names.apply(number));
        thread.setContextClassLoader(classLoader);
        if (Thread.NORM_PRIORITY != thread.getPriority())
        {
            thread.setPriority(Thread.NORM_PRIORITY);
        }
    }

    Workers workers()
    {
        return workers;
    }

    /** The worker that has polled the agent last; null if none has. */
    Thread lastPoller()
    {
        return lastPoller;
    }

    boolean isClosed()
    {
        return isClosed;
    }

    /** Called after a task was added, and by a worker that takes one and leaves others. */
    private void requestWorker()
    {
        while (!isRequested.get() && workerCount.get() < maxThreads && !tasks.isEmpty() &&
            isRequested.compareAndSet(false, true))
        {
            if (workerCount.get() < maxThreads)
            {
                workerCount.incrementAndGet();
                runtime.startWorker(clock, this);
                break;
            }
            isRequested.set(false);
        }
        // Also without a new request: the system may have had no thread for the last one.
        workers.ensureSearcher();
    }

    private void endRequest()
    {
        isRequested.set(false);
        requestWorker();
    }

    private static void runTask(final Runnable task)
    {
        task.run();
        Thread.interrupted(); // an interrupt of the task must not reach the next one
    }

    /** The next task; null if the visit ends. */
    private Runnable next()
    {
        if (workerCount.get() > maxThreads)
        {
            return null;
        }
        final Runnable task = take();
        return null == task && tryServe() ? take() : task;
    }

    private Runnable take()
    {
        final Runnable task = tasks.poll();
        if (null != task)
        {
            requestWorker();
        }
        return task;
    }

    /** The last poller is woken next and keeps its job, because it may be placed. Moving another thread takes long. */
    private boolean tryServe()
    {
        final PollingTurn current = turn;
        if (null == current || isClosed || workers.isAsleep(lastPoller) || !isRequested.compareAndSet(false, true))
        {
            return false;
        }
        if (!current.tryTake(clock.nanoTime(), this::endRequest))
        {
            endRequest();
            return false;
        }
        serve(current);
        return true;
    }

    /** Poll the agent and run its tasks, until there is a silence or the tasks are slow. */
    private void serve(final PollingTurn current)
    {
        final AtomicBoolean isInTask = current.taskMark();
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
                if (workCount > 0 && !runBriefly(isInTask))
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
    private boolean runBriefly(final AtomicBoolean isInTask)
    {
        final long startNs = clock.nanoTime();
        Runnable task;
        while (null != (task = tasks.poll()))
        {
            isInTask.setRelease(true);
            runTask(task);
            isInTask.setRelease(false);
            if (!tasks.isEmpty() && clock.nanoTime() - startNs >= WaitPlan.MIN_TICK_NS)
            {
                return false;
            }
        }
        return true;
    }
}
