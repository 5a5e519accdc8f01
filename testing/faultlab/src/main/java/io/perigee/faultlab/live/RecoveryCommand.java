package io.perigee.faultlab.live;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.process.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code recovery}: the time from kill -9 to ready.
 */
@Command(
    name = "recovery",
    description = "Write a log, kill the broker, and measure the next start until the broker is ready: warm, as " +
        "after a crash of the process, and cold, with the files dropped from the page cache. After each " +
        "start the number of messages must be right, and the first, the last and some other messages of " +
        "each queue are compared.",
    mixinStandardHelpOptions = true)
public final class RecoveryCommand extends ExperimentCommand
{
    @Option(names = "--gib", paramLabel = "N", defaultValue = "1",
        description = "length of the log in GiB (default: ${DEFAULT-VALUE})")
    private double gib;

    @Option(names = "--body-bytes", paramLabel = "N", defaultValue = "1024",
        description = "length of a message (default: ${DEFAULT-VALUE})")
    private int bodyLength;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "1",
        description = "number of logs (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(names = "--warm-limit-ms", paramLabel = "N", defaultValue = "2000",
        description = "upper limit of a warm start (default: ${DEFAULT-VALUE})")
    private long warmLimitMs;

    @Override
    protected long count()
    {
        return runs;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        if (!Shell.has("dd"))
        {
            throw new SkippedException("the command dd (Debian: coreutils), which drops files from the page cache");
        }
        return new RecoveryExperiment((long)(gib * 1024 * 1024 * 1024), bodyLength, warmLimitMs);
    }
}
