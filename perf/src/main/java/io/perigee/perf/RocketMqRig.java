package io.perigee.perf;

import io.perigee.perf.load.BrokerCommand;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.Peer;
import io.perigee.protocol.ClusterName;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.RocketMqServers;
import org.agrona.CloseHelper;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

import static io.perigee.perf.load.BrokerCommand.HOST;

/**
 * One run of Apache's client: against a broker with a gateway, or against RocketMQ's NameServer and broker.
 */
final class RocketMqRig implements AutoCloseable
{
    private static final int PORT_COUNT = BrokerCommand.PORTS + RocketMqServers.PORTS;
    private static final List<String> CLIENT_FLAGS = List.of("-Xms1g", "-Xmx1g");
    /**
     * RocketMQ's own benchmarks use binary headers, too. By default a heartbeat that times out behind a full window
     * closes the connection of the sends.
     */
    private static final List<String> TUNING =
        List.of("-Drocketmq.serialize.type=ROCKETMQ", "-Dcom.rocketmq.remoting.client.closeSocketIfTimeout=false");
    /** Those of RocketMQ's runbroker.sh, with a quarter of its heap. */
    private static final List<String> BROKER_FLAGS = List.of("-Xms2g", "-Xmx2g", "-XX:-UseSerialGC", "-XX:+UseG1GC",
        "-XX:G1HeapRegionSize=16m", "-XX:G1ReservePercent=25", "-XX:InitiatingHeapOccupancyPercent=30",
        "-XX:SoftRefLRUPolicyMSPerMB=0");

    private final List<ChildProcess> servers = new ArrayList<>();
    private final int firstPort = FreePorts.find(HOST, PORT_COUNT);
    private final int nameServerPort = firstPort + BrokerCommand.PORTS;
    private final int brokerPort = firstPort + PORT_COUNT - 1;
    private final Workspace workspace;
    private final LoadSettings settings;
    private final JvmFlags perigeeFlags;
    private final JvmFlags apacheFlags;

    RocketMqRig(final Workspace workspace, final JvmFlags jvmFlags, final LoadSettings settings)
    {
        this.workspace = workspace;
        this.settings = settings;
        perigeeFlags = jvmFlags;
        // RocketMQ keeps its data and logs in the home directory.
        apacheFlags = jvmFlags.after(settings.rocketMqLib() + File.separator + "*").within(List.of(),
            List.of("-Duser.home=" + settings.dataDirectory(), "-Drocketmq.home.dir=" + settings.dataDirectory(),
            "-XX:+UseTransparentHugePages"))
            .within(List.of(), settings.has(LoadFlag.CLIENT_DEFAULTS) ? List.of() : TUNING);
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
        final List<String> brokerSettings = List.of("brokerName=b0", "brokerClusterName=" + ClusterName.DEFAULT,
            "flushDiskType=" + settings.flush().toUpperCase(Locale.ROOT) + "_FLUSH",
            "useEpollNativeSelector=true", "serverNettyWorkerGroupEnable=false",
            // By default a send fails when it has waited for 200 ms, as in a full window.
            "brokerFastFailureEnable=false", "osPageCacheBusyTimeOutMills=10000");
        servers.addAll(new RocketMqServers(Path.of(settings.rocketMqLib()), settings.dataDirectory(), nameServerPort,
            brokerSettings, this::apacheServer).start().processes());
    }

    private List<String> apacheServer(
        final boolean isBroker, final String jars, final List<String> flags, final String main, final List<String> args)
    {
        return apacheFlags.after(jars).within(List.of(), flags)
            .command(false, isBroker ? BROKER_FLAGS : List.of("-XX:TieredStopAtLevel=1"), main, args);
    }

    private void start(final String name, final String readyLine, final List<String> command)
    {
        servers.add(0, new ChildProcess("the " + name, command, settings.resultDirectory().resolve(name + ".log")));
        servers.get(0).awaitLine(readyLine, Rig.READY_TIMEOUT);
    }
}
