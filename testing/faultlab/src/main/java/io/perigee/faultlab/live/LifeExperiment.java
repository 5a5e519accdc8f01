package io.perigee.faultlab.live;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * The common part of experiments with real brokers. Several runs share a data directory and its clients (a life), so
 * that the traces of many faults accumulate. The runs of a life and its random choices follow from their numbers. A
 * failed run ends the life and keeps its directory; the remaining runs get a new life with the same choices.
 */
abstract class LifeExperiment implements Experiment
{
    static final int MAX_WARM_UP_MS = 400;
    private static final int MIN_STORED = 50;
    private static final long NO_RUN = -1;

    private final String name;
    private final int runsPerLife;
    private final long seed;
    private TemporaryDirectory directory;
    private BrokerLife life;
    private ExperimentRun current;
    private boolean isAlive;
    private long number;
    private long firstRun = NO_RUN;

    /**
     * Create an experiment.
     *
     * @param name        of the experiment, for its directory.
     * @param runsPerLife number of runs that share a directory.
     * @param seed        of the experiment.
     */
    LifeExperiment(final String name, final int runsPerLife, final long seed)
    {
        this.name = name;
        this.runsPerLife = runsPerLife;
        this.seed = seed;
    }

    @Override
    public final void run(final ExperimentRun run) throws Exception
    {
        current = run;
        boolean hasPassed = false;
        try
        {
            if (!isAlive || run.number() / runsPerLife != number)
            {
                close();
                number = run.number() / runsPerLife;
                firstRun = run.number();
                directory = new TemporaryDirectory(name);
                begin(number, ExperimentRun.randomOf(~seed, number));
                isAlive = true;
            }
            cycle(run.random());
            hasPassed = true;
        }
        catch (final RuntimeException | AssertionError ex)
        {
            throw failure(ex);
        }
        finally
        {
            // The next run does not reuse the directory of a failed run.
            if (!hasPassed || Shutdown.isRequested())
            {
                close();
            }
        }
    }

    @Override
    public final long replayFrom(final long run)
    {
        final boolean isMet = NO_RUN != firstRun && run / runsPerLife == number && run >= firstRun;
        return isMet ? firstRun : run / runsPerLife * runsPerLife;
    }

    @Override
    public final void close()
    {
        isAlive = false;
        CloseHelper.quietCloseAll(life, this::release, directory);
        life = null;
        directory = null;
    }

    /** Start a life: call {@link #live} and start a broker. */
    abstract void begin(long lifeNumber, RandomGenerator random) throws Exception;

    /** Do one run. */
    abstract void cycle(RandomGenerator random) throws Exception;

    /** Release the resources of a life, after its brokers and clients have ended. */
    void release()
    {
    }

    /** Details of a failure. Copies what {@link #release()} would delete. */
    String circumstances()
    {
        return "";
    }

    /**
     * Create the clients; they stay until the end of the life.
     *
     * @param settings      of the brokers.
     * @param retainedBytes at the end of the log that retention must leave; see {@link LoadSetup}.
     * @param channels      one consumer for each.
     */
    final void live(final BrokerSettings settings, final long retainedBytes, final ChannelPreference... channels)
    {
        life = new BrokerLife(settings, directory.path(), List.of(channels), retainedBytes, current.counts());
    }

    /** Choose the channel between clients and broker. */
    static ChannelPreference channel(final RandomGenerator random)
    {
        return random.nextBoolean() ? ChannelPreference.UDP : ChannelPreference.IPC;
    }

    final BrokerLife life()
    {
        return life;
    }

    final Path directory()
    {
        return directory.path();
    }

    final void count(final String what)
    {
        current.counts().count(what);
    }

    final void add(final String what, final long number)
    {
        current.counts().add(what, number);
    }

    /** Sum of the counters whose names start with a prefix. */
    final long counted(final String prefix)
    {
        final long[] sum = {0};
        current.counts().forEach((name, count) -> sum[0] += name.startsWith(prefix) ? count : 0);
        return sum[0];
    }

    /** Send until messages are stored. */
    final void awaitStored()
    {
        final long stored = life.load().storedCount();
        if (!life.drive(true, BrokerLife.SETTLE_TIMEOUT, () -> life.load().storedCount() >= stored + MIN_STORED))
        {
            throw new RunException("no message was stored within " +
                BrokerLife.SETTLE_TIMEOUT.toSeconds() + " s" + life.broker().tail());
        }
    }

    /** Send for a random time. */
    final void load(final RandomGenerator random, final int maxMs)
    {
        life.drive(true, Duration.ofMillis(random.nextInt(maxMs)), () -> false);
    }

    /** Start a broker without a trap and check everything. */
    final void startAndCheck(final RandomGenerator random)
    {
        life.start(false);
        life.awaitReady(true);
        load(random, MAX_WARM_UP_MS);
        check();
    }

    final void check()
    {
        life.check();
    }

    private RuntimeException failure(final Throwable ex)
    {
        if (ex instanceof SkippedException)
        {
            return (SkippedException)ex;
        }
        if (Shutdown.isRequested())
        {
            close();
            return new RunException("interrupted", ex);
        }
        final String where = null == directory ? "" : "; kept in " + directory.keep();
        final String settings = null == life ? "" : "; settings " + life.settings();
        final String details = circumstances() + settings + where;
        close();
        return new RunException(ex.getMessage() + details, ex);
    }
}
