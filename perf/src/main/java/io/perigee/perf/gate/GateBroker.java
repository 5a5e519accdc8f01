package io.perigee.perf.gate;

import io.perigee.journal.JournalContext;
import io.perigee.perf.process.BrokerMetrics;
import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.Topology;
import io.perigee.perf.process.Workspace;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.ProcessCluster;
import io.perigee.process.RunException;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The broker that the gate starts for a user's command. The runs of both sides share it as long as their settings and
 * versions are the same, so that its own differences between JVMs are no part of the noise.
 */
final class GateBroker implements AutoCloseable
{
    private static final List<String> FLUSH_MODES = List.of("sync", "async");
    private static final List<String> SMALL_LOG =
        List.of("-D" + JournalContext.SEGMENT_LENGTH + "=16m", "-D" + JournalContext.RETENTION_LENGTH + "=256m");

    private final String choice;
    private final JvmFlags jvmFlags;

    private Workspace workspace;
    private ChildProcess process;
    private String settingsText;
    private String nameServer;
    private BrokerMetrics before;

    /** @param choice a flush mode, or a file of settings in the directory of each side. */
    GateBroker(final String choice, final JvmFlags jvmFlags)
    {
        this.choice = choice;
        this.jvmFlags = jvmFlags;
    }

    /**
     * Have a broker with the settings of a side ready, and return its address.
     *
     * @param jars that hide those of the gate; empty for none.
     */
    String prepare(final Path directory, final String jars)
    {
        final Path file = FLUSH_MODES.contains(choice) ? null : directory.resolve(choice);
        final String text = jars + "\n" + (null == file ? choice : textOf(file));
        if (!text.equals(settingsText))
        {
            close();
            workspace = new Workspace();
            final Topology topology = new Topology(1, 1);
            nameServer = topology.nameServers();
            final List<String> dev = Topology.with(topology.dev(),
                "--data", workspace.newDirectory(null, "data").toString(),
                "--aeron-dir", workspace.newDriverDirectory().toString());
            final JvmFlags flags = jars.isEmpty() ? jvmFlags : jvmFlags.after(jars);
            process = new ChildProcess("the gate's broker", null == file ?
                flags.server(false, SMALL_LOG, Topology.with(dev, "--flush", choice)) :
                flags.server(false, List.of(), Topology.with(dev, "--config", file.toString())),
                workspace.newDirectory(null, "log").resolve("broker.log")).guarded();
            ProcessCluster.awaitReady(process);
            settingsText = text;
        }
        before = metrics();
        return nameServer;
    }

    /** Add the figures of all messages that were stored since the preparation. */
    void addTo(final Sample sample)
    {
        final BrokerMetrics after = metrics();
        final ToDoubleFunction<String> growth = (name) -> after.sum(name, "") - before.sum(name, "");
        final double messages = growth.applyAsDouble("perigee_topic_stored_messages_total");
        sample.with(Metric.BYTES, growth.applyAsDouble("perigee_log_append_position_bytes") / messages)
            .with(Metric.FORCES, growth.applyAsDouble("perigee_log_forces_total") / messages);
    }

    String description()
    {
        return switch (choice)
        {
            case "sync" -> "The broker acknowledged after an fsync.";
            case "async" -> "The broker acknowledged without an fsync.";
            default -> "The broker had the settings of " + choice + ".";
        };
    }

    void checkAlive()
    {
        process.checkAlive();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(process, workspace);
        process = null;
        workspace = null;
        settingsText = null;
    }

    private BrokerMetrics metrics()
    {
        try
        {
            return BrokerMetrics.read(nameServer);
        }
        catch (final RunException ex)
        {
            Deadline.after(Duration.ofSeconds(1)).await(() -> !process.isAlive());
            checkAlive();
            throw ex;
        }
    }

    /** Files that include others count as different. */
    private static String textOf(final Path file)
    {
        try
        {
            final String text = TextFile.read(file).text();
            return text.contains("include") ? file + text : text;
        }
        catch (final CommandException ex)
        {
            throw new RunException("broker must be sync, async or a file of settings, but " + ex.getMessage(), ex);
        }
    }
}
