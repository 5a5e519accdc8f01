package io.perigee.faultlab.group;

import io.perigee.perf.process.Topology;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.ProcessCluster;
import io.perigee.process.Shell;
import io.perigee.server.FreePorts;
import org.agrona.CloseHelper;

import java.util.List;
import java.util.stream.Stream;

import static io.perigee.perf.process.Topology.HOST;

/** A gateway for the group of a rig, in its own JVM. It keeps its ports over restarts. */
final class GatewayProcess implements AutoCloseable
{
    private final int port = FreePorts.find(HOST, Topology.GATEWAY_PORTS);
    private final GroupRig rig;
    private final List<String> flags;
    private ChildProcess process;
    private int startCount;

    private GatewayProcess(final GroupRig rig, final List<String> jvmOptions)
    {
        this.rig = rig;
        this.flags =
            Stream.concat(Stream.of("-Xmx256m", "-XX:+UseSerialGC", "-XX:-UsePerfData"), jvmOptions.stream()).toList();
    }

    /** Start one that the rig owns. RocketMQ's clients in this JVM log into the directory of the rig. */
    static GatewayProcess launch(final GroupRig rig, final List<String> jvmOptions)
    {
        System.setProperty("rocketmq.log.root", rig.file("rocketmq").toString());
        final GatewayProcess gateway = rig.own(new GatewayProcess(rig, jvmOptions));
        gateway.start();
        return gateway;
    }

    void start()
    {
        final List<String> command =
            JavaCommand.of(flags, Topology.MAIN_CLASS, Topology.gateway(rig.nameServers(), port));
        process = new ChildProcess(
            "the gateway", Shell.inOwnSession(command), rig.file("gateway-" + port + "-" + startCount++ + ".out"));
        ProcessCluster.awaitReady(process);
    }

    void kill()
    {
        process.checkAlive();
        process.kill();
    }

    /** As a NameServer. */
    String address()
    {
        return HOST + ":" + port;
    }

    String brokerAddress()
    {
        return HOST + ":" + (port + Topology.GATEWAY_PORTS - 1);
    }

    /** Since its last start. */
    boolean hasStoodBy()
    {
        return process.errors().contains("standing by");
    }

    @Override
    public void close()
    {
        CloseHelper.close(process);
    }
}
