package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static io.perigee.journal.record.BatchLayout.SHORT_HEADER_LENGTH;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * An excerpt of a batch record, as it is delivered: the header, followed by neighbouring short entries. These are
 * consecutive messages of one queue with one tag. The header has the length of the excerpt, and the position of the
 * record in place of the durable mark. The entries are unchanged, so the distance of each gives its position.
 * <p>
 * An instance measures an excerpt before it is copied. One owner.
 */
public final class BatchExcerpt
{
    private int count;
    private int length;
    private int expandedLength;

    /** Turn the copy of a header into that of an excerpt, which has this length in all and is never packed. */
    public static void putHeader(
        final MutableDirectBuffer buffer, final int offset, final int length, final long recordPosition)
    {
        buffer.putInt(offset + RecordLayout.LENGTH_OFFSET, length, LITTLE_ENDIAN);
        buffer.putByte(offset + RecordLayout.TYPE_OFFSET, (byte)RecordType.BATCH);
        buffer.putLong(offset + RecordLayout.DELIVERED_POSITION_OFFSET, recordPosition, LITTLE_ENDIAN);
    }

    /**
     * Find the longest excerpt that starts at an entry. The result is undefined if the source changes during the call.
     *
     * @param distance  of the entry from the start of the record.
     * @param maxCount  of messages.
     * @param maxLength of the excerpt, with its header.
     * @param credit    no message follows once the {@link #expandedLength()} has reached it.
     */
    public void measure(
        final DirectBuffer source,
        final int record,
        final int distance,
        final long maxCount,
        final int maxLength,
        final long credit)
    {
        final int recordLength = Math.min(RecordLayout.length(source, record), source.capacity() - record);
        final int end = Math.min(recordLength, distance + maxLength - FIRST_ENTRY_OFFSET);
        final byte[] base = source.byteArray();
        final long header = Words.address(source, record, Math.max(0, recordLength));
        int entries = 0;
        int expanded = 0;
        int entry = distance;
        while (entry <= end - SHORT_HEADER_LENGTH && entries < maxCount && expanded < credit)
        {
            final long head = Words.getLong(base, header + entry);
            if (!BatchLayout.isShort(head) || BatchLayout.entryLength(head) > end - entry)
            {
                break;
            }
            entry += BatchLayout.entryLength(head);
            expanded += BatchLayout.expandedLength(base, header, head, BatchLayout.payloadLength(head));
            entries++;
        }
        count = entries;
        length = FIRST_ENTRY_OFFSET + entry - distance;
        expandedLength = expanded;
    }

    /** Number of messages; 0 if the entry is not short, or does not fit. */
    public int count()
    {
        return count;
    }

    /** Length with the header. */
    public int length()
    {
        return length;
    }

    /** Length of the messages as records of their own, which is what they take of a pull's credit. */
    public int expandedLength()
    {
        return expandedLength;
    }
}
