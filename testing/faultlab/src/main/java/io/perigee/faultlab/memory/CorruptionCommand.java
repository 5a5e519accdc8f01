package io.perigee.faultlab.memory;

import io.perigee.faultlab.experiment.Experiment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code rot}: files are damaged.
 */
@Command(
    name = "rot",
    mixinStandardHelpOptions = true,
    description =
        "Damage one file of a data directory: a bit, a page, its length or the whole file, after a clean end, a " +
        "kill of an idle broker or a kill of a busy one. The broker must report the damage and never serve it.")
public final class CorruptionCommand extends MemoryCommand
{
    @Option(names = "--flips", paramLabel = "N", defaultValue = "10000",
        description = "files to damage (default: ${DEFAULT-VALUE})")
    private long flips;

    @Override
    protected long count()
    {
        return flips;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return new Corruption(seed);
    }
}
