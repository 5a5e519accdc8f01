package io.perigee.server.command;

import io.perigee.journal.record.RecordLayout;
import io.perigee.server.NameServerProcess;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A rejected data directory is explained and not changed.
 */
@Tag("system")
@Timeout(120)
class DataDirectorySystemTest
{
    @TempDir
    private Path directory;

    private Path data;

    @Test
    void shouldNotChangeRejectedDirectory() throws IOException
    {
        data = directory.resolve("data");
        demo();

        final Path foreign = Files.writeString(data.resolve("thesis.txt"), "precious");
        assertRefused("PG-3005", foreign + " is not a file of Perigee");
        Files.delete(foreign);

        final String other = System.setProperty("perigee.broker.name", "b1");
        try
        {
            assertRefused("PG-3005", "belongs to the broker b0");
        }
        finally
        {
            restore("perigee.broker.name", other);
        }

        final long position = damageSecondRecord();
        final String sentence = assertRefused("PG-3006", " is damaged at position " + position);
        assertTrue(sentence.contains("--accept-loss-from " + position), sentence);
        assertRefused("PG-3006", "--accept-loss-from " + position, "--accept-loss-from", "8");
        flip(position + RecordLayout.HEADER_LENGTH - 1);

        assertRefused("PG-3005", "is not damaged", "--accept-loss-from", Long.toString(position));
        demo();
    }

    @Test
    void shouldStartBrokerWithOptionThatItsRefusalNames() throws IOException, InterruptedException
    {
        data = directory.resolve("data");
        demo();
        final String position = Long.toString(damageSecondRecord());

        try (NameServerProcess nameServer = Servers.nameServer())
        {
            final List<String> command = new ArrayList<>(
                List.of("broker", "--nameserver", nameServer.address(), "--port", "0", "--data", data.toString()));
            final String refusal = Commands.run(command.toArray(String[]::new)).err();
            assertTrue(refusal.contains("--accept-loss-from " + position), refusal);

            command.addAll(List.of("--accept-loss-from", position));
            try (ChildCommand broker = ChildCommand.start(directory, List.of(), command.toArray(String[]::new)))
            {
                broker.awaitLine("ready ");
                assertTrue(broker.lines().get(0).startsWith("ready "), broker.lines()::toString);
            }
        }
    }

    @Test
    void shouldCreateNothingAfterRejection() throws IOException
    {
        data = Files.createDirectory(directory.resolve("home"));
        Files.writeString(data.resolve("letter.txt"), "dear");
        assertRefused("PG-3005", "letter.txt is not a file of Perigee");
        assertFalse(Files.exists(data.resolve("perigee.lock")));
    }

    private long damageSecondRecord() throws IOException
    {
        // Without them the log is read from its start, and only from its segments.
        Files.delete(data.resolve("window"));
        Files.delete(data.resolve("checkpoint"));
        delete(data.resolve("snapshot"));
        final long position = secondRecord();
        flip(position + RecordLayout.HEADER_LENGTH - 1);
        return position;
    }

    private static void delete(final Path parent) throws IOException
    {
        try (Stream<Path> paths = Files.list(parent))
        {
            for (final Path path : paths.toList())
            {
                Files.delete(path);
            }
        }
    }

    private void demo()
    {
        Commands.run("demo", "--data", data.toString(), "--file", "pom.xml").expect(ExitCode.OK);
    }

    private String assertRefused(final String code, final String text, final String... options) throws IOException
    {
        final Map<String, Integer> before = files();
        final String[] command = Stream.concat(
            Stream.of("dev", "--data", data.toString(), "--port", "0"), Arrays.stream(options)).toArray(String[]::new);
        final Commands.Result result = Commands.run(command).expect(ExitCode.FAILED);
        assertTrue(result.err().startsWith("error " + code + ": "), result.err());
        assertTrue(result.err().contains(text), result.err());
        assertEquals(2, result.err().lines().count(), result.err());
        assertEquals(before, files());
        return result.err();
    }

    private Map<String, Integer> files() throws IOException
    {
        final Map<String, Integer> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(data))
        {
            for (final Path path : paths.toList())
            {
                files.put(path + " " + Files.getLastModifiedTime(path),
                    Files.isRegularFile(path) ? Arrays.hashCode(Files.readAllBytes(path)) : 0);
            }
        }
        return files;
    }

    private long secondRecord() throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "r"))
        {
            return Integer.reverseBytes(file.readInt());
        }
    }

    private void flip(final long position) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(segment().toFile(), "rw"))
        {
            file.seek(position);
            final int value = file.read();
            file.seek(position);
            file.write(value ^ 1);
        }
    }

    private Path segment()
    {
        return data.resolve("commitlog").resolve("0".repeat(20));
    }

    private static void restore(final String key, final String value)
    {
        if (null == value)
        {
            System.clearProperty(key);
        }
        else
        {
            System.setProperty(key, value);
        }
    }
}
