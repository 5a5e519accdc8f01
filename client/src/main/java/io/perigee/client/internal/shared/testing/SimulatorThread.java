package io.perigee.client.internal.shared.testing;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.ClientMonitor;
import io.perigee.client.internal.shared.SharedTable.Opener;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.thread.SharedRunner;
import io.perigee.client.internal.shared.thread.TaskThreads;
import org.agrona.concurrent.NanoClock;

import java.util.HexFormat;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The one thread of a simulation, and the runtime of the clients that start in it. Their waits run the simulation.
 */
public abstract class SimulatorThread extends Thread implements ClientRuntime
{
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    protected SimulatorThread(final String name)
    {
        super(name);
    }

    @Override
    public void conclude(final ClientContext context)
    {
        if (null == context.transport() && !context.isConcluded())
        {
            connect(context);
        }
        context.conclude();
    }

    @Override
    public String hostName(final String address)
    {
        return "simulation";
    }

    @Override
    public long processId()
    {
        return 1;
    }

    @Override
    public long callerThreadId()
    {
        return 0;
    }

    @Override
    public long nextInstanceId()
    {
        return random().nextLong(1L << 48);
    }

    @Override
    public String uniqueId(final Supplier<String> ofHost)
    {
        return HEX.toHexDigits(random().nextLong()) + HEX.toHexDigits(random().nextLong());
    }

    @Override
    public <T, E extends Exception> T share(final Supplier<Object> key, final Opener<T, E> opener) throws E
    {
        return opener.open(); // each client is a process, which can be killed alone
    }

    @Override
    public boolean unshare(final Object shared)
    {
        return true;
    }

    @Override
    public boolean mayPollFor(final ClientContext context)
    {
        return context.nanoClock() instanceof SimulatedProcess;
    }

    @Override
    public void startAgent(final NanoClock clock, final SharedRunner agent)
    {
        ((SimulatedProcess)clock).add(() -> agent.doWork(0, false), agent::wantsCycle);
    }

    @Override
    public Runnable startMonitor(final NanoClock clock, final ClientMonitor monitor)
    {
        if (clock instanceof SimulatedProcess process)
        {
            checkLater(process, monitor);
        }
        return () -> {};
    }

    @Override
    public void startWorker(final NanoClock clock, final TaskThreads threads)
    {
        final SimulatedProcess process = (SimulatedProcess)clock;
        process.execute(() -> threads.workOnce(process.overlapsTasks()));
    }

    @Override
    public Executor newExecutor(final NanoClock clock, final String threadName)
    {
        return new TaskThreads(1, (number) -> threadName, clock);
    }

    @Override
    public long awaitNanos(final Condition condition, final long timeoutNs) throws InterruptedException
    {
        return parkInterruptibly(timeoutNs);
    }

    @Override
    public <T> T get(final Future<T> future, final long timeoutNs)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        long leftNs = timeoutNs;
        while (!future.isDone() && leftNs > 0)
        {
            leftNs = parkInterruptibly(leftNs);
        }
        return future.get(0, TimeUnit.NANOSECONDS);
    }

    @Override
    public <F extends Future<?>> F awaitable(final F future)
    {
        await(future::isDone);
        return future;
    }

    @Override
    public void onTimer(final NanoClock clock, final long delayNs)
    {
        ((SimulatedProcess)clock).onTimer(delayNs);
    }

    @Override
    public void onKill(final NanoClock clock, final Runnable release)
    {
        ((SimulatedProcess)clock).onKill(release);
    }

    @Override
    public void onClose(final NanoClock clock)
    {
        if (clock instanceof SimulatedProcess process)
        {
            process.onClose();
        }
    }

    @Override
    public void onListenerFailure(final Throwable failure)
    {
        if (failure instanceof AssertionError)
        {
            fail(failure);
        }
    }

    /** Give a new client its network, its random numbers, and a {@link SimulatedProcess} as its clock. */
    public abstract void connect(ClientContext context);

    /** End the test, whatever the application catches. */
    public abstract void fail(Throwable failure);

    /** Run the simulation for a moment, at most for a timeout, and return the rest of that. */
    protected abstract long park(long timeoutNs);

    /** Run the simulation until a condition holds, or throw. */
    protected abstract void await(BooleanSupplier isDone);

    private static void checkLater(final SimulatedProcess process, final ClientMonitor monitor)
    {
        process.schedule(ClientMonitor.CHECK_INTERVAL_NS, () ->
        {
            if (!monitor.isClosed())
            {
                monitor.check();
                checkLater(process, monitor);
            }
        });
    }

    private long parkInterruptibly(final long timeoutNs) throws InterruptedException
    {
        if (Thread.interrupted())
        {
            throw new InterruptedException();
        }

        return park(timeoutNs);
    }
}
