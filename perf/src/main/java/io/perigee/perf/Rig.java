package io.perigee.perf;

import io.perigee.perf.compare.Runner;
import io.perigee.perf.cost.JvmEvents;
import io.perigee.perf.load.AeronProcess;
import io.perigee.perf.load.ClusterChannels;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.Network;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.process.RigCredentials;
import io.perigee.perf.process.Topology;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.IntervalLog;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.turn.Turns;
import io.perigee.process.ChildProcess;
import io.perigee.process.ProcessCluster;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.process.Shutdown;
import io.perigee.server.FreePorts;
import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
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
    private Network network;
    private Path resultDirectory;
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

    /**
     * Run two loads as a pair in turns, and print nothing.
     *
     * @param rigs  one for each side, because a rig is used by one thread.
     * @param sides to which the results are added; their settings are {@linkplain #inTurns for turns}.
     * @param round index of the pair.
     */
    static List<LoadResult> runInTurns(final List<Rig> rigs, final List<RunSeries> sides, final int round)
    {
        final List<LoadResult> results = Turns.run(sides.stream().map(RunSeries::settings).toList(), round,
            (index, settings) -> rigs.get(index).runOnce(rigs.get(index).withDirectory(settings)));
        IntStream.range(0, rigs.size()).forEach((i) -> rigs.get(i).record(sides.get(i), results.get(i)));
        return results;
    }

    /** The settings of a side that takes turns. In a short turn one late message misses the rate, so that counts. */
    static LoadSettings inTurns(final LoadSettings settings, final String title)
    {
        return settings.with(LoadKey.TURNS, true).with(LoadKey.SIDE, title).with(LoadKey.LATE_COUNTS, true);
    }

    /** Run loads in turn, so many times each, and return a series for each in their order. */
    List<RunSeries> runAlternately(final List<LoadSettings> loads, final int runs)
    {
        final List<RunSeries> all = loads.stream().map((load) -> new RunSeries(load, seriesName(load))).toList();
        fill(all, runs);
        return all;
    }

    /** Add so many runs to each series, one after the other or in turns, and print a line for each run. */
    void fill(final List<RunSeries> all, final int runs)
    {
        makeOutDirectory();

        for (int i = 0; i < runs; i++)
        {
            final List<LoadResult> round = all.get(0).settings().has(LoadKey.TURNS) ?
                fillInTurns(all, i, runs) : Runner.round(all, i, (series) -> print(run(series), series, runs));
            // A run that has failed before its measurement would fail again, and so ends all.
            if (round.stream().anyMatch((result) -> result.isFailed() && !result.hasBegun()))
            {
                break;
            }
        }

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

    private List<LoadResult> fillInTurns(final List<RunSeries> sides, final int round, final int runs)
    {
        try (Rig first = new Rig(commonFlags, dataParent, outDirectory);
            Rig second = new Rig(commonFlags, dataParent, outDirectory))
        {
            final List<LoadResult> results = runInTurns(List.of(first, second), sides, round);
            IntStream.range(0, sides.size()).forEach((i) -> print(results.get(i), sides.get(i), runs));
            return results;
        }
    }

    private static LoadResult print(final LoadResult result, final RunSeries series, final int runs)
    {
        System.err.println(series.name() + " " + series.results().size() + "/" + runs + "  " +
            RunLine.of(result).lines().findFirst().orElse("").replace("; it printed:", ""));
        return result;
    }

    private LoadResult run(final RunSeries series)
    {
        return record(series, runOnce(withDirectory(series.settings().copy())));
    }

    private LoadSettings withDirectory(final LoadSettings settings)
    {
        resultDirectory = workspace.newDirectory(null, "run-" + ++runNumber);
        return settings.with(LoadKey.RESULT_DIRECTORY, resultDirectory);
    }

    /** Add the last run to its series. */
    private LoadResult record(final RunSeries series, final LoadResult result)
    {
        final LoadSettings settings = series.settings();
        result.settings(settings.toJson());
        if (settings.has(LoadKey.LATE_COUNTS))
        {
            result.steps().forEach(LoadResult::excuseLateness);
        }

        final Path log = resultDirectory.resolve(settings.get(LoadKey.WORKLOAD).label() + ".hlog");
        series.add(result, result.hasBegun() && Files.exists(log) ? IntervalLog.readTotal(log) : null);
        keep(log, series.name() + "-run" + series.results().size() + ".hlog");
        return result;
    }

    private LoadResult runOnce(final LoadSettings settings)
    {
        settings.with(LoadKey.DATA_DIRECTORY, dataDirectory(settings));
        // Neither dirty pages nor deletions of the run before may slow this one.
        if (!settings.has(LoadKey.SINGLE_JVM) && settings.get(LoadKey.NAMESERVER).isEmpty() && Shell.has("sync"))
        {
            Shell.execute(List.of("sync", "-f", settings.get(LoadKey.DATA_DIRECTORY).toString()), SYNC_TIMEOUT);
        }
        try (Network opened = new Network(settings))
        {
            network = opened;
            jvmFlags = network.common(commonFlags.within(List.of(), Stream.concat(
                Stream.of(JvmEvents.flag(settings.get(LoadKey.RESULT_DIRECTORY))),
                settings.get(LoadKey.JVM_FLAGS).lines()).toList()));
            launcher = new LoadLauncher(jvmFlags);
            return switch (settings.get(LoadKey.WORKLOAD))
            {
                case FORCE, PAGE_CACHE, HANDOFF, COPY -> launcher.runLoad(settings, List.of());
                case ECHO, ECHO_THROUGHPUT -> network.describe(runAeron(settings));
                case E2E, ACK, THROUGHPUT, SOAK -> network.describe(runBrokerOrPeer(settings));
            };
        }
        catch (final RunException exception)
        {
            // An interrupted run has no result, and the next one would have none.
            Shutdown.check();
            return new LoadResult(settings).judge(exception.getMessage());
        }
        finally
        {
            if (!isOnLongLog(settings))
            {
                // The next run shall not meet a fuller disk, nor pages of this one that are still to be written.
                IoUtil.delete(settings.get(LoadKey.DATA_DIRECTORY).toFile(), true);
            }
        }
    }

    private LoadResult runBrokerOrPeer(final LoadSettings settings)
    {
        if (settings.isRocketMq())
        {
            final String jars = PeerJars.of("rocketmq", settings.get(LoadKey.ROCKETMQ_LIB));
            return new RocketMqRig(workspace, jvmFlags, settings.with(LoadKey.ROCKETMQ_LIB, jars), network).run();
        }
        if (Peer.KAFKA == settings.get(LoadKey.PEER) || Peer.NATS == settings.get(LoadKey.PEER))
        {
            return new PeerRig(jvmFlags, settings, network).run();
        }
        if (Peer.CLUSTER == settings.get(LoadKey.PEER) || Peer.ARCHIVE == settings.get(LoadKey.PEER))
        {
            // Aeron has one stream, which gets the messages in flight of all producers.
            if (settings.has(LoadKey.SYNCHRONOUS))
            {
                settings.with(LoadKey.SYNCHRONOUS, false).with(LoadKey.WINDOW, settings.get(LoadKey.PRODUCERS));
            }
            Stream.of(LoadKey.TOPICS, LoadKey.PRODUCERS, LoadKey.THREADS).forEach((it) -> settings.with(it, 1));
        }
        if (Peer.CLUSTER == settings.get(LoadKey.PEER))
        {
            return runCluster(settings);
        }

        return Peer.ARCHIVE == settings.get(LoadKey.PEER) ? runAeron(settings) : runPerigee(settings);
    }

    private LoadResult runAeron(final LoadSettings settings)
    {
        final int port = FreePorts.find(Topology.HOST, AERON_PORTS);
        settings.with(LoadKey.PING_PORT, port).with(LoadKey.PONG_PORT, port + 1)
            .with(LoadKey.AERON_DIRECTORY, workspace.newDriverDirectory().toString());
        if (settings.has(LoadKey.SINGLE_JVM))
        {
            return launcher.runLoad(settings, List.of());
        }

        final String name = null == settings.get(LoadKey.PEER) ? "echo" : settings.get(LoadKey.PEER).label();
        try (ChildProcess server = launcher.start("the " + name, AeronProcess.class, false, settings, name))
        {
            return launcher.runLoad(settings, List.of(ProcessCluster.awaitReady(server)));
        }
    }

    private LoadResult runCluster(final LoadSettings settings)
    {
        final int port =
            FreePorts.find(Topology.HOST, ClusterChannels.PORTS_PER_MEMBER * settings.get(LoadKey.REPLICAS));
        settings.with(LoadKey.PING_PORT, port).with(LoadKey.AERON_DIRECTORY, workspace.newDriverDirectory().toString());
        try (ProcessCluster cluster = new ProcessCluster(settings.get(LoadKey.RESULT_DIRECTORY)))
        {
            return launcher.runLoad(settings, cluster.startTogether(
                settings.get(LoadKey.REPLICAS), (id) -> startClusterMember(settings, id),
                MAX_CLUSTER_STARTS, (reason) -> System.err.println("Cluster starts again, because " + reason)));
        }
    }

    private ChildProcess startClusterMember(final LoadSettings settings, final int id)
    {
        final Path data = settings.get(LoadKey.DATA_DIRECTORY).resolve("member-" + id);
        IoUtil.delete(data.toFile(), false);
        final LoadSettings member = settings.copy().with(LoadKey.MEMBER, id).with(LoadKey.DATA_DIRECTORY, data)
            .with(LoadKey.AERON_DIRECTORY, workspace.newDriverDirectory().toString());
        return launcher.start("member " + id, AeronProcess.class, false, member, "member-" + id);
    }

    private LoadResult runPerigee(final LoadSettings settings)
    {
        if (!settings.get(LoadKey.NAMESERVER).isEmpty())
        {
            return launcher.runLoad(settings, List.of());
        }
        if (settings.has(LoadKey.SINGLE_JVM))
        {
            return launcher.runLoad(settings.with(LoadKey.NAMESERVER, new Topology(1, 1).nameServers())
                .with(LoadKey.AERON_DIRECTORY, workspace.newDriverDirectory().toString()), List.of());
        }

        final boolean isSecure = settings.has(LoadKey.SECURE);
        if (isSecure && null == credentials)
        {
            credentials = new RigCredentials(workspace.newDirectory(null, "access"), BrokerRig.NAME);
        }
        try (BrokerRig rig = new BrokerRig(workspace, jvmFlags, settings, isSecure ? credentials : null, network))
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
        return null != settings.get(LoadKey.DURING) && settings.get(LoadKey.DURING).isOnLongLog();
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
        return settings.get(LoadKey.WORKLOAD).label() + "-" +
            settings.get(LoadKey.CARRIER).name().toLowerCase(Locale.ROOT) +
            (null == settings.get(LoadKey.PEER) ? "" : "-" + settings.get(LoadKey.PEER).label()) +
            (null == settings.get(LoadKey.DURING) ? "" : "-" + settings.get(LoadKey.DURING).label());
    }
}
