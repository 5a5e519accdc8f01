package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.List;

import static io.perigee.journal.JournalContext.BROKER_NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Rejects directories of other brokers and file systems without durable writes, and leaves them unchanged.
 */
class DataDirectoryCheckTest
{
    private static final int SEGMENT_LENGTH = 4096;
    private static final Path IDENTITY = LogFixture.DIRECTORY.resolve(DirectoryLayout.IDENTITY_FILE);

    private final SimulatedStorageIo storageIo = new SimulatedStorageIo();

    @ParameterizedTest
    @ValueSource(strings = {"btrfs", "zfs", "nfs", "nfs4", "NFS"})
    void shouldRejectUnsafeFileSystems(final String type)
    {
        storageIo.fileSystemType(type);
        final JournalException ex = assertThrows(JournalException.class, () -> new LogFixture(context()));
        assertEquals(JournalException.Kind.UNSUPPORTED, ex.kind());
        assertEquals(List.of(), storageIo.files());
        assertFalse(storageIo.exists(LogFixture.DIRECTORY));
    }

    @ParameterizedTest
    @CsvSource({
        "overlay, with the container", "tmpfs, a power loss deletes", "cifs, not tested", "fuse.sshfs, not tested",
        "9p, not tested", "virtiofs, not tested", "bcachefs, not tested", "an unknown file system, not tested"})
    void shouldWarnAboutOtherFileSystems(final String type, final String risk)
    {
        storageIo.fileSystemType(type);
        assertWarning(context(), type, risk);
    }

    @ParameterizedTest
    @ValueSource(strings = {"btrfs", "zfs", "nfs4"})
    void shouldOnlyWarnAboutUnsafeFileSystemsInTrial(final String type)
    {
        storageIo.fileSystemType(type);
        assertWarning(context().set(JournalContext.IS_TRIAL, true), type, "guarantees neither");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ext4", "xfs"})
    void shouldNotWarnAboutTestedFileSystems(final String type)
    {
        storageIo.fileSystemType(type);
        try (LogFixture fixture = new LogFixture(context()))
        {
            assertEquals(List.of(), fixture.log.warnings());
        }
    }

    @Test
    void shouldRejectUnknownFiles()
    {
        storageIo.createDirectories(LogFixture.DIRECTORY, true);
        storageIo.create(LogFixture.DIRECTORY.resolve("letter.txt")).close();
        assertRefused(context(), "letter.txt is not a file of Perigee");
    }

    @Test
    void shouldAcceptServerLogsAndLostAndFound()
    {
        write();
        for (final String name : List.of("lost+found", "logs"))
        {
            storageIo.create(LogFixture.DIRECTORY.resolve(name)).close();
        }
        new LogFixture(context()).close();
        storageIo.create(LogFixture.DIRECTORY.resolve("checkpoint.tmp")).close();
        assertRefused(context(), "checkpoint.tmp is not a file of Perigee");
    }

    @Test
    void shouldRejectDirectoryOfOtherBroker()
    {
        new LogFixture(context().set(BROKER_NAME, "b0")).close();
        assertRefused(context().set(BROKER_NAME, "b1"), "belongs to the broker b0 and this one is b1");
        new LogFixture(context().set(BROKER_NAME, "b0")).close();
        new LogFixture(context()).close();
    }

    @Test
    void shouldRejectOtherSegmentLength()
    {
        write();
        assertRefused(
            context().set(JournalContext.SEGMENT_LENGTH, 8192), JournalContext.SEGMENT_LENGTH + "=" + SEGMENT_LENGTH);
    }

    @Test
    void shouldRefuseANewerFormat()
    {
        write();
        rewrite(IDENTITY, LogIdentity.MAGIC, LogIdentity.FORMAT_VERSION + 1);
        assertRefused(context(), IDENTITY + " has format " + (LogIdentity.FORMAT_VERSION + 1));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRejectOlderFormat(final int format)
    {
        write();
        rewrite(IDENTITY, LogIdentity.MAGIC, format);
        assertRefused(context(), IDENTITY + " has format " + format);
    }

    @Test
    void shouldRejectNewerCheckpoint()
    {
        write();
        final Path file = LogFixture.DIRECTORY.resolve(DirectoryLayout.CHECKPOINT_FILE);
        rewrite(file, Checkpoint.MAGIC, 7);
        assertRefused(context(), file + " has format 7");
    }

    @Test
    void shouldRecreateIdentity()
    {
        write();
        storageIo.lose(IDENTITY);
        new LogFixture(context().set(BROKER_NAME, "b0")).close();
        assertRefused(context().set(BROKER_NAME, "b1"), "belongs to the broker b0");

        storageIo.flipBit(IDENTITY, 30, 1);
        try (LogFixture fixture = new LogFixture(context().set(BROKER_NAME, "b0")))
        {
            assertEquals(1, fixture.log.warnings().size(), fixture.log.warnings().toString());
            assertTrue(fixture.log.warnings().get(0).startsWith(IDENTITY + " had 1 of 2 slots"));
        }
        assertRefused(context().set(BROKER_NAME, "b1"), "belongs to the broker b0");
    }

    private void write()
    {
        try (LogFixture fixture = new LogFixture(context()))
        {
            fixture.appendMany(0, 20, 200);
        }
    }

    private void rewrite(final Path path, final int magic, final int version)
    {
        try (TwoSlotFile file = TwoSlotFile.open(storageIo, path, magic, version))
        {
            file.write(new UnsafeBuffer(new byte[100]), 0, 100);
        }
    }

    private void assertRefused(final JournalContext context, final String text)
    {
        final String before = LogRecoveryTest.fingerprint(storageIo);
        final JournalException ex = assertThrows(JournalException.class, () -> new LogFixture(context));
        assertEquals(JournalException.Kind.INVALID, ex.kind());
        assertTrue(ex.getMessage().contains(text), ex.getMessage());
        assertEquals(before, LogRecoveryTest.fingerprint(storageIo));
    }

    private JournalContext context()
    {
        return LogFixture.context(storageIo, SEGMENT_LENGTH);
    }

    private static void assertWarning(final JournalContext context, final String type, final String risk)
    {
        try (LogFixture fixture = new LogFixture(context))
        {
            assertEquals(1, fixture.log.warnings().size());
            final String warning = fixture.log.warnings().get(0);
            assertTrue(warning.contains("lies on " + type) && warning.contains(risk), warning);
        }
    }
}
