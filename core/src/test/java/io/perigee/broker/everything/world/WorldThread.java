package io.perigee.broker.everything.world;

import io.perigee.broker.everything.check.Verdict;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.testing.ClientObserver;
import io.perigee.client.internal.shared.testing.SimulatorThread;
import io.perigee.sim.SimulatedClock;
import org.agrona.IoUtil;
import org.agrona.LangUtil;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.random.RandomGenerator;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** The thread of a run. Clients of the classic API that start in it belong to its world. */
public class WorldThread extends SimulatorThread implements ClientObserver
{
    private static final long PARK_NS = MILLISECONDS.toNanos(1);
    private static final Logger CLIENT_LOG = Logger.getLogger("io.perigee.client");

    static
    {
        CLIENT_LOG.setFilter((record) -> !(currentThread() instanceof WorldThread thread) || thread.onLog(record));
    }

    World world;

    private Runnable script;
    private Throwable failure;
    private Path directory;

    WorldThread(final World world, final Runnable script)
    {
        super("simulation-" + world.simulation.seed());
        this.world = world;
        this.script = script;
    }

    /** Run a script to its end, and throw its first failure. */
    public static void run(final World world, final Runnable script)
    {
        final WorldThread thread = new WorldThread(world, script);
        // Other simulations in this JVM switch the log off, but its lines are reports here.
        final Level level = CLIENT_LOG.getLevel();
        CLIENT_LOG.setLevel(Level.INFO);
        ClientObserver.ALL.add(thread);
        thread.start();
        try
        {
            thread.join();
        }
        catch (final InterruptedException ex)
        {
            throw new IllegalStateException(ex);
        }
        finally
        {
            ClientObserver.ALL.remove(thread);
            CLIENT_LOG.setLevel(level);
        }
        if (null != thread.failure)
        {
            LangUtil.rethrowUnchecked(thread.failure);
        }
    }

    @Override
    public void run()
    {
        try
        {
            script.run();
        }
        catch (final RuntimeException | Error ex)
        {
            world.fail(ex);
        }
        failure = world.failure();
        world.isEnded = true;
        world.applications.forEach(Application::kill);
        world.threads.forEach(ProgramThread::end);
        world.applications.forEach(Application::exit);
        if (null != directory)
        {
            IoUtil.delete(directory.toFile(), true);
        }
        // With assertions enabled, the Disruptor keeps every thread that has published to a ring.
        world = null;
        script = null;
    }

    @Override
    public void connect(final ClientContext context)
    {
        world.starting.configure(context);
    }

    @Override
    public RandomGenerator random()
    {
        return world.random;
    }

    @Override
    public long epochMs()
    {
        return SimulatedClock.EPOCH_START_MS + world.nowMs();
    }

    @Override
    public void fail(final Throwable cause)
    {
        world.fail(cause);
    }

    @Override
    public void onStarted(final Object client, final ClientContext context, final BooleanSupplier isOpen)
    {
    }

    @Override
    public Path directory(final ClientContext context)
    {
        if (this != currentThread())
        {
            return null;
        }
        try
        {
            directory = null == directory ? Files.createTempDirectory("perigee-offsets") : directory;
            return directory;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    @Override
    protected long park(final long timeoutNs)
    {
        if (world.isEnded)
        {
            return 0;
        }
        final long startNs = world.simulation.nowNs();
        world.block(Math.max(0, Math.min(PARK_NS, timeoutNs)));
        return timeoutNs - (world.simulation.nowNs() - startNs);
    }

    @Override
    protected void await(final BooleanSupplier isDone)
    {
        long leftNs = SECONDS.toNanos(30);
        while (!isDone.getAsBoolean())
        {
            world.checker.require(leftNs > 0, Verdict.STUCK, () -> "a call of a client does not return");
            leftNs = park(leftNs);
        }
    }

    /** Clients log the bugs of their agents and go on. Returns whether the record is printed. */
    private boolean onLog(final LogRecord record)
    {
        final Throwable thrown = record.getThrown();
        world.note(() -> "log: " + record.getMessage() + (null == thrown ? "" : " " + thrown));
        if (null != world.running && record.getLevel().intValue() >= Level.WARNING.intValue())
        {
            world.running.hasWarned = true;
            world.running.reports.add(record.getMessage() + (null == thrown ? "" : " " + thrown));
        }
        if (thrown instanceof Error || thrown instanceof RuntimeException &&
            !(thrown instanceof PerigeeException || thrown instanceof ProgramFailure))
        {
            world.fail(thrown);
        }
        return false;
    }
}
