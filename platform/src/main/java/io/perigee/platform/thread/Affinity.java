package io.perigee.platform.thread;

import io.perigee.platform.host.KernelFiles;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads and sets the cores of this process's threads, by their ids in Linux. Java has no such calls, so it reads
 * {@code /proc} and runs {@code taskset}, which takes a few milliseconds.
 */
final class Affinity
{
    private static final String TASKS = "/proc/self/task";
    private static final Path ONLINE = Path.of("/sys/devices/system/cpu/online");
    private static final String ALLOWED_KEY = "Cpus_allowed_list:";

    private Affinity()
    {
    }

    /** Returns null on a system other than Linux. */
    static String currentThreadId()
    {
        try
        {
            return Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString();
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return null;
        }
    }

    static String processId()
    {
        return Long.toString(ProcessHandle.current().pid());
    }

    static List<String> threadIds()
    {
        final String[] ids = new File(TASKS).list();
        return null == ids ? List.of() : List.of(ids);
    }

    /** The online cores of a thread. Returns null if the thread has ended, and on a system other than Linux. */
    static Cores coresOf(final String threadId)
    {
        try
        {
            // The name of a thread may be cut within a character.
            return Files.readAllLines(Path.of(TASKS, threadId, "status"), StandardCharsets.ISO_8859_1).stream()
                .filter((line) -> line.startsWith(ALLOWED_KEY))
                .findFirst()
                .map((line) -> Cores.tryParse(line.substring(ALLOWED_KEY.length())))
                .map((allowed) -> online(allowed, KernelFiles.text(ONLINE)))
                .orElse(null);
        }
        catch (final IOException ignore)
        {
            return null;
        }
    }

    /**
     * Linux also allows cores that a virtual machine can get later. The list of online cores is ignored if it is
     * missing, or has none of the allowed ones, as in a container that numbers its cores from 0.
     */
    static Cores online(final Cores allowed, final String onlineList)
    {
        final Cores online = Cores.tryParse(onlineList);
        final Cores offline = null == online ? allowed : allowed.without(online);
        return offline.equals(allowed) ? allowed : allowed.without(offline);
    }

    /** The cores among which Linux does not move threads; null if there are none. */
    static Cores isolatedCores()
    {
        return Cores.tryParse(KernelFiles.text(Path.of("/sys/devices/system/cpu/isolated")));
    }

    /** Whether the process may use a core, even if it was not started on it. */
    static boolean isUsable(final int core)
    {
        return taskset("-c", Integer.toString(core), "taskset", "-V");
    }

    static boolean tryMove(final String threadId, final Cores cores)
    {
        return taskset("-p", "-c", cores.toString(), threadId);
    }

    /** Threads that start or end meanwhile may be left out. */
    static void moveAll(final Cores cores)
    {
        taskset("-a", "-p", "-c", cores.toString(), processId());
    }

    private static boolean taskset(final String... arguments)
    {
        final List<String> command = new ArrayList<>(List.of("taskset"));
        command.addAll(List.of(arguments));
        try
        {
            return 0 == await(
                new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(Redirect.DISCARD).start());
        }
        catch (final IOException ex)
        {
            throw new PlacementException(
                "the program taskset cannot be run; install util-linux, or do not place threads");
        }
    }

    private static int await(final Process process)
    {
        boolean isInterrupted = false;
        while (process.isAlive())
        {
            try
            {
                process.waitFor();
            }
            catch (final InterruptedException ex)
            {
                isInterrupted = true;
            }
        }
        if (isInterrupted)
        {
            Thread.currentThread().interrupt();
        }

        return process.exitValue();
    }
}
