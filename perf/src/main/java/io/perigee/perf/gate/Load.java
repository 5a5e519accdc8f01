package io.perigee.perf.gate;

import java.nio.file.Path;

/**
 * The work of a scenario.
 */
@FunctionalInterface
public interface Load
{
    /**
     * Do one run in new processes.
     *
     * @param directory of the build.
     * @param delayNs   to plant in the path of each message; 0 except in a calibration.
     * @throws io.perigee.testkit.process.RunException if the run fails.
     */
    Sample run(Path directory, long delayNs);
}
