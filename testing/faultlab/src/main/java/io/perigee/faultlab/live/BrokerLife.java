package io.perigee.faultlab.live;

import io.perigee.broker.history.History;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.load.LoadClient;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.faultlab.process.CrashPoint;
import io.perigee.faultlab.process.CrashTrap;
import io.perigee.process.Deadline;
import io.perigee.process.Shutdown;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * A data directory, the brokers that serve it one after the other, and the clients that stay connected to all of them.
 */
final class BrokerLife implements AutoCloseable
{
    /** Timeout of a start, on a busy machine and with a debugger. */
    static final Duration START_TIMEOUT = Duration.ofSeconds(40);
    /** Timeout of clients that reconnect, wait for answers or read everything. */
    static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_BODY_LENGTH = 60 * 1024;
    private static final int RATE_PER_SECOND = 4_000;
    private static final int BURST = 32;
    private static final long IDLE_NS = 20_000;
    private static final long STATE_CHECK_NS = 10_000_000;

    private final BrokerSettings settings;
    private final Path workDirectory;
    private final LoadClient load;
    private BrokerProcess broker;
    private CrashTrap trap;

    /**
     * Create the clients; no broker runs yet.
     *
     * @param settings      of the brokers.
     * @param workDirectory for their output.
     * @param channels      to the broker: one consumer for each, and producers take turns.
     * @param retainedBytes as in {@link LoadSetup}.
     * @param counts        of the run.
     */
    BrokerLife(
        final BrokerSettings settings,
        final Path workDirectory,
        final List<ChannelPreference> channels,
        final long retainedBytes,
        final Counts counts)
    {
        this.settings = settings;
        this.workDirectory = workDirectory;
        load = new LoadClient(
            channels.stream().map(settings::connect).toList(),
            new LoadSetup(new History(true, LoadSetup.QUEUE_COUNT), counts, retainedBytes, MAX_BODY_LENGTH),
            new SplittableRandom(1));
    }

    /**
     * Start the next broker; it is not ready yet.
     *
     * @param isTrapped whether it can be stopped at a {@link CrashPoint}; it waits until the trap is released.
     */
    void start(final boolean isTrapped)
    {
        end();
        if (isTrapped)
        {
            trap = new CrashTrap();
            broker = new BrokerProcess(settings, workDirectory, List.of(trap.jvmOption()));
            trap.accept();
        }
        else
        {
            broker = new BrokerProcess(settings, workDirectory, List.of());
        }
    }

    /** Wait until the broker is ready, while the clients go on. */
    void awaitReady(final boolean isSending)
    {
        drive(isSending, START_TIMEOUT, nowAndThen(() -> broker.isReady() || !broker.isAlive()));
        broker.awaitReady(Duration.ofMillis(1));
    }

    /**
     * Step the clients until a condition holds.
     *
     * @param isSending whether producers send.
     * @param timeout   after which to stop.
     * @param isDone    checked between two steps.
     * @return false if the time has passed before.
     */
    boolean drive(final boolean isSending, final Duration timeout, final BooleanSupplier isDone)
    {
        final Deadline deadline = Deadline.after(timeout);
        final long startNs = System.nanoTime();
        long scheduled = 0;
        while (!isDone.getAsBoolean())
        {
            Shutdown.check();
            if (deadline.isOver() || Thread.currentThread().isInterrupted())
            {
                return isDone.getAsBoolean();
            }
            int workCount = load.poll();
            final long due =
                isSending ? (System.nanoTime() - startNs) * RATE_PER_SECOND / TimeUnit.SECONDS.toNanos(1) : 0;
            for (int i = 0; i < BURST && scheduled < due; i++, scheduled++)
            {
                workCount += load.send() ? 1 : 0;
            }
            if (0 == workCount)
            {
                LockSupport.parkNanos(IDLE_NS);
            }
        }

        return true;
    }

    /** Stop sending, read everything, and fail if something is missing. */
    void check()
    {
        load.check((isDone) -> drive(false, SETTLE_TIMEOUT, isDone));
        broker.checkAlive();
    }

    /** The broker that was started last. */
    BrokerProcess broker()
    {
        return broker;
    }

    BrokerSettings settings()
    {
        return settings;
    }

    /** The trap of the broker that was started last; null if it has none. */
    CrashTrap trap()
    {
        return trap;
    }

    LoadClient load()
    {
        return load;
    }

    /** Evaluate a condition that takes time only every ten milliseconds. */
    static BooleanSupplier nowAndThen(final BooleanSupplier condition)
    {
        final long[] nextNs = {System.nanoTime()};
        return () ->
        {
            if (System.nanoTime() - nextNs[0] < 0)
            {
                return false;
            }
            nextNs[0] = System.nanoTime() + STATE_CHECK_NS;
            return condition.getAsBoolean();
        };
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(load, this::end);
    }

    private void end()
    {
        if (null != broker)
        {
            broker.close();
        }
        if (null != trap)
        {
            trap.close();
            trap = null;
        }
    }
}
