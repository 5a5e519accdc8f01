package io.perigee.server.command;

import io.perigee.process.ChildProcess;
import io.perigee.server.FreePorts;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertLinesMatch;

/**
 * Runs the command line of each systemd unit, with a systemd-notify that prints its arguments.
 */
@Tag("system")
@Timeout(60)
class ServiceSystemTest
{
    private static final Path SOURCES = Path.of("..", "dist", "src");
    private static final String START = "ExecStart=/usr/bin/perigee ";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"broker", "nameserver"})
    void shouldNotifyWhenReadyAndStopCleanly(final String verb) throws Exception
    {
        final String start = Files.readAllLines(SOURCES.resolve("systemd/perigee-" + verb + ".service")).stream()
            .filter((line) -> line.startsWith(START)).findAny().orElseThrow();
        final List<String> command = new ArrayList<>(List.of("env", "PATH=" + directory, "NOTIFY_SOCKET=/run/notify"));
        command.addAll(ChildCommand.java(List.of(
            "perigee.journal.directory=" + directory.resolve("data"),
            "perigee.journal.segment.length=8m",
            "perigee.broker.nameservers=127.0.0.1:1",
            "perigee." + verb + ".port=" + FreePorts.find("127.0.0.1", 3)),
            start.substring(START.length()).replace("/etc/perigee", SOURCES + "/conf").split(" ")));
        Files.setPosixFilePermissions(
            Files.writeString(directory.resolve("systemd-notify"), "#!/bin/sh\necho notify \"$@\" $NOTIFY_SOCKET\n"),
            PosixFilePermissions.fromString("rwx------"));

        try (ChildProcess server = new ChildProcess(verb, command, directory.resolve("out"), directory.resolve("err")))
        {
            server.awaitLine("notify", TIMEOUT);
            assertLinesMatch(List.of("ready .*", "notify --ready /run/notify"), server.lines());
            server.terminate();
            assertEquals(0, server.awaitExit(TIMEOUT));
        }
    }
}
