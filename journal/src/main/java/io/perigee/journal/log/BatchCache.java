package io.perigee.journal.log;

import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.Words;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Verified copies of the batch records that were read last, so that the readers of all their messages share one load
 * and one checksum. A copy cannot become wrong: committed records are never cut, a repair restores the same bytes, and
 * later damage to a segment does not reach the copy. The copies form a ring, in which the newest replaces the oldest.
 * One owner.
 */
public final class BatchCache
{
    /** The {@link #offset()} of a record that is no batch record. The log reader has it in place. */
    public static final int NOT_COPIED = -1;

    private static final int MAX_LENGTH = 8 * 1024 * 1024;
    private static final int CACHES_IN_SEGMENT = 8;
    /** The index has a slot for each 256 bytes of the ring. Few batch records are shorter. */
    private static final int SLOT_SHIFT = 8;

    private final UnsafeBuffer buffer;
    private final int capacity;
    private final int keptLength;
    /** Two numbers for each slot: the position of a record, and the {@link #head} at which it was copied. */
    private final long[] slots;
    /** Grows by the length of each copy. It starts a lap after the zeros of unused slots. */
    private long head;
    private int offset;
    private long verifiedBytes;
    /** Prevents the compiler from removing the reads of {@link #touch}. */
    private int touchedSum;

    /** @param keptLength a copy stays valid after its use until so many further bytes were copied. */
    public BatchCache(final int segmentLength, final int keptLength)
    {
        this.keptLength = keptLength;
        capacity = BitUtil.findNextPositivePowerOfTwo(Math.max(
            keptLength + 2 * BatchLayout.MAX_LENGTH, Math.min(MAX_LENGTH, segmentLength / CACHES_IN_SEGMENT)));
        // The last copy of a lap continues past the end of the ring.
        buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(capacity + BatchLayout.MAX_LENGTH));
        slots = new long[2 * (capacity >> SLOT_SHIFT)];
        head = capacity;
    }

    /** As {@link LogReader#verifiedAt}, for a committed record. The reader does not move if there is a copy. */
    public int verifiedAt(final LogReader reader, final long position)
    {
        final int slot = slot(position);
        if (position == slots[slot] && head - slots[slot + 1] < capacity - keptLength && !reader.isRemoved(position))
        {
            offset = (int)slots[slot + 1] & capacity - 1;
            return RecordLayout.length(buffer, offset);
        }

        return load(reader, position, slot);
    }

    /**
     * Start to load an entry into the processor's cache, if its record has a copy. The messages of one queue among many
     * lie far apart. Touched one after the other, they wait for memory together.
     */
    public void touch(final long position, final int distance)
    {
        final long entry = buffer.addressOffset() + ((int)slots[slot(position) + 1] + distance & capacity - Long.BYTES);
        touchedSum += Words.getInt(null, entry) + Words.getInt(null, entry + BitUtil.CACHE_LINE_LENGTH) +
            Words.getInt(null, entry + 2 * BitUtil.CACHE_LINE_LENGTH);
    }

    /** Drop all copies, so that the next reader of a record finds damage in its segment. */
    public void clear()
    {
        head += capacity;
    }

    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Start of the last record in the {@link #buffer()}, or {@link #NOT_COPIED}. */
    public int offset()
    {
        return offset;
    }

    /** Total length of the valid records that were read from the log, and not from a copy. */
    public long verifiedBytes()
    {
        return verifiedBytes;
    }

    private int slot(final long position)
    {
        return 2 * (int)(position >> SLOT_SHIFT) & slots.length - 1;
    }

    private int load(final LogReader reader, final long position, final int slot)
    {
        final int length = reader.verifiedAt(position);
        verifiedBytes += Math.max(0, length);
        offset = NOT_COPIED;
        if (length > 0 && RecordType.isBatch(RecordLayout.type(reader.buffer(), reader.offset())))
        {
            offset = (int)head & capacity - 1;
            buffer.putBytes(offset, reader.buffer(), reader.offset(), length);
            slots[slot] = position;
            slots[slot + 1] = head;
            head += length;
        }
        return length;
    }
}
