package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static io.perigee.journal.record.BatchLayout.SHORT_HEADER_LENGTH;

/**
 * Shows the entries of a batch record, or of an {@linkplain BatchExcerpt excerpt}, as the records that a consumer gets.
 * A message is copied only as far as its consumer needs that:
 * <ol>
 * <li>The fields, the body, and the keys and properties of a full entry are read in place.
 * <li>The payload is copied for the keys and properties of a delta entry, and for the {@linkplain EntryBuffer address}.
 * <li>The whole record is written for {@link RecordView#offset()}.
 * </ol>
 * Safe for arbitrary bytes, which must not change while they are wrapped. One owner.
 */
public final class EntryReader
{
    /** Off the heap, like frames: an accessor that meets both kinds of buffer is compiled to slower code. */
    private final UnsafeBuffer copy = new UnsafeBuffer(ByteBuffer.allocateDirect(BatchLayout.MAX_LENGTH));
    private final long copyAddress = copy.addressOffset();
    private final EntryBuffer shown = new EntryBuffer(this, copy);
    private final RecordView view = new RecordView();

    private DirectBuffer buffer;
    private byte[] base;
    private long address;
    private int record;
    private int recordLength;
    private long recordPosition;
    private long term;
    private long producerId;
    private long bornDelayMs;

    private int offset;
    private int endOffset;
    private long head;
    /** The fields of a delta entry; 0 for the other forms. */
    private long delta;
    private long offsetAndQueue;
    /** The topic and the lengths of keys and properties, as in a full entry. */
    private long topicAndLengths;
    /** The next four fields describe the expanded record. */
    private int headerLength;
    private int expandedLength;
    private int bodyOffset;
    private int bodyLength;
    /** The expanded record would start at this offset of the source if its body were that of the entry. */
    private int start;
    /** Whether the view shows this entry, and its payload or its header is not in the copy. */
    private boolean lacksPayload;
    private boolean lacksHeader;
    /** Whether the copy has the header of an entry that is {@linkplain #nextAlike() like} this one. */
    private boolean hasAlikeHeader;
    /** Whether the consumer has the memory of the copy, through which it may read later messages too. */
    private boolean isRevealed;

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
        term = word(RecordLayout.TERM_OFFSET) & RecordLayout.U32_MASK;
        producerId = word(RecordLayout.PRODUCER_ID_OFFSET);
        bornDelayMs = (word(RecordLayout.STORE_TIMESTAMP_OFFSET) & RecordLayout.STORE_TIMESTAMP_MASK) -
            word(RecordLayout.BORN_TIMESTAMP_OFFSET);
        lacksPayload = false;
        lacksHeader = false;
        view.wrapEntries(this, source, recordOffset);
        return true;
    }

    /** Offset of the first entry from the start of the record. In an excerpt, models may precede it. */
    public int firstOffset()
    {
        return FIRST_ENTRY_OFFSET + RecordLayout.propertiesLength(buffer, record);
    }

    /**
     * Go to the entry at an offset from the start of the record.
     *
     * @return false if no entry fits there. The reader then stays where it is.
     */
    public boolean moveTo(final int entry)
    {
        if (entry < FIRST_ENTRY_OFFSET || entry > recordLength - SHORT_HEADER_LENGTH)
        {
            return false;
        }
        final long newHead = word(entry);
        final int end = entry + BatchLayout.entryLength(newHead);
        if (end > recordLength || !readAttributes(entry, newHead))
        {
            return false;
        }
        offset = entry;
        endOffset = end;
        head = newHead;
        offsetAndQueue = BatchLayout.offsetAndQueue(base, address, entry, newHead);
        headerLength = RecordLayout.HEADER_LENGTH +
            BatchLayout.extensionLength(producerId, bornDelayMs - BatchLayout.bornOffsetMs(newHead));
        final int payloadLength = BatchLayout.payloadLength(newHead) + DeltaEntry.sharedLength(delta);
        expandedLength = RecordLayout.recordLength(headerLength - RecordLayout.HEADER_LENGTH + payloadLength);
        bodyOffset = headerLength + BatchLayout.attributesLength(topicAndLengths);
        bodyLength = headerLength + payloadLength - bodyOffset;
        // The header and the model before the entry keep the start within the record.
        start = entry + BatchLayout.headerLength(newHead) - DeltaEntry.sharedLength(delta) - headerLength;
        hasAlikeHeader = false;
        return true;
    }

    /** Go to the next entry, if it differs from this short one in nothing but its place and payload. */
    public boolean nextAlike()
    {
        final int entry = endOffset;
        final int step = entry - offset;
        final long nextHead = BatchLayout.nextAlike(head, step);
        if (!BatchLayout.isShort(nextHead) || step > recordLength - entry || nextHead != word(entry))
        {
            return false;
        }
        offset = entry;
        endOffset = entry + step;
        start += step;
        head = nextHead;
        offsetAndQueue++;
        return true;
    }

    /** Try to go to the next entry, if it is the next message of the same queue. After false the reader has stayed. */
    public boolean nextInQueue()
    {
        final int last = offset;
        final int entry = endOffset;
        final int topicId = topicId();
        final boolean isMoved = entry <= recordLength - 2 * Long.BYTES &&
            offsetAndQueue + 1 == BatchLayout.offsetAndQueue(base, address, entry, word(entry)) && moveTo(entry);
        if (isMoved && topicId != topicId())
        {
            moveTo(last);
            return false;
        }
        return isMoved;
    }

    /** Offset of the entry from the start of the record. */
    public int offset()
    {
        return offset;
    }

    /** Offset of the next entry, or the length of the record. */
    public int endOffset()
    {
        return endOffset;
    }

    public int topicId()
    {
        return (int)topicAndLengths;
    }

    public int queueId()
    {
        return BatchLayout.queueId(offsetAndQueue);
    }

    public long queueOffset()
    {
        return BatchLayout.queueOffset(offsetAndQueue);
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
        return expandedLength;
    }

    /** The message as a record of its own, until the reader moves. */
    public RecordView expand()
    {
        shown.moveTo(base, address + start, recordLength - start);
        lacksPayload = true;
        lacksHeader = true;
        if (isRevealed || 0 != delta && endOffset == recordLength)
        {
            // The padding of the last expanded record may pass the end of the source.
            copyPayload();
        }
        if (!view.showsEntries())
        {
            view.wrapEntries(this, buffer, record);
        }
        return view;
    }

    DirectBuffer shown()
    {
        return shown;
    }

    long tagAndFlag()
    {
        return word(BatchLayout.isShort(head) ?
            RecordLayout.TAG_HASH_OFFSET : offset - DeltaEntry.modelGap(delta) + BatchLayout.TAG_OFFSET);
    }

    long bornTimestampMs()
    {
        return word(RecordLayout.BORN_TIMESTAMP_OFFSET) + BatchLayout.bornOffsetMs(head);
    }

    long producerSequence()
    {
        return 0 == producerId ? 0 : word(RecordLayout.PRODUCER_SEQUENCE_OFFSET) + BatchLayout.index(head);
    }

    int keysLength()
    {
        return BatchLayout.keysLength(topicAndLengths);
    }

    int propertiesLength()
    {
        return BatchLayout.propertiesLength(topicAndLengths);
    }

    int bodyOffset()
    {
        return bodyOffset;
    }

    int bodyLength()
    {
        return bodyLength;
    }

    /** Make the keys and properties readable, and return their offset. */
    int showAttributes()
    {
        if (BatchLayout.isDelta(head))
        {
            copyPayload();
        }
        return headerLength;
    }

    /** Make the whole record readable, and return its offset. */
    int showRecord()
    {
        if (lacksHeader)
        {
            writeRecord();
        }
        return 0;
    }

    void reveal()
    {
        isRevealed = true;
        copyPayload();
    }

    private void copyPayload()
    {
        if (lacksPayload)
        {
            writePayload();
        }
    }

    private void writeRecord()
    {
        if (hasAlikeHeader)
        {
            Words.putLong(null, copyAddress + RecordLayout.DELIVERED_POSITION_OFFSET, position());
            Words.putLong(null, copyAddress + RecordLayout.QUEUE_OFFSET_OFFSET, queueOffset());
            if (0 != producerId)
            {
                Words.putLong(null, copyAddress + RecordLayout.PRODUCER_SEQUENCE_OFFSET, producerSequence());
            }
            copyPayload();
        }
        else
        {
            BatchLayout.expand(buffer, record, record + offset, position(), copy, 0, expandedLength);
            hasAlikeHeader = true;
            showCopy();
        }
        lacksHeader = false;
    }

    private void writePayload()
    {
        final long target = copyAddress + headerLength;
        if (BatchLayout.isDelta(head))
        {
            Words.putLong(null, copyAddress + expandedLength - Long.BYTES, 0L);
            DeltaEntry.copyPayload(base, address + offset, head, delta, null, target);
        }
        else
        {
            Words.copy(base, address + start + headerLength, null, target, expandedLength - headerLength);
        }
        showCopy();
    }

    private void showCopy()
    {
        lacksPayload = false;
        shown.moveTo(null, copyAddress, BatchLayout.MAX_LENGTH);
    }

    /** Returns false, and changes nothing, if the keys and properties do not lie within the entry and its model. */
    private boolean readAttributes(final int entry, final long newHead)
    {
        if (BatchLayout.isDelta(newHead))
        {
            return readDelta(entry, newHead);
        }
        final long fields = BatchLayout.isShort(newHead) ?
            word(RecordLayout.TERM_OFFSET) >>> Integer.SIZE : BatchLayout.topicAndLengths(base, address + entry);
        if (BatchLayout.attributesLength(fields) > BatchLayout.payloadLength(newHead))
        {
            return false;
        }
        topicAndLengths = fields;
        delta = 0;
        return true;
    }

    private boolean readDelta(final int entry, final long newHead)
    {
        final long fields = DeltaEntry.read(base, address + entry, newHead);
        if (!DeltaEntry.isReadable(base, address + entry, entry, newHead, fields))
        {
            return false;
        }
        topicAndLengths = Words.pair(BatchLayout.topicId(base, address, entry - DeltaEntry.modelGap(fields), newHead),
            DeltaEntry.keysLength(fields) | DeltaEntry.propertiesLength(fields) << Short.SIZE);
        delta = fields;
        return true;
    }

    private long word(final int offsetInRecord)
    {
        return Words.getLong(base, address + offsetInRecord);
    }
}
