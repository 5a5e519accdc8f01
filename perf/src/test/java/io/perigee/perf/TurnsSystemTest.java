package io.perigee.perf;

import io.perigee.perf.process.Topology;
import io.perigee.perf.report.Results;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.JavaCommand;
import io.perigee.transport.aeron.driver.DriverDirectories;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The command as a user starts it.
 */
@Tag("system")
@Tag("long")
@EnabledOnOs(OS.LINUX)
class TurnsSystemTest
{
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String QUICK = "-XX:TieredStopAtLevel=1";

    @TempDir
    private Path directory;

    @Test
    void shouldMeasurePerigeeAndArchiveInTurnsAndNameAnUnsteadySide()
    {
        try (ChildProcess command = start("auto/1s"))
        {
            assertEquals(0, command.awaitExit(TIMEOUT), command.tail());
            assertTrue(command.errors().contains("did not become steady within the limit of 1 s"), command.tail());
        }
        for (final String side : List.of("first.json", "second.json"))
        {
            assertEquals(2, Results.read(directory.resolve(side)).json().at("/runs/0/turns/count").asInt());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLeaveNoProcessOrDirectoryWhenTheCommandIsKilled(final boolean isInTurn)
    {
        try (ChildProcess command = start("1h"))
        {
            final ProcessHandle handle = ProcessHandle.of(command.pid()).orElseThrow();
            command.await(() -> isInTurn ? handle.children().anyMatch((child) -> 'T' == state(child)) :
                handle.children().anyMatch(TurnsSystemTest::isStartedBroker), TIMEOUT);
            final List<ProcessHandle> children = handle.descendants().toList();

            command.kill();

            assertTrue(Deadline.after(TIMEOUT).await(() -> children.stream().allMatch((child) -> 'Z' == state(child))));
            assertEquals(List.of(), namesIn(directory, "perigee-perf"));
        }
    }

    @Test
    void shouldLeaveNoSharedMemoryOfAKilledLoad()
    {
        try (ChildProcess command = start("1h"))
        {
            final ProcessHandle handle = ProcessHandle.of(command.pid()).orElseThrow();
            final Path drivers = Path.of(DriverDirectories.newDirectory(Assertions::fail)).getParent();
            command.await(() -> handle.children().anyMatch((child) -> 'T' == state(child)), TIMEOUT);
            final ProcessHandle load =
                handle.children().filter((child) -> !namesIn(drivers, child.pid() + "-").isEmpty()).findAny()
                .orElseThrow();

            load.destroyForcibly();

            assertEquals(1, command.awaitExit(TIMEOUT));
            assertTrue(command.errors().contains("the load failed with exit code 137"), command.tail());
            assertEquals(List.of(), namesIn(drivers, load.pid() + "-"));
        }
    }

    private ChildProcess start(final String warmUp)
    {
        final List<String> flags = List.of(QUICK, "-Djava.io.tmpdir=" + directory);
        return new ChildProcess("the command", JavaCommand.of(flags, PerfCommand.class.getName(), List.of(
            "diff", "orders", "transport=udp", "target=archive", "--runs", "1", "--rate", "1k", "--duration", "2s",
            "--warmup", warmUp, "--jvm-options=" + QUICK, "--out", directory.toString())), directory.resolve("log"));
    }

    private static List<String> namesIn(final Path parent, final String prefix)
    {
        return List.of(parent.toFile().list((ignored, name) -> name.startsWith(prefix)));
    }

    /** A JVM has its threads long after the command has started it, and long before the broker is ready. */
    private static boolean isStartedBroker(final ProcessHandle process)
    {
        final String[] threads = Path.of("/proc/" + process.pid(), "task").toFile().list();
        return null != threads && threads.length > 10 && read(process, "cmdline").contains(Topology.MAIN_CLASS);
    }

    /** A process that has ended counts as a zombie. */
    private static char state(final ProcessHandle process)
    {
        final String stat = read(process, "stat");
        return stat.isEmpty() ? 'Z' : stat.charAt(stat.lastIndexOf(')') + 2);
    }

    private static String read(final ProcessHandle process, final String file)
    {
        try
        {
            return Files.readString(Path.of("/proc/" + process.pid(), file));
        }
        catch (final IOException ignored)
        {
            return "";
        }
    }
}
