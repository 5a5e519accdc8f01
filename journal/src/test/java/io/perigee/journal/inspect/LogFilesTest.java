package io.perigee.journal.inspect;

import io.perigee.journal.log.LogFixture;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.LimitedStorage;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.agrona.collections.MutableLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Commands on the log of a running broker that has more segments than they may open.
 */
class LogFilesTest
{
    private static final int SEGMENT_LENGTH = 4096;
    private static final int LIMIT = 48;
    private static final int SEGMENTS = 100;
    private static final int COUNT = 2 * SEGMENTS;

    private final SimulatedStorageIo disk = new SimulatedStorageIo();
    private final LimitedStorage process = new LimitedStorage(disk, LIMIT);
    private final JournalInspector inspector = new JournalInspector(process.storageIo, LogFixture.DIRECTORY);
    private final LogFixture broker = new LogFixture(LogFixture.context(disk, SEGMENT_LENGTH));

    @BeforeEach
    void write()
    {
        broker.appendMany(0, COUNT, 1900);
        broker.force();
    }

    @AfterEach
    void close()
    {
        broker.close();
        assertEquals(0, process.openFiles.get());
    }

    @Test
    void shouldVerifyAndCopy()
    {
        final JournalReport report = inspector.verify(true, InspectionListener.NONE);
        assertTrue(report.isWhole(), report.toString());
        assertEquals(broker.log.appendPosition(), report.log().endPosition());

        final BackupReport backup = new JournalBackup(
            process.storageIo, LogFixture.DIRECTORY, Path.of("/simulated/copy"), InspectionListener.NONE).run();
        assertTrue(backup.verification().isWhole(), backup.toString());
        assertEquals(report.log().records(), backup.verification().log().records());
    }

    @Test
    void shouldReadAllWhileRetentionIsSomewhatAhead()
    {
        assertEquals(broker.positions.get(COUNT - 1), readWithRetentionAhead(LIMIT / 4));
    }

    @Test
    void shouldNameRetentionThatIsTooFarAhead()
    {
        final JournalException ex = assertThrows(JournalException.class, () -> readWithRetentionAhead(LIMIT));
        assertTrue(ex.getMessage().contains("retention is more than 24 segments ahead"), ex.getMessage());
    }

    /** Position of the last record that was read. */
    private long readWithRetentionAhead(final int segments)
    {
        broker.checkpoint();
        final MutableLong last = new MutableLong();
        inspector.records(0, (record) ->
        {
            last.set(record.position());
            while (broker.log.retention().removeBelow(record.position() + (long)segments * SEGMENT_LENGTH))
            {
                broker.log.retention().completeRemoval();
                broker.log.retention().deleteRemoved();
            }
            return true;
        });
        return last.get();
    }
}
