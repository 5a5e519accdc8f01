package io.perigee.journal.record;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static io.perigee.journal.record.Words.pair;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A batch record: consecutive messages of one producer under one header and checksum. The header always has the
 * extension. It describes the first message, but has neither keys nor properties. The body is a sequence of entries,
 * each 8-byte aligned:
 * <pre>
 *    0  distance          u16  from the start of the record, plus 1; plus 2 with a queue; plus 4 in a delta entry
 *    2  index             u16  of the entry, from 0; added to the producer sequence if there is a producer id
 *    4  payloadLength     u16  of keys, properties and body, as far as the entry stores them
 *    6  bornOffset        i16  added to the born time of the header, in its {@linkplain RecordTimes unit}
 *    8  body, then zeros
 * </pre>
 * Such a short entry has the topic, queue, tag hash and user flag of the header, and the header's queue offset plus its
 * index. The payload of a full entry starts at 32:
 * <pre>
 *    8  queueOffset       u48
 *   14  queueId           u16
 *   16  tagHash           i32
 *   20  userFlag          i32
 *   24  topicId           i32
 *   28  keysLength        u16
 *   30  propertiesLength  u16
 * </pre>
 * Only a {@linkplain RecordType#PACKED_BATCH packed} record has a third form, the {@link DeltaEntry}.
 * <p>
 * The position of a message is that of its entry. An entry starts with an odd number and a record with an even one, so
 * a position is enough to find the record. Readers {@linkplain #expand expand} an entry to the record that the message
 * would have had alone.
 */
public final class BatchLayout
{
    /** Offset of the first entry in a record without a sender. */
    public static final int FIRST_ENTRY_OFFSET = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;
    /** Longest batch record. Damage takes a whole record, and a reader of one old message verifies all of it. */
    public static final int MAX_LENGTH = 16 * 1024;
    public static final int SHORT_HEADER_LENGTH = 8;
    public static final int FULL_HEADER_LENGTH = 32;
    /** Longest keys and properties of a delta entry. */
    public static final int MAX_DELTA_ATTRIBUTES_LENGTH = 4 * DeltaEntry.MAX_PART_LENGTH;

    static final int QUEUE_FLAG = 2;
    static final int DELTA_FLAG = 4;
    static final int QUEUE_OFFSET = 8;
    static final int TAG_OFFSET = 16;

    private static final int ENTRY_FLAG = 1;
    private static final int FORM_MASK = QUEUE_FLAG | DELTA_FLAG;
    /** A byte for each form. */
    private static final int HEADER_LENGTHS = SHORT_HEADER_LENGTH | FULL_HEADER_LENGTH << 8 |
        SHORT_HEADER_LENGTH + DeltaEntry.LENGTH << 16 | SHORT_HEADER_LENGTH + Long.BYTES + DeltaEntry.LENGTH << 24;
    private static final int DISTANCE_MASK = RecordLayout.U16_MAX & -RecordLayout.ALIGNMENT;
    private static final int INDEX_SHIFT = 16;
    private static final int LENGTH_SHIFT = 32;
    private static final int HIGH_SHIFT = 48;
    private static final int TOPIC_OFFSET = 24;
    private static final int TYPE_SHIFT = Byte.SIZE * (RecordLayout.TYPE_OFFSET - RecordLayout.MAGIC_OFFSET);
    private static final int FLAGS_SHIFT = Byte.SIZE * (RecordLayout.FLAGS_OFFSET - RecordLayout.MAGIC_OFFSET);
    private static final long U48_MASK = (1L << HIGH_SHIFT) - 1;
    private static final long BORN_MASK = ~U48_MASK;
    private static final long HIGH_HALF = ~RecordLayout.U32_MASK;

    private BatchLayout()
    {
    }

    /** Length of an entry with so much keys, properties and body. */
    public static int entryLength(final boolean isFull, final int payloadLength)
    {
        return (isFull ? FULL_HEADER_LENGTH : SHORT_HEADER_LENGTH) +
            BitUtil.align(payloadLength, RecordLayout.ALIGNMENT);
    }

    /**
     * Write the first eight bytes of an entry, and the zeros at its end. The payload is written afterwards.
     *
     * @param distance from the start of the record.
     * @return offset of the payload.
     */
    public static int putEntry(
        final MutableDirectBuffer buffer,
        final int entry,
        final int distance,
        final int index,
        final boolean isFull,
        final int payloadLength,
        final int bornOffset)
    {
        final byte[] base = buffer.byteArray();
        final int length = entryLength(isFull, payloadLength);
        final long address = Words.address(buffer, entry, length);
        Words.putLong(base, address + length - Long.BYTES, 0L);
        Words.putLong(base, address, head(distance, isFull ? QUEUE_FLAG : 0, index, payloadLength, bornOffset));

        return entry + (isFull ? FULL_HEADER_LENGTH : SHORT_HEADER_LENGTH);
    }

    /** Write the queue of an entry that {@linkplain #hasQueue has one}. */
    public static void putQueue(
        final MutableDirectBuffer buffer, final int entry, final int queueId, final long queueOffset)
    {
        putLong(buffer, entry + QUEUE_OFFSET, queueOffset | (long)queueId << HIGH_SHIFT);
    }

    /** Write the other fields of a full entry. */
    public static void putFields(
        final MutableDirectBuffer buffer,
        final int entry,
        final int topicId,
        final int tagHash,
        final int userFlag,
        final int keysLength,
        final int propertiesLength)
    {
        putLong(buffer, entry + TAG_OFFSET, pair(tagHash, userFlag));
        putLong(buffer, entry + TOPIC_OFFSET, pair(topicId, keysLength | propertiesLength << Short.SIZE));
    }

    /** Whether the message at an offset is an entry, and not a record. */
    public static boolean isEntry(final DirectBuffer buffer, final int offset)
    {
        return 0 != (buffer.getByte(offset) & ENTRY_FLAG);
    }

    public static boolean isFull(final DirectBuffer buffer, final int entry)
    {
        return isFull(getLong(buffer, entry));
    }

    public static boolean isShort(final DirectBuffer buffer, final int entry)
    {
        return isShort(getLong(buffer, entry));
    }

    public static boolean isDelta(final DirectBuffer buffer, final int entry)
    {
        return isDelta(getLong(buffer, entry));
    }

    /** Whether an entry stores its queue and queue offset. Otherwise they follow from the header. */
    public static boolean hasQueue(final DirectBuffer buffer, final int entry)
    {
        return hasQueue(getLong(buffer, entry));
    }

    /** Bytes from the start of the record to the entry. */
    public static int distance(final DirectBuffer buffer, final int entry)
    {
        return distance(getLong(buffer, entry));
    }

    /** Bytes up to the next entry, or to the end of the record. */
    public static int entryLength(final DirectBuffer buffer, final int entry)
    {
        return entryLength(getLong(buffer, entry));
    }

    /** Length of keys, properties and body together, as they are delivered. */
    public static int payloadLength(final DirectBuffer buffer, final int entry)
    {
        final long head = getLong(buffer, entry);
        return payloadLength(head) + (isDelta(head) ? DeltaEntry.sharedLength(delta(buffer, entry, head)) : 0);
    }

    /** Start of the keys. Properties and body follow them, except in a delta entry. */
    public static int payloadOffset(final DirectBuffer buffer, final int entry)
    {
        return entry + headerLength(getLong(buffer, entry));
    }

    public static int index(final DirectBuffer buffer, final int entry)
    {
        return index(getLong(buffer, entry));
    }

    /** Born time less that of the header. */
    public static int bornOffset(final DirectBuffer buffer, final int entry)
    {
        return bornOffset(getLong(buffer, entry));
    }

    public static int keysLength(final DirectBuffer buffer, final int entry)
    {
        final long head = getLong(buffer, entry);
        return isDelta(head) ? DeltaEntry.keysLength(delta(buffer, entry, head)) :
            isFull(head) ? keysLength(getLong(buffer, entry + TOPIC_OFFSET)) : 0;
    }

    public static int propertiesLength(final DirectBuffer buffer, final int entry)
    {
        final long head = getLong(buffer, entry);
        return isDelta(head) ? DeltaEntry.propertiesLength(delta(buffer, entry, head)) :
            isFull(head) ? propertiesLength(getLong(buffer, entry + TOPIC_OFFSET)) : 0;
    }

    public static int topicId(final DirectBuffer buffer, final int record, final int entry)
    {
        return isShort(buffer, entry) ?
            RecordLayout.topicId(buffer, record) : (int)getLong(buffer, model(buffer, record, entry) + TOPIC_OFFSET);
    }

    public static int queueId(final DirectBuffer buffer, final int record, final int entry)
    {
        return hasQueue(buffer, entry) ?
            queueId(getLong(buffer, entry + QUEUE_OFFSET)) : RecordLayout.queueId(buffer, record);
    }

    public static long queueOffset(final DirectBuffer buffer, final int record, final int entry)
    {
        return hasQueue(buffer, entry) ? getLong(buffer, entry + QUEUE_OFFSET) & U48_MASK :
            RecordLayout.queueOffset(buffer, record) + index(buffer, entry);
    }

    public static int tagHash(final DirectBuffer buffer, final int record, final int entry)
    {
        return (int)tagAndFlag(buffer, record, entry);
    }

    public static int userFlag(final DirectBuffer buffer, final int record, final int entry)
    {
        return (int)(tagAndFlag(buffer, record, entry) >>> Integer.SIZE);
    }

    /** Write the keys and properties of a delta entry to the start of a buffer; nothing if the entry is not valid. */
    public static void copyAttributes(
        final DirectBuffer buffer, final int record, final int entry, final MutableDirectBuffer target)
    {
        final byte[] base = buffer.byteArray();
        final long head = getLong(buffer, entry);
        final int distance = entry - record;
        final long address = Words.address(buffer, record, distance + entryLength(head)) + distance;
        final long delta = delta(buffer, entry, head);
        if (isDelta(head) && DeltaEntry.isValid(base, address, distance, head, delta))
        {
            DeltaEntry.copyAttributes(
                base, address, head, delta, target.byteArray(), Words.address(target, 0, MAX_DELTA_ATTRIBUTES_LENGTH));
        }
    }

    /** Length of the record that {@link #expand} makes of an entry. */
    public static int expandedLength(final DirectBuffer buffer, final int record, final int entry)
    {
        return expandedLength(buffer.byteArray(), Words.address(buffer, record, FIRST_ENTRY_OFFSET),
            getLong(buffer, entry), payloadLength(buffer, entry));
    }

    /**
     * Write the message of an entry as a record of type {@link RecordType#MESSAGE}, as it is delivered: with its
     * position in place of the durable mark. Both CRCs are those of the batch record.
     * <p>
     * The source may be overwritten meanwhile. The result is then undefined, but stays within the given length.
     *
     * @param position of the entry in the log.
     * @param length   of {@link #expandedLength}.
     * @return false if the entry does not have this length.
     */
    public static boolean expand(
        final DirectBuffer source,
        final int record,
        final int entry,
        final long position,
        final MutableDirectBuffer target,
        final int offset,
        final int length)
    {
        final byte[] from = source.byteArray();
        final int distance = entry - record;
        final long header = Words.address(source, record, distance + SHORT_HEADER_LENGTH);
        final long head = Words.getLong(from, header + distance);
        final int flags = distance < FIRST_ENTRY_OFFSET ? 0 : flags(from, header);
        final int senderLength = SenderField.length(flags);
        if (distance < FIRST_ENTRY_OFFSET + senderLength || entryLength(head) > source.capacity() - entry)
        {
            return false;
        }
        final long delta = DeltaEntry.readIfDelta(from, header + distance, head);
        final int payloadLength = payloadLength(head) + DeltaEntry.sharedLength(delta);
        final long producerId = Words.getLong(from, header + RecordLayout.PRODUCER_ID_OFFSET);
        final long bornField = RecordTimes.longField(
            flags, Words.getLong(from, header + RecordLayout.BORN_TIMESTAMP_OFFSET), bornOffset(head));
        final int extensionLength = extensionLength(from, header, flags, head);
        if (length != RecordLayout.recordLength(extensionLength + senderLength + payloadLength) ||
            isDelta(head) && !DeltaEntry.isReadable(from, header + distance, distance, head, delta))
        {
            return false;
        }

        final byte[] to = target.byteArray();
        final long copy = Words.address(target, offset, length);
        Words.putLong(to, copy + length - Long.BYTES, 0L);
        Words.putLong(to, copy, length | Words.getLong(from, header) & HIGH_HALF);
        Words.putLong(to, copy + RecordLayout.DELIVERED_POSITION_OFFSET, position);
        Words.putLong(to, copy + RecordLayout.MAGIC_OFFSET, pair(magicAndFlags(
            flags, payloadLength, extensionLength > 0), Words.getInt(from, header + RecordLayout.PREV_CRC_OFFSET)));
        expandFields(from, header, header + distance, head, delta,
            (int)RecordTimes.shortField(flags, storeTimestampMs(from, header), bornField), to, copy);
        if (extensionLength > 0)
        {
            Words.putLong(to, copy + RecordLayout.PRODUCER_ID_OFFSET, producerId);
            Words.putLong(to, copy + RecordLayout.PRODUCER_SEQUENCE_OFFSET,
                Words.getLong(from, header + RecordLayout.PRODUCER_SEQUENCE_OFFSET) +
                (0 == producerId ? 0 : index(head)));
            Words.putLong(to, copy + RecordLayout.PRODUCER_EPOCH_OFFSET,
                Words.getLong(from, header + RecordLayout.PRODUCER_EPOCH_OFFSET));
            Words.putLong(to, copy + RecordLayout.BORN_TIMESTAMP_OFFSET, bornField);
        }

        final int payload = RecordLayout.HEADER_LENGTH + extensionLength + senderLength;
        copySender(from, header, senderLength, to, copy + payload);
        if (isDelta(head))
        {
            return DeltaEntry.copyPayload(from, header + distance, head, delta, to, copy + payload);
        }
        // With the zeros after the payload.
        target.putBytes(offset + payload, source, entry + headerLength(head), length - payload);

        return true;
    }

    /**
     * How many entries from this one on follow each other in the header's queue, and have the same tag, stored length
     * and delivered length: 1 for an entry with a queue.
     *
     * @param end of the record.
     */
    public static int countAlike(final DirectBuffer buffer, final int record, final int entry, final int end)
    {
        final long compared = comparedBits(RecordLayout.flags(buffer, record));
        final byte[] base = buffer.byteArray();
        final long address = Words.address(buffer, entry, Math.max(end - entry, SHORT_HEADER_LENGTH));
        final long head = Words.getLong(base, address);
        final int stride = entryLength(head);
        int count = 1;
        while (!hasQueue(head) && (count + 1) * stride <= end - entry &&
            areAlike(head, Words.getLong(base, address + (long)count * stride), compared) &&
            (!isDelta(head) || DeltaEntry.areAlike(base, address, head, count * stride)))
        {
            count++;
        }
        return count;
    }

    /** Whether the length, flags and lengths of attributes in a header are those of a batch record. */
    static boolean hasValidHeader(final DirectBuffer buffer, final int record)
    {
        return RecordLayout.length(buffer, record) <= MAX_LENGTH &&
            RecordLayout.EXTENSION_FLAG == (RecordLayout.flags(buffer, record) & ~RecordLayout.STAMP_FLAGS) &&
            0 == RecordLayout.keysLength(buffer, record) + RecordLayout.propertiesLength(buffer, record);
    }

    /**
     * Whether the entries of a record fill it exactly, and each has its own distance and index. Safe for arbitrary
     * bytes.
     *
     * @param length of the record, which lies within the buffer.
     */
    public static boolean hasValidEntries(final DirectBuffer buffer, final int record, final int length)
    {
        if (length <= FIRST_ENTRY_OFFSET || length > MAX_LENGTH || 0 != length % RecordLayout.ALIGNMENT)
        {
            return false;
        }

        final byte[] base = buffer.byteArray();
        final long header = Words.address(buffer, record, length);
        final int forms = RecordType.PACKED_BATCH == RecordLayout.type(buffer, record) ? FORM_MASK : QUEUE_FLAG;
        final int first = FIRST_ENTRY_OFFSET + SenderField.length(flags(base, header));
        int distance = first;
        for (int index = 0; distance < length; index++)
        {
            final long entry = header + distance;
            final long head = Words.getLong(base, entry);
            final int entryLength = entryLength(head);
            if (((char)head & ~forms) != (distance | ENTRY_FLAG) || index(head) != index ||
                entryLength > length - distance ||
                isFull(head) && attributesLength(topicAndLengths(base, entry)) > payloadLength(head) ||
                isDelta(head) && !DeltaEntry.isValid(base, entry, distance, head, DeltaEntry.read(base, entry, head)))
            {
                return false;
            }
            distance += entryLength;
        }

        return first < length;
    }

    private static void expandFields(
        final byte[] from,
        final long header,
        final long entry,
        final long head,
        final long delta,
        final int bornField,
        final byte[] to,
        final long copy)
    {
        long termAndTopic = Words.getLong(from, header + RecordLayout.TERM_OFFSET);
        long timeAndQueue = Words.getLong(from, header + RecordLayout.STORE_TIMESTAMP_OFFSET);
        long bornAndLengths = bornField & RecordLayout.U32_MASK;
        long queueOffset = Words.getLong(from, header + RecordLayout.QUEUE_OFFSET_OFFSET) + index(head);
        long tagAndFlag = Words.getLong(from, header + RecordLayout.TAG_HASH_OFFSET);
        if (hasQueue(head))
        {
            final long queue = Words.getLong(from, entry + QUEUE_OFFSET);
            timeAndQueue = timeAndQueue & U48_MASK | queue & ~U48_MASK;
            queueOffset = queue & U48_MASK;
        }
        if (!isShort(head))
        {
            final long model = entry - DeltaEntry.modelGap(delta);
            final long topicAndLengths = topicAndLengths(from, model);
            termAndTopic = pair((int)termAndTopic, (int)topicAndLengths);
            bornAndLengths |= isFull(head) ? topicAndLengths & HIGH_HALF :
                pair(0, DeltaEntry.keysLength(delta) | DeltaEntry.propertiesLength(delta) << Short.SIZE);
            tagAndFlag = Words.getLong(from, model + TAG_OFFSET);
        }
        Words.putLong(to, copy + RecordLayout.TERM_OFFSET, termAndTopic);
        Words.putLong(to, copy + RecordLayout.QUEUE_OFFSET_OFFSET, queueOffset);
        Words.putLong(to, copy + RecordLayout.STORE_TIMESTAMP_OFFSET, timeAndQueue);
        Words.putLong(to, copy + RecordLayout.TAG_HASH_OFFSET, tagAndFlag);
        Words.putLong(to, copy + RecordLayout.BORN_DELAY_OFFSET, bornAndLengths);
    }

    /** The magic, type and flags of an expanded record. */
    static int magicAndFlags(final int batchFlags, final int payloadLength, final boolean isExtended)
    {
        final int flags = batchFlags & RecordLayout.STAMP_FLAGS |
            -payloadLength & RecordLayout.UNUSED_LENGTH_MASK | (isExtended ? RecordLayout.EXTENSION_FLAG : 0);
        return RecordLayout.MAGIC | RecordType.MESSAGE << TYPE_SHIFT | flags << FLAGS_SHIFT;
    }

    /** Of an expanded entry. A batch record without a producer id has no sequence or epoch either. */
    static int extensionLength(final byte[] base, final long header, final int flags, final long head)
    {
        final boolean isPlain = 0 == Words.getLong(base, header + RecordLayout.PRODUCER_ID_OFFSET) &&
            RecordTimes.fitsHeader(flags, storeTimestampMs(base, header),
            Words.getLong(base, header + RecordLayout.BORN_TIMESTAMP_OFFSET), bornOffset(head));
        return isPlain ? 0 : RecordLayout.EXTENSION_LENGTH;
    }

    /** Write the sender of a batch record before the payload of an expanded entry. */
    static void copySender(final byte[] from, final long header, final int length, final byte[] to, final long payload)
    {
        for (int i = 0; i < length; i += Long.BYTES)
        {
            Words.putLong(to, payload - length + i, Words.getLong(from, header + FIRST_ENTRY_OFFSET + i));
        }
    }

    static int flags(final byte[] base, final long header)
    {
        return Words.getInt(base, header + RecordLayout.MAGIC_OFFSET) >>> FLAGS_SHIFT;
    }

    static long storeTimestampMs(final byte[] base, final long header)
    {
        return Words.getLong(base, header + RecordLayout.STORE_TIMESTAMP_OFFSET) & U48_MASK;
    }

    private static long tagAndFlag(final DirectBuffer buffer, final int record, final int entry)
    {
        return getLong(buffer,
            isShort(buffer, entry) ? record + RecordLayout.TAG_HASH_OFFSET : model(buffer, record, entry) + TAG_OFFSET);
    }

    /** The model of a delta entry, or a full entry itself. Within the record even if that is damaged. */
    private static int model(final DirectBuffer buffer, final int record, final int entry)
    {
        final long head = getLong(buffer, entry);
        return isDelta(head) ? Math.max(record, entry - DeltaEntry.modelGap(delta(buffer, entry, head))) : entry;
    }

    private static long delta(final DirectBuffer buffer, final int entry, final long head)
    {
        return getLong(buffer, entry + DeltaEntry.offset(head));
    }

    /** The head of an entry is its first eight bytes. Its form is a sum of flags. */
    static long head(final int distance, final int form, final int index, final int length, final int bornOffset)
    {
        return distance | ENTRY_FLAG | form | (long)index << INDEX_SHIFT | (long)length << LENGTH_SHIFT |
            (long)bornOffset << HIGH_SHIFT;
    }

    static boolean isShort(final long head)
    {
        return 0 == (head & FORM_MASK);
    }

    static boolean isFull(final long head)
    {
        return QUEUE_FLAG == (head & FORM_MASK);
    }

    static boolean isFullAt(final long head, final int distance)
    {
        return (distance | ENTRY_FLAG | QUEUE_FLAG) == (char)head;
    }

    static boolean isDelta(final long head)
    {
        return 0 != (head & DELTA_FLAG);
    }

    static boolean hasQueue(final long head)
    {
        return 0 != (head & QUEUE_FLAG);
    }

    static int headerLength(final long head)
    {
        return (byte)(HEADER_LENGTHS >>> ((int)head & FORM_MASK) * (Byte.SIZE / QUEUE_FLAG));
    }

    static int bornOffset(final long head)
    {
        return (int)(head >> HIGH_SHIFT);
    }

    static int distance(final long head)
    {
        return (int)head & DISTANCE_MASK;
    }

    static int entryLength(final long head)
    {
        return BitUtil.align(headerLength(head) + payloadLength(head), RecordLayout.ALIGNMENT);
    }

    /** The bits of a head that can change the expanded length. Only a born time in milliseconds belongs to them. */
    static long comparedBits(final int flags)
    {
        return RecordTimes.isFine(flags) ? ~BORN_MASK : -1L;
    }

    /** Whether two entries have the same form, stored length, and other {@link #comparedBits}. */
    static boolean areAlike(final long head, final long otherHead, final long compared)
    {
        return 0 == ((head ^ otherHead) & (HIGH_HALF | FORM_MASK) & compared);
    }

    /** The head of the next entry, if it differs in nothing but its place and payload. */
    static long nextAlike(final long head, final int entryLength)
    {
        return head + entryLength + (1L << INDEX_SHIFT);
    }

    /** The queue offset and the queue of any entry, as a full entry stores them. */
    static long offsetAndQueue(final byte[] base, final long header, final int distance, final long head)
    {
        if (hasQueue(head))
        {
            return Words.getLong(base, header + distance + QUEUE_OFFSET);
        }
        return Words.getLong(base, header + RecordLayout.QUEUE_OFFSET_OFFSET) + index(head) |
            Words.getLong(base, header + RecordLayout.STORE_TIMESTAMP_OFFSET) & ~U48_MASK;
    }

    static long queueOffset(final long offsetAndQueue)
    {
        return offsetAndQueue & U48_MASK;
    }

    /** @param model the distance of a delta entry's model, or of another entry itself. */
    static int topicId(final byte[] base, final long header, final int model, final long head)
    {
        return Words.getInt(base, header + (isShort(head) ? RecordLayout.TOPIC_ID_OFFSET : model + TOPIC_OFFSET));
    }

    /** @param header address of the record, as of {@link Words#address}. */
    static int expandedLength(final byte[] base, final long header, final long head, final int payloadLength)
    {
        final int flags = flags(base, header);
        return RecordLayout.recordLength(
            extensionLength(base, header, flags, head) + SenderField.length(flags) + payloadLength);
    }

    static int index(final long head)
    {
        return (char)(head >>> INDEX_SHIFT);
    }

    static int payloadLength(final long head)
    {
        return (char)(head >>> LENGTH_SHIFT);
    }

    static int queueId(final long offsetAndQueue)
    {
        return (int)(offsetAndQueue >>> HIGH_SHIFT);
    }

    /** The last word of the header of the full entry at an address. */
    static long topicAndLengths(final byte[] base, final long entry)
    {
        return Words.getLong(base, entry + TOPIC_OFFSET);
    }

    static int keysLength(final long topicAndLengths)
    {
        return (char)(topicAndLengths >>> LENGTH_SHIFT);
    }

    static int propertiesLength(final long topicAndLengths)
    {
        return (int)(topicAndLengths >>> HIGH_SHIFT);
    }

    static int attributesLength(final long topicAndLengths)
    {
        return keysLength(topicAndLengths) + propertiesLength(topicAndLengths);
    }

    /** Unlike the reads of a buffer, repeated reads of one word are merged by the compiler. */
    private static long getLong(final DirectBuffer buffer, final int index)
    {
        return Words.getLong(buffer.byteArray(), Words.address(buffer, index, Long.BYTES));
    }

    private static void putLong(final MutableDirectBuffer buffer, final int index, final long value)
    {
        buffer.putLong(index, value, LITTLE_ENDIAN);
    }
}
