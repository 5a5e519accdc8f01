package io.perigee.faultlab.memory;

import io.perigee.faultlab.experiment.Experiment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code upgrade}: power is lost at any instant of the upgrade of an old data format.
 */
@Command(
    name = "upgrade",
    mixinStandardHelpOptions = true,
    description =
        "Start a broker on a data directory of an old version, on simulated storage, and cut its power or kill it " +
        "at any instant, up to three times. The old files must stay as they are until the new ones count, and the " +
        "next broker must serve all that the old version served.")
public final class UpgradeCommand extends MemoryCommand
{
    @Option(names = "--count", paramLabel = "N", defaultValue = "2000",
        description = "upgrades to interrupt (default: ${DEFAULT-VALUE})")
    private long count;

    @Override
    protected long count()
    {
        return count;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return new UpgradeImages();
    }
}
