package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.faultlab.load.LoadSetup;
import io.perigee.faultlab.mixed.ClassicFlow;
import io.perigee.faultlab.mixed.Flows;
import io.perigee.faultlab.mixed.Levels;
import io.perigee.faultlab.mixed.MixedLoad;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.aeron.AeronClientContext;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * The experiment {@code mixed}: a long run must lose nothing and leak nothing.
 */
@Command(
    name = "mixed",
    description = "Send all kinds of messages through a Raft group for a long time, while retention runs. Each " +
        "must arrive once. Memory, files and threads of the members must be level, which is judged if retention " +
        "has begun in the first third of the time: from about 30 minutes on.",
    mixinStandardHelpOptions = true)
public final class MixedCommand extends GroupFaultCommand
{
    private static final int SAMPLES_PER_THIRD = 21;
    /** Longer than the first check of a transaction and the first retry take. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofSeconds(90);
    private static final Duration LATE_DOUBLES = Duration.ofSeconds(10);

    private final Levels levels = new Levels();
    private boolean isJudged;

    @Option(names = "--minutes", paramLabel = "M", defaultValue = "60",
        description = "duration of the load (default: ${DEFAULT-VALUE})")
    private double minutes;

    @Override
    protected long count()
    {
        group.require(minutes > 0, "--minutes must be more than 0");
        return 1;
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        final long durationMs = (long)(minutes * 60_000);
        final Flows flows = start(rig, run, durationMs);
        observe(rig, flows, durationMs / 3);
        try (Admin admin = rig.client().admin(GroupRig.NAME).timeout(GroupRig.TIMEOUT))
        {
            isJudged = admin.queueOffsets(LoadSetup.TOPIC, 0).minOffset() > 0;
        }
        observe(rig, flows, durationMs / 3);
        observe(rig, flows, durationMs / 3);

        flows.stopSending();
        if (!await(rig, flows, DRAIN_TIMEOUT, () -> flows.missing().isEmpty()))
        {
            throw new AssertionError("messages are missing: " + flows.missing());
        }
        await(rig, flows, LATE_DOUBLES, () -> false);
        flows.counts().forEach(run.counts()::add);
        if (flows.counts().containsValue(0L))
        {
            throw new AssertionError("a kind of message was never sent: " + flows.counts());
        }
        if (isJudged && !levels.growing().isEmpty())
        {
            throw new AssertionError("resources grow: " + levels.growing());
        }
    }

    @Override
    protected void explain(final Counts counts, final PrintWriter out)
    {
        super.explain(counts, out);
        out.println("medians of each third of the time" + (isJudged ? ":" : ", which was too short to judge them:"));
        levels.table().forEach((line) -> out.println("  " + line));
    }

    private static Flows start(final GroupRig rig, final ExperimentRun run, final long durationMs)
    {
        final PerigeeClient user = rig.own(PerigeeClient.connect(rig.newContext(Kind.USER, new AeronClientContext())));
        try (Admin admin = rig.client().admin(GroupRig.NAME).timeout(GroupRig.TIMEOUT))
        {
            final Flows flows = new Flows(user, admin);
            final AgentRunner runner =
                rig.own(new AgentRunner(new SleepingMillisIdleStrategy(1), flows::onError, null, flows));
            MixedLoad.addTo(flows, run.random(), System.currentTimeMillis() + durationMs);
            ClassicFlow.addTo(flows, (client) ->
            {
                client.setNamesrvAddr(rig.nameServers());
                client.setCredentials(rig.credentials(Kind.USER));
            });
            AgentRunner.startOnThread(runner);
            return flows;
        }
    }

    private void observe(final GroupRig rig, final Flows flows, final long durationMs)
    {
        for (int i = 0; i < SAMPLES_PER_THIRD; i++)
        {
            await(rig, flows, Duration.ofMillis(durationMs / SAMPLES_PER_THIRD), () -> false);
            for (int id = 1; id <= group.nodes(minNodes()); id++)
            {
                rig.member(id).checkAlive();
                levels.sample("member " + id, rig.member(id), rig.data(id));
            }
        }
    }

    private static boolean await(
        final GroupRig rig, final Flows flows, final Duration timeout, final BooleanSupplier isDone)
    {
        return rig.await(timeout, () ->
        {
            flows.check();
            return isDone.getAsBoolean();
        });
    }
}
