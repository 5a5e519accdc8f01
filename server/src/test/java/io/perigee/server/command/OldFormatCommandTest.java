package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.common.message.MessageDecoder;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageLock;
import io.perigee.journal.storage.TwoSlotFile;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.command.machine.DiskChecks;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Failures;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The command line on a directory that version 0.1 has written.
 */
class OldFormatCommandTest
{
    private static final Path SAMPLE = Path.of("../core/src/test/resources/samples/format-1-stopped.zip");

    @TempDir
    private Path directory;
    private String data;
    /** Of the first message. */
    private String position;

    @BeforeEach
    void unpack() throws IOException
    {
        try (FileSystem zip = FileSystems.newFileSystem(SAMPLE);
            Stream<Path> paths = Files.walk(zip.getPath("1")))
        {
            for (final Path path : paths.toList())
            {
                Files.copy(path, directory.resolve(path.toString()));
            }
            position = Files.readAllLines(zip.getPath("listing.txt")).stream()
                .filter((line) -> line.startsWith("message early/0 offset 0 ")).findFirst().orElseThrow().split(" ")[5];
        }
        data = directory.resolve("1").toString();
    }

    @Test
    void shouldUpgradeOnce()
    {
        assertSays(Commands.run("journal", "upgrade", data, "-o", "json"), true, "\"upgraded\":true,\"fromFormat\":1");
        assertSays(Commands.run("journal", "verify", data, "--deep"), true, "is whole");
        assertSays(Commands.run("journal", "dump", data, "--at", position), true, "order 0");
        assertSays(Commands.run("journal", "upgrade", data, "-o", "json"), true, "\"upgraded\":false");
    }

    @Test
    void shouldNameOldFormatInOtherVerbs() throws IOException
    {
        final Map<Path, Integer> before = contents();

        assertSays(Commands.run("journal", "verify", data), true, "is whole", "has the old format 1");
        assertSays(Commands.run("journal", "ls", data), true, "commitlog", "has the old format 1");
        assertSays(Commands.run("journal", "dump", data, "--at", position), false, "PG-3005", "has the old format 1");
        assertSays(Commands.run("journal", "backup", data, data + "-copy"), false, "has the old format 1", "cp -a");
        final String findings = new DiskChecks(context()).run().toString();
        assertTrue(findings.contains("old format 1, and the next start upgrades it"), findings);
        assertEquals(before, contents());
    }

    @Test
    void shouldRefuseDamagedDirectory() throws IOException
    {
        final Path segment = Path.of(data, "commitlog", "0".repeat(20));
        final byte[] bytes = Files.readAllBytes(segment);
        bytes[Integer.parseInt(position) + 140] ^= 1;
        Files.write(segment, bytes);
        final Map<Path, Integer> before = contents();

        assertSays(Commands.run("journal", "verify", data), false, "has 1 defect", "has a wrong checksum");
        assertSays(Commands.run("journal", "upgrade", data), false, "PG-3006", "--accept-loss-from " + position);
        assertEquals(before, contents());
        assertSays(Commands.run("journal", "upgrade", data, "--accept-loss-from", position), true, ": 0 messages");
    }

    @Test
    void shouldGiveHintsThatFitTheVerb()
    {
        final StorageLock lock = new FileStorageIo().lock(Path.of(data, "perigee.lock"));
        try (lock)
        {
            assertSays(Commands.run("journal", "upgrade", data), false, "PG-3001", "choose another directory.");
        }
        assertEquals("Free some space, and run the command again.",
            Failures.translate(new JournalException(JournalException.Kind.FULL, "no space")).hint());
    }

    @Test
    void shouldRefuseNewerFormat() throws IOException
    {
        try (TwoSlotFile file = TwoSlotFile.open(new FileStorageIo(), Path.of(data, "identity"), LogIdentity.MAGIC, 4))
        {
            file.write(new UnsafeBuffer(new byte[8]), 0, 8);
        }
        final Map<Path, Integer> before = contents();

        assertSays(Commands.run("journal", "upgrade", data), false, "PG-3005", "has format 4");
        assertSays(Commands.run("journal", "verify", data), false, "PG-3005", "has format 4");
        assertSays(Commands.run("journal", "dump", data, "--at", "0"), false, "PG-3005", "has format 4");
        assertSays(Commands.run("journal", "backup", data, data + "-copy"), false, "PG-3005", "has format 4");
        assertEquals(before, contents());
    }

    @Test
    @Tag("system")
    void shouldUpgradeAtStartAndResolveOldOffsetIds() throws IOException
    {
        final List<String> notices = new ArrayList<>();
        try (PerigeeServer server = Servers.launch(context().noticeHandler(notices::add)))
        {
            final int port = server.address().requestPort();
            assertSays(query(server, port), true, "order 0");
            assertSays(query(server, port + 1), false, "and this one is at 127.0.0.1:" + port, "the same address");
        }
        assertTrue(notices.get(0).startsWith("upgrading " + data + " from format 1"), notices.toString());
        assertTrue(Files.readString(Path.of(data, "logs", "server.log")).contains("upgraded " + data));
    }

    private PerigeeServerContext context()
    {
        return new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, Path.of(data))
            .set(JournalContext.SEGMENT_LENGTH, 128 * 1024)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, 32 * 1024)
            .set(PerigeeServerContext.PORT, 0);
    }

    private Commands.Result query(final PerigeeServer server, final int port)
    {
        final String id =
            MessageDecoder.createMessageId(new InetSocketAddress("127.0.0.1", port), Long.parseLong(position));
        return Commands.run("query", "--id", id, "-n", server.nameServer());
    }

    private static void assertSays(final Commands.Result result, final boolean isOk, final String... texts)
    {
        final String said = result.out() + result.err();
        assertNotEquals(isOk, ExitCode.OK != result.exitCode(), said);
        for (final String text : texts)
        {
            assertTrue(said.contains(text), said);
        }
    }

    private Map<Path, Integer> contents() throws IOException
    {
        final Map<Path, Integer> contents = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(directory))
        {
            for (final Path path : paths.toList())
            {
                contents.put(path, Files.isDirectory(path) ? 0 : Arrays.hashCode(Files.readAllBytes(path)));
            }
        }
        return contents;
    }
}
