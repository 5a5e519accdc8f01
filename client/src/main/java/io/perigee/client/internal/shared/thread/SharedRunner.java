package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * Runs the agent of a producer or consumer on the {@link IoThreads} of the process. Its cycles never overlap, but may
 * be in different threads. An idle agent has a cycle every {@link #REST_NS}, when frames arrive for it, and after
 * {@link #wake()}.
 */
public final class SharedRunner
{
    public static final int NOT_STEPPED = -1;

    /** Longest time between two cycles, unless the process is quiet. */
    static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    /** Time after work in which the agent has every cycle of its thread: replies of NameServers wake no agent. */
    private static final long ALERT_NS = WaitPlan.MAX_WAIT_NS;
    private static final long MAX_QUIET_REST_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int RESTS_PER_SESSION_TIMEOUT = 12;
    /** Cycles with work in a second that are more than the upkeep of sessions. */
    private static final int ACTIVE_LOAD = 20;

    /** Since the start of the last cycle. After a signal, further calls of {@link #wake()} cost only a read. */
    private enum Wake
    {
        NONE, REQUESTED, SIGNALLED
    }

    private final ReentrantLock cycle = new ReentrantLock();
    private final PollingTurn pollingTurn = new PollingTurn(this);
    /** Whether a caller polls for its answer; one at a time, so that many do not take all cores. */
    private final AtomicBoolean isPolled = new AtomicBoolean();
    private final Waiter poller = new Waiter(WaitPlan.YIELD);
    private final Agent agent;
    private final BooleanSupplier isExpecting;
    private final SharedTransport.Lease transport;
    private final long quietRestNs;
    private final NanoClock clock;
    private volatile IoThreads threads;
    private volatile Waiter waiter;
    private volatile Wake wake = Wake.REQUESTED;
    private volatile boolean isClosing;
    private boolean isSpread;
    private boolean isStarted;
    private Thread closer;
    private long dueNs = System.nanoTime();
    private long alertEndNs = dueNs;
    private long loadStartNs = dueNs;
    private int load;
    private int lastLoad;

    /**
     * The agent does not run yet.
     *
     * @param context     of the client whose links the agent polls.
     * @param isExpecting whether the agent expects an answer soon, and needs frequent cycles. Called by any thread.
     */
    public SharedRunner(final Agent agent, final ClientContext context, final BooleanSupplier isExpecting)
    {
        this.agent = agent;
        this.isExpecting = isExpecting;
        this.transport = context.transport() instanceof SharedTransport.Lease lease ? lease : null;
        this.clock = context.nanoClock();
        this.quietRestNs = Math.max(REST_NS, Math.min(
            MAX_QUIET_REST_NS, context.get(ClientContext.SESSION_TIMEOUT) / RESTS_PER_SESSION_TIMEOUT));
    }

    /** Start the cycles, unless the agent runs or is closed. */
    public synchronized void start()
    {
        if (!isStarted && !isClosing)
        {
            ClientRuntime.current().startAgent(clock, this);
            isStarted = true;
        }
    }

    /** Allow any I/O thread. Agents that publish need the first one, because only the doorbell reports their frames. */
    public SharedRunner spread()
    {
        isSpread = true;
        return this;
    }

    boolean isSpread()
    {
        return isSpread;
    }

    void onAdded(final IoThreads ioThreads, final Waiter ofLoop)
    {
        if (null != transport)
        {
            transport.onFrames(this::wake);
        }
        threads = ioThreads;
        waiter = ofLoop;
    }

    /** Whether the agent was woken or expects an answer. */
    public boolean wantsCycle()
    {
        return Wake.NONE != wake || isExpecting();
    }

    /**
     * Run a step of the agent in the calling thread. This is the only guard of the agent's state, for I/O threads,
     * polling threads and senders. A failure is logged.
     *
     * @return the work count of the step, or {@link #NOT_STEPPED} during another step and after the end.
     */
    public <T> int tryStep(final ToIntFunction<T> step, final T argument)
    {
        if (cycle.isLocked() || !cycle.tryLock())
        {
            return NOT_STEPPED;
        }
        try
        {
            return isClosing ? NOT_STEPPED : step.applyAsInt(argument);
        }
        catch (final RuntimeException failure)
        {
            onFailure(failure);
            return 0;
        }
        finally
        {
            cycle.unlock();
        }
    }

    /**
     * Run steps in the calling thread for a moment, until its answer has come, unless another caller does so. The
     * caller may then block: that other caller or an I/O thread reads all answers that are still due.
     * <p>
     * While a caller polls, the I/O thread neither polls for answers nor sleeps on the doorbell, which would ring for
     * each of them.
     */
    public <T> void pollBriefly(final ToIntFunction<T> step, final T argument, final BooleanSupplier isAnswered)
    {
        if (isPolled.compareAndSet(false, true))
        {
            try
            {
                ClientRuntime.current().poll(poller, WaitPlan.MIN_TICK_NS, () ->
                {
                    tryStep(step, argument);
                    return isAnswered.getAsBoolean();
                });
            }
            finally
            {
                isPolled.set(false);
            }
        }

        if (!isAnswered.getAsBoolean())
        {
            pollingTurn.leave();
        }
        if (isExpecting())
        {
            wake();
        }
    }

    /** Give the agent a cycle soon. Any thread; a call within a cycle allows a short sleep first. */
    public void wake()
    {
        final Wake last = wake;
        if (Wake.SIGNALLED != last && null != waiter && !pollingTurn.isTaken() && !isInCycle())
        {
            wake = Wake.SIGNALLED;
            waiter.wake();
        }
        else if (Wake.NONE == last)
        {
            wake = Wake.REQUESTED;
        }
    }

    /** Lets a thread of callbacks or listeners run the cycles. */
    public PollingTurn pollingTurn()
    {
        return pollingTurn;
    }

    /** Whether the caller is in a cycle of the agent, or closes it, so that it must not wait for the agent. */
    public boolean isInCycle()
    {
        return cycle.isHeldByCurrentThread();
    }

    /**
     * End the cycles, and close the agent in a thread that no interrupt reaches. Waits for that and keeps the interrupt
     * flag; within a cycle of the agent it returns at once, and the agent closes after the cycle. An agent that was
     * never started closes in the caller's thread. Idempotent.
     *
     * @param release runs once, after {@link Agent#onClose()}, even if that fails: closes what the agent has used.
     */
    public void close(final Runnable release)
    {
        final boolean isFirst;
        final Thread thread;
        synchronized (this)
        {
            isFirst = !isClosing;
            isClosing = true;
            if (isFirst && null != threads)
            {
                closer = tryStartCloser(release);
            }
            thread = closer;
        }
        if (null == thread && isFirst)
        {
            end(release);
        }
        else if (null != thread && !isInCycle())
        {
            ClientThreads.join(thread);
        }
    }

    String roleName()
    {
        return agent.roleName();
    }

    boolean isDue(final long nowNs)
    {
        return Wake.NONE != wake || nowNs - dueNs >= 0 || pollingTurn.isTaken();
    }

    /** Whether all its work comes with a ring of the doorbell, with {@link #wake()}, or at the end of a rest. */
    boolean maySleep()
    {
        return Wake.NONE == wake && !isServedByCaller() && null != transport && !transport.needsPolling(true);
    }

    /** One cycle, unless another thread has one. */
    public int doWork(final long nowNs, final boolean isQuiet)
    {
        if (Wake.NONE != wake)
        {
            wake = Wake.NONE;
        }
        final int workCount = pollingTurn.isServed(nowNs) ? 0 : tryCycle();
        if (NOT_STEPPED == workCount && !isClosing)
        {
            wake = Wake.REQUESTED;
        }
        onCycle(workCount, nowNs, isQuiet ? quietRestNs : REST_NS);
        Thread.interrupted(); // the application's code in a cycle must not interrupt the other agents
        return Math.max(0, workCount);
    }

    int tryCycle()
    {
        return tryStep(SharedRunner::cycle, this);
    }

    /** Whether work comes often enough to poll for more. */
    boolean isActive()
    {
        return Math.max(load, lastLoad) >= ACTIVE_LOAD;
    }

    boolean isExpecting()
    {
        return !isServedByCaller() && isExpecting.getAsBoolean();
    }

    private boolean isServedByCaller()
    {
        return pollingTurn.isTaken() || isPolled.get();
    }

    /** Returns null if the system has no more threads, and the caller has to close the agent. */
    private Thread tryStartCloser(final Runnable release)
    {
        try
        {
            return ClientThreads.start(agent.roleName() + "-close", () -> end(release));
        }
        catch (final OutOfMemoryError ex)
        {
            if (isInCycle())
            {
                isClosing = false;
                throw ex;
            }
            return null;
        }
    }

    private int cycle()
    {
        try
        {
            return agent.doWork();
        }
        catch (final Throwable ex)
        {
            onFailure(ex);
            return 0;
        }
    }

    private void onCycle(final int workCount, final long nowNs, final long restNs)
    {
        if (nowNs - loadStartNs >= WaitPlan.QUIET_NS)
        {
            loadStartNs = nowNs;
            lastLoad = load;
            load = 0;
        }
        if (workCount > 0)
        {
            load++;
            alertEndNs = nowNs + ALERT_NS;
        }
        final boolean isAlert =
            nowNs - alertEndNs < 0 || null == transport || transport.needsPolling(false) || isExpecting();
        // All agents rest until the same time, so that their keep-alives wake the media drivers together.
        dueNs = isAlert ? nowNs : nowNs + restNs - Math.floorMod(nowNs, restNs);
    }

    private void end(final Runnable release)
    {
        cycle.lock();
        try
        {
            CloseHelper.closeAll(this::onFailure, agent::onClose, release::run);
        }
        finally
        {
            cycle.unlock();
            if (null != threads)
            {
                threads.remove(this);
            }
        }
    }

    private void onFailure(final Throwable failure)
    {
        LOGGER.log(System.Logger.Level.WARNING, "I/O of " + agent.roleName(), failure);
    }
}
