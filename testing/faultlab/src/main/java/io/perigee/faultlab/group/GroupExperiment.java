package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import org.agrona.CloseHelper;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;

/**
 * Each run injects one fault and waits until the group has recovered. Runs share a group until one fails. The last
 * run also compares the logs.
 */
final class GroupExperiment implements Experiment
{
    private final GroupOptions options;
    private final long runCount;
    private final GroupFault fault;
    private final List<Double> gapsMs = new ArrayList<>();
    private GroupRig rig;
    private long firstRun;

    GroupExperiment(final GroupOptions options, final long runCount, final GroupFault fault)
    {
        final int minNodes = fault.minNodes();
        options.require(options.nodes(minNodes) >= minNodes, "--nodes must be at least " + minNodes);
        options.require(options.rate() > 0, "--rate must be at least 1");
        // Wrong options of the links are reported before the first run.
        options.links().impairment();
        this.options = options;
        this.runCount = runCount;
        this.fault = fault;
    }

    @Override
    public void run(final ExperimentRun run)
    {
        try
        {
            if (null == rig)
            {
                firstRun = run.number();
                rig = new GroupRig();
                rig.start(options, fault);
                fault.onStart(rig);
            }
            disturb(run, rig.load());
            if (runCount - 1 == run.number())
            {
                run.counts().add("bytes equal in all logs", rig.compareLogs());
                close();
            }
        }
        catch (final RuntimeException | AssertionError ex)
        {
            if (ex instanceof SkippedException || Shutdown.isRequested())
            {
                throw ex;
            }
            final Path kept = rig.keep();
            close();
            throw new RunException(ex.getMessage() + "; kept in " + kept, ex);
        }
    }

    @Override
    public long replayFrom(final long number)
    {
        return firstRun;
    }

    @Override
    public void close()
    {
        CloseHelper.close(rig);
        rig = null;
    }

    void printGaps(final PrintWriter out)
    {
        if (!gapsMs.isEmpty())
        {
            Collections.sort(gapsMs);
            final int count = gapsMs.size();
            out.printf(Locale.ROOT, "last acknowledgement of the old leader to first of the new: " +
                "p50 %.1f ms, max %.1f ms; %d of %d within 1 s, %d within 50 ms%n",
                gapsMs.get(count / 2), gapsMs.get(count - 1), gapsWithin(1_000), count, gapsWithin(50));
        }
    }

    private long gapsWithin(final long limitMs)
    {
        return gapsMs.stream().filter((gapMs) -> gapMs <= limitMs).count();
    }

    private void disturb(final ExperimentRun run, final GroupLoad load)
    {
        final long acknowledged = load.acknowledged();
        final long reads = load.reads();
        final long term = rig.leader().term();
        load.takeGapNs();
        try
        {
            fault.inject(rig, run);
            rig.awaitRecovery();
        }
        finally
        {
            run.counts().add("sends acknowledged", load.acknowledged() - acknowledged);
            run.counts().add("sends failed", load.failedSends());
            run.counts().add("linearizable reads", load.reads() - reads);
        }
        run.counts().add("terms started", rig.leader().term() - term);
        final long gapNs = load.takeGapNs();
        if (gapNs > 0)
        {
            gapsMs.add(gapNs / 1e6);
        }
    }
}
