package io.perigee.perf;

import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.Network;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.process.TextFiles;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.perf.workload.WorkloadKeys;
import io.perigee.process.ChildProcess;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.server.FreePorts;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.perigee.perf.process.Topology.HOST;
import static io.perigee.perf.process.Topology.with;

/**
 * One run against a new server of Kafka or NATS, which listens only in the run's {@link Network}.
 */
final class PeerRig
{
    static final String NATS_SERVER = "nats-server";

    private static final List<String> HEAP = List.of("-Xms1g", "-Xmx1g", "-XX:+UseTransparentHugePages");
    /** The collector that Kafka's own launcher chooses. */
    private static final List<String> KAFKA_COLLECTOR = List.of(
        "-XX:-UseSerialGC", "-XX:+UseG1GC", "-XX:MaxGCPauseMillis=20", "-XX:InitiatingHeapOccupancyPercent=35");
    /** Any 16 bytes in Base64. */
    private static final String KAFKA_CLUSTER_ID = "cGVyaWdlZS1wZXJmLXJpZw";
    /**
     * By default a transaction waits 5 ms for its offsets, and 20 ms if the one before is not yet complete. Sockets
     * have fixed buffers of 100 KiB by default; with -1 the kernel lets them grow.
     */
    private static final String KAFKA_SETTINGS = """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@%2$s
        log.dirs=%3$s
        offsets.topic.num.partitions=1
        offsets.topic.replication.factor=1
        transaction.state.log.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        group.coordinator.append.linger.ms=0
        add.partitions.to.txn.retry.backoff.ms=1
        message.max.bytes=8388608
        socket.send.buffer.bytes=-1
        socket.receive.buffer.bytes=-1
        """;
    /** By default the server closes a connection for which 64 MB wait, as they do for many subscriptions. */
    private static final String NATS_SETTINGS = """
        max_payload: 8MB
        max_pending: 4GB
        write_deadline: "60s"
        jetstream {
        %s}
        """;
    /** From 2.11 on, a stream refuses messages when 10,000 wait. Earlier versions refuse these settings. */
    private static final String NATS_QUEUE =
        "max_buffered_msgs: " + 2 * WorkloadKeys.MAX_WINDOW + "\nmax_buffered_size: 1GB\n";
    private static final Pattern VERSION = Pattern.compile("v(\\d+\\.\\d+\\.\\d+)");

    private final int port = FreePorts.find(HOST, 2);
    private final JvmFlags jvmFlags;
    private final LoadSettings settings;
    private final Network network;
    private final String host;
    private final String jars;

    PeerRig(final JvmFlags jvmFlags, final LoadSettings settings, final Network network)
    {
        this.network = network;
        host = network.host(Network.SERVER);
        this.jvmFlags = jvmFlags;
        this.settings = settings.with(LoadKey.NAMESERVER, host + ":" + port);
        if (Peer.NATS == settings.get(LoadKey.PEER))
        {
            checkNats();
        }
        jars = PeerJars.of(settings.get(LoadKey.PEER).label(), settings.get(LoadKey.PEER_LIB)) + File.separator + "*";
    }

    LoadResult run()
    {
        final boolean isKafka = Peer.KAFKA == settings.get(LoadKey.PEER);
        final ChildProcess server = new ChildProcess(settings.get(LoadKey.PEER).title(),
            isKafka ? prepareKafka() : natsCommand(), settings.get(LoadKey.RESULT_DIRECTORY).resolve("server.log"))
            .guarded();
        try
        {
            // The libraries of the peer's server must not hide those of the load.
            final JvmFlags load = network.at(network.loadId(), jvmFlags)
                .after(System.getProperty("java.class.path") + File.pathSeparator + jars);
            final LoadResult result = new LoadLauncher(load.within(List.of(), HEAP)).runLoad(settings, List.of(server));
            if (!isKafka)
            {
                final String version = natsVersion();
                result.steps().forEach((step) -> step.json().put("peerVersion", version));
            }
            return result;
        }
        finally
        {
            server.kill();
        }
    }

    /** Whether there is a server of NATS that can sync each write. */
    static boolean hasSyncingNats()
    {
        return Shell.has(NATS_SERVER) && !natsVersion().matches("2\\.\\d\\..*");
    }

    private static String natsVersion()
    {
        final Matcher matcher = VERSION.matcher(Shell.run(List.of(NATS_SERVER, "-v")));
        return matcher.find() ? matcher.group(1) : "unknown";
    }

    private void checkNats()
    {
        if (!Shell.has(NATS_SERVER))
        {
            throw new RunException(NATS_SERVER + " is not on the PATH: install it, as with 'apt install nats-server'");
        }
        if (isSync() && !hasSyncingNats())
        {
            throw new RunException(NATS_SERVER + " syncs each write only from version 2.10 on: install a newer one, " +
                "or use --flush async");
        }
    }

    private boolean isSync()
    {
        return "sync".equals(settings.get(LoadKey.FLUSH));
    }

    /** In both servers' files the last line of a name wins. */
    private String ownSettings()
    {
        return String.join("\n", PeerPart.SERVER.lines(settings)) + "\n";
    }

    private List<String> natsCommand()
    {
        final Path file = settings.get(LoadKey.RESULT_DIRECTORY).resolve("nats.conf");
        TextFiles.replace(file, NATS_SETTINGS.formatted((isSync() ? "sync_interval: always\n" : "") +
            (natsVersion().matches("2\\.(\\d|10)\\..*") ? "" : NATS_QUEUE)) + ownSettings());
        return with(network.prefix(Network.SERVER), Shell.path(NATS_SERVER), "--config", file.toString(),
            "--addr", host, "--port", Integer.toString(port),
            "--jetstream", "--store_dir", settings.get(LoadKey.DATA_DIRECTORY).toString());
    }

    /** Format the data directory, and return the command of the server. */
    private List<String> prepareKafka()
    {
        final Path file = settings.get(LoadKey.RESULT_DIRECTORY).resolve("kafka.properties");
        TextFiles.replace(file,
            KAFKA_SETTINGS.formatted(settings.get(LoadKey.NAMESERVER), host + ":" + (port + 1),
            settings.get(LoadKey.DATA_DIRECTORY)) + (isSync() ? "log.flush.interval.messages=1\n" : "") +
            ownSettings());
        final JvmFlags kafka = network.at(Network.SERVER, jvmFlags).after(jars);
        Shell.run(kafka.command(false, List.of("-XX:TieredStopAtLevel=1"), "kafka.tools.StorageTool",
            List.of("format", "--cluster-id", KAFKA_CLUSTER_ID, "--config", file.toString())));
        return kafka.command(false, Stream.concat(HEAP.stream(), KAFKA_COLLECTOR.stream()).toList(), "kafka.Kafka",
            List.of(file.toString()));
    }
}
