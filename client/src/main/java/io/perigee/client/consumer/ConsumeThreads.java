package io.perigee.client.consumer;

import io.perigee.client.common.TaskThreads;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The threads that run a listener, and its retries, which the I/O thread starts when they are due. Tracks the running
 * calls, to interrupt slow ones and to wait for them at the end. The cache limits bound the waiting tasks.
 */
final class ConsumeThreads implements AutoCloseable
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final int GROUP_TAG_LENGTH = 100;
    /** Threads beyond the pool size, in the place of those whose call has timed out and still runs. */
    private static final int MAX_REPLACED_THREADS = 256;
    private static final long SLOW_CHECK_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);
    /** Longer than the rest of an idle agent between two cycles. */
    private static final long SOON_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private record Delayed(Runnable task, long dueNs)
    {
    }

    private final Queue<Delayed> added = new ConcurrentLinkedQueue<>();
    /** The I/O thread only. */
    private final Queue<Delayed> delayed = new PriorityQueue<>((a, b) -> Long.signum(a.dueNs - b.dueNs));
    private final Map<Thread, Call> running = new ConcurrentHashMap<>();
    private final String group;
    private final EpochClock epochClock;
    private final DecimalText timeText = new DecimalText();
    private final NanoClock nanoClock;
    private final long consumeTimeoutNs;
    private final long awaitTerminationMs;
    private final int maxThreads;
    private final TaskThreads threads;
    private long nextSlowCheckNs;
    private int poolSize;
    private int slowCalls;
    private volatile Runnable afterCall = () -> {};
    private volatile boolean isClosed;

    ConsumeThreads(final PushConsumerSettings settings, final EpochClock epochClock, final NanoClock nanoClock)
    {
        this(settings, epochClock, nanoClock, newThreads(settings, nanoClock));
    }

    /**
     * @param threads that run the listener.
     */
    ConsumeThreads(
        final PushConsumerSettings settings,
        final EpochClock epochClock,
        final NanoClock nanoClock,
        final TaskThreads threads)
    {
        this.epochClock = epochClock;
        this.nanoClock = nanoClock;
        this.threads = threads;
        maxThreads = settings.getConsumeThreadMax();
        poolSize = settings.getConsumeThreadMin();
        group = settings.getConsumerGroup();
        consumeTimeoutNs = TimeUnit.MINUTES.toNanos(settings.getConsumeTimeout());
        awaitTerminationMs = settings.getAwaitTerminationMillisWhenShutdown();
        nextSlowCheckNs = nanoClock.nanoTime() + SLOW_CHECK_INTERVAL_NS;
    }

    private static TaskThreads newThreads(final PushConsumerSettings settings, final NanoClock clock)
    {
        final AtomicInteger number = new AtomicInteger();
        return new TaskThreads(settings.getConsumeThreadMin(), (task) ->
            new Thread(task, "ConsumeMessageThread_" + tag(settings) + "_" + number.incrementAndGet()), clock);
    }

    private static String tag(final ConsumerSettings settings)
    {
        final String group = settings.getConsumerGroup();
        return group.length() > GROUP_TAG_LENGTH ? group.substring(0, GROUP_TAG_LENGTH) : group;
    }

    /**
     * The time for listeners.
     */
    String timeMs()
    {
        return timeText.of(epochClock.time());
    }

    /**
     * Run a task in one of the threads. Has no effect after the end.
     */
    void execute(final Runnable task)
    {
        execute(task, () -> {});
    }

    /**
     * Run a task in one of the threads. Has no effect after the end.
     *
     * @param whenSlow called, once, if the task takes longer than the consume timeout. Then it is interrupted.
     */
    void execute(final Runnable task, final Runnable whenSlow)
    {
        threads.execute(() -> run(task, whenSlow));
    }

    /**
     * Run a task in one of the threads, later. Has no effect after the end.
     */
    void executeLater(final Runnable task, final long delayMs)
    {
        added.add(new Delayed(task, nanoClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs)));
    }

    /** Start the tasks that are due, and interrupt slow calls. Called by the I/O thread; returns the tasks started. */
    int runDue()
    {
        Delayed next;
        while (null != (next = added.poll()))
        {
            delayed.add(next);
        }
        if (isClosed || delayed.isEmpty() && running.isEmpty())
        {
            return 0;
        }
        final long nowNs = nanoClock.nanoTime();
        if (nowNs - nextSlowCheckNs >= 0)
        {
            nextSlowCheckNs = nowNs + SLOW_CHECK_INTERVAL_NS;
            reportSlowCalls();
        }
        int workCount = 0;
        while (!delayed.isEmpty() && nowNs - delayed.peek().dueNs >= 0)
        {
            execute(delayed.remove().task);
            workCount++;
        }
        return workCount;
    }

    /** Whether a task is due in a moment. The I/O thread only. */
    boolean isDueSoon()
    {
        return !isClosed && !delayed.isEmpty() && delayed.peek().dueNs - nanoClock.nanoTime() < SOON_NS;
    }

    /** Set what a thread runs after each call of the listener. */
    void afterCall(final Runnable action)
    {
        afterCall = action;
    }

    /** Whether the caller is a listener of this consumer. */
    boolean isListenerThread()
    {
        return running.containsKey(Thread.currentThread());
    }

    /** Called by a task before another call of the listener, which has the whole consume timeout again. */
    void restartTimeout()
    {
        final Call last = running.get(Thread.currentThread());
        stopTimeout(last);
        afterCall.run();
        running.put(last.thread, new Call(last.thread, nanoClock.nanoTime(), last.whenSlow));
    }

    boolean isClosed()
    {
        return isClosed;
    }

    synchronized void updateCorePoolSize(final int corePoolSize)
    {
        if (corePoolSize > 0 && corePoolSize <= maxThreads)
        {
            poolSize = corePoolSize;
            resize(0);
        }
    }

    private synchronized void resize(final int addedSlowCalls)
    {
        slowCalls += addedSlowCalls;
        threads.maxThreads(poolSize + Math.min(slowCalls, MAX_REPLACED_THREADS));
    }

    @Override
    public void close()
    {
        isClosed = true;
        threads.close();
        awaitRunning();
        running.values().stream().filter((call) -> call.thread != Thread.currentThread())
            .forEach((call) -> call.thread.interrupt());
    }

    private void run(final Runnable task, final Runnable whenSlow)
    {
        if (isClosed)
        {
            return;
        }
        final Thread thread = Thread.currentThread();
        running.put(thread, new Call(thread, nanoClock.nanoTime(), whenSlow));
        try
        {
            task.run();
        }
        catch (final RuntimeException ex)
        {
            LOGGER.log(System.Logger.Level.ERROR, "consuming for group " + group, ex);
        }
        finally
        {
            end(thread);
        }
    }

    /** A closing thread sets the flag before it checks the running calls, so it needs no signal before. */
    private void end(final Thread thread)
    {
        stopTimeout(running.remove(thread));
        afterCall.run();
        if (isClosed)
        {
            synchronized (running)
            {
                running.notifyAll();
            }
        }
    }

    /**
     * A listener may shut its own consumer down; it does not wait for itself. An interrupt does not end the wait,
     * which is bounded: the messages of the calls would come again.
     */
    private void awaitRunning()
    {
        final long deadlineNs = nanoClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(awaitTerminationMs);
        boolean isInterrupted = false;
        synchronized (running)
        {
            long leftNs = deadlineNs - nanoClock.nanoTime();
            while (isOtherRunning() && leftNs > 0)
            {
                try
                {
                    TimeUnit.NANOSECONDS.timedWait(running, leftNs);
                }
                catch (final InterruptedException ex)
                {
                    isInterrupted = true;
                }
                leftNs = deadlineNs - nanoClock.nanoTime();
            }
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }
    }

    private boolean isOtherRunning()
    {
        for (final Call call : running.values())
        {
            if (call.thread != Thread.currentThread())
            {
                return true;
            }
        }
        return false;
    }

    void reportSlowCalls()
    {
        final long nowNs = nanoClock.nanoTime();
        for (final Call call : running.values())
        {
            if (nowNs - call.startNs > consumeTimeoutNs && tryTimeOut(call))
            {
                LOGGER.log(System.Logger.Level.WARNING, "a listener of group " + group + " runs for " +
                    TimeUnit.NANOSECONDS.toMinutes(nowNs - call.startNs) + " minutes, in " + call.thread.getName() +
                    ", and is interrupted");
            }
        }
    }

    /** The lock keeps the interrupt from reaching the next call of the thread. */
    private boolean tryTimeOut(final Call call)
    {
        synchronized (call)
        {
            if (call.isEnded || call.isTimedOut)
            {
                return false;
            }
            call.isTimedOut = true;
            call.whenSlow.run();
            call.thread.interrupt();
            resize(1);
            return true;
        }
    }

    private void stopTimeout(final Call call)
    {
        synchronized (call)
        {
            call.isEnded = true;
            if (call.isTimedOut)
            {
                Thread.interrupted();
                resize(-1);
            }
        }
    }

    private static final class Call
    {
        private final Thread thread;
        private final long startNs;
        private final Runnable whenSlow;
        private boolean isTimedOut;
        private boolean isEnded;

        Call(final Thread thread, final long startNs, final Runnable whenSlow)
        {
            this.thread = thread;
            this.startNs = startNs;
            this.whenSlow = whenSlow;
        }
    }
}
