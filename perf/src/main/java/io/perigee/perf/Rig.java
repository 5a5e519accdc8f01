package io.perigee.perf;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.perf.load.AeronProcess;
import io.perigee.perf.load.BrokerCommand;
import io.perigee.perf.load.ClusterChannels;
import io.perigee.perf.load.DisturbanceProcess;
import io.perigee.perf.process.RigCredentials;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.Disturbance;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.UseCase;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.RunException;
import io.perigee.testkit.process.Shutdown;
import org.agrona.CloseHelper;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Runs load processes, each against a fresh broker, peer or echo, and collects their results.
 */
final class Rig
{
    static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    private static final int AERON_PORTS = 2;
    /** Now and then a member of a new Aeron Cluster does not become ready. */
    private static final int MAX_CLUSTER_STARTS = 3;
    private static final Duration FILL_TIMEOUT = Duration.ofMinutes(10);

    private final Workspace workspace;
    private final JvmFlags jvmFlags;
    private final LoadLauncher launcher;
    private final Path dataParent;
    private final Path outDirectory;
    private Path longLogDirectory;
    private RigCredentials credentials;
    private int runNumber;

    /**
     * Create a rig.
     *
     * @param workspace    for directories.
     * @param jvmFlags     of all processes.
     * @param dataParent   parent of the data directories; null for a temporary one.
     * @param outDirectory for the latency files; null for none.
     */
    Rig(final Workspace workspace, final JvmFlags jvmFlags, final Path dataParent, final Path outDirectory)
    {
        this.workspace = workspace;
        this.jvmFlags = jvmFlags;
        this.launcher = new LoadLauncher(jvmFlags);
        this.dataParent = dataParent;
        this.outDirectory = outDirectory;
    }

    /**
     * Run one load several times.
     *
     * @param settings of the load.
     * @param runs     number of runs.
     * @return all results, failed runs included.
     */
    RunSeries run(final LoadSettings settings, final int runs)
    {
        return runAlternately(List.of(settings), runs).get(0);
    }

    /** Run one load once, and print nothing. */
    LoadResult run(final LoadSettings settings)
    {
        return run(new RunSeries(settings), 1);
    }

    /**
     * Run several loads in turn, so that changes of the machine affect all of them. Every other round is in reverse
     * order, so that none always follows the same one.
     *
     * @param loads to run.
     * @param runs  number of runs of each load.
     * @return a series for each load, in their order.
     */
    List<RunSeries> runAlternately(final List<LoadSettings> loads, final int runs)
    {
        final List<RunSeries> allSeries = loads.stream().map(RunSeries::new).toList();
        final List<RunSeries> order = new ArrayList<>(allSeries);
        for (int run = 1; run <= runs; run++, Collections.reverse(order))
        {
            for (final RunSeries series : order)
            {
                final LoadResult result = run(series, run);
                System.err.println(
                    name(series.settings()) + " " + run + "/" + runs + "  " + RigTable.oneLine(result));
                if (result.isFailed() && !result.hasBegun())
                {
                    // Nothing was sent, and the next run would fail in the same way.
                    return allSeries;
                }
            }
        }

        for (final RunSeries series : allSeries)
        {
            if (null != outDirectory && series.hasLatency())
            {
                IntervalLog.writePercentiles(
                    series.merged(), outDirectory.resolve(seriesName(series.settings()) + ".hgrm"));
            }
        }
        return allSeries;
    }

    private LoadResult run(final RunSeries series, final int run)
    {
        final LoadSettings settings = series.settings();
        final String name = seriesName(settings);
        final Path directory = workspace.newDirectory(null, name + "-" + ++runNumber);
        final LoadResult result = runOnce(settings.copy().resultDirectory(directory));
        result.settings(settings.toJson());
        final Path log = directory.resolve(settings.workload().label() + ".hlog");
        series.add(result, Files.exists(log) ? IntervalLog.readTotal(log) : null);
        keep(log, name + "-run" + run + ".hlog");
        return result;
    }

    private LoadResult runOnce(final LoadSettings settings)
    {
        settings.dataDirectory(dataDirectory(settings));
        try
        {
            return switch (settings.workload())
            {
                case FORCE, PAGE_CACHE, HANDOFF, COPY -> launcher.runLoad(settings, List.of());
                case ECHO, ECHO_THROUGHPUT -> runAeron(settings);
                case E2E, ACK, THROUGHPUT, SOAK -> runBrokerOrPeer(settings);
            };
        }
        catch (final RunException exception)
        {
            // An interrupted run has no result, and the next one would have none.
            Shutdown.check();
            return new LoadResult(settings.workload().label()).judge(exception.getMessage());
        }
        finally
        {
            if (!isOnLongLog(settings))
            {
                // The next run shall not meet a fuller disk, nor pages of this one that are still to be written.
                IoUtil.delete(settings.dataDirectory().toFile(), true);
            }
        }
    }

    private LoadResult runBrokerOrPeer(final LoadSettings settings)
    {
        if (settings.isRocketMq())
        {
            try (RocketMqRig rig = new RocketMqRig(workspace, jvmFlags, settings))
            {
                return rig.run();
            }
        }
        if (Peer.KAFKA == settings.peer() || Peer.NATS == settings.peer())
        {
            return new PeerRig(jvmFlags, settings).run();
        }
        if (settings.isImpaired())
        {
            try (NetworkRig rig = new NetworkRig(workspace, jvmFlags, settings))
            {
                return rig.run();
            }
        }
        if (Peer.CLUSTER == settings.peer())
        {
            return runCluster(settings);
        }

        return Peer.ARCHIVE == settings.peer() ? runAeron(settings) : runPerigee(settings);
    }

    private LoadResult runAeron(final LoadSettings settings)
    {
        final int port = FreePorts.find(BrokerCommand.HOST, AERON_PORTS);
        settings.echoPorts(port, port + 1)
            .aeronDirectory(workspace.newDriverDirectory().toString());
        if (settings.isSingleJvm())
        {
            return launcher.runLoad(settings, List.of());
        }

        final String name = null == settings.peer() ? "echo" : settings.peer().label();
        try (ChildProcess server = launcher.start("the " + name, AeronProcess.class, false, settings, name))
        {
            server.awaitLine("ready", READY_TIMEOUT);
            return launcher.runLoad(settings, List.of(server));
        }
    }

    private LoadResult runCluster(final LoadSettings settings)
    {
        final int port = FreePorts.find(BrokerCommand.HOST, ClusterChannels.PORTS_PER_MEMBER * settings.replicas());
        settings.echoPorts(port, 0).aeronDirectory(workspace.newDriverDirectory().toString());
        try (ServerGroup cluster = ServerGroup.start(settings.replicas(), (id) -> startClusterMember(settings, id),
            MAX_CLUSTER_STARTS, (reason) -> System.err.println("Cluster starts again, because " + reason)))
        {
            return launcher.runLoad(settings, cluster.members());
        }
    }

    private ChildProcess startClusterMember(final LoadSettings settings, final int id)
    {
        final Path data = settings.dataDirectory().resolve("member-" + id);
        IoUtil.delete(data.toFile(), false);
        final LoadSettings member = settings.copy().member(id).dataDirectory(data)
            .aeronDirectory(workspace.newDriverDirectory().toString());
        return launcher.start("member " + id, AeronProcess.class, false, member, "member-" + id);
    }

    private LoadResult runPerigee(final LoadSettings settings)
    {
        if (!settings.nameserver().isEmpty())
        {
            return launcher.runLoad(settings, List.of());
        }

        if (settings.replicas() > 0)
        {
            return runGroup(settings);
        }

        final int port = FreePorts.find(BrokerCommand.HOST, BrokerCommand.PORTS);
        settings.nameserver("127.0.0.1:" + port)
            .aeronDirectory(workspace.newDriverDirectory().toString());
        if (settings.isSingleJvm())
        {
            return launcher.runLoad(settings, List.of());
        }

        try (ChildProcess broker = new ChildProcess(
            "the broker",
            jvmFlags.server(settings.isEpsilon(), brokerFlags(settings),
                secured(settings, Kind.BROKER, BrokerCommand.arguments(settings, port))),
            settings.resultDirectory().resolve("broker.log")))
        {
            broker.awaitLine("ready ", READY_TIMEOUT);
            admitLoad(settings);
            return null != settings.during() && settings.during().hasClients() ?
                runBesideClients(settings, broker) : runBesideSlaves(settings, broker);
        }
    }

    /** The replayed log is filled once and shared by all runs. */
    private Path dataDirectory(final LoadSettings settings)
    {
        if (!isOnLongLog(settings))
        {
            return workspace.newDirectory(dataParent, "data-" + runNumber);
        }
        if (null == longLogDirectory)
        {
            longLogDirectory = workspace.newDirectory(dataParent, "data-long-log");
        }
        return longLogDirectory;
    }

    private LoadResult runGroup(final LoadSettings settings)
    {
        final int port = FreePorts.find(BrokerCommand.HOST, 1 + AERON_PORTS * settings.replicas());
        settings.nameserver(BrokerCommand.HOST + ":" + port);
        final List<ChildProcess> servers = new ArrayList<>();
        try
        {
            for (int id = 0; id <= settings.replicas(); id++)
            {
                final List<String> arguments = 0 == id ? List.of("nameserver", "--port", Integer.toString(port)) :
                    BrokerCommand.memberArguments(
                    settings, (member) -> BrokerCommand.HOST, port, id, workspace.newDriverDirectory());
                servers.add(new ChildProcess(0 == id ? "the NameServer" : "member " + id,
                    jvmFlags.server(
                        false, List.of(), secured(settings, 0 == id ? Kind.NAMESERVER : Kind.BROKER, arguments)),
                    settings.resultDirectory().resolve("server-" + id + ".log")));
            }
            servers.forEach((server) -> server.awaitLine("ready ", READY_TIMEOUT));
            admitLoad(settings);
            return launcher.runLoad(settings, servers);
        }
        finally
        {
            CloseHelper.closeAll(servers);
        }
    }

    /** The arguments of a server, with its credentials if the run has some. */
    private List<String> secured(final LoadSettings settings, final Kind kind, final List<String> arguments)
    {
        if (!settings.has(LoadFlag.SECURE))
        {
            return arguments;
        }
        if (null == credentials)
        {
            credentials = new RigCredentials(workspace.newDirectory(null, "access"), BrokerContext.NAME.defaultText());
        }
        return Stream.concat(arguments.stream(), Stream.of(credentials.option(kind))).toList();
    }

    private void admitLoad(final LoadSettings settings)
    {
        if (settings.has(LoadFlag.SECURE))
        {
            credentials.applyPolicy(settings.nameserver(), "perf*");
            settings.credentials(credentials.file(Kind.USER));
        }
    }

    private LoadResult runBesideClients(final LoadSettings settings, final ChildProcess broker)
    {
        try (ChildProcess clients =
            launcher.start("the disturbance", DisturbanceProcess.class, false, settings, "clients"))
        {
            clients.awaitLine("ready", FILL_TIMEOUT);
            final LoadResult result = runBesideSlaves(settings, broker);
            clients.checkAlive();
            return result;
        }
    }

    private LoadResult runBesideSlaves(final LoadSettings settings, final ChildProcess broker)
    {
        final boolean isCopy = Disturbance.COPY == settings.during();
        final List<ChildProcess> slaves = new ArrayList<>();
        final Path data = workspace.newDirectory(dataParent, "slaves-" + runNumber);
        try
        {
            for (int i = 0; i < (isCopy ? 1 : settings.slaves()); i++)
            {
                final List<String> arguments =
                    BrokerCommand.slaveArguments(settings, data.resolve("slave-" + i), workspace.newDriverDirectory());
                slaves.add(new ChildProcess("the slave",
                    jvmFlags.server(false, List.of("-Dperigee.client.transport=udp"), arguments),
                    settings.resultDirectory().resolve("slave-" + i + ".log")));
                slaves.get(i).awaitLine(isCopy ? "copying " : "following ", READY_TIMEOUT);
                slaves.get(i).awaitLine(isCopy ? "copying " : "ready ", READY_TIMEOUT);
            }

            final LoadResult result = launcher.runLoad(settings, List.of(broker));
            slaves.forEach(ChildProcess::checkAlive);
            return isCopy && slaves.get(0).hasLine("copied ") ?
                result.judge("the copy was over before the measurement: raise --replay-bytes") : result;
        }
        finally
        {
            CloseHelper.closeAll(slaves);
            IoUtil.delete(data.toFile(), true);
        }
    }

    private static boolean isOnLongLog(final LoadSettings settings)
    {
        return null != settings.during() && settings.during().isOnLongLog();
    }

    private static List<String> brokerFlags(final LoadSettings settings)
    {
        final List<String> flags = new ArrayList<>(null == settings.during() ?
            List.of("-D" + BrokerContext.REQUIRED_SLAVES + "=" + settings.requiredSlaves()) :
            settings.during().brokerFlags());
        if (settings.retentionBytes() > 0)
        {
            flags.add("-D" + JournalContext.RETENTION_LENGTH + "=" + settings.retentionBytes());
        }
        if (UseCase.LIST_CHANGES == settings.useCase())
        {
            // Otherwise a full collection may leave garbage, which would count as live.
            flags.add("-XX:MarkSweepDeadRatio=0");
        }
        return flags;
    }

    private void keep(final Path file, final String name)
    {
        if (null == outDirectory || !Files.exists(file))
        {
            return;
        }
        try
        {
            Files.move(file, outDirectory.resolve(name), StandardCopyOption.REPLACE_EXISTING);
        }
        catch (final IOException exception)
        {
            throw new RunException("cannot write to " + outDirectory + ": " + exception.getMessage(), exception);
        }
    }

    private static String name(final LoadSettings settings)
    {
        return (null == settings.peer() ? "" : settings.peer().title() + " ") + settings.workload().label() +
            (null == settings.during() ? "" : " during " + settings.during().label());
    }

    private static String seriesName(final LoadSettings settings)
    {
        return settings.workload().label() + "-" + settings.carrier().name().toLowerCase(Locale.ROOT) +
            (null == settings.peer() ? "" : "-" + settings.peer().label()) +
            (null == settings.during() ? "" : "-" + settings.during().label());
    }
}
