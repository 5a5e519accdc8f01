package io.perigee.perf;

import io.perigee.perf.compare.Runner;
import io.perigee.perf.load.AeronProcess;
import io.perigee.perf.load.ClusterChannels;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.process.RigCredentials;
import io.perigee.perf.process.Topology;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LoadCount;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadText;
import io.perigee.perf.scenario.Peer;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.ProcessCluster;
import io.perigee.testkit.process.RunException;
import io.perigee.testkit.process.Shell;
import io.perigee.testkit.process.Shutdown;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Runs load processes, each against a fresh broker, peer or echo, and collects their results. Closing it
 * deletes the directories of all runs.
 */
final class Rig implements AutoCloseable
{
    private static final int AERON_PORTS = 2;
    /** Now and then a member of a new Aeron Cluster does not become ready. */
    private static final int MAX_CLUSTER_STARTS = 3;
    private static final Duration SYNC_TIMEOUT = Duration.ofMinutes(2);

    private final Workspace workspace = new Workspace();
    private final JvmFlags commonFlags;
    private final Path dataParent;
    private final Path outDirectory;
    /** Those of the current run. */
    private JvmFlags jvmFlags;
    private LoadLauncher launcher;
    private Path longLogDirectory;
    private RigCredentials credentials;
    private int runNumber;

    /**
     * Create a rig.
     * @param jvmFlags     of all processes.
     * @param dataParent   parent of the data directories; null for a temporary one.
     * @param outDirectory for the latency files; null for none.
     */
    Rig(final JvmFlags jvmFlags, final Path dataParent, final Path outDirectory)
    {
        this.commonFlags = jvmFlags;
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
        return run(new RunSeries(settings, seriesName(settings)));
    }

    /** Run loads in turn, so many times each, and return a series for each in their order. */
    List<RunSeries> runAlternately(final List<LoadSettings> loads, final int runs)
    {
        final List<RunSeries> all = loads.stream().map((load) -> new RunSeries(load, seriesName(load))).toList();
        fill(all, runs);
        return all;
    }

    /** Add so many runs to each series, in turn, and print a line for each run. */
    void fill(final List<RunSeries> all, final int runs)
    {
        makeOutDirectory();

        // A run that has failed before its measurement would fail again, and so ends all.
        Runner.run(all, 0, runs, (series) ->
        {
            final LoadResult result = run(series);
            System.err.println(series.name() + " " + series.results().size() + "/" + runs + "  " +
                RunLine.of(result).lines().findFirst().orElse("").replace("; it printed:", ""));
            return result;
        }, (round) -> round.stream().noneMatch((result) -> result.isFailed() && !result.hasBegun()));

        for (final RunSeries series : all)
        {
            if (null != outDirectory && series.hasLatency())
            {
                IntervalLog.writePercentiles(series.merged(), outDirectory.resolve(series.name() + ".hgrm"));
            }
        }
    }

    @Override
    public void close()
    {
        workspace.close();
    }

    private void makeOutDirectory()
    {
        if (null != outDirectory && !outDirectory.toFile().mkdirs() && !Files.isDirectory(outDirectory))
        {
            throw new RunException(outDirectory + " cannot be a directory: it is a file, or may not be written");
        }
    }

    private LoadResult run(final RunSeries series)
    {
        final LoadSettings settings = series.settings();
        final Path directory = workspace.newDirectory(null, "run-" + ++runNumber);
        final LoadResult result = runOnce(settings.copy().resultDirectory(directory));
        result.settings(settings.toJson());
        if (settings.has(LoadFlag.LATE_COUNTS))
        {
            result.excuseLateness();
        }

        final Path log = directory.resolve(settings.workload().label() + ".hlog");
        series.add(result, result.hasBegun() && Files.exists(log) ? IntervalLog.readTotal(log) : null);
        keep(log, series.name() + "-run" + series.results().size() + ".hlog");
        return result;
    }

    private LoadResult runOnce(final LoadSettings settings)
    {
        settings.dataDirectory(dataDirectory(settings));
        jvmFlags = commonFlags.within(List.of(), settings.get(LoadText.JVM_FLAGS).lines().toList());
        launcher = new LoadLauncher(jvmFlags);
        // Neither dirty pages nor deletions of the run before may slow this one.
        if (!settings.isSingleJvm() && settings.nameserver().isEmpty() && Shell.has("sync"))
        {
            Shell.execute(List.of("sync", "-f", settings.dataDirectory().toString()), SYNC_TIMEOUT);
        }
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
            return new RocketMqRig(
                workspace, jvmFlags, settings.rocketMqLib(PeerJars.of("rocketmq", settings.rocketMqLib()))).run();
        }
        if (Peer.KAFKA == settings.peer() || Peer.NATS == settings.peer())
        {
            return new PeerRig(jvmFlags, settings).run();
        }
        if (Peer.CLUSTER == settings.peer() || Peer.ARCHIVE == settings.peer())
        {
            // Aeron has one stream, which gets the messages in flight of all producers.
            if (settings.has(LoadFlag.SYNCHRONOUS))
            {
                settings.with(LoadFlag.SYNCHRONOUS, false).window(settings.get(LoadCount.PRODUCERS));
            }
            Stream.of(LoadCount.TOPICS, LoadCount.PRODUCERS, LoadCount.THREADS).forEach((it) -> settings.with(it, 1));
        }
        if (Peer.CLUSTER == settings.peer())
        {
            return runCluster(settings);
        }

        return Peer.ARCHIVE == settings.peer() ? runAeron(settings) : runPerigee(settings);
    }

    private LoadResult runAeron(final LoadSettings settings)
    {
        final int port = FreePorts.find(Topology.HOST, AERON_PORTS);
        settings.echoPorts(port, port + 1)
            .aeronDirectory(workspace.newDriverDirectory().toString());
        if (settings.isSingleJvm())
        {
            return launcher.runLoad(settings, List.of());
        }

        final String name = null == settings.peer() ? "echo" : settings.peer().label();
        try (ChildProcess server = launcher.start("the " + name, AeronProcess.class, false, settings, name))
        {
            return launcher.runLoad(settings, List.of(ProcessCluster.awaitReady(server)));
        }
    }

    private LoadResult runCluster(final LoadSettings settings)
    {
        final int port = FreePorts.find(Topology.HOST, ClusterChannels.PORTS_PER_MEMBER * settings.replicas());
        settings.echoPorts(port, 0).aeronDirectory(workspace.newDriverDirectory().toString());
        try (ProcessCluster cluster = new ProcessCluster(settings.resultDirectory()))
        {
            return launcher.runLoad(settings, cluster.startTogether(
                settings.replicas(), (id) -> startClusterMember(settings, id),
                MAX_CLUSTER_STARTS, (reason) -> System.err.println("Cluster starts again, because " + reason)));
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
        if (settings.isSingleJvm())
        {
            return launcher.runLoad(settings.nameserver(new Topology(1, 1).nameServers())
                .aeronDirectory(workspace.newDriverDirectory().toString()), List.of());
        }

        final boolean isSecure = settings.has(LoadFlag.SECURE);
        if (isSecure && null == credentials)
        {
            credentials = new RigCredentials(workspace.newDirectory(null, "access"), BrokerRig.NAME);
        }
        try (BrokerRig rig = new BrokerRig(workspace, jvmFlags, settings, isSecure ? credentials : null))
        {
            return rig.run();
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

    private static boolean isOnLongLog(final LoadSettings settings)
    {
        return null != settings.during() && settings.during().isOnLongLog();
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

    private static String seriesName(final LoadSettings settings)
    {
        return settings.workload().label() + "-" + settings.carrier().name().toLowerCase(Locale.ROOT) +
            (null == settings.peer() ? "" : "-" + settings.peer().label()) +
            (null == settings.during() ? "" : "-" + settings.during().label());
    }
}
