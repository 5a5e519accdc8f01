package io.perigee.faultlab;

import io.perigee.broker.everything.Coverage;
import io.perigee.broker.everything.EverythingRun;
import io.perigee.broker.everything.Plan;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.util.List;

/** {@code faultlab everything}: the seeds of the simulation of everything, one a run. */
@Command(
    name = "everything",
    mixinStandardHelpOptions = true,
    description = {
        "Simulate features and faults together.",
        "Each seed draws a topology, a frame length, cores, features and faults.",
        "Run N simulates seed --seed + N; the default of --seed is 1.",
        "From " + Coverage.SEEDS_FOR_ALL_PAIRS + " seeds on, it also fails if a feature has never met a fault."})
public final class EverythingCommand extends ExperimentCommand
{
    private static final String PASSED = "passed";

    @Option(names = "--seeds", paramLabel = "N", defaultValue = "1000",
        description = "seeds to simulate (default: ${DEFAULT-VALUE})")
    private long seeds;

    @Option(names = "--with", paramLabel = "NAMES", defaultValue = "",
        description = "topology, frame length, cores, features and faults of every seed, such as RAFT,DELAY,DAMAGE")
    private String wanted;

    @Option(names = "--alone", description = "draw no features and faults besides those of --with")
    private boolean isAlone;

    @Option(names = "--events", description = "print each send, record, delivery and fault")
    private boolean printsEvents;

    @Override
    protected long count()
    {
        return seeds;
    }

    @Override
    protected Long defaultSeed()
    {
        return 1L;
    }

    @Override
    protected Experiment prepare(final long firstSeed)
    {
        final List<Enum<?>> choices = Plan.parse(wanted);
        return (run) ->
        {
            final EverythingRun simulation = new EverythingRun(
                Plan.draw(firstSeed + run.number(), choices, isAlone), printsEvents ? System.out::println : null);
            simulation.run();
            simulation.pairs().forEach(run.counts()::count);
            run.counts().count(PASSED);
        };
    }

    @Override
    protected void explain(final Counts counts, final PrintWriter out)
    {
        if (counts.get(PASSED) > 1)
        {
            out.println(new Coverage(counts::get));
        }
    }

    @Override
    protected boolean isSufficient(final Counts counts)
    {
        return isAlone || !wanted.isEmpty() || counts.get(PASSED) < Coverage.SEEDS_FOR_ALL_PAIRS ||
            new Coverage(counts::get).missing().isEmpty();
    }
}
