package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.ClientMonitor;
import io.perigee.client.internal.shared.SharedTable.Opener;
import io.perigee.platform.host.CompilerWatch;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Condition;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The time, identity, network, threads and waits of clients: those of this process, or those of a simulation. Methods
 * for one client take the clock of its context, which identifies its simulated process.
 */
public interface ClientRuntime
{
    /** The address of every simulated cluster. No name service resolves it. */
    String SIMULATED_NAME_SERVER = "simulation.invalid:9876";

    /** The runtime of the calling thread. */
    static ClientRuntime current()
    {
        return Thread.currentThread() instanceof ClientRuntime own ? own : SystemRuntime.INSTANCE;
    }

    /** Give a new client its clocks, random numbers and transport, and conclude its context. */
    void conclude(ClientContext context);

    long epochMs();

    /** For ids and choices that belong to no client. The calling thread only. */
    RandomGenerator random();

    /** The name of this host in client ids. */
    String hostName(String address);

    long processId();

    long callerThreadId();

    /** Differs between the clients of a process. */
    long nextInstanceId();

    /** The id of a new message. */
    String uniqueId(Supplier<String> ofHost);

    /** The object that the clients of a process with an equal key use. The first one opens it. */
    <T, E extends Exception> T share(Supplier<Object> key, Opener<T, E> opener) throws E;

    /** End one use of a shared object; returns true after the last one, when the caller must close it. */
    boolean unshare(Object shared);

    /** Whether an agent may poll links of a client beside its caller. An application's transport has one thread. */
    boolean mayPollFor(ClientContext context);

    /** Step an agent until it closes. */
    void startAgent(NanoClock clock, SharedRunner agent);

    /** Check a monitor regularly, also while the threads of the application block. The result ends the checks. */
    Runnable startMonitor(NanoClock clock, ClientMonitor monitor);

    /** Have one more worker run the callbacks or listeners of a client. */
    void startWorker(NanoClock clock, TaskThreads threads);

    /** Runs rare tasks that may block, one at a time. It has no thread without tasks, and needs no close. */
    Executor newExecutor(NanoClock clock, String threadName);

    /** Repeat an attempt before a wait, which is faster than to be woken. A runtime may make no attempt. */
    default void poll(final Waiter waiter, final long limitNs, final BooleanSupplier attempt)
    {
    }

    /** As {@link Condition#awaitNanos(long)}, for a condition of a reentrant lock. */
    long awaitNanos(Condition condition, long timeoutNs) throws InterruptedException;

    <T> T get(Future<T> future, long timeoutNs) throws InterruptedException, ExecutionException, TimeoutException;

    /** Returns the future once the caller may block on it: when it is done, or other threads will complete it. */
    <F extends Future<?>> F awaitable(F future);

    /** Called before a warm-up. Returns null if that gains nothing, so that one round of it is enough. */
    default CompilerWatch prepareCompilers()
    {
        return null;
    }

    /** A client has set a timer, which virtual time must not skip. */
    default void onTimer(final NanoClock clock, final long delayNs)
    {
    }

    /** Register the release of a resource that an operating system frees when it kills a process. */
    default void onKill(final NanoClock clock, final Runnable release)
    {
    }

    default void onClose(final NanoClock clock)
    {
    }

    /** A listener or hook has thrown. */
    default void onListenerFailure(final Throwable failure)
    {
    }
}
