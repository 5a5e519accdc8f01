package io.perigee.gateway.loop;

import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import io.perigee.platform.idle.Blocker;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.ErrorHandler;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import static io.perigee.platform.idle.WaitPlan.MAX_WAIT_NS;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The thread that owns all state of the gateway. A cycle reads the sockets, steps the sessions with the brokers, and
 * writes the responses, so a message meets no other thread and no lock.
 * <p>
 * Other threads may call {@link #execute} and {@link #close}.
 */
public final class Loop implements Executor, AutoCloseable
{
    /** Frames of brokers do not end a wait in the selector. */
    private static final WaitPlan SELECTING = new WaitPlan(WaitPlan.POLL_NS, MIN_TICK_NS, MIN_TICK_NS);
    private static final WaitPlan EXPECTING = new WaitPlan(WaitPlan.POLL_NS, WaitPlan.ANSWER_NS, WaitPlan.ANSWER_NS);
    private static final int WORKER_COUNT = 8;
    private static final int MAX_WORKER_TASKS = 16 * 1024;
    private static final long CLOSE_TIMEOUT_S = 10;
    private static final long SETTLE_TIMEOUT_NS = SECONDS.toNanos(2);

    private final Thread thread = new DefaultThreadFactory("perigee-gateway").newThread(this::run);
    private final ManualIoEventLoop sockets = new ManualIoEventLoop(thread, NioIoHandler.newFactory());
    private final ExecutorService workers = new ThreadPoolExecutor(WORKER_COUNT, WORKER_COUNT, 0, SECONDS,
        new ArrayBlockingQueue<>(MAX_WORKER_TASKS), new DefaultThreadFactory("perigee-gateway-worker", true));
    private final ArrayDeque<Runnable> endOfCycle = new ArrayDeque<>();
    private final ArrayDeque<Runnable> closeActions = new ArrayDeque<>();
    private final List<BooleanSupplier> settlements = new ArrayList<>();
    private final Waiter waiter = new Waiter(EXPECTING);
    private final Blocker selection = new Selection();
    private final NanoClock nanoClock;
    private final EpochClock epochClock;
    private final ErrorHandler errorHandler;
    private final Consumer<String> noticeHandler;
    private LoopDuty[] duties = {};
    /** Done by a wait in the selector, which also reads the sockets; -1 without one. */
    private int selectedWork = -1;
    private int workCount;
    private boolean isExpecting;
    private volatile boolean isClosed;

    public Loop(
        final NanoClock nanoClock,
        final EpochClock epochClock,
        final ErrorHandler errorHandler,
        final Consumer<String> noticeHandler)
    {
        this.nanoClock = nanoClock;
        this.epochClock = epochClock;
        this.errorHandler = errorHandler;
        this.noticeHandler = noticeHandler;
    }

    public void start()
    {
        thread.start();
    }

    public long nowNs()
    {
        return nanoClock.nanoTime();
    }

    public long epochMs()
    {
        return epochClock.time();
    }

    public EventLoop sockets()
    {
        return sockets;
    }

    /**
     * Threads for calls that block. They reject a task if too many wait.
     */
    public Executor workers()
    {
        return workers;
    }

    public void add(final LoopDuty duty)
    {
        duties = ArrayUtil.add(duties, duty);
    }

    /**
     * Takes effect in the next cycle.
     */
    public void remove(final LoopDuty duty)
    {
        duties = ArrayUtil.remove(duties, duty);
    }

    /**
     * A broker is about to answer, so the pause after this cycle must be short.
     */
    public void expectAnswer()
    {
        isExpecting = true;
    }

    public void every(final long periodMs, final Runnable task)
    {
        sockets.scheduleWithFixedDelay(() -> onTimer(task), periodMs, periodMs, MILLISECONDS);
    }

    public Future<?> after(final long delayMs, final Runnable task)
    {
        return sockets.schedule(() -> onTimer(task), delayMs, MILLISECONDS);
    }

    public void atEndOfCycle(final Runnable task)
    {
        endOfCycle.add(task);
    }

    @Override
    public void execute(final Runnable task)
    {
        sockets.execute(() -> attempt(task));
    }

    /**
     * The actions run in reverse order, after the workers have ended and the sockets are closed.
     */
    public void onClose(final Runnable action)
    {
        closeActions.push(action);
    }

    /**
     * The loop runs for up to 2 s after its close, until the brokers have answered all work that clients were not made
     * to wait for.
     *
     * @param trySettle may start requests, and returns true when none is left.
     */
    public void beforeClose(final BooleanSupplier trySettle)
    {
        settlements.add(trySettle);
    }

    public boolean isClosing()
    {
        return isClosed;
    }

    public void onError(final Throwable error)
    {
        errorHandler.onError(error);
    }

    /**
     * Report an event to the operator.
     */
    public void notice(final String text)
    {
        noticeHandler.accept(text);
    }

    @Override
    public void close()
    {
        isClosed = true;
        try
        {
            thread.join();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
        }
    }

    private void run()
    {
        final Runnable cycle = this::cycle;
        while (!isClosed)
        {
            attempt(cycle);
        }

        attempt(this::settle);
        stopWorkers();
        sockets.shutdownGracefully(0, CLOSE_TIMEOUT_S, SECONDS);
        while (!sockets.isTerminated())
        {
            sockets.runNow();
        }
        closeActions.forEach(this::attempt);
    }

    private void settle()
    {
        final long startNs = nowNs();
        boolean isSettled = false;
        while (!isSettled && nowNs() - startNs < SETTLE_TIMEOUT_NS)
        {
            cycle();
            isSettled = true;
            for (final BooleanSupplier settlement : List.copyOf(settlements))
            {
                isSettled &= settlement.getAsBoolean();
            }
        }
        if (!isSettled)
        {
            notice("stopping with requests that no broker has answered: one-way requests among them may be lost");
        }
    }

    private void cycle()
    {
        if (isExpecting && waiter.idleNs() < MAX_WAIT_NS)
        {
            waiter.idle(workCount);
        }
        else
        {
            waiter.idle(workCount, SELECTING, selection);
        }
        workCount = selectedWork >= 0 ? selectedWork : sockets.runNow();
        selectedWork = -1;
        final long nowNs = nowNs();
        isExpecting = false;
        for (final LoopDuty duty : duties)
        {
            try
            {
                workCount += duty.perform(nowNs);
            }
            catch (final RuntimeException ex)
            {
                onError(ex);
            }
        }
        while (!endOfCycle.isEmpty())
        {
            endOfCycle.remove().run();
        }
    }

    private void stopWorkers()
    {
        workers.shutdownNow();
        try
        {
            workers.awaitTermination(CLOSE_TIMEOUT_S, SECONDS);
        }
        catch (final InterruptedException ex)
        {
            onError(ex);
        }
    }

    /** While the loop closes, the workers would reject what a timer gives them. */
    private void onTimer(final Runnable task)
    {
        if (!isClosed)
        {
            attempt(task);
        }
    }

    private void attempt(final Runnable task)
    {
        try
        {
            task.run();
        }
        catch (final RuntimeException | Error ex)
        {
            onError(ex);
        }
    }

    private final class Selection implements Blocker
    {
        @Override
        public boolean await(final long timeoutNs)
        {
            selectedWork = sockets.run(timeoutNs);
            return selectedWork > 0;
        }

        @Override
        public void wakeUp()
        {
            sockets.wakeup();
        }
    }
}
