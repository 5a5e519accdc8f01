package io.perigee.journal.record;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

import static io.perigee.journal.record.BatchLayout.FIRST_ENTRY_OFFSET;
import static io.perigee.journal.record.BatchLayout.FULL_HEADER_LENGTH;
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
    /**
     * Off the heap, like frames: an accessor that meets both kinds of buffer is compiled to slower code. It has a spare
     * end, because the sender of a damaged record can overlap a model, and is then copied in addition to that.
     */
    private final UnsafeBuffer copy = new UnsafeBuffer(
        ByteBuffer.allocateDirect(BatchLayout.MAX_LENGTH + SenderField.MAX_LENGTH), 0, BatchLayout.MAX_LENGTH);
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
    private int flags;
    private int senderLength;
    private long comparedBits;

    private int offset;
    private int endOffset;
    private long head;
    /** The fields of a delta entry; 0 for the other forms. */
    private long delta;
    private long offsetAndQueue;
    /** The topic and the lengths of keys and properties, as in a full entry. */
    private long topicAndLengths;
    /** The next three fields describe the expanded record. */
    private int headerLength;
    private int bodyOffset;
    private int contentLength;
    /** The expanded record would start at this address if its body were that of the entry. */
    private long start;
    /** Whether the view shows an entry that is not in the copy. */
    private boolean isInPlace;
    /** The head of the entry in the copy, if that is a short entry of this record; otherwise 0. */
    private long copiedHead;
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
        flags = BatchLayout.flags(base, address);
        senderLength = SenderField.length(flags);
        comparedBits = BatchLayout.comparedBits(flags);
        headerLength = headerLength(head);
        isInPlace = false;
        copiedHead = 0;
        view.wrapEntries(this, source, recordOffset);
        return true;
    }

    /** Offset of the first entry from the start of the record. In an excerpt, models may precede it. */
    public int firstOffset()
    {
        return FIRST_ENTRY_OFFSET + senderLength + RecordLayout.propertiesLength(buffer, record);
    }

    /**
     * Go to the entry at an offset from the start of the record.
     *
     * @return false if no entry fits there. The reader then stays where it is.
     */
    public boolean moveTo(final int entry)
    {
        return entry >= FIRST_ENTRY_OFFSET + senderLength && moveTo(entry, false);
    }

    /**
     * Go to the next entry and {@linkplain #expand expand} it, if it is the next message of the same queue.
     *
     * @return false if the reader has stayed.
     */
    public boolean expandNext()
    {
        if (isInPlace && view.showsEntries() && slide())
        {
            return true;
        }
        final boolean isMoved = moveTo(endOffset, true);
        if (isMoved)
        {
            expand();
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
        return BitUtil.align(contentLength, RecordLayout.ALIGNMENT);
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

    int bornOffset()
    {
        return BatchLayout.bornOffset(head);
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
        return contentLength - bodyOffset;
    }

    int keysOffset()
    {
        return headerLength;
    }

    /** Move the buffer to memory that has a range of the record. */
    void show(final int index, final int length)
    {
        if (isInPlace && index >= bodyOffset && length <= contentLength - index)
        {
            showBody();
        }
        else if (isInPlace && index >= headerLength && length <= headerLength + keysLength() - index)
        {
            final long keysStart = start + DeltaEntry.sharedLength(delta);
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

    /** Keys and properties are shown with the body, except in a delta entry. */
    private void showBody()
    {
        shown.moveTo(base, start, BatchLayout.isDelta(head) ? bodyOffset : headerLength, contentLength);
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
        if (0 == copiedHead || !BatchLayout.areAlike(copiedHead, head, comparedBits))
        {
            writeAlikeFields();
            copiedHead = BatchLayout.isShort(head) ? head : 0;
        }
        put(RecordLayout.DELIVERED_POSITION_OFFSET, position());
        put(RecordLayout.QUEUE_OFFSET_OFFSET, queueOffset());
        final long bornField = RecordTimes.longField(flags, word(RecordLayout.BORN_TIMESTAMP_OFFSET), bornOffset());
        final long shortField = RecordTimes.shortField(flags, BatchLayout.storeTimestampMs(base, address), bornField);
        put(RecordLayout.BORN_DELAY_OFFSET, (int)shortField, topicAndLengths);
        if (isExtended())
        {
            put(RecordLayout.PRODUCER_SEQUENCE_OFFSET, producerSequence());
            put(RecordLayout.BORN_TIMESTAMP_OFFSET, bornField);
        }

        final long payload = copyAddress + headerLength;
        if (0 == DeltaEntry.sharedLength(delta))
        {
            Words.copy(base, start + headerLength, null, payload, contentLength - headerLength);
        }
        else
        {
            DeltaEntry.copyPayload(base, address + offset, head, delta, null, payload);
        }
    }

    /** Write the padding and the fields that alike entries have in common. */
    private void writeAlikeFields()
    {
        put(expandedLength() - Long.BYTES, 0L);
        put(RecordLayout.LENGTH_OFFSET, expandedLength(), word(RecordLayout.LENGTH_OFFSET));
        put(RecordLayout.MAGIC_OFFSET, BatchLayout.magicAndFlags(flags, contentLength - headerLength, isExtended()),
            word(RecordLayout.MAGIC_OFFSET));
        put(RecordLayout.TERM_OFFSET, Words.pair((int)term, topicId()));
        put(RecordLayout.STORE_TIMESTAMP_OFFSET, offsetAndQueue & ~RecordLayout.STORE_TIMESTAMP_MASK |
            word(RecordLayout.STORE_TIMESTAMP_OFFSET) & RecordLayout.STORE_TIMESTAMP_MASK);
        put(RecordLayout.TAG_HASH_OFFSET, tagAndFlag());
        if (isExtended())
        {
            put(RecordLayout.PRODUCER_ID_OFFSET, producerId);
            put(RecordLayout.PRODUCER_EPOCH_OFFSET, word(RecordLayout.PRODUCER_EPOCH_OFFSET));
        }
        BatchLayout.copySender(base, address, senderLength, null, copyAddress + headerLength);
    }

    private boolean isExtended()
    {
        return headerLength - senderLength > RecordLayout.HEADER_LENGTH;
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

    /** Show the next message of the queue in place, if its entry differs only in its place, time, tag and payload. */
    private boolean slide()
    {
        final int entry = endOffset;
        final int step = entry - offset;
        if (step > recordLength - entry || 0 != ((BatchLayout.nextAlike(head, step) ^ word(entry)) & comparedBits) ||
            !BatchLayout.isShort(head) && !isAlikeFull(entry))
        {
            return false;
        }

        start += step;
        offset = entry;
        endOffset = entry + step;
        head = word(entry);
        offsetAndQueue++;
        shown.slideTo(start);
        return true;
    }

    private boolean isAlikeFull(final int entry)
    {
        final long next = address + entry;
        return !BatchLayout.isDelta(head) &&
            offsetAndQueue + 1 == Words.getLong(base, next + BatchLayout.QUEUE_OFFSET) &&
            topicAndLengths == BatchLayout.topicAndLengths(base, next);
    }

    /** Each form has a branch of its own, in which the lengths of its fields are constants. */
    private boolean moveTo(final int entry, final boolean mustFollow)
    {
        if (entry > recordLength - SHORT_HEADER_LENGTH)
        {
            return false;
        }
        final long newHead = word(entry);
        if (BatchLayout.isDelta(newHead))
        {
            return moveToDelta(entry, newHead, mustFollow);
        }

        final boolean isShort = BatchLayout.isShort(newHead);
        final int payload = entry + (isShort ? SHORT_HEADER_LENGTH : FULL_HEADER_LENGTH);
        final int payloadLength = BatchLayout.payloadLength(newHead);
        final int end = payload + BitUtil.align(payloadLength, RecordLayout.ALIGNMENT);
        if (end > recordLength)
        {
            return false;
        }
        final long place = BatchLayout.offsetAndQueue(base, address, entry, newHead);
        final long fields = isShort ?
            word(RecordLayout.TERM_OFFSET) >>> Integer.SIZE : BatchLayout.topicAndLengths(base, address + entry);
        if (mustFollow && !follows(place, fields) || BatchLayout.attributesLength(fields) > payloadLength)
        {
            return false;
        }

        delta = 0;
        enter(entry, end, newHead, place, fields, payload, payloadLength);
        return true;
    }

    private boolean moveToDelta(final int entry, final long newHead, final boolean mustFollow)
    {
        final int end = entry + BatchLayout.entryLength(newHead);
        if (end > recordLength)
        {
            return false;
        }
        final long place = BatchLayout.offsetAndQueue(base, address, entry, newHead);
        final long newDelta = DeltaEntry.read(base, address + entry, newHead);
        if (mustFollow && place != offsetAndQueue + 1 ||
            !DeltaEntry.isReadable(base, address + entry, entry, newHead, newDelta))
        {
            return false;
        }
        final long fields = Words.pair(
            BatchLayout.topicId(base, address, entry - DeltaEntry.modelGap(newDelta), newHead),
            DeltaEntry.keysLength(newDelta) | DeltaEntry.propertiesLength(newDelta) << Short.SIZE);
        if (mustFollow && !follows(place, fields))
        {
            return false;
        }

        delta = newDelta;
        final int sharedLength = DeltaEntry.sharedLength(newDelta);
        // The header and the model before the entry keep the start within the record.
        enter(entry, end, newHead, place, fields, entry + BatchLayout.headerLength(newHead) - sharedLength,
            BatchLayout.payloadLength(newHead) + sharedLength);
        return true;
    }

    private boolean follows(final long place, final long fields)
    {
        return place == offsetAndQueue + 1 && (int)fields == topicId();
    }

    /** @param payload where the payload would start if the entry stored all of it before its body. */
    private void enter(
        final int entry,
        final int end,
        final long newHead,
        final long place,
        final long fields,
        final int payload,
        final int payloadLength)
    {
        offset = entry;
        endOffset = end;
        if (!RecordTimes.isFine(flags) && BatchLayout.bornOffset(newHead) != bornOffset())
        {
            headerLength = headerLength(newHead);
        }
        head = newHead;
        offsetAndQueue = place;
        topicAndLengths = fields;
        bodyOffset = headerLength + BatchLayout.attributesLength(fields);
        contentLength = headerLength + payloadLength;
        start = address + (payload - headerLength);
    }

    private int headerLength(final long entryHead)
    {
        return RecordLayout.HEADER_LENGTH + BatchLayout.extensionLength(base, address, flags, entryHead) + senderLength;
    }

    private long word(final int offsetInRecord)
    {
        return Words.getLong(base, address + offsetInRecord);
    }
}
