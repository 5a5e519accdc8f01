package io.perigee.faultlab.mutants;

import io.perigee.process.Shell;
import io.perigee.server.terminal.ExitCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The result of an experiment in a child process.
 *
 * @param experiment name of the experiment.
 * @param failure    line of the first failed run.
 */
record Finding(String experiment, String failure)
{
    private static final String FAILED_RUN = "FAILED run ";
    private static final Pattern FAILED_TEST = Pattern.compile("(?m)^  test: (\\[engine:.*)$");
    private static final Pattern REPLAYED_RUNS = Pattern.compile("(?m)^  replay: .* --only (\\S+)$");
    private static final int MAX_LENGTH = 140;
    /** Errors of a run that has tested nothing, because changed classes do not fit the others. */
    private static final Pattern UNTESTED = Pattern.compile(
        "java\\.lang\\.(LinkageError|NoClassDefFoundError|ClassNotFoundException|NoSuch(Method|Field)Error|" +
        "IncompatibleClassChangeError|AbstractMethodError|IllegalAccessError|InstantiationError|VerifyError|" +
        "ClassFormatError|UnsupportedClassVersionError|BootstrapMethodError|ExceptionInInitializerError|" +
        "UnsatisfiedLinkError|OutOfMemoryError)");

    /**
     * Read the output of an experiment.
     *
     * @param experiment name of the experiment.
     * @param child      that has run it.
     * @return null if all runs have passed, or if time was up.
     * @throws AssertionError if nothing was tested.
     */
    static Finding of(final String experiment, final Shell.Result child)
    {
        if (ExitCode.OK == child.exitCode() || Shell.TIMED_OUT == child.exitCode())
        {
            return null;
        }

        final Optional<String> failed =
            child.output().lines().filter((line) -> line.startsWith(FAILED_RUN)).findFirst();
        if (ExitCode.FAILED != child.exitCode() || failed.isEmpty())
        {
            // A JVM that does not start ends with 1, too.
            throw new AssertionError(
                experiment + " ended with " + child.exitCode() + " and no failed run: " + child.output());
        }
        final Matcher untested = UNTESTED.matcher(child.output());
        if (untested.find(child.output().indexOf(FAILED_RUN)))
        {
            throw new AssertionError(
                experiment + " has tested nothing, because of " + untested.group() + ": " + child.output());
        }
        final String line = failed.get();
        return new Finding(experiment, line.length() > MAX_LENGTH ? line.substring(0, MAX_LENGTH) + " ..." : line);
    }

    /** The arguments of an experiment, narrowed to the run and the test that have failed in a child. */
    static List<String> replay(final List<String> arguments, final Shell.Result child)
    {
        final List<String> replay = new ArrayList<>(arguments);
        final Matcher test = FAILED_TEST.matcher(child.output());
        if (replay.contains("--test") && test.find())
        {
            replay.set(replay.indexOf("--test") + 1, test.group(1));
        }
        final Matcher runs = REPLAYED_RUNS.matcher(child.output());
        if (runs.find())
        {
            replay.addAll(List.of("--only", runs.group(1)));
        }
        return replay;
    }

    @Override
    public String toString()
    {
        return "caught by " + experiment + ": " + failure;
    }
}
