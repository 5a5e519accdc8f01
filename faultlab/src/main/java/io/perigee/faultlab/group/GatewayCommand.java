package io.perigee.faultlab.group;

import io.perigee.client.Admin;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.Experiment;
import io.perigee.faultlab.experiment.ExperimentRun;
import io.perigee.perf.load.BrokerCommand;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.JavaCommand;
import io.perigee.testkit.process.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The experiment {@code gateway}: a failover, as Apache's clients see it.
 */
@Command(
    name = "gateway",
    description = "Kill the leader of a Raft group under RocketMQ's own producer and consumer, and measure their " +
        "gaps. No send may fail, and the consumer must get every message.",
    mixinStandardHelpOptions = true)
public final class GatewayCommand extends GroupFaultCommand
{
    private static final String HOST = "127.0.0.1";
    private static final int PORT_COUNT = 4;
    private static final int QUEUE_COUNT = 4;
    private static final long WARM_UP_MS = 5_000;

    private final List<Long> sendGapsMs = new ArrayList<>();
    private final List<Long> deliveryGapsMs = new ArrayList<>();
    private RocketMqLoad load;

    @Option(names = "--runs", paramLabel = "N", defaultValue = "20",
        description = "number of runs (default: ${DEFAULT-VALUE})")
    private int runs;

    @Override
    protected long count()
    {
        return runs;
    }

    @Override
    protected Experiment prepare(final long seed)
    {
        group.require(!group.isSecure(), "--secure is no option of this experiment");
        return super.prepare(seed);
    }

    @Override
    public void onStart(final GroupRig rig)
    {
        try (Admin admin = rig.client().admin(GroupRig.NAME).timeout(GroupRig.TIMEOUT))
        {
            admin.createTopic(RocketMqLoad.NAME, QUEUE_COUNT);
        }
        final int port = FreePorts.find(HOST, PORT_COUNT);
        final List<String> command = JavaCommand.of(
            List.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:-UsePerfData"), BrokerCommand.MAIN_CLASS,
            List.of("gateway", "--nameserver", rig.nameServers(), "--http", "off", "--port", Integer.toString(port),
            "--broker-port", Integer.toString(port + PORT_COUNT - 1)));
        rig.own(new ChildProcess("the gateway", Shell.inOwnSession(command), rig.file("gateway.out")))
            .awaitLine("ready ", GroupRig.TIMEOUT);

        System.setProperty("rocketmq.log.root", rig.file("rocketmq").toString());
        load = rig.own(new RocketMqLoad());
        load.start(HOST + ":" + port);
        rig.await(load.progress(), "RocketMQ's clients do not start");
        rig.hold(WARM_UP_MS);
    }

    @Override
    public void inject(final GroupRig rig, final ExperimentRun run)
    {
        load.takePeriod();
        KillTarget.LEADER.kill(rig, run);
        rig.awaitRecovery();
        rig.await(load.progress(), "RocketMQ's consumer does not get all acknowledged messages");

        final RocketMqLoad.Period period = load.takePeriod();
        run.counts().add("RocketMQ sends acknowledged", period.acknowledged());
        run.counts().add("RocketMQ messages delivered again", period.repeated());
        sendGapsMs.add(period.sendGapMs());
        deliveryGapsMs.add(period.deliveryGapMs());
    }

    @Override
    protected void explain(final Counts counts, final PrintWriter out)
    {
        super.explain(counts, out);
        printGaps("RocketMQ's acknowledgements", sendGapsMs, out);
        printGaps("RocketMQ's deliveries", deliveryGapsMs, out);
    }

    private static void printGaps(final String events, final List<Long> gapsMs, final PrintWriter out)
    {
        if (!gapsMs.isEmpty())
        {
            Collections.sort(gapsMs);
            out.println("longest gap of a run between " + events + ": p50 " + gapsMs.get(gapsMs.size() / 2) +
                " ms, max " + Collections.max(gapsMs) + " ms");
        }
    }
}
