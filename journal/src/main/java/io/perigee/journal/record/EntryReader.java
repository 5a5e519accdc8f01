package io.perigee.journal.record;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static io.perigee.journal.record.BatchLayout.SHORT_HEADER_LENGTH;

/**
 * Shows the entries of a batch record, or of an {@linkplain BatchExcerpt excerpt}, as the records that a consumer gets.
 * Fields, keys, body and stored properties are read in place. The record is written to a copy when its
 * {@linkplain EntryBuffer buffer} is read elsewhere, or has revealed its memory.
 * <p>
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
    /** Whether the view shows an entry that is not in the copy. */
    private boolean isInPlace;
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
        isInPlace = false;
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
        if (isRevealed)
        {
            writeRecord();
        }
        else
        {
            isInPlace = true;
            showBody();
        }
        if (!view.showsEntries())
        {
            view.wrapEntries(this, buffer, record);
        }
        return view;
    }

    DirectBuffer shown()
    {
        return isRevealed ? copy : shown;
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

    int keysOffset()
    {
        return headerLength;
    }

    /** Move the buffer to memory that has a range of the record. */
    void show(final int index, final int length)
    {
        if (isInPlace && index >= bodyOffset && length <= bodyOffset + bodyLength - index)
        {
            showBody();
        }
        else if (isInPlace && index >= headerLength && length <= headerLength + keysLength() - index)
        {
            final long keysStart = address + start + DeltaEntry.sharedLength(delta);
            shown.moveTo(base, keysStart, headerLength, headerLength + keysLength());
        }
        else
        {
            showCopy();
        }
    }

    void reveal()
    {
        isRevealed = true;
        showCopy();
    }

    /** Keys and properties are shown with the body, unless the model has a part of them. */
    private void showBody()
    {
        final int first = 0 == DeltaEntry.sharedLength(delta) ? headerLength : bodyOffset;
        shown.moveTo(base, address + start, first, bodyOffset + bodyLength);
    }

    private void showCopy()
    {
        if (isInPlace)
        {
            isInPlace = false;
            writeRecord();
        }
        shown.moveTo(null, copyAddress, 0, BatchLayout.MAX_LENGTH);
    }

    /** The result is that of {@link BatchLayout#expand}, which would decode and check the entry again. */
    private void writeRecord()
    {
        if (!hasAlikeHeader)
        {
            writeAlikeFields();
            hasAlikeHeader = true;
        }
        put(RecordLayout.DELIVERED_POSITION_OFFSET, position());
        put(RecordLayout.QUEUE_OFFSET_OFFSET, queueOffset());
        if (headerLength > RecordLayout.HEADER_LENGTH)
        {
            put(RecordLayout.PRODUCER_SEQUENCE_OFFSET, producerSequence());
        }

        final long payload = copyAddress + headerLength;
        if (0 == DeltaEntry.sharedLength(delta))
        {
            Words.copy(base, address + start + headerLength, null, payload, bodyOffset + bodyLength - headerLength);
        }
        else
        {
            DeltaEntry.copyPayload(base, address + offset, head, delta, null, payload);
        }
    }

    /** Write the padding and the fields that alike entries have in common. */
    private void writeAlikeFields()
    {
        final boolean isExtended = headerLength > RecordLayout.HEADER_LENGTH;
        put(expandedLength - Long.BYTES, 0L);
        put(RecordLayout.LENGTH_OFFSET, expandedLength, word(RecordLayout.LENGTH_OFFSET));
        put(RecordLayout.MAGIC_OFFSET, BatchLayout.magicAndFlags(bodyOffset + bodyLength - headerLength, isExtended),
            word(RecordLayout.MAGIC_OFFSET));
        put(RecordLayout.TERM_OFFSET, Words.pair((int)term, topicId()));
        put(RecordLayout.STORE_TIMESTAMP_OFFSET, offsetAndQueue & ~RecordLayout.STORE_TIMESTAMP_MASK |
            word(RecordLayout.STORE_TIMESTAMP_OFFSET) & RecordLayout.STORE_TIMESTAMP_MASK);
        put(RecordLayout.TAG_HASH_OFFSET, tagAndFlag());
        put(RecordLayout.BORN_DELAY_OFFSET, (int)(bornDelayMs - BatchLayout.bornOffsetMs(head)), topicAndLengths);
        if (isExtended)
        {
            put(RecordLayout.PRODUCER_ID_OFFSET, producerId);
            put(RecordLayout.PRODUCER_EPOCH_OFFSET, word(RecordLayout.PRODUCER_EPOCH_OFFSET));
            put(RecordLayout.BORN_TIMESTAMP_OFFSET, bornTimestampMs());
        }
    }

    /** Write a word with its first four bytes replaced. */
    private void put(final int offsetInCopy, final int first, final long word)
    {
        put(offsetInCopy, Words.pair(first, (int)(word >>> Integer.SIZE)));
    }

    private void put(final int offsetInCopy, final long word)
    {
        Words.putLong(null, copyAddress + offsetInCopy, word);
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
