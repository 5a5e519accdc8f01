package io.perigee.perf.load;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.testkit.process.RunException;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.thread.CoreLayout;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.IDLE_STRATEGY;
import static io.perigee.broker.config.BrokerContext.THREADING;
import static io.perigee.server.PerigeeServerContext.PORT;

/**
 * Starts a broker: with {@code dev}, as users do, or in this process.
 */
public final class BrokerCommand
{
    public static final String MAIN_CLASS = "io.perigee.server.command.PerigeeCommand";

    public static final String HOST = "127.0.0.1";
    /** The ports of the NameServer and of the broker. */
    public static final int PORTS = 3;

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);

    private BrokerCommand()
    {
    }

    public static List<String> arguments(final LoadSettings settings, final int port)
    {
        final List<String> arguments = withThreads(settings, List.of(
            "dev",
            "--data", settings.dataDirectory().toString(),
            "--port", Integer.toString(port),
            "--flush", settings.flush(),
            "--aeron-dir", settings.aeronDirectory()));
        return settings.has(LoadFlag.PLACED) ? with(arguments, "--cores", CoreLayout.AUTO) : arguments;
    }

    /** The command of a slave of that broker. */
    public static List<String> slaveArguments(final LoadSettings settings, final Path data, final Path driver)
    {
        return withIdle(settings, List.of(
            "broker",
            "--of", BrokerContext.NAME.defaultText(),
            "--nameserver", settings.nameserver(),
            "--data", data.toString(),
            "--aeron-dir", driver.toString()));
    }

    /** The arguments of a member of a Raft group, whose ports follow that of the NameServer. */
    public static List<String> memberArguments(
        final LoadSettings settings, final IntFunction<String> hosts, final int port, final int id, final Path driver)
    {
        return withThreads(settings, List.of(
            "broker", "--id", Integer.toString(id),
            "--members", IntStream.rangeClosed(1, settings.replicas())
                .mapToObj((member) -> member + "=" + hosts.apply(member) + ":" + (port + 2 * member - 1))
                .collect(Collectors.joining(",")),
            "--level", BrokerContext.LEVEL.format(settings.level()),
            "--nameserver", settings.nameserver(),
            "--data", settings.dataDirectory().resolve("member-" + id).toString(),
            "--aeron-dir", driver.toString()));
    }

    /**
     * Launch the same server in this process.
     *
     * @return the server, ready.
     */
    static PerigeeServer launch(final LoadSettings settings)
    {
        final int port = Integer.parseInt(settings.nameserver().substring(settings.nameserver().indexOf(':') + 1));
        final PerigeeServerContext context = new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, settings.dataDirectory())
            .set(PORT, port)
            .set(FLUSH_MODE, FLUSH_MODE.parse(settings.flush()))
            .set(THREADING, THREADING.parse(settings.threading()))
            .set(MediaDriverContext.DIRECTORY, settings.aeronDirectory());
        if (settings.isIdleChosen())
        {
            context.set(IDLE_STRATEGY, IDLE_STRATEGY.parse(settings.idle()));
        }
        final PerigeeServer server = PerigeeServer.launch(context);
        if (!server.awaitReady(READY_TIMEOUT))
        {
            server.close();
            throw new RunException("the server was not ready after " + READY_TIMEOUT.toSeconds() + " s");
        }
        return server;
    }

    private static List<String> withThreads(final LoadSettings settings, final List<String> arguments)
    {
        return withIdle(settings, THREADING.defaultText().equals(settings.threading()) ?
            arguments : with(arguments, "--threading", settings.threading()));
    }

    private static List<String> withIdle(final LoadSettings settings, final List<String> arguments)
    {
        return settings.isIdleChosen() ? with(arguments, "--idle", settings.idle()) : arguments;
    }

    private static List<String> with(final List<String> arguments, final String... more)
    {
        return Stream.concat(arguments.stream(), Stream.of(more)).toList();
    }
}
