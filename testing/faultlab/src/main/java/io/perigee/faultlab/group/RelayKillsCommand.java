package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Experiment;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code relay}.
 */
@Command(
    name = "relay",
    description = {
        "Copy two topics from one Raft group to another, and kill and pause the relays and both leaders.",
        "Each message must be copied once, and in the order of the source's log."},
    defaultValueProvider = TransfersCommand.LightLoad.class,
    mixinStandardHelpOptions = true)
public final class RelayKillsCommand extends HostCommand
{
    @Option(names = "--count", paramLabel = "N", defaultValue = "1000000",
        description = "messages of a run (default: ${DEFAULT-VALUE})")
    private int count;

    @Option(names = "--faults", paramLabel = "N", defaultValue = "50",
        description = "kills and pauses of a run (default: ${DEFAULT-VALUE})")
    private int faults;

    @Override
    protected Experiment prepare(final long seed)
    {
        return new RelayExperiment(group, count, faults);
    }
}
