package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.ExperimentRun;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The experiment {@code failover}: the time without acknowledgements when the leader changes.
 */
@Command(
    name = "failover",
    description = "Kill the leader of a Raft group under load, and measure the gap between acknowledgements." +
        GroupFaultCommand.CHECKS,
    mixinStandardHelpOptions = true)
public final class FailoverCommand extends GroupFaultCommand
{
    @Option(names = "--runs", paramLabel = "N", defaultValue = "50",
        description = "number of runs (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(names = "--planned", description = "transfer the leadership instead of killing the leader")
    private boolean isPlanned;

    @Override
    protected long count()
    {
        return runs;
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        if (isPlanned)
        {
            rig.transferLeader(rig.ids(run.random()).get(1));
        }
        else
        {
            KillTarget.LEADER.kill(rig, run);
        }
    }
}
