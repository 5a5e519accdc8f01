package io.perigee.faultlab.mutants;

import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.testkit.process.JavaCommand;
import io.perigee.testkit.process.Shell;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Plants bugs and lets the other experiments search for them, each in its own process. Run 0 plants none and must find
 * none. Used by one thread.
 */
final class Mutants implements Experiment
{
    private static final String SIMULATION = "simulation";
    private static final String SIMULATION_SEEDS = "300";
    /** The experiments in the order of their cost. */
    static final List<List<String>> EXPERIMENTS = List.of(
        List.of("crash-images", "--count", "4000"),
        List.of("rot", "--flips", "3000"),
        List.of("eio", "--runs", "300"),
        List.of(SIMULATION, "--seeds", SIMULATION_SEEDS));

    private final List<Mutant> mutants;
    private final MutantTree tree;
    private final long seed;
    private final long timeoutSeconds;

    /**
     * Create an experiment.
     *
     * @param mutants        to plant, from run 1 on.
     * @param tree           for the planted bugs.
     * @param seed           of the experiments.
     * @param timeoutSeconds of each of them.
     */
    Mutants(final List<Mutant> mutants, final MutantTree tree, final long seed, final long timeoutSeconds)
    {
        this.mutants = mutants;
        this.tree = tree;
        this.seed = seed;
        this.timeoutSeconds = timeoutSeconds;
    }

    @Override
    public void run(final ExperimentRun run) throws IOException
    {
        if (0 == run.number())
        {
            final Finding finding = firstFinding(null, null, run.counts());
            if (null != finding)
            {
                throw new AssertionError("an experiment failed without a planted bug: " + finding);
            }
            return;
        }

        final Mutant mutant = mutants.get((int)run.number() - 1);
        final long beginNs = System.nanoTime();
        final Path classes = tree.plant(mutant);
        final Finding finding = firstFinding(classes, mutant.expected(), run.counts());
        if (null == finding)
        {
            throw new AssertionError(mutant.name() + " was not caught: " + mutant.breaks());
        }
        System.err.printf(Locale.ROOT, "  %-28s %s%s (%d s)%n", mutant.name(), finding,
            differenceFrom(mutant, finding, run.counts()), TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - beginNs));
    }

    @Override
    public void close()
    {
        tree.close();
    }

    /** A note if the patch names another experiment than the one that has found the bug. */
    static String differenceFrom(final Mutant mutant, final Finding finding, final Counts counts)
    {
        if (finding.experiment().equals(mutant.expected()))
        {
            return "";
        }
        counts.count("caught by another experiment than the patch names");
        return "; its patch names " + mutant.expected();
    }

    /** The first finding, or null. Without a planted bug every experiment must end in time. */
    private Finding firstFinding(final Path classes, final String expected, final Counts counts)
    {
        for (final List<String> experiment : experimentsFor(expected))
        {
            final String name = null != expected && experiment.contains(expected) ? expected : experiment.get(0);
            final Shell.Result child = Shell.execute(command(classes, experiment), Duration.ofSeconds(timeoutSeconds));
            final Finding finding = Finding.of(name, child);
            if (null != finding)
            {
                counts.count("caught by " + name);
                return finding;
            }
            if (Shell.TIMED_OUT == child.exitCode())
            {
                counts.count("not done in time: " + name);
                if (null == classes)
                {
                    throw new AssertionError(name + " was not done after " + timeoutSeconds +
                        " s without a planted bug: " + child.output());
                }
            }
        }
        return null;
    }

    /** The experiment that a patch names comes first. If it names a unit test, only that test is run. */
    private static List<List<String>> experimentsFor(final String expected)
    {
        if (null != expected && expected.endsWith("Test"))
        {
            final String seeds = expected.endsWith("SimulationTest") ? SIMULATION_SEEDS : "1";
            return List.of(List.of(SIMULATION, "--test", expected, "--seeds", seeds));
        }
        return EXPERIMENTS.stream()
            .sorted(Comparator.comparing((experiment) -> !experiment.get(0).equals(expected))).toList();
    }

    private List<String> command(final Path classes, final List<String> experiment)
    {
        final List<String> arguments = new ArrayList<>(experiment);
        if (!SIMULATION.equals(experiment.get(0)))
        {
            // The first seeds of the simulation find every bug that it can find.
            arguments.addAll(List.of("--seed", Long.toString(seed)));
        }
        arguments.addAll(List.of("--failures", "1",
            "--state", Path.of(System.getProperty("java.io.tmpdir"), "perigee-mutants-state").toString()));
        return JavaCommand.of(
            (null == classes ? "" : classes + File.pathSeparator) + System.getProperty("java.class.path"),
            List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:-UsePerfData"),
            "io.perigee.faultlab.FaultlabCommand", arguments);
    }
}
