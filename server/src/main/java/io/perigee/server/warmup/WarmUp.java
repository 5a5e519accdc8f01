package io.perigee.server.warmup;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.warmup.WarmUpTime;
import io.perigee.platform.host.CompilerWatch;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.concurrent.SystemNanoClock;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Sends real frames through scratch servers in this process. They have their own directory, ports, media drivers and
 * counters, and share only the compiled code with the real server, which already accepts clients. The warm-up shares
 * the cores with that server too, so it pauses for real messages, and ends if they go on.
 */
public final class WarmUp
{
    /** Enough for the second compiler to start on the code that runs once for a message. */
    private static final int MIN_ROUNDS = 48;
    private static final long MIN_FREE_HEAP = 48L * 1024 * 1024;
    private static final int MIN_FREE_MIB = 256;
    /** The silence of real messages after which the warm-up goes on. */
    private static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** Of all pauses together. */
    private static final long MAX_PAUSED_NS = 8 * SILENCE_NS;

    private final PerigeeServerContext real;
    private final Path parent;
    private final BooleanSupplier isCancelled;
    private LongSupplier realMessages = () -> 0;
    private long seenMessages;
    private long pausedNs;
    private boolean hasRealTraffic;

    /**
     * @param real   settings of the server whose role and threads the scratch servers take.
     * @param parent of the scratch directory.
     */
    public WarmUp(final PerigeeServerContext real, final Path parent, final BooleanSupplier isCancelled)
    {
        this.real = real;
        this.parent = parent;
        this.isCancelled = isCancelled;
    }

    /**
     * Run until the compilers are quiet, or the time of {@link PerigeeServerContext#WARM_UP} is over. A failure is only
     * a warning.
     *
     * @param messageCount changes with each real message that waits for this process.
     * @return how many messages were stored.
     */
    public long run(final LongSupplier messageCount)
    {
        realMessages = messageCount;
        seenMessages = messageCount.getAsLong();
        final long messages = runInScratchDirectory(true);
        if (messages > 0 && !hasRealTraffic)
        {
            // Frees the scratch buffers. Later collections would each copy all that the start has created.
            System.gc();
        }
        return messages;
    }

    /**
     * Run one round over each transport, which loads the classes.
     *
     * @return how many messages were stored.
     */
    public long runOnce()
    {
        return runInScratchDirectory(false);
    }

    private long runInScratchDirectory(final boolean compiles)
    {
        final long limitNs = real.get(PerigeeServerContext.WARM_UP);
        final WarmUpTime time = new WarmUpTime(
            SystemNanoClock.INSTANCE, () -> limitNs, () -> hasRealTraffic || isCancelled.getAsBoolean());
        if (0 == limitNs)
        {
            return 0;
        }

        final Runtime runtime = Runtime.getRuntime();
        if (runtime.maxMemory() - runtime.totalMemory() + runtime.freeMemory() < MIN_FREE_HEAP)
        {
            return warn("the heap has too little room");
        }

        try (ScratchDirectory directory = new ScratchDirectory(parent))
        {
            if (directory.path().toFile().getUsableSpace() < MIN_FREE_MIB * 1024L * 1024)
            {
                return warn(parent + " (java.io.tmpdir) has less than " + MIN_FREE_MIB + " MiB free");
            }

            final long messages = runTransports(directory.path(), compiles, time);
            if (hasRealTraffic)
            {
                real.noticeHandler().accept("the warm-up has ended early, so that it does not delay real messages");
            }
            return messages > 0 || time.isCancelled() ? messages :
                warn("no message has passed within " + PerigeeServerContext.WARM_UP.format(limitNs));
        }
        catch (final IOException ex)
        {
            return warn("it cannot write to " + parent + " (java.io.tmpdir)");
        }
        catch (final RuntimeException | VirtualMachineError | LinkageError ex)
        {
            return warn(String.valueOf(ex.getMessage()));
        }
    }

    /** With both kinds of link at once, the hot thread would never wait as it does for either alone. */
    private long runTransports(final Path directory, final boolean compiles, final WarmUpTime time)
    {
        try (ScratchServers servers = new ScratchServers(real, directory))
        {
            servers.start(0 != real.get(BrokerContext.MEMBER_ID), time::isOver);
            final Duration half = time.remaining().dividedBy(2);
            return load(servers, ChannelPreference.IPC, time, () -> compiles && time.remaining().compareTo(half) > 0) +
                load(servers, ChannelPreference.UDP, time, () -> compiles);
        }
    }

    private long load(
        final ScratchServers servers,
        final ChannelPreference channel,
        final WarmUpTime time,
        final BooleanSupplier hasTime)
    {
        if (time.isOver())
        {
            return 0;
        }

        final CompilerWatch compilers = new CompilerWatch();
        try (ScratchLoad load = new ScratchLoad(servers, channel, time))
        {
            do
            {
                round(load, time);
                yieldToRealMessages(time);
            }
            while (!time.isOver() && hasTime.getAsBoolean() && (compilers.areBusy() || load.rounds() < MIN_ROUNDS));
            return load.storedCount();
        }
    }

    /** A client that is still connecting at the end of the time has not failed. */
    private static void round(final ScratchLoad load, final WarmUpTime time)
    {
        try
        {
            load.round();
        }
        catch (final PerigeeException ex)
        {
            if (!time.isOver())
            {
                throw ex;
            }
        }
    }

    private void yieldToRealMessages(final WarmUpTime time)
    {
        while (realMessages.getAsLong() != seenMessages && !time.isOver())
        {
            seenMessages = realMessages.getAsLong();
            LockSupport.parkNanos(SILENCE_NS);
            pausedNs += SILENCE_NS;
            hasRealTraffic = pausedNs >= MAX_PAUSED_NS;
        }
    }

    private long warn(final String reason)
    {
        real.warningHandler().accept("the warm-up has failed, so the first messages are slower: " + reason +
            ". Remove that cause, or set " + PerigeeServerContext.WARM_UP + " to 0 to skip the warm-up.");
        return 0;
    }
}
