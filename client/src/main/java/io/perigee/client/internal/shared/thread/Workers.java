package io.perigee.client.internal.shared.thread;

import io.perigee.transport.SharedThread;
import io.perigee.transport.idle.WaitPlan;
import io.perigee.transport.idle.Waiter;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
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
 * <li>The searcher keeps its role instead if the client's last visit was brief, and an idle worker is the
 * <i>watcher</i>. The watcher takes the role if such a visit does not end within a millisecond. So brief calls of any
 * number of clients run in one thread, without a wake-up for each.</li>
 * <li>Other idle workers sleep, and the last one that went to sleep wakes first. A worker ends after a minute without
 * a visit, after a second if many workers sleep, and at once if it is idle and the client of its last visit is
 * closed.</li>
 * </ol>
 * Invariant: while a request waits, the searcher is running or was woken, or the watcher checks its visit.
 */
final class Workers
{
    private static final long KEEP_ALIVE_NS = TimeUnit.MINUTES.toNanos(1);
    private static final long SPARE_KEEP_ALIVE_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_KEPT_THREADS = 32;
    /** The searcher passes its role on after visits of this total length, so that a backlog gets more cores. */
    private static final long BRIEF_NS = WaitPlan.POLL_NS;
    /** The watcher stops after so many checks, so that a load which one worker can serve has no watcher. */
    private static final int MAX_CHECKS = 200;
    private static final long NO_SEARCHER = 0;
    private static final long SEARCHING = -1;
    private static final long NOT_WATCHED = -2;

    private final Queue<TaskThreads> requests = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedDeque<Worker> sleeping = new ConcurrentLinkedDeque<>();
    /** {@link #NO_SEARCHER}, {@link #SEARCHING}, or the number of the watched visit in which the searcher is. */
    private final AtomicLong search = new AtomicLong(NO_SEARCHER);
    private final AtomicLong watchedVisits = new AtomicLong();
    private final AtomicBoolean hasWatcher = new AtomicBoolean();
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
        while (NO_SEARCHER == search.get() && !requests.isEmpty() && search.compareAndSet(NO_SEARCHER, SEARCHING))
        {
            final TaskThreads client = requests.peek();
            if (null != client && (tryWake(client) || tryStart(client)))
            {
                return;
            }
            search.set(NO_SEARCHER);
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
                search.set(NO_SEARCHER);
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
        /** The length of the visits since this worker became the searcher, or found no request. */
        private long busyNs;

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
            if (null == next && NO_SEARCHER != search.get() && hasWatcher.compareAndSet(false, true))
            {
                watch();
                next = take(false);
            }
            while (null == next && sleep())
            {
                next = take(isSearcher);
            }
            return next;
        }

        /** A worker that finds no request is not the searcher afterwards. */
        private TaskThreads take(final boolean mayPoll)
        {
            isSearcher = isSearcher || NO_SEARCHER == search.get() && search.compareAndSet(NO_SEARCHER, SEARCHING);
            if (isSearcher && mayPoll && requests.isEmpty() && !client.isClosed())
            {
                busyNs = 0;
                SystemRuntime.INSTANCE.poll(waiter, WaitPlan.POLL_NS, hasRequests);
            }
            final TaskThreads next = requests.poll();
            if (null == next)
            {
                endSearch();
            }
            return next;
        }

        private void visit(final TaskThreads next)
        {
            final long visit = isSearcher && busyNs + next.visitNs() < BRIEF_NS ? tryBeginWatched() : NOT_WATCHED;
            try
            {
                endSearch();
                Thread.interrupted(); // a late interrupt for the last call must not reach another client
                if (next != client)
                {
                    client = next;
                    next.adoptThread(number);
                }
                busyNs += next.work();
            }
            finally
            {
                isSearcher = NOT_WATCHED != visit && search.compareAndSet(visit, SEARCHING);
                busyNs = isSearcher ? busyNs : 0;
            }
        }

        /**
         * Put the searcher's role where the watcher can take it. This worker stores the visit and then reads
         * {@link #hasWatcher}; a watcher that stops stores that flag and then reads the visit.
         */
        private long tryBeginWatched()
        {
            if (!hasWatcher.get())
            {
                return NOT_WATCHED;
            }
            final long visit = watchedVisits.incrementAndGet();
            search.set(visit);
            isSearcher = !hasWatcher.get() && search.compareAndSet(visit, SEARCHING);
            return visit;
        }

        private void endSearch()
        {
            if (isSearcher)
            {
                isSearcher = false;
                search.set(NO_SEARCHER);
                ensureSearcher();
            }
        }

        /** Wait while watched visits follow each other. Afterwards no visit is watched. */
        private void watch()
        {
            long seen = -1;
            for (int i = 0; i < MAX_CHECKS && seen != watchedVisits.get(); i++)
            {
                seen = watchedVisits.get();
                LockSupport.parkNanos(WaitPlan.BURST_NS);
            }
            hasWatcher.set(false);
            final long visit = search.get();
            isSearcher = visit > 0 && search.compareAndSet(visit, SEARCHING);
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
