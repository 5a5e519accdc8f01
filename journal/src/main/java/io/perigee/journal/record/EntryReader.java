package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static io.perigee.journal.record.BatchLayout.SHORT_HEADER_LENGTH;

/**
 * Shows the entries of a batch record, or of an {@linkplain BatchExcerpt excerpt}, as the records that a consumer gets.
 * Safe for arbitrary bytes, which must not change while they are wrapped. One owner.
 */
public final class EntryReader
{
    /** Off the heap, like frames: an accessor that meets both kinds of buffer is compiled to slower code. */
    private final UnsafeBuffer copy = new UnsafeBuffer(ByteBuffer.allocateDirect(BatchLayout.MAX_LENGTH));
    private final long copyAddress = copy.addressOffset();
    private final RecordView view = new RecordView();
    private DirectBuffer buffer;
    private byte[] base;
    private long address;
    private int record;
    private int recordLength;
    private long recordPosition;
    private long firstQueueOffset;
    private long term;
    private long firstSequence;
    private boolean hasSequence;
    private int offset;
    private int entryLength;
    private long head;
    /** Of the payload in the copy. */
    private long payloadAddress;

    /**
     * Turn to a record.
     *
     * @param position of the record in the log.
     * @return false if a batch record cannot have this length.
     */
    public boolean wrap(final DirectBuffer source, final int recordOffset, final int length, final long position)
    {
        if (length <= FIRST_ENTRY_OFFSET || length > BatchLayout.MAX_LENGTH)
        {
            return false;
        }
        buffer = source;
        base = source.byteArray();
        address = Words.address(source, recordOffset, length);
        record = recordOffset;
        recordLength = length;
        recordPosition = position;
        firstQueueOffset = Words.getLong(base, address + RecordLayout.QUEUE_OFFSET_OFFSET);
        term = Words.getInt(base, address + RecordLayout.TERM_OFFSET) & RecordLayout.U32_MASK;
        firstSequence = Words.getLong(base, address + RecordLayout.PRODUCER_SEQUENCE_OFFSET);
        hasSequence = 0 != Words.getLong(base, address + RecordLayout.PRODUCER_ID_OFFSET);
        return true;
    }

    /**
     * Go to the entry at an offset from the start of the record.
     *
     * @return false if no entry fits there.
     */
    public boolean moveTo(final int entryOffset)
    {
        if (entryOffset < FIRST_ENTRY_OFFSET || entryOffset > recordLength - SHORT_HEADER_LENGTH)
        {
            return false;
        }
        offset = entryOffset;
        head = Words.getLong(base, address + entryOffset);
        entryLength = BatchLayout.entryLength(head);
        return entryLength <= recordLength - entryOffset && (!BatchLayout.isDelta(head) ||
            DeltaEntry.isValid(base, address + offset, offset, head, DeltaEntry.read(base, address + offset, head)));
    }

    /** Offset of the entry from the start of the record. */
    public int offset()
    {
        return offset;
    }

    /** Offset of the next entry, or the length of the record. */
    public int endOffset()
    {
        return offset + entryLength;
    }

    public boolean isShort()
    {
        return BatchLayout.isShort(head);
    }

    public int topicId()
    {
        return BatchLayout.topicId(buffer, record, record + offset);
    }

    public int queueId()
    {
        return BatchLayout.queueId(buffer, record, record + offset);
    }

    public long queueOffset()
    {
        return BatchLayout.hasQueue(head) ?
            BatchLayout.queueOffset(buffer, record, record + offset) : firstQueueOffset + BatchLayout.index(head);
    }

    /** Position of the message in the log. */
    public long position()
    {
        return recordPosition + BatchLayout.distance(head);
    }

    public long term()
    {
        return term;
    }

    /** Length of the message as a record of its own. */
    public int expandedLength()
    {
        return BatchLayout.expandedLength(base, address, head, BatchLayout.payloadLength(buffer, record + offset));
    }

    /** The message as a record of its own, until the next call. */
    public RecordView expand()
    {
        final int length = expandedLength();
        BatchLayout.expand(buffer, record, record + offset, position(), copy, 0, length);
        payloadAddress = copyAddress + length - (entryLength - SHORT_HEADER_LENGTH);
        return view.wrapUnchanging(copy);
    }

    /**
     * After {@link #expand()}: if the next entry differs from this short one in nothing but its place and payload, go
     * there, and let the same view show it. That leaves most of the header as it is.
     */
    public boolean expandNextAlike()
    {
        final int step = entryLength;
        final int next = offset + step;
        final long nextHead = BatchLayout.nextAlike(head, step);
        if (step > recordLength - next || !isShort() || nextHead != Words.getLong(base, address + next) ||
            !view.isUnchanging())
        {
            return false;
        }
        offset = next;
        head = nextHead;
        final int index = BatchLayout.index(nextHead);
        Words.putLong(null, copyAddress + RecordLayout.DELIVERED_POSITION_OFFSET, position());
        Words.putLong(null, copyAddress + RecordLayout.QUEUE_OFFSET_OFFSET, firstQueueOffset + index);
        if (hasSequence)
        {
            Words.putLong(null, copyAddress + RecordLayout.PRODUCER_SEQUENCE_OFFSET, firstSequence + index);
        }
        Words.copy(base, address + next + SHORT_HEADER_LENGTH, null, payloadAddress, step - SHORT_HEADER_LENGTH);
        return true;
    }
}
