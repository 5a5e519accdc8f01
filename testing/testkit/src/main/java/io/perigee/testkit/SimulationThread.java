package io.perigee.testkit;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.testing.SimulatorThread;
import org.agrona.IoUtil;
import org.junit.jupiter.api.function.Executable;

import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

/** The one thread of a simulation. It runs the code of the test, and is the world of the clients that this starts. */
final class SimulationThread extends SimulatorThread
{
    private final Semaphore submitted = new Semaphore(0);
    private final RandomGenerator random;
    private VirtualTime time;
    private Topology topology;
    private SimulatedCluster cluster;
    /** Null to end the thread. */
    private Executable code;
    private CountDownLatch end;
    private Throwable outcome;
    private volatile Path directory;
    private volatile boolean isInCall;

    SimulationThread(final long seed)
    {
        super("perigee-simulation-" + seed);
        setDaemon(true);
        time = new VirtualTime(seed, this);
        random = time.simulation.random("clients");
    }

    @Override
    public void run()
    {
        submitted.acquireUninterruptibly();
        while (null != code)
        {
            Thread.interrupted();
            isInCall = true;
            Throwable thrown = null;
            try
            {
                code.execute();
            }
            catch (final Throwable failure)
            {
                thrown = failure;
            }
            isInCall = false;
            outcome = time.takeFailure(thrown);
            end.countDown();
            submitted.acquireUninterruptibly();
        }

        // With assertions enabled, the Disruptor keeps every thread that has published to a ring.
        time = null;
        topology = null;
        cluster = null;
        outcome = null;
    }

    @Override
    public void connect(final ClientContext context)
    {
        topology.connect(context);
    }

    @Override
    public long park(final long timeoutNs)
    {
        final long startNs = time.nowNs();
        time.step(time.after(timeoutNs), true);
        return timeoutNs - (time.nowNs() - startNs);
    }

    @Override
    public void await(final BooleanSupplier isDone)
    {
        time.await(isDone, VirtualTime.DEFAULT_LIMIT, "A call of a client did not return",
            "do not use a client that is paused or killed");
    }

    @Override
    public RandomGenerator random()
    {
        return random;
    }

    @Override
    public long epochMs()
    {
        return time.epochMs();
    }

    @Override
    public void fail(final Throwable failure)
    {
        time.fail(failure);
    }

    void startCluster(final Setup setup)
    {
        topology = new Topology(time, setup, this::directory);
        cluster = new SimulatedCluster(time, topology);
        topology.start();
        setup.complete(cluster.nameServer());
    }

    void closeClients(final boolean areLeaksExcused)
    {
        topology.closeClients(areLeaksExcused);
    }

    SimulatedCluster cluster()
    {
        return cluster;
    }

    /** Run code, after the last one has ended. Its {@link #outcome()} is there when the result is 0. */
    CountDownLatch submit(final Executable next)
    {
        code = next;
        end = new CountDownLatch(1);
        submitted.release();
        return end;
    }

    /** The first failure of the last code or of the simulation; null for none. */
    Throwable outcome()
    {
        return outcome;
    }

    boolean isInCall()
    {
        return isInCall;
    }

    long progress()
    {
        return time.progress();
    }

    String history()
    {
        return time.history();
    }

    /** End the thread once its code returns, and leave nothing behind. */
    void end(final boolean isIdle)
    {
        topology.stopObserving();
        if (null != directory)
        {
            IoUtil.delete(directory.toFile(), true);
        }
        code = null;
        submitted.release();
        while (isIdle && isAlive())
        {
            Thread.yield();
        }
    }

    private Path directory()
    {
        directory = null == directory ? EmbeddedBroker.newDirectory() : directory;
        return directory;
    }
}
