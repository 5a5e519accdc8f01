package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The experiment {@code transactions}: each transaction has one outcome, even if leaders and producers die. */
@Command(
    name = "transactions",
    description = {
        "Make transactions at a Raft group beside plain messages, and kill producers and leaders at random.",
        "A consumer must get the message of each committed transaction once, and no other, and none may stay open."},
    mixinStandardHelpOptions = true)
public final class TransactionsCommand extends ExperimentCommand
{
    @Mixin
    private GroupOptions group;
    @Option(names = "--count", paramLabel = "N", defaultValue = "10000",
        description = "transactions of a run (default: ${DEFAULT-VALUE})")
    private int count;
    @Option(names = "--per-second", paramLabel = "N", defaultValue = "200",
        description = "transactions per second at most (default: ${DEFAULT-VALUE})")
    private long perSecond;
    @Option(names = "--runs", paramLabel = "N", defaultValue = "1",
        description = "number of runs, each with a new group (default: ${DEFAULT-VALUE})")
    private int runs;

    @Override
    protected long count()
    {
        return runs;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        return new TransactionsExperiment(group, count, perSecond);
    }
}
