package io.perigee.journal.queue;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Where a message of a queue lies in the log. An owner reads one entry after the other into the same instance, which
 * keeps a copy of the block that it has read last from a file.
 * <pre>
 *   0               8        12         16         20
 *  +---------------+--------+----------+----------+
 *  | log position  | length | tag hash | distance |
 *  +---------------+--------+----------+----------+
 * </pre>
 * The distance is positive for an entry of a batch record, and otherwise the sign of the tag hash: 0 or -1.
 * Little-endian. The queue's max offset determines which entries are valid.
 */
public final class ConsumeQueueEntry
{
    /** Length of an entry in bytes. */
    public static final int LENGTH = 20;

    /** Length in an entry whose record is missing in the log. */
    static final int LOST = -1;

    private static final int POSITION_OFFSET = 0;
    private static final int LENGTH_OFFSET = 8;
    private static final int TAG_HASH_OFFSET = 12;

    private final ByteBuffer bytes = ByteBuffer.allocateDirect(ConsumeQueuePage.LENGTH);
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final ConsumeQueueChecksum checksum = new ConsumeQueueChecksum();
    private ConsumeQueueFile file;
    private long block;
    private int blockEntries;
    private long position;
    private long tagHash;
    private int length;
    private int distance;

    /** Position of the message in the log: that of its record, or of its entry in a batch record. */
    public long position()
    {
        return position;
    }

    /** Bytes from the start of a batch record to the message; 0 if the message has a record of its own. */
    public int distance()
    {
        return distance;
    }

    /** Position of the record that holds the message. */
    public long recordPosition()
    {
        return position - distance;
    }

    /** Length in bytes of the record that a consumer gets. */
    public int length()
    {
        return length;
    }

    /** Whether the record is missing in the log. The position is then that of the damage. */
    public boolean isLost()
    {
        return LOST == length;
    }

    /** Hash of the message's tag, 0 without one. */
    public long tagHash()
    {
        return tagHash;
    }

    /** Read from a file; false if housekeeping must open it or rebuild the block first. */
    boolean read(final ConsumeQueueFile newFile, final long queueOffset)
    {
        final long newBlock = queueOffset / ConsumeQueuePage.ENTRIES;
        final int index = (int)(queueOffset % ConsumeQueuePage.ENTRIES);
        if (newFile != file || newBlock != block || index >= blockEntries)
        {
            blockEntries = newFile.read(newBlock, bytes, checksum);
            file = newFile;
            block = newBlock;
        }
        final boolean isFound = index < blockEntries;
        if (isFound)
        {
            read(buffer, index * LENGTH);
        }
        return isFound;
    }

    void read(final DirectBuffer source, final int offset)
    {
        position = source.getLong(offset + POSITION_OFFSET, LITTLE_ENDIAN);
        length = source.getInt(offset + LENGTH_OFFSET, LITTLE_ENDIAN);
        final long tagAndDistance = source.getLong(offset + TAG_HASH_OFFSET, LITTLE_ENDIAN);
        tagHash = (int)tagAndDistance;
        distance = Math.max(0, (int)(tagAndDistance >> Integer.SIZE));
    }

    static void write(
        final MutableDirectBuffer buffer, final int offset, final long position, final int length, final long tagHash)
    {
        write(buffer, offset, position, length, tagHash, 0);
    }

    static void write(
        final MutableDirectBuffer buffer,
        final int offset,
        final long position,
        final int length,
        final long tagHash,
        final int distance)
    {
        buffer.putLong(offset + POSITION_OFFSET, position, LITTLE_ENDIAN);
        buffer.putInt(offset + LENGTH_OFFSET, length, LITTLE_ENDIAN);
        buffer.putLong(offset + TAG_HASH_OFFSET,
            0 == distance ? (int)tagHash : tagHash & 0xFFFF_FFFFL | (long)distance << Integer.SIZE, LITTLE_ENDIAN);
    }
}
