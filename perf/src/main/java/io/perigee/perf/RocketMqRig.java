package io.perigee.perf;

import io.perigee.perf.load.BrokerCommand;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.Peer;
import io.perigee.protocol.ClusterName;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import org.agrona.CloseHelper;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import static io.perigee.perf.load.BrokerCommand.HOST;

/**
 * One run of Apache's client: against a broker with a gateway, or against RocketMQ's NameServer and broker.
 */
final class RocketMqRig implements AutoCloseable
{
    private static final int PORT_COUNT = 8;
    /** Both kinds of servers also listen two ports below, and RocketMQ one above. */
    private static final int BROKER_PORT_OFFSET = 6;
    /** By default a heartbeat that times out behind a full window closes the connection of the sends. */
    private static final List<String> CLIENT_FLAGS =
        List.of("-Xms1g", "-Xmx1g", "-Dcom.rocketmq.remoting.client.closeSocketIfTimeout=false");
    /** Those of RocketMQ's runbroker.sh, with a quarter of its heap. */
    private static final List<String> BROKER_FLAGS = List.of("-Xms2g", "-Xmx2g", "-XX:-UseSerialGC", "-XX:+UseG1GC",
        "-XX:G1HeapRegionSize=16m", "-XX:G1ReservePercent=25", "-XX:InitiatingHeapOccupancyPercent=30",
        "-XX:SoftRefLRUPolicyMSPerMB=0", "--add-opens=java.base/java.nio=ALL-UNNAMED",
        "--add-opens=java.base/sun.nio.ch=ALL-UNNAMED", "--add-opens=java.base/jdk.internal.ref=ALL-UNNAMED");

    private final List<ChildProcess> servers = new ArrayList<>();
    private final int firstPort = FreePorts.find(HOST, PORT_COUNT);
    private final int nameServerPort = firstPort + BrokerCommand.PORTS;
    private final int brokerPort = firstPort + BROKER_PORT_OFFSET;
    private final Workspace workspace;
    private final LoadSettings settings;
    private final JvmFlags perigeeFlags;
    private final JvmFlags apacheFlags;

    RocketMqRig(final Workspace workspace, final JvmFlags jvmFlags, final LoadSettings settings)
    {
        this.workspace = workspace;
        this.settings = settings;
        perigeeFlags = jvmFlags;
        // RocketMQ keeps its data and logs in the home directory. Its own benchmarks use binary headers, too.
        apacheFlags = jvmFlags.after(settings.rocketMqLib() + File.separator + "*").within(List.of(),
            List.of("-Duser.home=" + settings.dataDirectory(), "-Drocketmq.home.dir=" + settings.dataDirectory(),
            "-Drocketmq.serialize.type=ROCKETMQ", "-XX:+UseTransparentHugePages"));
    }

    LoadResult run()
    {
        settings.nameserver(HOST + ":" + nameServerPort);
        if (Peer.ROCKETMQ == settings.peer())
        {
            startRocketMq();
        }
        else
        {
            startPerigee();
        }
        return settings.isOpenLoop() && settings.warmupNs() > 0 ? runAfterFullLoad() : runLoad(settings);
    }

    @Override
    public void close()
    {
        if (Peer.ROCKETMQ == settings.peer())
        {
            // Its orderly end takes many seconds.
            servers.forEach(ChildProcess::kill);
        }
        CloseHelper.closeAll(servers);
    }

    /** Only full load gets the code of these JVMs compiled, so a warm run at a rate measures the throughput first. */
    private LoadResult runAfterFullLoad()
    {
        final LoadResult full = runLoad(LoadStep.combine(settings, List.of(
            new LoadStep(LoadSettings.MAX_RATE, settings.window()), new LoadStep(settings.rate(), settings.window()))));
        return full.isFailed() ? full : full.step(1).throughput(full.json().path("throughput").asDouble());
    }

    private LoadResult runLoad(final LoadSettings load)
    {
        return new LoadLauncher(apacheFlags.within(List.of(), CLIENT_FLAGS)).runLoad(load, servers);
    }

    private void startPerigee()
    {
        settings.aeronDirectory(workspace.newDriverDirectory().toString());
        start("broker", "ready ", perigeeFlags.server(false, List.of(), BrokerCommand.arguments(settings, firstPort)));
        start("gateway", "ready ", perigeeFlags.command(false, List.of(), BrokerCommand.MAIN_CLASS, List.of(
            "gateway", "--http", "off", "--nameserver", HOST + ":" + firstPort,
            "--port", Integer.toString(nameServerPort), "--broker-port", Integer.toString(brokerPort))));
    }

    private void startRocketMq()
    {
        start("NameServer", "The Name Server boot success", apacheFlags.command(false,
            List.of("-XX:TieredStopAtLevel=1"), "org.apache.rocketmq.namesrv.NamesrvStartup",
            configure(nameServerPort)));
        start("broker", "The broker[", apacheFlags.command(
            false, BROKER_FLAGS, "org.apache.rocketmq.broker.BrokerStartup", configure(brokerPort,
            "namesrvAddr=" + settings.nameserver(), "brokerIP1=" + HOST, "brokerIP2=" + HOST, "brokerName=b0",
            "brokerClusterName=" + ClusterName.DEFAULT,
            "flushDiskType=" + settings.flush().toUpperCase(Locale.ROOT) + "_FLUSH",
            "useEpollNativeSelector=true", "serverNettyWorkerGroupEnable=false",
            // By default a send fails when it has waited for 200 ms, as in a full window.
            "brokerFastFailureEnable=false", "osPageCacheBusyTimeOutMills=10000")));
    }

    /** Write the settings of a RocketMQ server, and return its arguments. */
    private List<String> configure(final int port, final String... lines)
    {
        final Path file = settings.resultDirectory().resolve(port + ".conf");
        try
        {
            Files.write(
                file, Stream.concat(Stream.of("bindAddress=" + HOST, "listenPort=" + port), Stream.of(lines)).toList());
            return List.of("-c", file.toString());
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private void start(final String name, final String readyLine, final List<String> command)
    {
        servers.add(0, new ChildProcess("the " + name, command, settings.resultDirectory().resolve(name + ".log")));
        servers.get(0).awaitLine(readyLine, Rig.READY_TIMEOUT);
    }
}
