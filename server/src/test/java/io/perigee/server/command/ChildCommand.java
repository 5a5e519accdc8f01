package io.perigee.server.command;

import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * A command in its own process.
 */
final class ChildCommand extends ChildProcess
{
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private ChildCommand(final Path directory, final String verb, final List<String> command)
    {
        super(verb, command, directory.resolve(verb + ".out"), directory.resolve(verb + ".err"));
    }

    /**
     * Starts a command.
     *
     * @param directory  where its output goes.
     * @param properties system properties, as {@code name=value}.
     * @param args       as typed.
     */
    static ChildCommand start(final Path directory, final List<String> properties, final String... args)
    {
        return new ChildCommand(directory, args[0], java(properties, args));
    }

    /** Starts a broker on a free port, with its data in the directory, and waits until it is ready. */
    static ChildCommand broker(
        final Path directory, final List<String> properties, final String nameServer, final String name)
    {
        return start(directory, properties, "broker", "--nameserver", nameServer, "--name", name, "--port", "0",
            "--data", directory.resolve("data").toString(), "--idle", "backoff").awaitLine("ready in ");
    }

    static List<String> java(final List<String> properties, final String... args)
    {
        final List<String> flags = new ArrayList<>(
            List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Xmx1g", "-Dperigee.broker.warm.up=0"));
        properties.forEach((property) -> flags.add("-D" + property));
        return JavaCommand.of(flags, PerigeeCommand.class.getName(), List.of(args));
    }

    ChildCommand awaitLine(final String prefix)
    {
        awaitLine(prefix, TIMEOUT);
        return this;
    }

    int awaitExit()
    {
        return awaitExit(TIMEOUT);
    }

    @Override
    public void close()
    {
        kill();
    }
}
