package io.perigee.client.internal.shared.thread;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.platform.thread.SharedThread;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The threads that run the callbacks and listeners of many clients. A client with tasks requests a worker, which then
 * <i>visits</i> it and runs them. The clients limit their own workers, so the number of threads has no limit here.
 * <ol>
 * <li>One worker at a time is the <i>searcher</i>, which takes the next request. A new request wakes or starts a worker
 * only if there is no searcher. An idle searcher polls for a moment, because a wake-up takes longer than a message
 * through the broker.</li>
 * <li>A visit may block, so the searcher passes its role on before it, if further requests wait.</li>
 * <li>Other idle workers sleep, and the last one that went to sleep wakes first. A worker ends after a minute without
 * a visit, after a second if many workers sleep, and at once if it is idle and the client of its last visit is
 * closed.</li>
 * </ol>
 * Invariant: while a request waits, the searcher is running or was woken, unless the system has no thread for it.
 */
final class Workers
{
    private static final long KEEP_ALIVE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SPARE_KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_KEPT_THREADS = 32;

    private final Queue<TaskThreads> requests = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedDeque<Worker> sleeping = new ConcurrentLinkedDeque<>();
    private final AtomicBoolean hasSearcher = new AtomicBoolean();
    private final AtomicInteger threadCount = new AtomicInteger();
    private final AtomicInteger startedCount = new AtomicInteger();
    private final BooleanSupplier hasRequests = () -> !requests.isEmpty();
    private final NanoClock clock;
    private final Consumer<Runnable> threadStarter;

    Workers()
    {
        this(SystemNanoClock.INSTANCE, (worker) -> ClientThreads.start("perigee-worker", worker));
    }

    /**
     * @param clock         that times the sleeps.
     * @param threadStarter throws an {@link OutOfMemoryError} if the system has no more threads.
     */
    Workers(final NanoClock clock, final Consumer<Runnable> threadStarter)
    {
        this.clock = clock;
        this.threadStarter = threadStarter;
    }

    /** Have one more worker call {@link TaskThreads#work()}. */
    void request(final TaskThreads client)
    {
        requests.add(client);
    }

    /** Called after a request, and by a searcher that has given up its role. */
    void ensureSearcher()
    {
        while (!hasSearcher.get() && !requests.isEmpty() && hasSearcher.compareAndSet(false, true))
        {
            final TaskThreads client = requests.peek();
            if (null != client && (tryWake(client) || tryStart(client)))
            {
                return;
            }
            hasSearcher.set(false);
            // A worker that went to sleep during a failed start has left the request to this thread.
            if (null != client && sleeping.isEmpty())
            {
                return;
            }
        }
    }

    /** End the sleeping workers whose last visit was to this client. */
    void onClosed(final TaskThreads client)
    {
        sleeping.stream().filter((worker) -> client == worker.client).forEach(Worker::wake);
    }

    /** The client whose tasks the calling thread runs; null unless it is a worker. */
    static TaskThreads visitedClient()
    {
        return SharedThread.currentTask() instanceof Worker worker ? worker.client : null;
    }

    boolean isAsleep(final Thread thread)
    {
        return null != findSleeping(thread);
    }

    int threadCount()
    {
        return threadCount.get();
    }

    /** Make a sleeping worker the searcher. Returns false if there is none. */
    private boolean tryWake(final TaskThreads client)
    {
        final Worker poller = findSleeping(client.lastPoller());
        final Worker worker = null != poller && sleeping.remove(poller) ? poller : sleeping.pollLast();
        if (null != worker)
        {
            worker.wake();
        }
        return null != worker;
    }

    private Worker findSleeping(final Thread thread)
    {
        return null == thread ? null : sleeping.stream().filter((it) -> thread == it.thread).findAny().orElse(null);
    }

    /** If the system has no more threads, the request waits for the end of a visit, or for the next task. */
    private boolean tryStart(final TaskThreads client)
    {
        threadCount.incrementAndGet();
        try
        {
            threadStarter.accept(new Worker(client));
            return true;
        }
        catch (final OutOfMemoryError ex)
        {
            if (0 == threadCount.decrementAndGet())
            {
                hasSearcher.set(false);
                throw ex;
            }
            return false;
        }
    }

    private final class Worker implements Runnable
    {
        private final int number = startedCount.incrementAndGet();
        private final Waiter waiter = new Waiter(WaitPlan.YIELD);
        /** The client of the last visit. The thread has its name and class loader. */
        private volatile TaskThreads client;
        private Thread thread;
        private boolean isSearcher = true;

        Worker(final TaskThreads client)
        {
            this.client = client;
        }

        @Override
        public void run()
        {
            thread = Thread.currentThread();
            try
            {
                client.adoptThread(number);
                for (TaskThreads next = next(); null != next; next = next())
                {
                    visit(next);
                }
            }
            finally
            {
                threadCount.decrementAndGet();
                endSearch();
            }
        }

        void wake()
        {
            LockSupport.unpark(thread);
        }

        /** Returns null if the thread must end. */
        private TaskThreads next()
        {
            TaskThreads next = take(true);
            while (null == next && sleep())
            {
                next = take(isSearcher);
            }
            return next;
        }

        /** The worker is not the searcher afterwards. */
        private TaskThreads take(final boolean mayPoll)
        {
            isSearcher = isSearcher || !hasSearcher.get() && hasSearcher.compareAndSet(false, true);
            if (isSearcher && mayPoll && requests.isEmpty() && !client.isClosed())
            {
                SystemRuntime.INSTANCE.poll(waiter, WaitPlan.POLL_NS, hasRequests);
            }
            final TaskThreads next = requests.poll();
            endSearch();
            return next;
        }

        private void visit(final TaskThreads next)
        {
            Thread.interrupted(); // a late interrupt for the last call must not reach another client
            if (next != client)
            {
                client = next;
                next.adoptThread(number);
            }
            next.work();
        }

        private void endSearch()
        {
            if (isSearcher)
            {
                isSearcher = false;
                hasSearcher.set(false);
                ensureSearcher();
            }
        }

        /** Returns false if the thread must end. */
        private boolean sleep()
        {
            final AtomicInteger keptCount = SystemRuntime.INSTANCE.keptThreadCount;
            final boolean isKept = keptCount.getAndUpdate((n) -> Math.min(n + 1, MAX_KEPT_THREADS)) < MAX_KEPT_THREADS;
            final long keepAliveNs = isKept ? KEEP_ALIVE_NS : SPARE_KEEP_ALIVE_NS;
            final long startNs = clock.nanoTime();
            sleeping.addLast(this);
            ensureSearcher(); // The system may have had no thread for a request while this one was not in the list.
            if (!client.isClosed())
            {
                LockSupport.parkNanos(keepAliveNs);
                Thread.interrupted();
            }
            keptCount.addAndGet(isKept ? -1 : 0);

            // A waker removes the thread from the list, and so makes it the searcher.
            isSearcher = !sleeping.remove(this);
            return isSearcher || !client.isClosed() && clock.nanoTime() - startNs < keepAliveNs;
        }
    }
}
