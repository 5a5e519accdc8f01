package io.perigee.server.command;

import io.perigee.server.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.BufferedReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs the command line of each systemd unit, with a systemd-notify that prints its arguments.
 */
@Tag("system")
@Timeout(60)
class ServiceSystemTest
{
    private static final Path SOURCES = Path.of("..", "dist", "src");
    private static final String START = "ExecStart=/usr/bin/perigee ";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"broker", "nameserver"})
    void shouldNotifyWhenReadyAndStopCleanly(final String verb) throws Exception
    {
        final String start = Files.readAllLines(SOURCES.resolve("systemd/perigee-" + verb + ".service")).stream()
            .filter((line) -> line.startsWith(START)).findAny().orElseThrow();
        final List<String> command = ChildCommand.java(List.of(
            "perigee.journal.directory=" + directory.resolve("data"),
            "perigee.journal.segment.length=8m",
            "perigee.broker.nameservers=127.0.0.1:1",
            "perigee." + verb + ".port=" + FreePorts.find("127.0.0.1", 3)));
        command.addAll(List.of(start.substring(START.length()).replace("/etc/perigee", SOURCES + "/conf").split(" ")));
        Files.setPosixFilePermissions(
            Files.writeString(directory.resolve("systemd-notify"), "#!/bin/sh\necho notify \"$@\" $NOTIFY_SOCKET\n"),
            PosixFilePermissions.fromString("rwx------"));
        final ProcessBuilder builder = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("PATH", directory.toString());
        builder.environment().put("NOTIFY_SOCKET", "/run/notify");

        final Process process = builder.start();
        try (BufferedReader out = process.inputReader())
        {
            final String first = String.valueOf(out.readLine());
            assertTrue(first.startsWith("ready "), first);
            while (!out.ready())
            {
                Thread.sleep(20);
            }
            assertEquals("notify --ready /run/notify", out.readLine());
            process.toHandle().destroy();
            assertEquals(0, process.waitFor());
        }
        finally
        {
            process.destroyForcibly().onExit().join();
        }
    }
}
