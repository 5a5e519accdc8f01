package io.perigee.faultlab.memory;

import io.perigee.faultlab.experiment.Experiment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code crash-images}: power is lost at any instant.
 */
@Command(
    name = "crash-images",
    mixinStandardHelpOptions = true,
    description =
        "Cut the power of a broker under load on simulated storage at any instant. Each page has any age since " +
        "its last force, or is torn at 512 bytes. Recover, compare with the acknowledged messages, and recover " +
        "again.")
public final class CrashImagesCommand extends MemoryCommand
{
    @Option(names = "--count", paramLabel = "N", defaultValue = "10000",
        description = "images to recover (default: ${DEFAULT-VALUE})")
    private long count;

    @Option(names = "--steps", description = "add atomic steps to every load (default: to one in four)")
    private boolean hasSteps;

    @Override
    protected long count()
    {
        return count;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return new CrashImages(seed, hasSteps ? 1 : 4);
    }
}
