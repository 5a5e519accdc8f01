package io.perigee.journal.index;

import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.zip.CRC32C;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * One block of an index file in memory, with its checksum, which also covers what the block is a part of: a block that
 * stands in another place or in another file is seen.
 * <pre>
 *    0  crc      i32  CRC32C of: start position of the file i64, number of the block i64, [4, end of entries)
 *    4  count    i32  entries, 1 to 511
 *    8  entries  i64 each, ascending; zeros after them
 * </pre>
 * Owned by the housekeeping agent.
 */
public final class KeyIndexBlock
{
    /** Length of a block, and of the header before the first. */
    public static final int LENGTH = StoragePages.PAGE_LENGTH;
    /** Entries of a full block. */
    static final int ENTRIES = (LENGTH - 8) / KeyIndexEntry.LENGTH;

    private static final int COUNT_OFFSET = 4;
    private static final int ENTRIES_OFFSET = 8;

    private final ByteBuffer bytes = ByteBuffer.allocateDirect(LENGTH);
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private final LongBuffer entries =
        bytes.slice(ENTRIES_OFFSET, LENGTH - ENTRIES_OFFSET).order(LITTLE_ENDIAN).asLongBuffer();
    private final ByteBuffer identity = ByteBuffer.allocate(2 * Long.BYTES).order(LITTLE_ENDIAN);
    private final CRC32C crc32c = new CRC32C();
    private SortedRun loadedRun;
    private long loadedBlock;
    private int count;

    /** Position of a block in its file. */
    public static long position(final long block)
    {
        return (1 + block) * LENGTH;
    }

    void clear()
    {
        loadedRun = null;
        count = 0;
    }

    /** Replace the entries. */
    void fill(final long[] source, final int from, final int newCount)
    {
        loadedRun = null;
        count = newCount;
        entries.put(0, source, from, newCount);
    }

    int count()
    {
        return count;
    }

    long get(final int index)
    {
        return buffer.getLong(ENTRIES_OFFSET + index * KeyIndexEntry.LENGTH, LITTLE_ENDIAN);
    }

    /** Append the entries to a buffer, as a block of a file. */
    void write(final ByteBuffer target, final long beginPosition, final long block)
    {
        final int end = ENTRIES_OFFSET + count * KeyIndexEntry.LENGTH;
        buffer.setMemory(end, LENGTH - end, (byte)0);
        buffer.putInt(COUNT_OFFSET, count, LITTLE_ENDIAN);
        buffer.putInt(0, checksum(beginPosition, block), LITTLE_ENDIAN);
        target.put(bytes.clear());
    }

    /**
     * Read a block, unless it is the one that was read last.
     *
     * @param run           that it belongs to.
     * @param file          to read from.
     * @param block         number of the block.
     * @param expectedCount entries that it must have.
     * @return false if the block is damaged.
     */
    boolean load(final SortedRun run, final StorageFile file, final long block, final int expectedCount)
    {
        if (run == loadedRun && block == loadedBlock)
        {
            return true;
        }

        clear();
        bytes.clear();
        if (LENGTH != file.read(position(block), bytes) || expectedCount != buffer.getInt(COUNT_OFFSET, LITTLE_ENDIAN))
        {
            return false;
        }
        count = expectedCount;
        if (buffer.getInt(0, LITTLE_ENDIAN) != checksum(run.beginPosition, block))
        {
            count = 0;
            return false;
        }
        loadedRun = run;
        loadedBlock = block;
        return true;
    }

    private int checksum(final long beginPosition, final long block)
    {
        identity.clear();
        identity.putLong(beginPosition).putLong(block).flip();
        crc32c.reset();
        crc32c.update(identity);
        bytes.clear().limit(ENTRIES_OFFSET + count * KeyIndexEntry.LENGTH).position(COUNT_OFFSET);
        crc32c.update(bytes);
        return (int)crc32c.getValue();
    }
}
