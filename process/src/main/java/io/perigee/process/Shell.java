package io.perigee.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Commands of the operating system that are run to their end.
 */
public final class Shell
{
    /** Exit code of a command that was killed because it took too long. */
    public static final int TIMED_OUT = -1;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String SESSION_STARTER = "setsid";
    private static final List<String> ROOT_DIRECTORIES = List.of("/usr/sbin", "/sbin");

    private Shell()
    {
    }

    /**
     * Run a command that must succeed.
     *
     * @return all that it has printed.
     * @throws RunException if it fails, or takes longer than a minute.
     */
    public static String run(final List<String> command)
    {
        final Result result = execute(command, TIMEOUT);
        if (0 != result.exitCode())
        {
            throw new RunException(
                String.join(" ", command) + ": exit code " + result.exitCode() + ": " + result.output().trim());
        }

        return result.output();
    }

    /** Run a command that may fail. */
    public static Result execute(final List<String> command, final Duration timeout)
    {
        try (TemporaryDirectory directory = new TemporaryDirectory("command"))
        {
            final Path output = directory.resolve("output");
            try (ChildProcess child = new ChildProcess(command.get(0), inOwnSession(found(command)), output))
            {
                final boolean isOver =
                    Deadline.after(timeout).await(() -> !child.isAlive() || Shutdown.isRequested());
                Shutdown.check();
                if (!isOver)
                {
                    child.kill();
                }
                return new Result(isOver ? child.awaitExit(timeout) : TIMED_OUT, Files.readString(output));
            }
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException(exception);
        }
    }

    /** Whether a command is installed. */
    public static boolean has(final String name)
    {
        return null != find(name, System.getenv("PATH"));
    }

    /** Absolute path of a command, also of those for root; the name alone if it is not installed. */
    public static String path(final String name)
    {
        final Path file = find(name, System.getenv("PATH"));
        return null == file ? name : file.toString();
    }

    /** Whether this process runs as root. */
    public static boolean isRoot()
    {
        try
        {
            return Integer.valueOf(0).equals(Files.getAttribute(Path.of("/proc/self"), "unix:uid"));
        }
        catch (final IOException | UnsupportedOperationException ignored)
        {
            return false;
        }
    }

    /** The same command with the path of its first word. */
    public static List<String> found(final List<String> command)
    {
        final List<String> words = new ArrayList<>(command);
        words.set(0, path(words.get(0)));
        return words;
    }

    /** Ctrl-C goes to all processes of a terminal's session, so a child gets a session of its own. */
    public static List<String> inOwnSession(final List<String> command)
    {
        final List<String> words = new ArrayList<>(command);
        if (has(SESSION_STARTER))
        {
            words.add(0, path(SESSION_STARTER));
        }

        return words;
    }

    static Path find(final String name, final String searchPath)
    {
        return Stream.concat(
            Stream.of(String.valueOf(searchPath).split(":")).filter((directory) -> directory.startsWith("/")),
            ROOT_DIRECTORIES.stream())
            .map((directory) -> Path.of(directory).resolve(name))
            .filter((file) -> Files.isRegularFile(file) && Files.isExecutable(file))
            .findFirst().orElse(null);
    }

    /**
     * How a command has ended.
     *
     * @param exitCode or {@link #TIMED_OUT}.
     * @param output   all that it has printed.
     */
    public record Result(int exitCode, String output)
    {
    }
}
