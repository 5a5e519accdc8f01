package io.perigee.server.command;

import io.perigee.process.Shell;
import io.perigee.server.FreePorts;
import io.perigee.server.terminal.ExitCode;
import org.agrona.IoUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(90)
class SupportBundleSystemTest
{
    private static final String SECRET = "sesame";
    /** Each media driver that starts, also in another test, deletes the counters of its user's dead servers. */
    private static final String USER = "bundle-test-" + ProcessHandle.current().pid();

    @TempDir
    private Path directory;

    @AfterEach
    void deleteDriverDirectory()
    {
        IoUtil.delete(Path.of("/dev/shm", "perigee-" + USER).toFile(), false);
    }

    @Test
    @Tag("long")
    void shouldCollectRunningAndKilledServerWithoutSecrets() throws IOException
    {
        final int port = FreePorts.find("127.0.0.1", 3);
        final Path data = directory.resolve("data");
        final Path config = Files.writeString(directory.resolve("server.conf"), "perigee.nameserver.port = " + port +
            "\nperigee.journal { directory = \"" + data + "\", segment.length = 16m }" +
            "\nperigee.broker { admin.token = " + SECRET + ", idle.strategy = backoff }\n");

        try (ChildCommand dev = ChildCommand.start(
            directory, List.of("user.name=" + USER), "dev", "--config", config.toString()))
        {
            dev.awaitLine("ready ");
            assertEquals(ExitCode.OK, Commands.run("pub", "demo", "body " + SECRET.toUpperCase(),
                "--key", SECRET.toUpperCase(), "-n", "127.0.0.1:" + port).exitCode());
            Files.writeString(data.resolve("logs/server.log"), "a careless line: " + SECRET +
                "\nperigee.client.admin.token=Sesame\n", StandardOpenOption.APPEND);
            Files.createSymbolicLink(data.resolve("logs/server.log.1"), config);

            final Map<String, String> running = collect("running.zip", config);
            assertContains(running, "logs/server.log", "a careless line: ***");
            assertContains(running, "contents.txt", "missing logs/server.log.1: not a regular file");
            assertContains(running, "settings.txt", "perigee.broker.admin.token=***");
            assertContains(running, "topics.txt", "demo");
            assertContains(running, "stat.txt", "DUTY CYCLE");
            assertContains(running, "stat-latency.txt", "exit code 0");
            assertContains(running, "health-" + (port + 1) + ".txt", "/health 200");
            assertContains(running, "metrics-" + (port + 1) + ".txt", "# TYPE perigee_");
            assertContains(running, "process/status", "VmRSS");
        }

        // A broken file may be why a server does not start.
        Files.writeString(config, "perigee.broker.admin.token = " + SECRET + "$ }\n");
        Files.writeString(data.resolve("logs/server.log"),
            Files.readString(data.resolve("logs/server.log")).replace("line: " + SECRET, ""));
        final Map<String, String> killed =
            collect("killed.zip", config, "--data", data.toString(), "-n", "127.0.0.1:" + port);
        assertContains(killed, "counters.txt", "commit position = ");
        assertContains(killed, "journal-verify.txt", "is whole");
        assertContains(killed, "doctor.txt", "RESULT");
        assertContains(killed, "contents.txt", "missing settings.txt");
        assertContains(killed, "contents.txt", "missing cluster, topics, groups and stat: ");
    }

    @Test
    void shouldNotReplaceFile() throws IOException
    {
        final Path file = Files.writeString(directory.resolve("bundle.zip"), "old");
        final Commands.Result result = Commands.run("support-bundle", "--out", file.toString());

        assertEquals(ExitCode.USAGE, result.exitCode());
        assertTrue(result.err().contains("cannot be written: it exists"), result.err());
        assertEquals("old", Files.readString(file));
    }

    /** In a process of its own, because settings become system properties. */
    private Map<String, String> collect(final String name, final Path config, final String... options)
        throws IOException
    {
        final Path file = directory.resolve(name);
        final List<String> args =
            new ArrayList<>(List.of("support-bundle", "--out", file.toString(), "--config", config.toString()));
        args.addAll(List.of(options));
        Shell.run(ChildCommand.java(List.of("user.name=" + USER), args.toArray(String[]::new)));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));

        final Map<String, String> parts = new TreeMap<>();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file)))
        {
            for (ZipEntry entry = zip.getNextEntry(); null != entry; entry = zip.getNextEntry())
            {
                final String text = new String(zip.readAllBytes(), StandardCharsets.UTF_8);
                assertFalse(text.toLowerCase().contains(SECRET), entry + ": " + text);
                parts.put(entry.getName(), text);
            }
        }
        return parts;
    }

    private static void assertContains(final Map<String, String> parts, final String name, final String text)
    {
        assertTrue(parts.getOrDefault(name, "").contains(text), parts.getOrDefault(name, parts.get("contents.txt")));
    }
}
