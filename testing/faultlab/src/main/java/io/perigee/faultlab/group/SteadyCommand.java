package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.perf.load.HostPause;
import io.perigee.process.Shutdown;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The experiment {@code steady}: load alone must not cause elections.
 */
@Command(
    name = "steady",
    description = "Load a Raft group without faults. An election fails the run unless the host has just paused " +
        "for more than half the election timeout, and so does a rate below 90 percent of --rate." +
        GroupFaultCommand.CHECKS,
    mixinStandardHelpOptions = true)
public final class SteadyCommand extends GroupFaultCommand
{
    /** A host pause explains a term whose first message arrives within this time. */
    private static final long EXCUSE_MS = 2_000;
    private static final double MIN_RATE_SHARE = 0.9;

    @Option(names = "--minutes", paramLabel = "M", defaultValue = "30",
        description = "duration of the load (default: ${DEFAULT-VALUE})")
    private double minutes;

    @Override
    protected long count()
    {
        return 1;
    }

    @Override
    public List<String> jvmOptions()
    {
        return List.of("-XX:TieredStopAtLevel=4");
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final GroupLoad load = rig.load();
        final HostPause pause = new HostPause();
        final List<Long> falseElectionsMs = new ArrayList<>();
        final long acknowledged = load.acknowledged();
        final long startNs = System.nanoTime();
        long term = rig.leader().term();
        long longestPauseMs = 0;
        long excusedUntilMs = -1;
        long elapsedMs = 0;
        while (elapsedMs < minutes * 60_000)
        {
            Shutdown.check();
            load.check();
            final long pauseMs = TimeUnit.NANOSECONDS.toMillis(pause.sleep());
            elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
            longestPauseMs = Math.max(longestPauseMs, pauseMs);
            if (pauseMs > GroupRig.ELECTION_TIMEOUT_MS / 2)
            {
                excusedUntilMs = elapsedMs + EXCUSE_MS;
                run.counts().count("host pauses above half the election timeout");
            }
            if (load.term() > term)
            {
                term = load.term();
                if (elapsedMs > excusedUntilMs)
                {
                    falseElectionsMs.add(elapsedMs);
                }
            }
        }
        final long rate = (load.acknowledged() - acknowledged) * 1_000 / Math.max(1, elapsedMs);
        run.counts().add("ms in the longest host pause", longestPauseMs);
        run.counts().add("messages per second", rate);
        if (!falseElectionsMs.isEmpty())
        {
            throw new AssertionError("elections without a host pause, after " + falseElectionsMs + " ms");
        }
        if (rate < MIN_RATE_SHARE * group.rate())
        {
            throw new AssertionError("the group sustains " + rate + " messages per second, not " + group.rate());
        }
    }
}
