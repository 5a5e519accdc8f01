package io.perigee.perf.gate;

import java.io.PrintWriter;
import java.nio.file.Path;

/**
 * The work of a scenario.
 */
@FunctionalInterface
public interface Load extends AutoCloseable
{
    /**
     * Do one run in new processes.
     *
     * @param directory of the build.
     * @param delayNs   to plant in the path of each message; 0 except in a calibration.
     * @throws io.perigee.process.RunException if the run fails.
     */
    Sample run(Path directory, long delayNs);

    /** Get the jars of a side before its build, and return their class path; empty if it has none of its own. */
    default String prepare(final Path directory, final PrintWriter progress)
    {
        return "";
    }

    /** Whether its runs share something that is cold in the first one, which then does not count. */
    default boolean needsFirstRun()
    {
        return false;
    }

    /** Sentences for the reader of a report: what ran, and how its figures differ from those of production. */
    default String description()
    {
        return "";
    }

    /** End what its runs share. */
    @Override
    default void close()
    {
    }
}
