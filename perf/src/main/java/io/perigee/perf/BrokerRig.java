package io.perigee.perf;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.perf.load.DisturbanceProcess;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.Network;
import io.perigee.perf.process.RigCredentials;
import io.perigee.perf.process.Topology;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.Disturbance;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.UseCase;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.process.ChildProcess;
import io.perigee.process.ProcessCluster;
import io.perigee.process.Shell;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.perf.process.Topology.CLIENTS;
import static io.perigee.perf.process.Topology.with;
import static io.perigee.process.ProcessCluster.READY_TIMEOUT;
import static io.perigee.process.ProcessCluster.awaitReady;
import static io.perigee.server.PerigeeServerContext.WARM_UP;

/**
 * One run against new servers of Perigee: a broker with its slaves, or a Raft group.
 */
final class BrokerRig implements AutoCloseable
{
    static final String NAME = BrokerContext.NAME.defaultText();

    private static final Duration FILL_TIMEOUT = Duration.ofMinutes(10);
    /** A run with a shorter warm-up is a cold or a quick one, and does not wait for the broker's own. */
    private static final long MIN_WARM_LOAD_NS = TimeUnit.SECONDS.toNanos(5);
    private static final String UDP = "-D" + AeronClientContext.CHANNEL + "=udp";
    private static final String TOPICS = "perf*";
    private static final List<String> LARGE_BUFFERS = List.of(
        "-D" + MediaDriverContext.SOCKET_BUFFER_LENGTH + "=8m", "-D" + AeronServerContext.DELIVERY_TERM_LENGTH + "=8m");
    /** The default is half of the granted buffer, and many systems grant at most 4 MiB. */
    private static final String LARGE_WINDOW = "-D" + MediaDriverContext.WINDOW_LENGTH + "=4m";

    private final Workspace workspace;
    private final JvmFlags jvmFlags;
    private final LoadSettings settings;
    private final RigCredentials credentials;
    private final ProcessCluster cluster;
    private final Network network;
    private final Topology topology;
    private final Path slaveData;
    private final int remote;

    /** @param credentials null without TLS. */
    BrokerRig(
        final Workspace workspace,
        final JvmFlags jvmFlags,
        final LoadSettings settings,
        final RigCredentials credentials,
        final Network network)
    {
        this.network = network;
        this.workspace = workspace;
        this.jvmFlags = jvmFlags;
        this.settings = settings;
        this.credentials = credentials;
        cluster = new ProcessCluster(settings.get(LoadKey.RESULT_DIRECTORY));
        slaveData = Path.of(settings.get(LoadKey.DATA_DIRECTORY) + "-slaves");
        final int replicas = settings.get(LoadKey.REPLICAS);
        remote = network.loadId();
        topology = new Topology(1, replicas > 0 ? replicas : 1 + Math.max(1, settings.get(LoadKey.SLAVES)),
            (id) -> network.host(namespace(id)), credentials);
    }

    LoadResult run()
    {
        final List<ChildProcess> servers = start();
        if (settings.has(LoadKey.MIRRORED))
        {
            return runMirror(servers);
        }

        final LoadLauncher launcher = new LoadLauncher(flagsAt(remote));
        if (null != settings.get(LoadKey.DURING) && settings.get(LoadKey.DURING).hasClients())
        {
            cluster.add(launcher.start("the disturbance", DisturbanceProcess.class, false, settings, "clients"))
                .awaitLine("ready", FILL_TIMEOUT);
        }
        final ChildProcess copy = Disturbance.COPY == settings.get(LoadKey.DURING) ? startSlave(2, "copying ") : null;
        for (int i = 0; null == copy && i < settings.get(LoadKey.SLAVES); i++)
        {
            awaitReady(startSlave(2 + i, "following "));
        }

        final LoadResult result = launcher.runLoad(settings, servers);
        cluster.checkAlive();
        return null != copy && copy.hasLine("copied ") ?
            result.judge("the copy was over before the measurement: raise --replay-bytes") : result;
    }

    /** Start the broker, and a gateway for it. Returns both. */
    List<ChildProcess> startWithGateway(final int port)
    {
        final ChildProcess broker = start().get(0);
        return List.of(broker, awaitReady(startServer("gateway",
            jvmFlags.command(false, List.of(), Topology.MAIN_CLASS, Topology.gateway(topology.nameServers(), port)))));
    }

    @Override
    public void close()
    {
        // A clean stop of thousands of queues takes longer than a command has after Ctrl-C.
        if (null == settings.get(LoadKey.DURING) || !settings.get(LoadKey.DURING).isOnLongLog())
        {
            cluster.kill();
        }
        CloseHelper.closeAll(cluster, () -> IoUtil.delete(slaveData.toFile(), true));
    }

    /** Returns the servers whose costs count, once the load can use them. */
    private List<ChildProcess> start()
    {
        settings.with(LoadKey.NAMESERVER, topology.nameServers());
        final List<ChildProcess> servers = settings.get(LoadKey.REPLICAS) > 0 ? startGroup() : List.of(startBroker());
        servers.forEach(ProcessCluster::awaitReady);
        if (null != credentials)
        {
            applyPolicy(settings.get(LoadKey.NAMESERVER));
            settings.with(LoadKey.CREDENTIALS, credentials.file(Kind.USER));
        }
        return servers;
    }

    private void applyPolicy(final String nameServers)
    {
        if (network.isSeparate())
        {
            Shell.run(flagsAt(remote).command(
                false, List.of(), RigCredentials.class.getName(), credentials.policyArguments(nameServers, TOPICS)));
        }
        else
        {
            credentials.applyPolicy(nameServers, TOPICS);
        }
    }

    private ChildProcess startBroker()
    {
        settings.with(LoadKey.AERON_DIRECTORY, workspace.newDriverDirectory().toString());
        final List<String> dev = with(withThreads(topology.dev()), "--flush", settings.get(LoadKey.FLUSH),
            "--data", settings.get(LoadKey.DATA_DIRECTORY).toString(),
            "--aeron-dir", settings.get(LoadKey.AERON_DIRECTORY));
        return startServer("broker", flagsAt(1).server(settings.has(LoadKey.EPSILON), brokerFlags(),
            settings.has(LoadKey.PLACED) ? with(dev, "--cores", CoreLayout.AUTO) : dev));
    }

    private List<ChildProcess> startGroup()
    {
        final List<ChildProcess> servers = new ArrayList<>();
        servers.add(startServer("NameServer", flagsAt(remote).server(false, List.of(), topology.nameServer(0))));
        for (int id = 1; id <= settings.get(LoadKey.REPLICAS); id++)
        {
            servers.add(startReplica("member", id, settings.get(LoadKey.DATA_DIRECTORY), List.of(),
                withThreads(topology.member(id, NAME, BrokerContext.LEVEL.format(settings.get(LoadKey.LEVEL))))));
        }
        return servers;
    }

    private ChildProcess startSlave(final int id, final String awaitedLine)
    {
        final ChildProcess slave =
            startReplica("slave", id, slaveData, List.of(UDP), withIdle(topology.slave(id, NAME)));
        slave.awaitLine(awaitedLine, READY_TIMEOUT);
        return slave;
    }

    private ChildProcess startReplica(
        final String role, final int id, final Path parent, final List<String> flags, final List<String> arguments)
    {
        return startServer(role + " " + id, flagsAt(id).server(false, flags, with(arguments,
            "--data", parent.resolve(role + "-" + id).toString(),
            "--aeron-dir", workspace.newDriverDirectory().toString())));
    }

    private ChildProcess startServer(final String name, final List<String> command)
    {
        return cluster.start(name, command).guarded();
    }

    /** The load fills the log from the master's host. The throughput is in bytes, of the mirror's first copy. */
    private LoadResult runMirror(final List<ChildProcess> servers)
    {
        final LoadResult fill =
            new LoadLauncher(flagsAt(1)).runLoad(settings.copy().with(LoadKey.WARMUP_NS, 0L), servers);
        final ChildProcess mirror = startReplica("mirror", remote, slaveData,
            jvmFlags.isOwnBuild() ? with(LARGE_BUFFERS, UDP, LARGE_WINDOW) : with(LARGE_BUFFERS, UDP),
            withIdle(with(topology.broker(remote, NAME), "--role", "mirror")));
        final CopyRate rate = new CopyRate(settings.get(LoadKey.WARMUP_NS), settings.get(LoadKey.DURATION_NS));
        mirror.await(() ->
        {
            mirror.checkAlive();
            return rate.onLines(mirror.lines(), System.nanoTime());
        }, READY_TIMEOUT.plusNanos(settings.get(LoadKey.WARMUP_NS) + settings.get(LoadKey.DURATION_NS)));

        return fill.throughput(rate.bytesPerSecond());
    }

    private List<String> brokerFlags()
    {
        final List<String> flags = new ArrayList<>(null == settings.get(LoadKey.DURING) ?
            List.of("-D" + BrokerContext.REQUIRED_SLAVES + "=" + settings.get(LoadKey.REQUIRED_SLAVES)) :
            settings.get(LoadKey.DURING).brokerFlags());
        // The command dev does not warm up by itself. A flag of the user comes later, and wins.
        if (!WARM_UP.isConfigured() &&
            (settings.has(LoadKey.READY) || settings.get(LoadKey.WARMUP_NS) >= MIN_WARM_LOAD_NS))
        {
            flags.add("-D" + WARM_UP + "=" + WARM_UP.defaultText());
        }
        if (settings.get(LoadKey.RETENTION_BYTES) > 0)
        {
            flags.add("-D" + JournalContext.RETENTION_LENGTH + "=" + settings.get(LoadKey.RETENTION_BYTES));
        }
        if (settings.has(LoadKey.MIRRORED))
        {
            flags.addAll(LARGE_BUFFERS);
        }
        if (UseCase.LIST_CHANGES == settings.get(LoadKey.USE_CASE))
        {
            // Otherwise a full collection may leave garbage, which would count as live.
            flags.add("-XX:MarkSweepDeadRatio=0");
        }
        return flags;
    }

    private List<String> withThreads(final List<String> arguments)
    {
        return withIdle(BrokerContext.THREADING.defaultText().equals(settings.get(LoadKey.THREADING)) ?
            arguments : with(arguments, "--threading", settings.get(LoadKey.THREADING)));
    }

    private List<String> withIdle(final List<String> arguments)
    {
        return settings.has(LoadKey.IDLE_CHOSEN) ? with(arguments, "--idle", settings.get(LoadKey.IDLE)) : arguments;
    }

    private JvmFlags flagsAt(final int id)
    {
        return network.at(id, jvmFlags);
    }

    /** A single broker has the NameServer in its process. */
    private int namespace(final int id)
    {
        return CLIENTS != id ? id : settings.get(LoadKey.REPLICAS) > 0 ? remote : 1;
    }
}
