package io.perigee.client.internal.classic.consumer.dispatch;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.thread.PollingTurn;
import io.perigee.client.internal.shared.thread.TaskThreads;
import io.perigee.common.message.MessageExt;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

import static io.perigee.protocol.ErrorCode.LISTENER_SLOW;

/**
 * The threads that run a listener. The cache limits bound the waiting tasks. A task takes these steps:
 * <ol>
 * <li>It goes to the consumer's {@link TaskThreads}: at once, or as a retry when the I/O thread finds it due.</li>
 * <li>Its call is tracked, so that the I/O thread can interrupt a slow call, and a shutdown can wait.</li>
 * <li>Its end wakes the consumer's agent, if that rests.</li>
 * </ol>
 */
public final class ConsumeThreads implements AutoCloseable
{
    static final String SLOW_CALL =
        LISTENER_SLOW.sentence() + " (" + LISTENER_SLOW.label() + "). " + LISTENER_SLOW.hint();

    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final int GROUP_TAG_LENGTH = 100;
    /** Threads beyond the pool size, in the place of those whose call has timed out and still runs. */
    private static final int MAX_REPLACED_THREADS = 256;
    private static final long SLOW_CHECK_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long WARNING_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(5);
    /** Longer than the rest of an idle agent between two cycles. */
    private static final long SOON_NS = TimeUnit.MILLISECONDS.toNanos(250);

    private static final long CLOCK_STEP_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Runnable NOTHING = () -> {};

    private record Delayed(Runnable task, long dueNs)
    {
    }

    /** Work that runs in one of the threads, and is tracked while it runs. It has no effect after the end. */
    abstract static class Task implements Runnable
    {
        private final ConsumeThreads threads;

        Task(final ConsumeThreads threads)
        {
            this.threads = threads;
        }

        @Override
        public final void run()
        {
            threads.run(this);
        }

        abstract void call();

        /** Called, once, if the task takes longer than the consume timeout. Then it is interrupted. */
        void onSlow()
        {
        }
    }

    private final Queue<Delayed> added = new ConcurrentLinkedQueue<>();
    /** The I/O thread only. */
    private final Queue<Delayed> delayed = new PriorityQueue<>((a, b) -> Long.signum(a.dueNs - b.dueNs));
    /** Of each thread that runs a task, or has run one since the last check for slow calls. */
    private final Map<Thread, Calls> calls = new ConcurrentHashMap<>();
    private final String group;
    private final EpochClock epochClock;
    private final DecimalText timeText = new DecimalText();
    private final NanoClock nanoClock;
    private final long consumeTimeoutNs;
    private final long awaitTerminationMs;
    private final int maxThreads;
    private final TaskThreads threads;
    private long nextSlowCheckNs;
    private long nextWarningNs;
    private int poolSize;
    private int slowCalls;
    /** The time of a recent cycle: exact enough for a timeout of minutes, and cheaper than the clock. */
    private volatile long roughNowNs;
    private volatile Runnable afterCall = NOTHING;
    private volatile boolean isClosed;

    public ConsumeThreads(final DefaultMQPushConsumer settings, final EpochClock epochClock, final NanoClock nanoClock)
    {
        this(settings, epochClock, nanoClock, newThreads(settings, nanoClock));
    }

    /**
     * @param threads that run the listener.
     */
    public ConsumeThreads(
        final DefaultMQPushConsumer settings,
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
        roughNowNs = nanoClock.nanoTime();
        nextSlowCheckNs = roughNowNs + SLOW_CHECK_INTERVAL_NS;
        nextWarningNs = roughNowNs;
    }

    private static TaskThreads newThreads(final DefaultMQPushConsumer settings, final NanoClock clock)
    {
        final String prefix = "ConsumeMessageThread_" + tag(settings) + "_";
        return new TaskThreads(settings.getConsumeThreadMin(), (number) -> prefix + number, clock);
    }

    private static String tag(final DefaultMQPushConsumer settings)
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
        threads.execute(new Task(this)
        {
            @Override
            void call()
            {
                task.run();
            }
        });
    }

    /** Run tasks, each in any of the threads. */
    void executeAll(final Task[] tasks)
    {
        threads.executeAll(tasks);
    }

    /**
     * Run a task in one of the threads, later. Has no effect after the end.
     */
    void executeLater(final Runnable task, final long delayMs)
    {
        expectWork(TimeUnit.MILLISECONDS.toNanos(delayMs));
        added.add(new Delayed(task, nanoClock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(delayMs)));
    }

    /** A simulation must not skip this time. */
    void expectWork(final long delayNs)
    {
        ClientRuntime.current().onTimer(nanoClock, delayNs);
    }

    /** Start the tasks that are due, and interrupt slow calls. Called by the I/O thread; returns the tasks started. */
    int runDue()
    {
        Delayed next;
        while (null != (next = added.poll()))
        {
            delayed.add(next);
        }
        if (isClosed)
        {
            return 0;
        }
        final long nowNs = nanoClock.nanoTime();
        if (nowNs - roughNowNs >= CLOCK_STEP_NS)
        {
            roughNowNs = nowNs;
        }
        if (nowNs - nextSlowCheckNs >= 0)
        {
            nextSlowCheckNs = nowNs + SLOW_CHECK_INTERVAL_NS;
            reportSlowCalls();
            warnOfLongCall(nowNs);
            calls.values().removeIf(Calls::tryRetire);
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
    public boolean isListenerThread()
    {
        final Calls own = calls.get(Thread.currentThread());
        return null != own && own.isRunning();
    }

    boolean hasCalls()
    {
        return calls.values().stream().anyMatch(Calls::isRunning);
    }

    /** Duration of the oldest running call; 0 without one. */
    long runningCallNs()
    {
        final long nowNs = nanoClock.nanoTime();
        return calls.values().stream().filter(Calls::isRunning).mapToLong((it) -> nowNs - it.startNs).max().orElse(0);
    }

    String group()
    {
        return group;
    }

    NanoClock clock()
    {
        return nanoClock;
    }

    /** Whether tasks wait for a thread. */
    boolean hasTasks()
    {
        return threads.hasTasks();
    }

    /** An idle thread polls from now on, and calls the listener without a hand-over. */
    public void pollWith(final PollingTurn turn)
    {
        threads.pollWith(turn);
    }

    /** Called by a task before each call of the listener, so that a warning can name the input. */
    void onCall(final List<CachedMessage> messages)
    {
        calls.get(Thread.currentThread()).input = messages.get(0).message();
    }

    /** Called by a task that calls the listener several times, after each call. The next has the whole timeout. */
    void onCallEnded()
    {
        Thread.interrupted(); // an interrupt of one call must not reach the next
        calls.get(Thread.currentThread()).restart();
        afterCall.run();
    }

    public boolean isClosed()
    {
        return isClosed;
    }

    public synchronized void updateCorePoolSize(final int corePoolSize)
    {
        if (corePoolSize > 0 && corePoolSize <= maxThreads)
        {
            poolSize = corePoolSize;
            resize(0);
        }
    }

    private synchronized void resize(final int addedSlowCalls)
    {
        if (!isClosed)
        {
            slowCalls += addedSlowCalls;
            threads.maxThreads(poolSize + Math.min(slowCalls, MAX_REPLACED_THREADS));
        }
    }

    @Override
    public void close()
    {
        isClosed = true;
        threads.close();
        awaitRunning();
        others().forEach(Calls::interrupt);
    }

    private void run(final Task task)
    {
        Calls own = calls.get(Thread.currentThread());
        final Task outer = null == own ? null : own.task;
        final long outerStartNs = null == own ? 0 : own.startNs;
        if (null == own || !own.tryBegin(task))
        {
            own = new Calls(Thread.currentThread());
            own.tryBegin(task);
            calls.put(own.thread, own);
        }

        try
        {
            // A closing thread sets the flag before it checks the running calls.
            if (!isClosed)
            {
                task.call();
            }
        }
        catch (final RuntimeException ex)
        {
            LOGGER.log(System.Logger.Level.ERROR, "consuming for group " + group, ex);
        }
        finally
        {
            end(own);
            if (null != outer)
            {
                // A simulation has run this task while an earlier one of the thread waits.
                own.tryBegin(outer);
                own.startNs = outerStartNs;
            }
        }
    }

    private void end(final Calls own)
    {
        own.end();
        afterCall.run();
        if (isClosed)
        {
            synchronized (calls)
            {
                calls.notifyAll();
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
        synchronized (calls)
        {
            long leftNs = deadlineNs - nanoClock.nanoTime();
            while (others().findAny().isPresent() && leftNs > 0)
            {
                try
                {
                    TimeUnit.NANOSECONDS.timedWait(calls, leftNs);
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

    /** The running calls of other threads. */
    private Stream<Calls> others()
    {
        return calls.values().stream().filter((other) -> other.thread != Thread.currentThread() && other.isRunning());
    }

    private void warnOfLongCall(final long nowNs)
    {
        for (final Calls ofThread : calls.values())
        {
            final long durationNs = ofThread.isRunning() ? nowNs - ofThread.startNs : 0;
            if (durationNs >= WARNING_NS && nowNs - nextWarningNs >= 0)
            {
                nextWarningNs = nowNs + WARNING_INTERVAL_NS;
                final Throwable stack = new Throwable("the stack of " + ofThread.thread.getName());
                stack.setStackTrace(ofThread.thread.getStackTrace());
                LOGGER.log(System.Logger.Level.WARNING, "group " + group + " has waited for " +
                    TimeUnit.NANOSECONDS.toSeconds(durationNs) + " s" + ofThread.describeInput() + ": " + SLOW_CALL,
                    stack);
            }
        }
    }

    void reportSlowCalls()
    {
        final long nowNs = nanoClock.nanoTime();
        roughNowNs = nowNs;
        for (final Calls ofThread : calls.values())
        {
            final long durationNs = ofThread.timeOut(nowNs);
            if (durationNs > 0)
            {
                LOGGER.log(System.Logger.Level.WARNING, "a listener of group " + group + " runs for " +
                    TimeUnit.NANOSECONDS.toMinutes(durationNs) + " minutes, in " + ofThread.thread.getName() +
                    ", and is interrupted");
            }
        }
    }

    /** The calls of one thread, which takes no lock unless one was interrupted. */
    private final class Calls
    {
        private static final long IDLE = 0;
        private static final long INTERRUPTED = -1;
        /** The thread has no call, and makes a new object for its next one. */
        private static final long RETIRED = -2;

        private final Thread thread;
        /** The number of the running call, or one of the constants. */
        private final AtomicLong state = new AtomicLong(IDLE);
        private long number;
        private long startNs;
        private Task task;
        private MessageExt input;

        Calls(final Thread thread)
        {
            this.thread = thread;
        }

        boolean isRunning()
        {
            return isCall(state.get());
        }

        /** Returns false if this object is retired. */
        boolean tryBegin(final Task next)
        {
            task = next;
            startNs = roughNowNs;
            final long last = state.get();

            return RETIRED != last && state.compareAndSet(last, ++number);
        }

        boolean tryRetire()
        {
            return state.compareAndSet(IDLE, RETIRED);
        }

        void restart()
        {
            startNs = roughNowNs;
            leave(number++, number);
        }

        void end()
        {
            leave(number, IDLE);
            task = null;
            input = null;
        }

        String describeInput()
        {
            final MessageExt first = input;
            return null == first ? "" : " at offset " + first.getQueueOffset() + " of queue " + first.getQueueId() +
                " of '" + first.getTopic() + "'";
        }

        private static boolean isCall(final long state)
        {
            return IDLE != state && RETIRED != state;
        }

        private void leave(final long call, final long next)
        {
            if (!state.compareAndSet(call, next))
            {
                synchronized (this)
                {
                    Thread.interrupted();
                    resize(-1);
                    state.set(next);
                }
            }
        }

        /** Interrupt the running call. The lock keeps the interrupt from reaching a call of another client. */
        synchronized void interrupt()
        {
            if (isCall(state.getAndUpdate((call) -> isCall(call) ? INTERRUPTED : call)))
            {
                thread.interrupt();
            }
        }

        /**
         * Interrupt the running call if it is too long. The lock keeps the interrupt from reaching the next call.
         *
         * @return how long it has run; 0 if it was not interrupted.
         */
        synchronized long timeOut(final long nowNs)
        {
            final long call = state.get();
            final long durationNs = nowNs - startNs;
            if (call <= IDLE || durationNs <= consumeTimeoutNs || !state.compareAndSet(call, INTERRUPTED))
            {
                return 0;
            }
            task.onSlow();
            thread.interrupt();
            resize(1);
            return durationNs;
        }
    }
}
