package io.perigee.faultlab.memory;

import io.perigee.faultlab.experiment.Experiment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code eio}: one force fails, and the next one succeeds.
 */
@Command(
    name = "eio",
    mixinStandardHelpOptions = true,
    description =
        "Let one force of a broker under load on simulated storage fail. Later forces succeed, but skip the " +
        "failed pages. The broker must not acknowledge the affected messages, not even after a restart.")
public final class EioCommand extends MemoryCommand
{
    @Option(names = "--runs", paramLabel = "N", defaultValue = "1000",
        description = "number of failed forces (default: ${DEFAULT-VALUE})")
    private long runs;

    @Override
    protected long count()
    {
        return runs;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return new Eio();
    }
}
