package io.perigee.faultlab.mutants;

import io.perigee.server.terminal.ExitCode;
import io.perigee.testkit.process.Shell;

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

    @Override
    public String toString()
    {
        return "caught by " + experiment + ": " + failure;
    }
}
