package io.perigee.perf;

import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.Network;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.perf.workload.WorkloadKeys;
import io.perigee.process.ChildProcess;
import io.perigee.process.RocketMqServers;
import io.perigee.protocol.ClusterName;
import io.perigee.server.FreePorts;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

import static io.perigee.perf.process.Topology.HOST;

/**
 * One run of Apache's client: against a broker with a gateway, or against RocketMQ's NameServer and broker.
 */
final class RocketMqRig
{
    /** More than the widest window. */
    private static final int MAX_WAITING = 2 * WorkloadKeys.MAX_WINDOW;
    private static final List<String> CLIENT_FLAGS =
        List.of("-Xms1g", "-Xmx1g", "-Dcom.rocketmq.remoting.clientAsyncSemaphoreValue=" + MAX_WAITING);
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

    private final int port = FreePorts.find(HOST, RocketMqServers.PORTS);
    private final Workspace workspace;
    private final LoadSettings settings;
    private final Network network;
    private final JvmFlags perigeeFlags;
    private final JvmFlags apacheFlags;

    RocketMqRig(final Workspace workspace, final JvmFlags jvmFlags, final LoadSettings settings, final Network network)
    {
        this.network = network;
        this.workspace = workspace;
        this.settings = settings;
        perigeeFlags = jvmFlags;
        // RocketMQ keeps its data and logs in the home directory.
        apacheFlags = jvmFlags.after(settings.get(LoadKey.ROCKETMQ_LIB) + File.separator + "*").within(List.of(),
            List.of("-Duser.home=" + settings.get(LoadKey.DATA_DIRECTORY),
            "-Drocketmq.home.dir=" + settings.get(LoadKey.DATA_DIRECTORY), "-XX:+UseTransparentHugePages"))
            .within(List.of(), settings.has(LoadKey.CLIENT_DEFAULTS) ? List.of() : TUNING);
    }

    LoadResult run()
    {
        if (Peer.ROCKETMQ == settings.get(LoadKey.PEER))
        {
            try (RocketMqServers servers = startRocketMq())
            {
                return run(servers.processes());
            }
        }
        try (BrokerRig rig = new BrokerRig(workspace, perigeeFlags, settings, null, network))
        {
            return run(rig.startWithGateway(port));
        }
    }

    private LoadResult run(final List<ChildProcess> servers)
    {
        settings.with(LoadKey.NAMESERVER, network.host(Network.SERVER) + ":" + port);
        return settings.isOpenLoop() && settings.get(LoadKey.WARMUP_NS) > 0 && !settings.has(LoadKey.LATE_COUNTS) ?
            runAfterFullLoad(servers) : runLoad(settings.with(LoadKey.FULL_WARMUP, settings.isOpenLoop()), servers);
    }

    /** Only full load gets the code of these JVMs compiled, so a warm run at a rate measures the throughput first. */
    private LoadResult runAfterFullLoad(final List<ChildProcess> servers)
    {
        final LoadResult full = runLoad(LoadStep.combine(settings, List.of(
            new LoadStep(LoadSettings.MAX_RATE, settings.get(LoadKey.WINDOW)),
            new LoadStep(settings.get(LoadKey.RATE), settings.get(LoadKey.WINDOW)))), servers);
        return full.isFailed() ? full : full.step(1).throughput(full.json().path("throughput").asDouble());
    }

    private LoadResult runLoad(final LoadSettings load, final List<ChildProcess> servers)
    {
        return new LoadLauncher(network.at(network.loadId(), apacheFlags).within(List.of(), CLIENT_FLAGS))
            .runLoad(load, servers);
    }

    private RocketMqServers startRocketMq()
    {
        final List<String> brokerSettings = List.of("brokerName=b0", "brokerClusterName=" + ClusterName.DEFAULT,
            "flushDiskType=" + settings.get(LoadKey.FLUSH).toUpperCase(Locale.ROOT) + "_FLUSH",
            "useEpollNativeSelector=true", "serverNettyWorkerGroupEnable=false",
            // By default a pull gets at most 32 messages, whatever it asks for.
            "maxTransferCountOnMessageInMemory=1024", "maxTransferBytesOnMessageInMemory=1048576",
            "maxTransferCountOnMessageInDisk=1024", "maxTransferBytesOnMessageInDisk=1048576",
            // By default a send fails when it has waited for 200 ms, as in a full window.
            "brokerFastFailureEnable=false", "osPageCacheBusyTimeOutMills=10000", "syncFlushTimeout=60000",
            // By default 10,000 sends can wait, which is less than a window.
            "sendThreadPoolQueueCapacity=" + MAX_WAITING, "putThreadPoolQueueCapacity=" + MAX_WAITING);
        return new RocketMqServers(Path.of(settings.get(LoadKey.ROCKETMQ_LIB)), settings.get(LoadKey.DATA_DIRECTORY),
            port, Stream.concat(brokerSettings.stream(), PeerPart.SERVER.lines(settings).stream()).toList(),
            this::apacheServer).at(network.host(Network.SERVER)).start();
    }

    private List<String> apacheServer(
        final boolean isBroker, final String jars, final List<String> flags, final String main, final List<String> args)
    {
        return network.at(Network.SERVER, apacheFlags).after(jars).within(List.of(), flags)
            .command(false, isBroker ? BROKER_FLAGS : List.of("-XX:TieredStopAtLevel=1"), main, args);
    }
}
