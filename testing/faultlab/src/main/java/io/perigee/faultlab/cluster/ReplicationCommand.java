package io.perigee.faultlab.cluster;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code replication}: a master and its slave are killed and stopped under load.
 */
@Command(
    name = "replication",
    description = {
        "Kill or stop a master or its slave under load. Every acknowledged message must be read, once and in order, " +
            "and both logs must have the same bytes.",
        "A run has 10 cycles. Every other run requires the slave, and promotes it in its last cycle."},
    mixinStandardHelpOptions = true)
public final class ReplicationCommand extends ExperimentCommand
{
    @Option(names = "--cycles", paramLabel = "N", defaultValue = "100",
        description = "number of kills and stops (default: ${DEFAULT-VALUE})")
    private long cycles;

    @Override
    protected long count()
    {
        return (cycles + ReplicationExperiment.CYCLES - 1) / ReplicationExperiment.CYCLES;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return new ReplicationExperiment(cycles);
    }
}
