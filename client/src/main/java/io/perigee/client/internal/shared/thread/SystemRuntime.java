package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.ClientMonitor;
import io.perigee.client.internal.shared.SharedTable;
import io.perigee.client.internal.shared.SharedTable.Opener;
import io.perigee.platform.host.CompilerWatch;
import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** The runtime of this process, with the state that its clients share. */
final class SystemRuntime implements ClientRuntime
{
    static final SystemRuntime INSTANCE = new SystemRuntime();

    private static final int MAX_IO_THREADS = 8;

    /** By their settings, which system properties may change. */
    final SharedTable<SharedTransport> transports = new SharedTable<>();
    final Workers workers = new Workers();
    /** Sleeping {@link Workers} that have the long keep-alive. */
    final AtomicInteger keptThreadCount = new AtomicInteger();

    private final SharedTable<Object> instances = new SharedTable<>();
    private final MonitorThread monitorThread = new MonitorThread();
    private final IoThreads ioThreads =
        new IoThreads(Math.max(1, Math.min(MAX_IO_THREADS, CpuBudget.ofProcess().cores() / 2)));

    @Override
    public void conclude(final ClientContext context)
    {
        if (context.nameServers().contains(SIMULATED_NAME_SERVER))
        {
            throw new IllegalArgumentException("The thread '" + Thread.currentThread().getName() + "' starts a " +
                "client of a simulated cluster: start it in the thread of the test (WRONG_THREAD)");
        }
        context.aeronLauncher(SharedTransport::launch).conclude();
    }

    @Override
    public CompilerWatch prepareCompilers()
    {
        CompilerDirectives.addOnce();
        return new CompilerWatch();
    }

    @Override
    public long epochMs()
    {
        return System.currentTimeMillis();
    }

    @Override
    public RandomGenerator random()
    {
        return ThreadLocalRandom.current();
    }

    @Override
    public String hostName(final String address)
    {
        return address;
    }

    @Override
    public long processId()
    {
        return ProcessHandle.current().pid();
    }

    @Override
    @SuppressWarnings("deprecation")
    public long callerThreadId()
    {
        return Thread.currentThread().getId();
    }

    @Override
    public long nextInstanceId()
    {
        return System.nanoTime();
    }

    @Override
    public String uniqueId(final Supplier<String> ofHost)
    {
        return ofHost.get();
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T, E extends Exception> T share(final Supplier<Object> key, final Opener<T, E> opener) throws E
    {
        return (T)instances.acquire(key.get(), opener);
    }

    @Override
    public boolean unshare(final Object shared)
    {
        return instances.release(shared);
    }

    @Override
    public boolean mayPollFor(final ClientContext context)
    {
        return context.transport() instanceof SharedTransport.Lease;
    }

    @Override
    public void startAgent(final NanoClock clock, final SharedRunner agent)
    {
        ioThreads.add(agent);
    }

    @Override
    public Runnable startMonitor(final NanoClock clock, final ClientMonitor monitor)
    {
        monitorThread.add(monitor);
        // A client with another clock is stepped by its owner, and must not depend on the timing of a thread.
        monitor.taskSignal(SystemNanoClock.INSTANCE == clock ? monitorThread::wake : null);
        return () -> monitorThread.remove(monitor);
    }

    @Override
    public void startWorker(final NanoClock clock, final TaskThreads threads)
    {
        threads.workers().request(threads);
    }

    @Override
    public Executor newExecutor(final NanoClock clock, final String threadName)
    {
        return new ThreadPoolExecutor(0, 1, WaitPlan.REST_NS, TimeUnit.NANOSECONDS, new LinkedBlockingQueue<>(),
            ClientThreads.ofApplication(threadName));
    }

    @Override
    public void poll(final Waiter waiter, final long limitNs, final BooleanSupplier attempt)
    {
        waiter.reset();
        boolean isDone = false;
        while (!isDone && waiter.mayPoll() && waiter.idleNs() < limitNs)
        {
            waiter.idle();
            isDone = attempt.getAsBoolean();
        }
    }

    @Override
    public long awaitNanos(final Condition condition, final long timeoutNs) throws InterruptedException
    {
        return condition.awaitNanos(timeoutNs);
    }

    @Override
    public <T> T get(final Future<T> future, final long timeoutNs)
        throws InterruptedException, ExecutionException, TimeoutException
    {
        return future.get(timeoutNs, TimeUnit.NANOSECONDS);
    }

    @Override
    public <F extends Future<?>> F awaitable(final F future)
    {
        return future;
    }
}
