package io.perigee.faultlab.mutants;

import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.process.JavaCommand;
import io.perigee.process.Shell;
import io.perigee.server.terminal.ExitCode;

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
 * Plants bugs and lets the other experiments search for them, each in its own process and with fixed seeds. A bug
 * counts as caught if a run fails with it, and passes without it. Used by one thread.
 */
final class Mutants implements Experiment
{
    /** A patch names this experiment with its options. */
    static final String EVERYTHING = "everything";

    private static final String SIMULATION = "simulation";
    private static final String SIMULATION_SEEDS = "300";
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    /** Most children end before the second compiler would pay. */
    private static final List<String> JVM_OPTIONS = List.of(
        "-Xmx1g", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", "-Dperigee.broker.warm.up=0");
    /** The experiments in the order of their cost. */
    static final List<List<String>> EXPERIMENTS = List.of(
        List.of("crash-images", "--count", "4000"),
        List.of("rot", "--flips", "3000"),
        List.of("eio", "--runs", "300"),
        List.of(SIMULATION, "--seeds", SIMULATION_SEEDS));

    private final List<Mutant> mutants;
    private final MutantTree tree;
    private final long timeoutSeconds;

    /**
     * Create an experiment.
     *
     * @param mutants        to plant, one in each run.
     * @param tree           for the planted bugs.
     * @param timeoutSeconds of each experiment.
     */
    Mutants(final List<Mutant> mutants, final MutantTree tree, final long timeoutSeconds)
    {
        this.mutants = mutants;
        this.tree = tree;
        this.timeoutSeconds = timeoutSeconds;
    }

    @Override
    public void run(final ExperimentRun run) throws IOException
    {
        final Mutant mutant = mutants.get((int)run.number());
        final long beginNs = System.nanoTime();
        final Path classes = tree.plant(mutant);
        final Finding finding = firstFinding(classes, mutant, run.counts());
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

    /** The first finding, or null. */
    private Finding firstFinding(final Path classes, final Mutant mutant, final Counts counts)
    {
        final String expected = mutant.expected();
        final String classPath = String.join(
            File.pathSeparator, CLASS_PATH, mutant.testClasses().toString(), mutant.moduleClasses().toString());
        for (final List<String> experiment : experimentsFor(expected))
        {
            final String name = EXPERIMENTS.contains(experiment) ? experiment.get(0) : expected;
            final List<String> arguments = new ArrayList<>(experiment);
            arguments.addAll(List.of("--seed", "1", "--failures", "1", "--state", classes + "-state"));
            final Shell.Result child = execute(mutant, classes + File.pathSeparator + classPath, arguments);
            final Finding finding = Finding.of(name, child);
            if (null != finding)
            {
                requirePass(finding, execute(mutant, classPath, Finding.replay(arguments, child)));
                counts.count("caught by " + name);
                return finding;
            }
            if (Shell.TIMED_OUT == child.exitCode())
            {
                counts.count("not done in time: " + name);
            }
        }
        return null;
    }

    /** The experiment that a patch names comes first. If it names a unit test, only that test is run. */
    private static List<List<String>> experimentsFor(final String expected)
    {
        if (null != expected && expected.startsWith(EVERYTHING))
        {
            return List.of(List.of((expected + " --seeds " + SIMULATION_SEEDS).split(" ")));
        }
        if (null != expected && expected.endsWith("Test"))
        {
            final String seeds = expected.endsWith("SimulationTest") ? SIMULATION_SEEDS : "1";
            return List.of(List.of(SIMULATION, "--test", expected, "--seeds", seeds));
        }
        return EXPERIMENTS.stream()
            .sorted(Comparator.comparing((experiment) -> !experiment.get(0).equals(expected))).toList();
    }

    private static void requirePass(final Finding finding, final Shell.Result child)
    {
        if (ExitCode.OK != child.exitCode())
        {
            throw new AssertionError(finding.experiment() + " fails without a planted bug, too:\n" + child.output());
        }
    }

    /** Tests find the manual and their samples from the directory of their module, as in the build. */
    private Shell.Result execute(final Mutant mutant, final String classPath, final List<String> arguments)
    {
        final List<String> options = new ArrayList<>(JVM_OPTIONS);
        if (arguments.stream().anyMatch((argument) -> argument.contains("StressTest")))
        {
            options.add("-Dtest.long=true"); // No seed repeats a race, so the search gets more time.
        }
        final List<String> command = new ArrayList<>(List.of("env", "-C", mutant.module().toString()));
        command.addAll(JavaCommand.of(classPath, options, "io.perigee.faultlab.FaultlabCommand", arguments));
        return Shell.execute(command, Duration.ofSeconds(timeoutSeconds));
    }
}
