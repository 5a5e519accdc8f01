package io.perigee.perf.process;

import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shell;
import io.perigee.process.Shutdown;
import io.perigee.process.TemporaryDirectory;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Runs a user's shell command in a session of its own, and afterwards ends all processes that it has started.
 */
public final class ShellSession
{
    /** Twice this is less than {@link Shutdown} waits. */
    private static final Duration END_TIMEOUT = Duration.ofSeconds(3);
    /** Fields of {@code /proc/PID/stat} after the name. */
    private static final int STATE = 0;
    private static final int GROUP = 2;
    private static final int SESSION = 3;
    private static final int CHILDREN_USER_TICKS = 13;
    private static final int CHILDREN_SYSTEM_TICKS = 14;
    private static final long MICROS_PER_TICK = 10_000;

    private ShellSession()
    {
    }

    /**
     * Run a command to its end.
     *
     * @param name     for messages.
     * @param launcher words before the shell, such as {@code env NAME=VALUE}.
     * @return processor time in microseconds of the command and of the children that it has waited for; 0 if unknown.
     * @throws RunException if it fails or takes too long.
     */
    public static long run(
        final String name,
        final List<String> launcher,
        final String command,
        final Path directory,
        final Duration timeout)
    {
        return run(name, launcher, command, directory, timeout, false);
    }

    /**
     * The same with a choice of the session.
     *
     * @param sharesCores whether it runs beside other children of this process. It then gets only a process group,
     *                    because Linux divides the cores between sessions first.
     */
    public static long run(
        final String name,
        final List<String> launcher,
        final String command,
        final Path directory,
        final Duration timeout,
        final boolean sharesCores)
    {
        // The program timeout makes itself the leader of a group, and 0 means no limit.
        final List<String> words = new ArrayList<>(sharesCores ? List.of(Shell.path("timeout"), "0") : List.of());
        words.addAll(launcher);
        words.addAll(List.of(
            "sh", "-c", "cd \"$1\" && exec sh -c \"$2\" < /dev/null", "sh", directory.toAbsolutePath().toString(),
            command));
        final long cpuBeforeUs = childrenCpuUs();
        try (TemporaryDirectory temporary = new TemporaryDirectory("command");
            ChildProcess shell = new ChildProcess(
                name, sharesCores ? words : Shell.inOwnSession(words), temporary.resolve("output")))
        {
            try
            {
                final int exitCode = shell.awaitExit(timeout);
                if (0 != exitCode)
                {
                    throw new RunException(name + " ended with exit code " + exitCode + shell.tail());
                }
                return childrenCpuUs() - cpuBeforeUs;
            }
            finally
            {
                end(shell);
            }
        }
    }

    private static void end(final ChildProcess shell)
    {
        // Descendants may have left the session, and orphans are no descendants any more.
        final List<ProcessHandle> family = ProcessHandle.of(shell.pid()).filter((leader) -> shell.isAlive()).stream()
            .flatMap((leader) -> Stream.concat(Stream.of(leader), leader.descendants())).toList();
        remaining(shell, family).forEach(ProcessHandle::destroy);
        Deadline.after(END_TIMEOUT).await(() -> remaining(shell, family).isEmpty());
        Deadline.after(END_TIMEOUT).await(() ->
        {
            final List<ProcessHandle> processes = remaining(shell, family);
            processes.forEach(ProcessHandle::destroyForcibly);
            return processes.isEmpty();
        });
    }

    private static List<ProcessHandle> remaining(final ChildProcess shell, final List<ProcessHandle> family)
    {
        final String session = Long.toString(shell.pid());
        return ProcessHandle.allProcesses()
            .filter((process) -> family.contains(process) || session.equals(status(process, SESSION)) ||
                session.equals(status(process, GROUP)))
            .filter((process) -> !"Z".equals(status(process, STATE)))
            .toList();
    }

    private static long childrenCpuUs()
    {
        final ProcessHandle self = ProcessHandle.current();
        return MICROS_PER_TICK *
            (Long.parseLong(status(self, CHILDREN_USER_TICKS)) + Long.parseLong(status(self, CHILDREN_SYSTEM_TICKS)));
    }

    /** "0" if the process is gone, or the system is not Linux. */
    private static String status(final ProcessHandle process, final int field)
    {
        try
        {
            final String line =
                Files.readString(Path.of("/proc", Long.toString(process.pid()), "stat"), StandardCharsets.ISO_8859_1);
            final String[] fields = line.substring(line.lastIndexOf(')') + 1).trim().split(" ");
            return field < fields.length ? fields[field] : "0";
        }
        catch (final IOException ignored)
        {
            return "0";
        }
    }
}
