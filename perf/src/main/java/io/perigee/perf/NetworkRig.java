package io.perigee.perf;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.perf.load.BrokerCommand;
import io.perigee.perf.process.Namespaces;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.server.PerigeeServerContext;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.RunException;
import io.perigee.testkit.process.Shutdown;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.CloseHelper;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * One run with each broker and the clients in network namespaces of their own, and delay and loss between them.
 */
final class NetworkRig implements AutoCloseable
{
    private static final int PORT = Integer.parseInt(PerigeeServerContext.PORT.defaultText());
    /** Nothing outside can reach the namespaces. */
    private static final List<String> TOKENS =
        List.of("-D" + BrokerContext.ADMIN_TOKEN + "=perf", "-D" + ClientContext.ADMIN_TOKEN + "=perf");
    private static final List<String> LARGE_BUFFERS = List.of(
        "-D" + MediaDriverContext.SOCKET_BUFFER_LENGTH + "=8m", "-D" + AeronServerContext.DELIVERY_TERM_LENGTH + "=8m");
    /** The default is half of the granted buffer, and many systems grant at most 4 MiB. Version 0.2 has no setting. */
    private static final String LARGE_WINDOW = "-D" + MediaDriverContext.WINDOW_LENGTH + "=4m";

    private final List<ChildProcess> servers = new ArrayList<>();
    private final Workspace workspace;
    private final JvmFlags jvmFlags;
    private final LoadSettings settings;
    private final Namespaces namespaces;
    /** Id of the host of the load or of the mirror; those of the brokers come before it. */
    private final int remote;

    NetworkRig(final Workspace workspace, final JvmFlags jvmFlags, final LoadSettings settings)
    {
        this.workspace = workspace;
        this.jvmFlags = jvmFlags;
        this.settings = settings;
        remote = Math.max(1, settings.replicas()) + 1;
        try
        {
            namespaces = new Namespaces(settings.resultDirectory(), remote);
        }
        catch (final RunException exception)
        {
            Shutdown.check();
            throw new RunException("a delay or loss needs root and iproute2: " + exception.getMessage(), exception);
        }
    }

    LoadResult run()
    {
        namespaces.impair(settings.roundTripNs(), settings.lossPercent());
        if (settings.has(LoadFlag.MIRRORED))
        {
            return runMirror();
        }

        if (0 == settings.replicas())
        {
            startBroker(List.of());
        }
        else
        {
            startGroup();
        }
        servers.forEach((server) -> server.awaitLine("ready ", Rig.READY_TIMEOUT));
        return new LoadLauncher(flagsAt(remote, List.of())).runLoad(settings, servers);
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(() -> CloseHelper.closeAll(servers), namespaces);
    }

    /** The load fills the log from the master's host. The throughput is in bytes, of the mirror's first copy. */
    private LoadResult runMirror()
    {
        startBroker(LARGE_BUFFERS).awaitLine("ready ", Rig.READY_TIMEOUT);
        final LoadResult fill =
            new LoadLauncher(flagsAt(1, List.of())).runLoad(settings.copy().warmupNs(0), servers);
        final List<String> flags = with(LARGE_BUFFERS, "-D" + AeronClientContext.CHANNEL + "=udp");
        final ChildProcess mirror = start(remote, jvmFlags.isOwnBuild() ? with(flags, LARGE_WINDOW) : flags,
            with(BrokerCommand.slaveArguments(
            settings, settings.dataDirectory().resolve("mirror"), workspace.newDriverDirectory()), "--role", "mirror"));
        final CopyRate rate = new CopyRate(settings.warmupNs(), settings.durationNs());
        mirror.await(() ->
        {
            mirror.checkAlive();
            return rate.onLines(mirror.lines(), System.nanoTime());
        }, Rig.READY_TIMEOUT.plusNanos(settings.warmupNs() + settings.durationNs()));

        return fill.throughput(rate.bytesPerSecond());
    }

    private ChildProcess startBroker(final List<String> flags)
    {
        settings.nameserver(namespaces.host(1) + ":" + PORT).aeronDirectory(workspace.newDriverDirectory().toString());
        return start(1, flags, BrokerCommand.arguments(
            settings.copy().dataDirectory(settings.dataDirectory().resolve("broker")), PORT));
    }

    private void startGroup()
    {
        settings.nameserver(namespaces.host(remote) + ":" + PORT);
        start(remote, List.of(), List.of("nameserver"));
        for (int id = 1; id < remote; id++)
        {
            start(id, List.of(),
                BrokerCommand.memberArguments(settings, namespaces::host, PORT, id, workspace.newDriverDirectory()));
        }
    }

    private ChildProcess start(final int id, final List<String> flags, final List<String> arguments)
    {
        final ChildProcess server = new ChildProcess("the " + arguments.get(0) + " of host " + id,
            flagsAt(id, flags).server(false, List.of(), with(arguments, "--bind", namespaces.host(id))),
            settings.resultDirectory().resolve("server-" + id + ".log"));
        servers.add(server);
        return server;
    }

    private JvmFlags flagsAt(final int id, final List<String> flags)
    {
        return jvmFlags.within(namespaces.prefix(id), with(TOKENS, flags.toArray(String[]::new)));
    }

    private static List<String> with(final List<String> words, final String... more)
    {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }
}
