package io.perigee.server.warmup;

import io.perigee.broker.config.BrokerContext;
import io.perigee.server.PerigeeServerContext;
import io.perigee.transport.aeron.ChannelPreference;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/**
 * Sends real frames through scratch servers in this process. They have their own directory, ports, media drivers and
 * counters, and share only the compiled code with the real server, which already accepts clients.
 */
public final class WarmUp
{
    /** Enough for the second compiler to start on the code that runs once for a message. */
    private static final int MIN_ROUNDS = 25;
    private static final IntPredicate FIRST_ROUND = (round) -> 0 == round;
    private static final long MIN_FREE_HEAP = 48L * 1024 * 1024;
    private static final int MIN_FREE_MIB = 256;

    private final PerigeeServerContext real;
    private final Path parent;
    private final BooleanSupplier isCancelled;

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
     * Run until the compilers are nearly idle, or the time of {@link PerigeeServerContext#WARM_UP} is over. A failure
     * is only a warning.
     */
    public void run()
    {
        final CompilerWatch compilers = new CompilerWatch();
        if (run((round) -> compilers.areBusy() || round < MIN_ROUNDS) > 0)
        {
            // Frees the scratch buffers. Later collections would each copy all that the start has created.
            System.gc();
        }
    }

    /**
     * Run one round over each transport, which loads the classes.
     *
     * @return how many messages were stored and delivered.
     */
    public long runOnce()
    {
        return run(FIRST_ROUND);
    }

    private boolean isMember()
    {
        return 0 != real.get(BrokerContext.MEMBER_ID);
    }

    private long run(final IntPredicate hasRound)
    {
        final long limitNs = real.get(PerigeeServerContext.WARM_UP);
        final long startNs = System.nanoTime();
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

            final long messages = run(directory.path(), hasRound,
                () -> isCancelled.getAsBoolean() || System.nanoTime() - startNs > limitNs);
            return messages > 0 || isCancelled.getAsBoolean() ? messages :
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

    private long run(final Path directory, final IntPredicate hasRound, final BooleanSupplier isOver)
    {
        try (ScratchServers servers = new ScratchServers(real, directory))
        {
            servers.start(isMember(), isOver);
            // Shared memory needs only its branches taken: most of its path is that of UDP, too.
            return load(servers, ChannelPreference.IPC, FIRST_ROUND, isOver) +
                load(servers, ChannelPreference.UDP, hasRound, isOver);
        }
    }

    private static long load(
        final ScratchServers servers,
        final ChannelPreference channel,
        final IntPredicate hasRound,
        final BooleanSupplier isOver)
    {
        if (isOver.getAsBoolean())
        {
            return 0;
        }

        try (ScratchLoad load = new ScratchLoad(servers, channel, isOver))
        {
            return load.run(hasRound);
        }
    }

    private long warn(final String reason)
    {
        real.warningHandler().accept("the warm-up has failed, so the first messages are slower: " + reason + ". Set " +
            PerigeeServerContext.WARM_UP + " to 0 to start without it.");
        return 0;
    }
}
