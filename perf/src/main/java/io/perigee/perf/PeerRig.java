package io.perigee.perf;

import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.process.TextFiles;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.ProcessCluster;
import io.perigee.testkit.process.RunException;
import io.perigee.testkit.process.Shell;

import java.io.File;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static io.perigee.perf.process.Topology.HOST;

/**
 * One run against a new server of Kafka or NATS, which listens on loopback only.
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
    /** By default a transaction waits 5 ms for its offsets, and 20 ms if the one before is not yet complete. */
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
        """;

    private final int port = FreePorts.find(HOST, 2);
    private final JvmFlags jvmFlags;
    private final LoadSettings settings;
    private final String jars;

    PeerRig(final JvmFlags jvmFlags, final LoadSettings settings)
    {
        this.jvmFlags = jvmFlags;
        this.settings = settings.with(LoadKey.NAMESERVER, HOST + ":" + port);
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
            server.await(() -> !server.isAlive() || isListening(), ProcessCluster.READY_TIMEOUT);
            server.checkAlive();
            // The libraries of the peer's server must not hide those of the load.
            final JvmFlags load = jvmFlags.after(System.getProperty("java.class.path") + File.pathSeparator + jars);
            return new LoadLauncher(load.within(List.of(), HEAP)).runLoad(settings, List.of(server));
        }
        finally
        {
            server.kill();
        }
    }

    private boolean isListening()
    {
        try (Socket socket = new Socket(HOST, port))
        {
            return socket.isConnected();
        }
        catch (final IOException ignored)
        {
            return false;
        }
    }

    /** Whether there is a server of NATS that can sync each write. */
    static boolean hasSyncingNats()
    {
        return Shell.has(NATS_SERVER) && !Shell.run(List.of(NATS_SERVER, "-v")).matches("(?s).*v2\\.\\d\\..*");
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

    private List<String> natsCommand()
    {
        final Path file = settings.get(LoadKey.RESULT_DIRECTORY).resolve("nats.conf");
        TextFiles.replace(file, "max_payload: 8MB\n" + (isSync() ? "jetstream { sync_interval: always }\n" : ""));
        return List.of(Shell.path(NATS_SERVER), "--config", file.toString(), "--addr", HOST, "--port",
            Integer.toString(port), "--jetstream", "--store_dir", settings.get(LoadKey.DATA_DIRECTORY).toString());
    }

    /** Format the data directory, and return the command of the server. */
    private List<String> prepareKafka()
    {
        final Path file = settings.get(LoadKey.RESULT_DIRECTORY).resolve("kafka.properties");
        TextFiles.replace(file,
            KAFKA_SETTINGS.formatted(settings.get(LoadKey.NAMESERVER), HOST + ":" + (port + 1),
            settings.get(LoadKey.DATA_DIRECTORY)) + (isSync() ? "log.flush.interval.messages=1\n" : ""));
        final JvmFlags kafka = jvmFlags.after(jars);
        Shell.run(kafka.command(false, List.of("-XX:TieredStopAtLevel=1"), "kafka.tools.StorageTool",
            List.of("format", "--cluster-id", KAFKA_CLUSTER_ID, "--config", file.toString())));
        return kafka.command(false, Stream.concat(HEAP.stream(), KAFKA_COLLECTOR.stream()).toList(), "kafka.Kafka",
            List.of(file.toString()));
    }
}
