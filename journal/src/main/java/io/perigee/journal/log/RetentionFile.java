package io.perigee.journal.log;

import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.HintFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The file {@code DIR/retention}, with which retention continues after a restart.
 * <pre>
 *    0  retention time in force, in ms; 0 for ever                                        i64
 *    8  of the last leader: start of its log, or -1; retention time; retention length     3 x i64
 *   32  the ages, as of {@link SegmentAges}
 * </pre>
 */
public final class RetentionFile implements AutoCloseable
{
    /** "PGRT" in the order of the bytes. */
    private static final int MAGIC = 0x5452_4750;
    private static final int LEADER_START_OFFSET = 8;
    private static final int LEADER_TIME_OFFSET = 16;
    private static final int LEADER_LENGTH_OFFSET = 24;
    private static final int AGES_OFFSET = 32;

    private final HintFile file;
    private final DirectBuffer stored;
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TwoSlotFile.MAX_PAYLOAD_LENGTH]);

    RetentionFile(final StorageIo storageIo, final Path dataDirectory)
    {
        file = new HintFile(storageIo, dataDirectory.resolve(DirectoryLayout.RETENTION_FILE), MAGIC);
        stored = file.read();
    }

    /**
     * Give a directory that gets another log, or a copy, the retention time of a directory, which may be the same. Its
     * segments start with the age 0.
     */
    public static void keepTimeOnly(final StorageIo storageIo, final Path from, final Path to)
    {
        try (RetentionFile source = new RetentionFile(storageIo, from);
            RetentionFile target = new RetentionFile(storageIo, to))
        {
            if (source.isPresent())
            {
                target.putSettings(source.timeMs(), new LeaderRetention());
                target.file.tryWriteBoth(target.buffer, AGES_OFFSET + Long.BYTES);
            }
        }
    }

    /** Whether the file could be read when the log was opened. */
    boolean isPresent()
    {
        return null != stored;
    }

    long timeMs()
    {
        return stored.getLong(0, LITTLE_ENDIAN);
    }

    /** Returns as {@link SegmentAges#decode}. */
    boolean restore(final LeaderRetention leader, final SegmentAges ages, final long endPosition)
    {
        leader.set(stored.getLong(LEADER_START_OFFSET, LITTLE_ENDIAN),
            stored.getLong(LEADER_TIME_OFFSET, LITTLE_ENDIAN), stored.getLong(LEADER_LENGTH_OFFSET, LITTLE_ENDIAN));
        return ages.decode(stored, AGES_OFFSET, stored.capacity(), endPosition);
    }

    /** False if the disk has no room for the file. */
    boolean tryWrite(final long timeMs, final LeaderRetention leader, final SegmentAges ages)
    {
        putSettings(timeMs, leader);
        return file.tryWrite(buffer, ages.encode(buffer, AGES_OFFSET));
    }

    /** For ages that have fallen: damage to one slot must not bring those back that are too high. */
    void tryWriteBoth(final long timeMs, final LeaderRetention leader, final SegmentAges ages)
    {
        putSettings(timeMs, leader);
        file.tryWriteBoth(buffer, ages.encode(buffer, AGES_OFFSET));
    }

    @Override
    public void close()
    {
        file.close();
    }

    private void putSettings(final long timeMs, final LeaderRetention leader)
    {
        buffer.putLong(0, timeMs, LITTLE_ENDIAN);
        buffer.putLong(LEADER_START_OFFSET, leader.startPosition(), LITTLE_ENDIAN);
        buffer.putLong(LEADER_TIME_OFFSET, leader.timeMs(), LITTLE_ENDIAN);
        buffer.putLong(LEADER_LENGTH_OFFSET, leader.lengthBytes(), LITTLE_ENDIAN);
    }
}
