package io.perigee.faultlab.experiment;

import io.perigee.process.Shutdown;
import io.perigee.server.terminal.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Callable;

/**
 * The common part of all experiments: prints the seed and, for each failed run, the command that replays it, shows and
 * saves progress, resumes an interrupted experiment, and ends with {@code N passed, N failed}.
 */
public abstract class ExperimentCommand implements Callable<Integer>
{
    private static final Set<String> NOT_REPEATED = Set.of("--seed", "--only", "--resume", "--failures", "--state");
    /** The rule of three needs some runs. */
    private static final int FEWEST_RUNS_FOR_A_BOUND = 30;

    @Mixin
    private ExperimentOptions options;

    @Spec
    private CommandSpec spec;

    private Throwable setUpFailure;
    private long firstRun;

    /** Number of runs, 1 or more. */
    protected abstract long count();

    /**
     * The seed that is used unless one is given.
     *
     * @return null for a new one with each call.
     */
    protected Long defaultSeed()
    {
        return null;
    }

    /**
     * Prepare the first run.
     *
     * @param seed of the experiment.
     * @throws SkippedException if this machine lacks something.
     * @throws Exception if the experiment cannot start for another reason.
     */
    protected abstract Experiment prepare(long seed) throws Exception;

    /** Threads that do runs: 1 unless runs share nothing. */
    protected int threads()
    {
        return 1;
    }

    /**
     * Print the counters.
     *
     * @param counts of all runs.
     * @param out    to print to.
     */
    protected void explain(final Counts counts, final PrintWriter out)
    {
        counts.forEach((name, count) -> out.printf(Locale.ROOT, "  %,12d %s%n", count, name));
    }

    @Override
    public final Integer call() throws Exception
    {
        final PrintWriter out = spec.commandLine().getOut();
        if (count() < 1)
        {
            throw new ParameterException(spec.commandLine(), "the number of runs must be at least 1");
        }

        final String repeated = repeatedOptions();
        final SavedProgress saved = new SavedProgress(options.stateDirectory(), spec.name(), repeated);
        final RunRange only = options.only();
        final ExperimentProgress progress = new ExperimentProgress(
            null == only ? count() : only.last() + 1, null == only ? options.maxFailures() : 1,
            Shutdown::isRequested, spec.commandLine().getErr());
        final long seed = begin(saved, progress);
        out.println(spec.name() + repeated + "  seed " + seed);
        out.flush();
        try (Experiment experiment = prepare(seed))
        {
            if (null == only)
            {
                progress.onSave(() -> saved.save(seed, progress));
            }
            else
            {
                firstRun = only.isOne() ? experiment.replayFrom(only.last()) : only.first();
                progress.restore(firstRun, List.of(), 0, new Counts());
            }
            run(experiment, progress, seed, repeated);
        }
        catch (final SkippedException skipped)
        {
            out.println("skipped: needs " + skipped.getMessage());
            return ExitCode.UNFIT;
        }

        return Shutdown.isRequested() ? interrupted(progress, saved, seed, repeated) :
            finish(progress, saved, seed, out);
    }

    private long begin(final SavedProgress saved, final ExperimentProgress progress)
    {
        if (null == options.only() && options.isResumed())
        {
            final Long seed = saved.seed();
            if (null == seed || options.hasSeed() && options.seed() != seed)
            {
                throw new ParameterException(
                    spec.commandLine(), "there is no interrupted call with these options to resume");
            }
            saved.restore(progress);
            return seed;
        }
        return options.hasSeed() || null == defaultSeed() ? options.seed() : defaultSeed();
    }

    private void run(
        final Experiment experiment, final ExperimentProgress progress, final long seed, final String repeated)
        throws InterruptedException
    {
        final String replay = "scripts/faultlab " + spec.name() + repeated + " --seed " + seed + " --only ";
        final List<Thread> threads = new ArrayList<>();
        for (int i = 1; i < threads(); i++)
        {
            final Thread thread = new Thread(() -> work(experiment, progress, seed, replay), "runs-" + i);
            thread.start();
            threads.add(thread);
        }
        work(experiment, progress, seed, replay);
        for (final Thread thread : threads)
        {
            thread.join();
        }
        if (setUpFailure instanceof SkippedException)
        {
            throw (SkippedException)setUpFailure;
        }
    }

    private void work(
        final Experiment experiment, final ExperimentProgress progress, final long seed, final String replay)
    {
        try
        {
            long number;
            while ((number = progress.take()) >= 0)
            {
                final ExperimentRun run = new ExperimentRun(seed, number);
                Throwable failure = null;
                try
                {
                    experiment.run(run);
                }
                catch (final SkippedException skipped)
                {
                    setUpFailure = skipped;
                    progress.stop();
                }
                catch (final Throwable thrown)
                {
                    failure = thrown;
                }
                progress.onEnd(run, failure, replay + RunRange.text(experiment.replayFrom(number), number));
            }
        }
        catch (final InterruptedException exception)
        {
            Thread.currentThread().interrupt();
        }
    }

    private int interrupted(
        final ExperimentProgress progress, final SavedProgress saved, final long seed, final String repeated)
    {
        final PrintWriter out = spec.commandLine().getOut();
        out.println("interrupted: " + passedAndFailed(progress, firstRun));
        if (null == options.only())
        {
            saved.save(seed, progress);
            out.println("  resume: scripts/faultlab " + spec.name() + repeated + " --resume");
        }
        out.flush();

        return ExitCode.INTERRUPTED;
    }

    private int finish(
        final ExperimentProgress progress, final SavedProgress saved, final long seed, final PrintWriter out)
    {
        explain(progress.counts(), out);
        final boolean isWhole = progress.isComplete();
        if (null == options.only() && isWhole)
        {
            saved.delete();
        }
        if (null == options.only() && !isWhole)
        {
            saved.save(seed, progress);
            out.println("stopped after " + options.maxFailures() + " failures");
        }

        final long done = progress.done() - firstRun;
        if (0 == progress.failed() && done >= FEWEST_RUNS_FOR_A_BOUND)
        {
            out.printf(Locale.ROOT,
                "none of %,d failed: with 95 %% confidence fewer than one in %,d runs fails%n", done, done / 3);
        }
        out.println(passedAndFailed(progress, firstRun));
        out.flush();
        return 0 == progress.failed() && isSufficient(progress.counts()) ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Whether the runs together have covered what they must. */
    protected boolean isSufficient(final Counts counts)
    {
        return true;
    }

    private static String passedAndFailed(final ExperimentProgress progress, final long firstRun)
    {
        return progress.done() - firstRun - progress.failed() + " passed, " + progress.failed() + " failed";
    }

    /** The options of this call that a replay needs, too. */
    private String repeatedOptions()
    {
        final StringBuilder text = new StringBuilder();
        final ParseResult parsed = spec.commandLine().getParseResult();
        for (final OptionSpec option : parsed.matchedOptions())
        {
            if (!NOT_REPEATED.contains(option.longestName()))
            {
                text.append(' ').append(option.longestName());
                final boolean isFlag = 0 == option.arity().max();
                option.originalStringValues().forEach((value) -> text.append(isFlag ? "" : " " + value));
            }
        }
        return text.toString();
    }
}
