package io.perigee.client.internal.thread;

import io.perigee.client.ClientContext;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.ToIntFunction;

/**
 * Runs the agent of a producer or consumer on the {@link IoThreads} of the process. Its cycles never overlap, but may
 * be in different threads. An idle agent has a cycle every {@link #REST_NS}, when frames arrive for it, and after
 * {@link #wake()}.
 */
public final class SharedAgent implements Agent
{
    public static final int NOT_STEPPED = -1;

    /** Longest time between two cycles, unless the process is quiet. */
    static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    /** Time after work in which the agent has every cycle of its thread: replies of NameServers wake no agent. */
    private static final long ALERT_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long MAX_QUIET_REST_NS = TimeUnit.MILLISECONDS.toNanos(400);
    private static final int RESTS_PER_SESSION_TIMEOUT = 12;
    private static final long LOAD_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final ReentrantLock cycle = new ReentrantLock();
    private final PollingTurn pollingTurn = new PollingTurn(this);
    private final Agent agent;
    private final BooleanSupplier isExpecting;
    private final SharedTransport.Lease transport;
    private final long quietRestNs;
    private final NanoClock clock;
    private volatile IoThreads threads;
    private volatile PacedIdleStrategy idleStrategy;
    private volatile boolean isWoken = true;
    private volatile boolean isClosing;
    private volatile boolean hasOwnThread;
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
    public SharedAgent(final Agent agent, final ClientContext context, final BooleanSupplier isExpecting)
    {
        this.agent = agent;
        this.isExpecting = isExpecting;
        this.transport = context.transport() instanceof SharedTransport.Lease lease ? lease : null;
        this.clock = context.nanoClock();
        this.quietRestNs = Math.max(REST_NS, Math.min(
            MAX_QUIET_REST_NS, context.get(ClientContext.SESSION_TIMEOUT) / RESTS_PER_SESSION_TIMEOUT));
    }

    /** Start the cycles, unless the agent runs or is closed. Each call ends a quiet time of the process. */
    public synchronized void start()
    {
        if (!isStarted && !isClosing)
        {
            ClientRuntime.current().startAgent(clock, this);
            isStarted = true;
        }
        if (null != threads)
        {
            IoThreads.stir();
        }
    }

    void joinIoThreads()
    {
        if (null != transport)
        {
            transport.onFrames(this::wake);
        }
        threads = IoThreads.add(this);
    }

    /** Whether the agent was woken or expects an answer. */
    public boolean wantsCycle()
    {
        return isWoken || isExpecting();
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
            return isClosing ? NOT_STEPPED : CompileBoundary.call(step, argument);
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

    /** Give the agent a cycle soon. Called by any thread. */
    public void wake()
    {
        if (!isWoken)
        {
            isWoken = true;
        }
        final PacedIdleStrategy current = idleStrategy;
        if (null != current && !pollingTurn.isTaken())
        {
            current.wake();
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

    @Override
    public int doWork()
    {
        return doWork(System.nanoTime());
    }

    @Override
    public String roleName()
    {
        return agent.roleName();
    }

    /** Whether the thread of the idle agents must give this one a cycle now. */
    boolean isDue(final long nowNs)
    {
        return !hasOwnThread && (isWoken || nowNs - dueNs >= 0);
    }

    /** Whether all its work comes with a ring of the doorbell, with {@link #wake()}, or at the end of a rest. */
    boolean maySleep()
    {
        return !isWoken && !hasOwnThread && !pollingTurn.isTaken() && null != transport && !transport.isBehind();
    }

    /** One cycle, unless another thread has one. */
    int doWork(final long nowNs)
    {
        if (isWoken)
        {
            isWoken = false;
        }
        final int workCount = pollingTurn.isServed(nowNs) ? 0 : tryCycle();
        if (NOT_STEPPED == workCount && !isClosing)
        {
            isWoken = true;
        }
        onCycle(workCount, nowNs);
        Thread.interrupted(); // the application's code in a cycle must not interrupt the other agents
        return Math.max(0, workCount);
    }

    int tryCycle()
    {
        return tryStep(SharedAgent::cycle, this);
    }

    /** Cycles with work in the current or the last second, whichever had more. */
    int load()
    {
        return Math.max(load, lastLoad);
    }

    boolean isPolledInTurn()
    {
        return pollingTurn.isTaken();
    }

    boolean isExpecting()
    {
        return !pollingTurn.isTaken() && isExpecting.getAsBoolean();
    }

    boolean isClosing()
    {
        return isClosing;
    }

    /** The agent runs in the thread that idles with this strategy from now on. */
    void moveTo(final PacedIdleStrategy newIdleStrategy, final boolean isOwnThread)
    {
        idleStrategy = newIdleStrategy;
        hasOwnThread = isOwnThread;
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

    private void onCycle(final int workCount, final long nowNs)
    {
        if (nowNs - loadStartNs >= LOAD_INTERVAL_NS)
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
            nowNs - alertEndNs < 0 || null == transport || transport.needsPolling() || isExpecting();
        // All agents rest until the same time, so that their keep-alives wake the media drivers together.
        final long restNs = IoThreads.isQuiet() ? quietRestNs : REST_NS;
        dueNs = isAlert ? nowNs : nowNs + restNs - Math.floorMod(nowNs, restNs);
    }

    private void end(final Runnable release)
    {
        cycle.lock();
        try
        {
            runLogged(agent::onClose);
            runLogged(release);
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

    private void runLogged(final Runnable task)
    {
        try
        {
            task.run();
        }
        catch (final RuntimeException ex)
        {
            onFailure(ex);
        }
    }

    private void onFailure(final Throwable failure)
    {
        LOGGER.log(System.Logger.Level.WARNING, "I/O of " + agent.roleName(), failure);
    }
}
