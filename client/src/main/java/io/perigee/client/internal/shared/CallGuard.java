package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Marks the calls of one publisher, subscriber or other polled object. The mark rejects a second thread, delays the
 * release of the transport, and lets the {@link ClientMonitor} report a call that does not return.
 * <pre>{@code
 * final long outer = guard.enter();
 * try { ... } finally { guard.leave(outer); }
 * }</pre>
 * A call costs a few loads and stores, without a clock, a fence or an atomic instruction. Two threads that enter at the
 * same instant can therefore both pass. Calls can nest, and the thread can change between calls.
 * <p>
 * Any thread may close a {@link Sender}, and then polls it. The guard is <i>shared</i> from then on: calls start under
 * the monitor's lock, and wait for the poll of the closing thread.
 */
public final class CallGuard
{
    private static final long FREE = 0;
    private static final int SLOW_SECONDS = 10;
    private static final long SLOW_CHECKS = TimeUnit.SECONDS.toNanos(SLOW_SECONDS) / ClientMonitor.CHECK_INTERVAL_NS;
    private static final long NO_INPUT = -1;
    /** Time without a call after which a closing thread polls in place of the object's own thread. */
    private static final long ALONE_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The classes that a call of the client runs by itself. */
    private static final List<String> OWN_CODE = List.of("java.", "javax.", "jdk.", "sun.", "com.sun.", "io.aeron.",
        "org.agrona.", "io.perigee.client.", "io.perigee.journal.", "io.perigee.platform.", "io.perigee.protocol.",
        "io.perigee.settings.", "io.perigee.transport.");
    /** An atomic object would cost each message a dependent load. */
    private static final VarHandle PROGRESS;

    static
    {
        try
        {
            PROGRESS = MethodHandles.lookup().findVarHandle(CallGuard.class, "progress", long.class);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new ExceptionInInitializerError(ex);
        }
    }

    private final ClientMonitor monitor;
    /** The id of the thread that is in a call. */
    private final AtomicLong user = new AtomicLong(FREE);
    private final AtomicBoolean isClaimed = new AtomicBoolean();
    private volatile Thread thread;
    private volatile FaultReporter reporter = FaultReporter.NONE;
    private volatile boolean isClosed;
    private volatile boolean isShared;
    private volatile boolean mayRest;
    private volatile Sender sender;
    /** The closing thread, while it keeps the calls of others from starting. Set under the monitor's lock. */
    private volatile Thread taker;
    /** Only closing threads use these two fields. */
    private volatile long quietProgress = -1;
    private volatile long quietSinceNs;
    private boolean isClosedBeforeClient;
    private IntFunction<String> topics;
    /** Changes with each outermost call and each callback, and publishes the fields that describe the callback. */
    private long progress;
    private boolean isInCallback;
    private String callback;
    private int topicId;
    private int queueId;
    private long queueOffset;
    /** Only the monitor's thread writes the last three fields. */
    private volatile long checkedProgress;
    private long stalledChecks;
    private volatile long idleChecks;

    public CallGuard(final ClientMonitor monitor)
    {
        this.monitor = monitor;
    }

    /** For an object that loses nothing when its session expires between two calls. */
    public CallGuard resting()
    {
        mayRest = true;
        return this;
    }

    /** Log the object's slow calls. An object that is a part of another one has no reporter. */
    public void reporter(final FaultReporter faultReporter)
    {
        reporter = faultReporter;
    }

    public FaultReporter reporter()
    {
        return reporter;
    }

    /** Let the close of the client wait for the object's sends. */
    public void sender(final Sender ofApplication)
    {
        sender = ofApplication;
    }

    /** Set the names of the inputs' topics. The monitor's thread reads them while a callback is stalled. */
    public void topics(final IntFunction<String> nameOfId)
    {
        topics = nameOfId;
    }

    /**
     * Start a call that may use the transport or run code of the application.
     *
     * @return the argument for {@link #leave}.
     * @throws IllegalStateException if another thread is in a call.
     */
    @SuppressWarnings("deprecation")
    public long enter()
    {
        final Thread current = Thread.currentThread();
        final long id = current.getId();
        final long outer = user.getOpaque();
        if (FREE == outer)
        {
            begin(current, id);
        }
        else if (id != outer)
        {
            if (!isShared)
            {
                throw concurrentUse();
            }
            monitor.admit(this, id);
            return FREE;
        }
        return outer;
    }

    public void leave(final long outer)
    {
        user.setRelease(outer);
        if (monitor.isClosed())
        {
            monitor.tryRelease();
        }
    }

    /** The error for a call that finds a poll in progress. Unless it is nested, two threads have entered at once. */
    public IllegalStateException misuse(final long outer, final String ifNested)
    {
        return FREE == outer ? concurrentUse() : new IllegalStateException(ifNested);
    }

    /** Run a call outside the hot path. */
    public <T> T run(final Supplier<T> call)
    {
        final long outer = enter();
        try
        {
            return call.get();
        }
        finally
        {
            leave(outer);
        }
    }

    /** Run a call while no other thread can start one. Returns 0 without running it if the object stays in use. */
    public int runAlone(final IntSupplier call)
    {
        if (isUsedByCaller() || !monitor.take(this))
        {
            return 0;
        }
        try
        {
            return call.getAsInt();
        }
        finally
        {
            giveBack();
        }
    }

    /** Whether the last call was of this thread, or no call has started for a while. */
    public boolean isLeftAlone(final long nowNs)
    {
        final long current = (long)PROGRESS.getVolatile(this);
        if (current != quietProgress)
        {
            quietSinceNs = nowNs;
            quietProgress = current;
        }
        return Thread.currentThread() == thread || nowNs - quietSinceNs >= ALONE_NS && !isInUse();
    }

    public boolean isUsedByCaller()
    {
        return isInUse() && !isOfOtherThread();
    }

    /** Within a call, name the application's code that runs next, such as "save". */
    public void beginCallback(final String name)
    {
        beginCallback(name, 0, 0, NO_INPUT);
    }

    /** Within a call, name the application's code that runs next, and its input. */
    public void beginCallback(final String name, final int inputTopicId, final int inputQueueId, final long inputOffset)
    {
        // The store of a reference has a barrier of the garbage collector.
        if (!name.equals(callback))
        {
            callback = name;
        }
        topicId = inputTopicId;
        queueId = inputQueueId;
        isInCallback = true;
        onInput(inputOffset);
    }

    /** The same code runs next for another input of the same queue. */
    public void onInput(final long inputOffset)
    {
        queueOffset = inputOffset;
        PROGRESS.setRelease(this, progress + 1);
    }

    public void endCallback()
    {
        isInCallback = false;
    }

    /** Within a call, set whether the application writes into the transport's memory between calls. */
    public void isClaimed(final boolean isOpen)
    {
        isClaimed.setRelease(isOpen);
    }

    /** Whether the client was closed before the object. The object is then closed too, and its next poll ends it. */
    public boolean isClientClosed()
    {
        return monitor.isClosed() && !isClosedBeforeClient;
    }

    public boolean isUsedByOtherThread()
    {
        return FREE != user.get() && isOfOtherThread();
    }

    /** The object has closed its sessions. Writes the queued log lines, because the program may end next. */
    public void close()
    {
        if (!isClosed)
        {
            final FaultReporter last = reporter;
            isClosedBeforeClient = !monitor.isClosing();
            isClosed = true;
            isClaimed.set(false);
            reporter = FaultReporter.NONE;
            topics = null;
            sender = null;
            last.flush();
        }
    }

    /** Null unless the object is an open sender of the application. */
    Sender sender()
    {
        return sender;
    }

    void share()
    {
        isShared = true;
    }

    /** Under the monitor's lock. The taker ignores the brief mark of a thread that is about to wait. */
    boolean tryMark(final long threadId)
    {
        final boolean isFree = null == taker ? FREE == user.get() : Thread.currentThread() == taker;
        if (isFree)
        {
            mark(threadId);
            thread = Thread.currentThread();
        }
        return isFree;
    }

    /** Under the monitor's lock. A call that has started may still run. */
    boolean tryTake()
    {
        final boolean isFree = null == taker;
        taker = isFree ? Thread.currentThread() : taker;
        return isFree;
    }

    void giveBack()
    {
        taker = null;
    }

    boolean isInUse()
    {
        // A claim starts and ends within a call.
        return FREE != user.get() || isClaimed.get() || FREE != user.get();
    }

    boolean isOfOtherThread()
    {
        return !hasEnded() && null != thread && Thread.currentThread() != thread;
    }

    boolean hasEnded()
    {
        return isClosed && !isInUse();
    }

    /**
     * The time without a call so far, rounded up to the interval of the checks. The result returns that time until the
     * next call, and 0 afterwards. It is 0 from the start for an object that may rest.
     */
    LongSupplier idleNs()
    {
        final long seen = (long)PROGRESS.getVolatile(this);
        final long idleNs = (seen == checkedProgress ? idleChecks + 2 : 1) * ClientMonitor.CHECK_INTERVAL_NS;
        return () -> mayRest || isClosed || seen != (long)PROGRESS.getVolatile(this) ? 0 : idleNs;
    }

    void check()
    {
        final long current = (long)PROGRESS.getVolatile(this);
        stalledChecks = current == checkedProgress && FREE != user.get() ? stalledChecks + 1 : 0;
        idleChecks = current == checkedProgress ? idleChecks + 1 : 0;
        checkedProgress = current;
        if (SLOW_CHECKS == stalledChecks && FaultReporter.NONE != reporter)
        {
            final String detail = describeCallback() + " has run for " + SLOW_SECONDS + " s";
            final Throwable stack = new Throwable("the stack of " + thread.getName());
            stack.setStackTrace(thread.getStackTrace());
            final boolean isOwnWork = !isInCallback && !hasCallback(stack.getStackTrace());
            if (current != (long)PROGRESS.getVolatile(this))
            {
                return;
            }
            if (isOwnWork)
            {
                reporter.warn("a call has been held up in the client's own work for " + SLOW_SECONDS +
                    " s. Check whether the machine is overloaded.", stack);
            }
            else
            {
                reporter.log(ErrorCode.LISTENER_SLOW, detail, stack);
            }
        }
    }

    private void begin(final Thread current, final long id)
    {
        if (current != thread)
        {
            changeThread(current);
        }
        isInCallback = false;
        PROGRESS.setOpaque(this, progress + 1);
        mark(id);
        if (isShared || monitor.isClosed())
        {
            mark(FREE);
            monitor.admit(this, id);
        }
    }

    private void mark(final long threadId)
    {
        user.setOpaque(threadId);
    }

    private void changeThread(final Thread current)
    {
        final boolean isFirst = null == thread;
        thread = current;
        if (isFirst)
        {
            monitor.add(this);
        }
    }

    /** Listeners are not named to the guard. One runs if the client has called code of another origin. */
    static boolean hasCallback(final StackTraceElement[] stack)
    {
        return Stream.of(stack).map(StackTraceElement::getClassName)
            .dropWhile((name) -> OWN_CODE.stream().anyMatch(name::startsWith))
            .anyMatch((name) -> name.startsWith("io.perigee.client.internal."));
    }

    private String describeCallback()
    {
        final IntFunction<String> names = topics;
        if (!isInCallback)
        {
            return "a handler or listener";
        }
        return NO_INPUT == queueOffset || null == names ? callback :
            callback + " for offset " + queueOffset + " of queue " + queueId + " of '" + names.apply(topicId) + "'";
    }

    IllegalStateException concurrentUse()
    {
        final Thread other = thread;
        final Thread current = Thread.currentThread();
        return new IllegalStateException(new PerigeeException(ErrorCode.CONCURRENT_USE, "'" + current.getName() +
            "' and " + (null == other || current == other ? "another one" : "'" + other.getName() + "'")).describe());
    }
}
