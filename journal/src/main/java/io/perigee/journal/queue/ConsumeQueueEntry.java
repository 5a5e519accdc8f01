package io.perigee.journal.queue;

import io.perigee.journal.log.BatchCache;
import io.perigee.journal.record.Words;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Where a message of a queue lies in the log. An owner reads one entry after the other into the same instance, which
 * keeps copies of the blocks that it has read last from files, and of the following entries of a page.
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
    static final int LENGTH_OFFSET = 8;
    static final int TAG_HASH_OFFSET = 12;

    private static final int POSITION_OFFSET = 0;

    private final ConsumeQueueBlockCache blocks;
    private final UnsafeBuffer pageCopy = new UnsafeBuffer(ByteBuffer.allocateDirect(ConsumeQueuePage.LENGTH));
    /** The copy of a page, or one of the blocks. */
    private UnsafeBuffer buffer = pageCopy;
    /** The queue of the entries in the buffer; null if there are none. */
    private ConsumeQueue keptQueue;
    private long keptOffset;
    private int keptCount;
    private long block;
    private int blockEntries;
    private long position;
    private long tagHash;
    private int length;
    private int distance;

    /** An entry for one reader at a time. */
    public ConsumeQueueEntry()
    {
        this(1);
    }

    /** @param blockCount of the kept blocks, a power of two. An owner that serves readers in turns needs many. */
    public ConsumeQueueEntry(final int blockCount)
    {
        blocks = new ConsumeQueueBlockCache(blockCount);
    }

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

    /** Take the place of a message that was read before. The tag hash is then undefined. */
    public void set(final long newPosition, final int newLength, final int newDistance)
    {
        position = newPosition;
        length = newLength;
        distance = newDistance;
    }

    /** False if the kept entries show that the next message of the queue does not follow this one in the log. */
    public boolean mayHaveNeighbour(final ConsumeQueue queue, final long queueOffset)
    {
        return !isKept(queue, queueOffset + 1) ||
            buffer.getLong((int)(queueOffset + 1 - keptOffset) * LENGTH, LITTLE_ENDIAN) - position < length;
    }

    /** {@linkplain BatchCache#touch Touch} the last message and the next ones, as far as they are kept. */
    public void touch(final BatchCache cache, final long queueOffset, final int count)
    {
        final int first = (int)(queueOffset - keptOffset);
        final int length = Math.min(count, keptCount - first) * LENGTH;
        final long address = Words.address(buffer, first * LENGTH, length);
        for (int i = 0; i < length; i += LENGTH)
        {
            final int itsDistance = Math.max(0, Words.getInt(null, address + i + TAG_HASH_OFFSET + Integer.BYTES));
            cache.touch(Words.getLong(null, address + i) - itsDistance, itsDistance);
        }
    }

    /** Read from a file; false if housekeeping must open it or rebuild the block first. */
    boolean read(final ConsumeQueueFile file, final long queueOffset)
    {
        forget();
        block = queueOffset / ConsumeQueuePage.ENTRIES;
        blockEntries = blocks.read(file, block);
        buffer = blocks.buffer();
        final int index = (int)(queueOffset % ConsumeQueuePage.ENTRIES);
        final boolean isFound = index < blockEntries;
        if (isFound)
        {
            read(buffer, index * LENGTH);
        }
        return isFound;
    }

    /** Copy entries of a queue, the first of which has this queue offset. */
    void keep(
        final ConsumeQueue queue, final long queueOffset, final DirectBuffer page, final int offset, final int count)
    {
        buffer = pageCopy;
        buffer.putBytes(0, page, offset, count * LENGTH);
        keptQueue = queue;
        keptOffset = queueOffset;
        keptCount = count;
    }

    /** Let later reads use the block that was just read from a file of a queue. */
    void keepBlock(final ConsumeQueue queue)
    {
        keptQueue = queue;
        keptOffset = block * ConsumeQueuePage.ENTRIES;
        keptCount = blockEntries;
    }

    /** Read one of the copied entries; false if it is not among them. */
    boolean readKept(final ConsumeQueue queue, final long queueOffset)
    {
        final boolean isKept = isKept(queue, queueOffset);
        if (isKept)
        {
            read(buffer, (int)(queueOffset - keptOffset) * LENGTH);
        }
        return isKept;
    }

    void forget()
    {
        keptQueue = null;
    }

    /** Whether any entry before the limit of a buffer is lost. That mark is the same in both byte orders. */
    static boolean hasLost(final ByteBuffer entries)
    {
        return IntStream.range(0, entries.limit() / LENGTH)
            .anyMatch((i) -> LOST == entries.getInt(i * LENGTH + LENGTH_OFFSET));
    }

    void read(final DirectBuffer source, final int offset)
    {
        final byte[] base = source.byteArray();
        final long address = Words.address(source, offset, LENGTH);
        position = Words.getLong(base, address + POSITION_OFFSET);
        length = Words.getInt(base, address + LENGTH_OFFSET);
        final long tagAndDistance = Words.getLong(base, address + TAG_HASH_OFFSET);
        tagHash = (int)tagAndDistance;
        distance = Math.max(0, (int)(tagAndDistance >> Integer.SIZE));
    }

    static void write(
        final MutableDirectBuffer buffer,
        final int offset,
        final long position,
        final int length,
        final long tagHash,
        final int distance)
    {
        final byte[] base = buffer.byteArray();
        final long address = Words.address(buffer, offset, LENGTH);
        Words.putLong(base, address + POSITION_OFFSET, position);
        // Three words for twenty bytes: the last two both hold the tag hash.
        Words.putLong(base, address + LENGTH_OFFSET, Words.pair(length, (int)tagHash));
        Words.putLong(
            base, address + TAG_HASH_OFFSET, 0 == distance ? (int)tagHash : Words.pair((int)tagHash, distance));
    }

    private boolean isKept(final ConsumeQueue queue, final long queueOffset)
    {
        return queue == keptQueue && queueOffset >= keptOffset && queueOffset < keptOffset + keptCount;
    }
}
