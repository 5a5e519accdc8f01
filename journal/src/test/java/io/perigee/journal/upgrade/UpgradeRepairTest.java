package io.perigee.journal.upgrade;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.checkpoint.SnapshotWriter;
import io.perigee.journal.inspect.InspectionListener;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.upgrade.OldLogWriter.Message;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.journal.upgrade.OldLogWriter.TIME_MS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The ways out that a refused upgrade names.
 */
class UpgradeRepairTest
{
    private static final Path DIRECTORY = Path.of("/data");
    private static final int SEGMENT_LENGTH = 4096;
    private static final int MESSAGES = 20;
    /** The first message of the second segment. */
    private static final int FIRST_RETAINED = 3;

    private final SimulatedStorageIo storage = new SimulatedStorageIo();
    private final OldLogWriter writer = new OldLogWriter(storage, DIRECTORY, SEGMENT_LENGTH);
    private final List<Message> messages = new ArrayList<>();

    UpgradeRepairTest()
    {
        for (int i = 0; i < MESSAGES; i++)
        {
            messages.add(writer.message(0, TIME_MS, new byte[0], new byte[0], new byte[1000]));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {FIRST_RETAINED, 4, 6, 10, 19})
    void shouldAcceptLossBeforeTheSnapshotOfALogThatRetentionHasShortened(final int damaged)
    {
        final long end = writer.position();
        writer.finish(new Checkpoint(end, SEGMENT_LENGTH, end, 0, 1, TIME_MS, Checkpoint.NO_TRUNCATION, true));
        writeSnapshot(end);
        storage.lose(segment(0));
        final long position = messages.get(damaged).position();
        storage.flipBit(segment(position), position % SEGMENT_LENGTH + 500, 0);

        assertRefused("--accept-loss-from " + position);
        assertEquals(damaged - FIRST_RETAINED, upgrade(position).messages());

        assertEquals(
            List.of(), new JournalInspector(storage, DIRECTORY).verify(true, InspectionListener.NONE).defects());
        final SnapshotStore snapshots = new SnapshotStore(storage, DIRECTORY);
        final Snapshot snapshot = snapshots.read(snapshots.positions()[0]);
        final long[] groupOffset = {-1};
        snapshots.readRows(snapshot, (rows) -> groupOffset[0] = rows.getLong(rows.capacity() - Long.BYTES));
        assertEquals(FIRST_RETAINED == damaged ? MESSAGES : damaged, groupOffset[0], "the end of the queue");
    }

    @Test
    void shouldAskForTheNewFilesOfACommittedUpgrade()
    {
        writer.stop();
        storage.lose(DIRECTORY.resolve("identity"));
        new LogIdentity(SEGMENT_LENGTH, "b0", 7).write(storage, DIRECTORY);

        assertRefused("put unfinished-upgrade back");
        assertThrows(JournalException.class, () -> JournalUpgrade.isDue(context(-1)));
        storage.lose(DIRECTORY.resolve("identity"));
        assertEquals(MESSAGES, upgrade(-1).messages());
    }

    /** With a group that has read all messages. */
    private void writeSnapshot(final long position)
    {
        final ByteBuffer rows = ByteBuffer.allocate(256).order(ByteOrder.LITTLE_ENDIAN);
        rows.putInt(22).putInt(OldMetadata.TOPIC_ROW).putInt(1).putInt(OldLogWriter.QUEUE_COUNT)
            .put(OldLogWriter.TOPIC.getBytes(StandardCharsets.US_ASCII));
        rows.putInt(32).putInt(OldMetadata.QUEUES_ROW).putInt(1).putInt(0).putLong(0).putLong(MESSAGES);
        rows.putInt(13).putInt(OldMetadata.GROUP_ROW).putInt(1).put((byte)'g');
        rows.putInt(28).putInt(OldMetadata.FORMAT_1_OFFSETS_ROW).putInt(1).putInt(1).putInt(0).putLong(MESSAGES);
        final SnapshotWriter snapshot = new SnapshotStore(storage, DIRECTORY).begin(position, 0, 1, TIME_MS);
        snapshot.write(rows.flip());
        snapshot.complete();
    }

    private void assertRefused(final String text)
    {
        final String message = assertThrows(JournalException.class, () -> upgrade(-1)).getMessage();
        assertTrue(message.contains(text), message);
    }

    private JournalUpgrade.Result upgrade(final long acceptLossFrom)
    {
        try (JournalUpgrade upgrade = new JournalUpgrade(context(acceptLossFrom), (notice) -> {}))
        {
            while (null == upgrade.result())
            {
                upgrade.doWork(0);
            }
            return upgrade.result();
        }
    }

    private JournalContext context(final long acceptLossFrom)
    {
        return new JournalContext().storageIo(storage)
            .set(JournalContext.DIRECTORY, DIRECTORY)
            .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
            .set(JournalContext.MAX_PAYLOAD_LENGTH, 1024)
            .set(JournalContext.QUEUE_PAGE_POOL, 256 * 1024L)
            .set(JournalContext.ACCEPT_LOSS_FROM, acceptLossFrom)
            .conclude();
    }

    private static Path segment(final long position)
    {
        return DIRECTORY.resolve("commitlog").resolve(PositionName.of(position & -SEGMENT_LENGTH));
    }
}
