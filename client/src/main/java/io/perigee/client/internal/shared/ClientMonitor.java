package io.perigee.client.internal.shared;

import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Supervises the objects of one client from outside the threads that poll them. Thread-safe.
 * <ul>
 * <li>The runtime calls {@link #check}, which finds calls that do not return, and writes the queued log lines.</li>
 * <li>The same thread runs the tasks that a poll must not run itself, because they allocate or use files.</li>
 * <li>A thread that closes a {@link Sender} takes its guard under the lock, so it can poll beside the owner.</li>
 * <li>{@link #close} releases the transport when no {@link CallGuard} is in use, because an access to unmapped memory
 * ends the JVM. Later calls start under the lock, so each call runs wholly before or after the release.</li>
 * </ul>
 */
public final class ClientMonitor
{
    public static final long CHECK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(500);
    static final int MAX_QUEUED_LINES = 256;

    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    /** A guard marks a call without a fence. A core publishes such a store in far less than this time. */
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** For the call of another thread. Only a handler that blocks takes longer. */
    private static final int MAX_PAUSES = 1000;
    private static final int MAX_TASKS = 64;

    private record Line(String text, Throwable stack)
    {
    }

    private final Queue<Line> lines = new ArrayBlockingQueue<>(MAX_QUEUED_LINES);
    private final Queue<Runnable> tasks = new ManyToOneConcurrentArrayQueue<>(MAX_TASKS);
    private final AtomicInteger droppedLines = new AtomicInteger();
    private final CounterTable counters = new CounterTable();
    private volatile CallGuard[] guards = {};
    /** Null if no thread runs tasks. */
    private volatile Runnable taskSignal;
    private volatile int checkCount;
    private volatile boolean isClosing;
    private volatile boolean isClosed;
    /** Null except between the close and the release. */
    private Runnable release;
    private boolean hasLog = true;

    /** A monitor that drops its lines. */
    public static ClientMonitor withoutLog()
    {
        final ClientMonitor monitor = new ClientMonitor();
        monitor.hasLog = false;
        return monitor;
    }

    /**
     * One thread calls this every {@link #CHECK_INTERVAL_NS}. Durations are counted in checks, so that a pause of the
     * whole process does not look like a slow handler.
     */
    public void check()
    {
        checkCount++;
        for (final CallGuard guard : guards)
        {
            guard.check();
        }
        flush();
    }

    /**
     * Watch the objects that nothing polls now. The result returns the longest time for which one of them had been idle
     * before this call, rounded up; 0 when all have been polled since.
     *
     * @param timeoutNs of the sessions. An object that has been idle for longer has no session to lose.
     */
    public LongSupplier watchIdleObjects(final long timeoutNs)
    {
        final LongSupplier[] objects = Arrays.stream(guards).map(CallGuard::idleNs)
            .filter((idleNs) -> idleNs.getAsLong() <= timeoutNs + 2 * CHECK_INTERVAL_NS).toArray(LongSupplier[]::new);
        return () ->
        {
            long longestNs = 0;
            for (final LongSupplier idleNs : objects)
            {
                longestNs = Math.max(longestNs, idleNs.getAsLong());
            }
            return longestNs;
        };
    }

    /** @param signal makes one thread call {@link #runTasks()} soon. */
    public void taskSignal(final Runnable signal)
    {
        taskSignal = signal;
    }

    /** Pass a task on without allocation; false if there is no room. Without a thread for tasks, the caller runs it. */
    public boolean trySubmit(final Runnable task)
    {
        final Runnable signal = taskSignal;
        if (null == signal)
        {
            task.run();
            return true;
        }
        final boolean isTaken = tasks.offer(task);
        signal.run();
        return isTaken;
    }

    public void runTasks()
    {
        Runnable task;
        while (null != (task = tasks.poll()))
        {
            task.run();
        }
    }

    public CounterTable counters()
    {
        return counters;
    }

    public boolean isClosed()
    {
        return isClosed;
    }

    /** Start the close of the client, and return the senders that it waits for. */
    public List<Sender> beginClose()
    {
        isClosing = true;
        return Arrays.stream(guards).map(CallGuard::sender).filter(Objects::nonNull).toList();
    }

    /** Let this thread take the guards of senders, whichever thread uses them. */
    public void share(final List<Sender> senders)
    {
        senders.forEach((sender) -> sender.guard().share());
        if (senders.stream().map(Sender::guard).anyMatch(CallGuard::isOfOtherThread))
        {
            pause();
        }
    }

    /**
     * End all objects of the client. Idempotent.
     *
     * @param action    releases the transport. If a call outlasts the wait, its end runs the action.
     * @param timeoutNs of the wait for the calls of other threads.
     */
    public void close(final Runnable action, final long timeoutNs)
    {
        synchronized (this)
        {
            if (!isClosed)
            {
                isClosed = true;
                release = action;
                if (Arrays.stream(guards).anyMatch(CallGuard::isOfOtherThread))
                {
                    pause();
                }
            }
        }
        for (long leftNs = timeoutNs; !tryRelease() && leftNs > 0 && !isUsedByCaller(); leftNs -= PAUSE_NS)
        {
            pause();
        }
        flush();
    }

    boolean isClosing()
    {
        return isClosing || isClosed;
    }

    int checkCount()
    {
        return checkCount;
    }

    synchronized void add(final CallGuard guard)
    {
        guards = Stream.concat(Arrays.stream(guards).filter((other) -> !other.hasEnded()), Stream.of(guard))
            .toArray(CallGuard[]::new);
    }

    /** Mark a call that starts after a close has begun. */
    void admit(final CallGuard guard, final long threadId)
    {
        if (!await(() -> tryAdmit(guard, threadId)))
        {
            throw guard.concurrentUse();
        }
    }

    /** Keep the calls of other threads from starting, and wait for the end of a running one. */
    boolean take(final CallGuard guard)
    {
        if (!await(() -> tryTake(guard)))
        {
            return false;
        }
        final boolean isFree = await(() -> !guard.isInUse());
        if (!isFree)
        {
            guard.giveBack();
        }
        return isFree;
    }

    /** Returns whether the transport of the closed client is released. */
    synchronized boolean tryRelease()
    {
        final Runnable action = release;
        if (null != action && Arrays.stream(guards).noneMatch(CallGuard::isInUse))
        {
            release = null;
            action.run();
        }
        return null == release;
    }

    /** Queue a line for the next check. A closed client has no checks, and writes it at once. */
    void log(final String text, final Throwable stack)
    {
        if (hasLog && !lines.offer(new Line(text, stack)))
        {
            droppedLines.incrementAndGet();
        }
        if (isClosed)
        {
            flush();
        }
    }

    /** Write the queued lines. The lock keeps a program from ending while another thread still writes its line. */
    void flush()
    {
        if (!lines.isEmpty())
        {
            synchronized (lines)
            {
                while (!lines.isEmpty())
                {
                    writeFirst();
                }
            }
        }
    }

    /** The attempt to release keeps a busy loop from delaying that. */
    private synchronized boolean tryAdmit(final CallGuard guard, final long threadId)
    {
        tryRelease();
        return guard.tryMark(threadId);
    }

    private synchronized boolean tryTake(final CallGuard guard)
    {
        return guard.tryTake();
    }

    private static boolean await(final BooleanSupplier attempt)
    {
        for (int i = 0; i < MAX_PAUSES; i++)
        {
            if (attempt.getAsBoolean())
            {
                return true;
            }
            pause();
        }
        return false;
    }

    private void writeFirst()
    {
        final Line line = lines.element();
        final int droppedCount = droppedLines.getAndSet(0);
        try
        {
            LOGGER.log(System.Logger.Level.WARNING,
                0 == droppedCount ? line.text : line.text + " [" + droppedCount + " lines were dropped]", line.stack);
        }
        finally
        {
            lines.poll();
        }
    }

    private boolean isUsedByCaller()
    {
        return Arrays.stream(guards).anyMatch(CallGuard::isUsedByCaller);
    }

    private static void pause()
    {
        final long endNs = System.nanoTime() + PAUSE_NS;
        for (long leftNs = PAUSE_NS; leftNs > 0; leftNs = endNs - System.nanoTime())
        {
            LockSupport.parkNanos(leftNs);
        }
    }
}
