package io.perigee.journal.record;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A batch record: consecutive messages of one producer under one header and checksum. The header always has the
 * extension. It describes the first message, but has neither keys nor properties. The body is a sequence of entries,
 * each 8-byte aligned:
 * <pre>
 *    0  distance          u16  from the start of the record, plus 1; plus 2 more in a full entry
 *    2  index             u16  of the entry, from 0; added to the producer sequence if there is a producer id
 *    4  payloadLength     u16  of keys, properties and body
 *    6  bornOffsetMs      i16  added to the born time of the header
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
 * The position of a message is that of its entry. An entry starts with an odd number and a record with an even one, so
 * a position is enough to find the record. Readers {@linkplain #expand expand} an entry to the record that the message
 * would have had alone.
 */
public final class BatchLayout
{
    /** Offset of the first entry in the record. */
    public static final int FIRST_ENTRY_OFFSET = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH;
    /** Longest batch record. Damage takes a whole record, and a reader of one old message verifies all of it. */
    public static final int MAX_LENGTH = 16 * 1024;
    public static final int SHORT_HEADER_LENGTH = 8;
    public static final int FULL_HEADER_LENGTH = 32;

    private static final int ENTRY_FLAG = 1;
    private static final int FULL_FLAG = 2;
    private static final int DISTANCE_MASK = RecordLayout.U16_MAX & -RecordLayout.ALIGNMENT;
    private static final int INDEX_SHIFT = 16;
    private static final int LENGTH_SHIFT = 32;
    private static final int HIGH_SHIFT = 48;
    private static final int QUEUE_OFFSET = 8;
    private static final int TAG_OFFSET = 16;
    private static final int TOPIC_OFFSET = 24;
    private static final int TYPE_SHIFT = Byte.SIZE * (RecordLayout.TYPE_OFFSET - RecordLayout.MAGIC_OFFSET);
    private static final int FLAGS_SHIFT = Byte.SIZE * (RecordLayout.FLAGS_OFFSET - RecordLayout.MAGIC_OFFSET);
    private static final long U48_MASK = (1L << HIGH_SHIFT) - 1;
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
        final int bornOffsetMs)
    {
        buffer.putLong(entry + entryLength(isFull, payloadLength) - Long.BYTES, 0L);
        putLong(buffer, entry, distance | ENTRY_FLAG | (isFull ? FULL_FLAG : 0) | (long)index << INDEX_SHIFT |
            (long)payloadLength << LENGTH_SHIFT | (long)bornOffsetMs << HIGH_SHIFT);

        return entry + (isFull ? FULL_HEADER_LENGTH : SHORT_HEADER_LENGTH);
    }

    /** Write the queue of a full entry. */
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
        return 0 != (buffer.getByte(entry) & FULL_FLAG);
    }

    /** Bytes from the start of the record to the entry. */
    public static int distance(final DirectBuffer buffer, final int entry)
    {
        return (int)getLong(buffer, entry) & DISTANCE_MASK;
    }

    /** Bytes up to the next entry, or to the end of the record. */
    public static int entryLength(final DirectBuffer buffer, final int entry)
    {
        final long head = getLong(buffer, entry);

        return entryLength(0 != (head & FULL_FLAG), payloadLength(head));
    }

    /** Length of keys, properties and body together. */
    public static int payloadLength(final DirectBuffer buffer, final int entry)
    {
        return payloadLength(getLong(buffer, entry));
    }

    /** Start of the keys, which properties and body follow. */
    public static int payloadOffset(final DirectBuffer buffer, final int entry)
    {
        return entry + (isFull(buffer, entry) ? FULL_HEADER_LENGTH : SHORT_HEADER_LENGTH);
    }

    public static int index(final DirectBuffer buffer, final int entry)
    {
        return index(getLong(buffer, entry));
    }

    /** Born time less that of the header. */
    public static int bornOffsetMs(final DirectBuffer buffer, final int entry)
    {
        return (int)(getLong(buffer, entry) >> HIGH_SHIFT);
    }

    public static int keysLength(final DirectBuffer buffer, final int entry)
    {
        return isFull(buffer, entry) ? (char)(getLong(buffer, entry + TOPIC_OFFSET) >>> LENGTH_SHIFT) : 0;
    }

    public static int propertiesLength(final DirectBuffer buffer, final int entry)
    {
        return isFull(buffer, entry) ? (int)(getLong(buffer, entry + TOPIC_OFFSET) >>> HIGH_SHIFT) : 0;
    }

    public static int topicId(final DirectBuffer buffer, final int record, final int entry)
    {
        return isFull(buffer, entry) ?
            (int)getLong(buffer, entry + TOPIC_OFFSET) : RecordLayout.topicId(buffer, record);
    }

    public static int queueId(final DirectBuffer buffer, final int record, final int entry)
    {
        return isFull(buffer, entry) ?
            (int)(getLong(buffer, entry + QUEUE_OFFSET) >>> HIGH_SHIFT) : RecordLayout.queueId(buffer, record);
    }

    public static long queueOffset(final DirectBuffer buffer, final int record, final int entry)
    {
        return isFull(buffer, entry) ? getLong(buffer, entry + QUEUE_OFFSET) & U48_MASK :
            RecordLayout.queueOffset(buffer, record) + index(buffer, entry);
    }

    public static int tagHash(final DirectBuffer buffer, final int record, final int entry)
    {
        return (int)tagAndFlag(buffer, record, entry, isFull(buffer, entry));
    }

    public static int userFlag(final DirectBuffer buffer, final int record, final int entry)
    {
        return (int)(tagAndFlag(buffer, record, entry, isFull(buffer, entry)) >>> Integer.SIZE);
    }

    /** Length of the record that {@link #expand} makes of an entry. */
    public static int expandedLength(final DirectBuffer buffer, final int record, final int entry)
    {
        final long head = getLong(buffer, entry);

        return RecordLayout.recordLength(extensionLength(buffer, record, head) + payloadLength(head));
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
        final long head = getLong(source, entry);
        final boolean isFull = 0 != (head & FULL_FLAG);
        final int payloadLength = payloadLength(head);
        final int extensionLength = extensionLength(source, record, head);
        if (length != RecordLayout.recordLength(extensionLength + payloadLength) ||
            entryLength(isFull, payloadLength) > source.capacity() - entry)
        {
            return false;
        }

        final long flags = -payloadLength & RecordLayout.UNUSED_LENGTH_MASK |
            (extensionLength > 0 ? RecordLayout.EXTENSION_FLAG : 0);
        putLong(target, offset, length | getLong(source, record) & HIGH_HALF);
        putLong(target, offset + RecordLayout.DELIVERED_POSITION_OFFSET, position);
        putLong(target, offset + RecordLayout.MAGIC_OFFSET, RecordLayout.MAGIC | RecordType.MESSAGE << TYPE_SHIFT |
            flags << FLAGS_SHIFT | getLong(source, record + RecordLayout.MAGIC_OFFSET) & HIGH_HALF);
        expandFields(source, record, entry, head, target, offset);
        if (extensionLength > 0)
        {
            expandExtension(source, record, head, target, offset);
        }

        // With the zeros after the payload.
        final int headerLength = RecordLayout.HEADER_LENGTH + extensionLength;
        target.putBytes(offset + headerLength,
            source, entry + (isFull ? FULL_HEADER_LENGTH : SHORT_HEADER_LENGTH), length - headerLength);

        return true;
    }

    /** Whether the length, flags and lengths of attributes in a header are those of a batch record. */
    static boolean hasValidHeader(final DirectBuffer buffer, final int record)
    {
        return RecordLayout.length(buffer, record) <= MAX_LENGTH &&
            RecordLayout.EXTENSION_FLAG == RecordLayout.flags(buffer, record) &&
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

        int distance = FIRST_ENTRY_OFFSET;
        for (int index = 0; distance < length; index++)
        {
            final int entry = record + distance;
            final long head = getLong(buffer, entry);
            final boolean isFull = 0 != (head & FULL_FLAG);
            final int entryLength = entryLength(isFull, payloadLength(head));
            if (((char)head & ~FULL_FLAG) != (distance | ENTRY_FLAG) || index(head) != index ||
                entryLength > length - distance ||
                isFull && attributesLength(getLong(buffer, entry + TOPIC_OFFSET)) > payloadLength(head))
            {
                return false;
            }
            distance += entryLength;
        }

        return true;
    }

    private static void expandFields(
        final DirectBuffer source,
        final int record,
        final int entry,
        final long head,
        final MutableDirectBuffer target,
        final int offset)
    {
        final boolean isFull = 0 != (head & FULL_FLAG);
        long termAndTopic = getLong(source, record + RecordLayout.TERM_OFFSET);
        long timeAndQueue = getLong(source, record + RecordLayout.STORE_TIMESTAMP_OFFSET);
        long bornAndLengths = bornDelayMs(source, record, head) & RecordLayout.U32_MASK;
        final long queueOffset;
        if (isFull)
        {
            final long queue = getLong(source, entry + QUEUE_OFFSET);
            final long topicAndLengths = getLong(source, entry + TOPIC_OFFSET);
            termAndTopic = pair((int)termAndTopic, (int)topicAndLengths);
            timeAndQueue = timeAndQueue & U48_MASK | queue & ~U48_MASK;
            bornAndLengths |= topicAndLengths & HIGH_HALF;
            queueOffset = queue & U48_MASK;
        }
        else
        {
            queueOffset = RecordLayout.queueOffset(source, record) + index(head);
        }
        putLong(target, offset + RecordLayout.TERM_OFFSET, termAndTopic);
        putLong(target, offset + RecordLayout.QUEUE_OFFSET_OFFSET, queueOffset);
        putLong(target, offset + RecordLayout.STORE_TIMESTAMP_OFFSET, timeAndQueue);
        putLong(target, offset + RecordLayout.TAG_HASH_OFFSET, tagAndFlag(source, record, entry, isFull));
        putLong(target, offset + RecordLayout.BORN_DELAY_OFFSET, bornAndLengths);
    }

    private static void expandExtension(
        final DirectBuffer source,
        final int record,
        final long head,
        final MutableDirectBuffer target,
        final int offset)
    {
        final long producerId = getLong(source, record + RecordLayout.PRODUCER_ID_OFFSET);
        final long sequence = getLong(source, record + RecordLayout.PRODUCER_SEQUENCE_OFFSET);
        putLong(target, offset + RecordLayout.PRODUCER_ID_OFFSET, producerId);
        putLong(target, offset + RecordLayout.PRODUCER_SEQUENCE_OFFSET, sequence + (0 == producerId ? 0 : index(head)));
        putLong(target, offset + RecordLayout.PRODUCER_EPOCH_OFFSET,
            getLong(source, record + RecordLayout.PRODUCER_EPOCH_OFFSET));
        putLong(target, offset + RecordLayout.BORN_TIMESTAMP_OFFSET, bornTimestampMs(source, record, head));
    }

    /** A batch record without a producer id has no sequence or epoch either. */
    private static int extensionLength(final DirectBuffer buffer, final int record, final long head)
    {
        final long bornDelayMs = bornDelayMs(buffer, record, head);

        return 0 != getLong(buffer, record + RecordLayout.PRODUCER_ID_OFFSET) || (int)bornDelayMs != bornDelayMs ?
            RecordLayout.EXTENSION_LENGTH : 0;
    }

    private static long bornDelayMs(final DirectBuffer buffer, final int record, final long head)
    {
        return RecordLayout.storeTimestampMs(buffer, record) - bornTimestampMs(buffer, record, head);
    }

    private static long bornTimestampMs(final DirectBuffer buffer, final int record, final long head)
    {
        return getLong(buffer, record + RecordLayout.BORN_TIMESTAMP_OFFSET) + (head >> HIGH_SHIFT);
    }

    private static long tagAndFlag(final DirectBuffer buffer, final int record, final int entry, final boolean isFull)
    {
        return getLong(buffer, isFull ? entry + TAG_OFFSET : record + RecordLayout.TAG_HASH_OFFSET);
    }

    private static int index(final long head)
    {
        return (char)(head >>> INDEX_SHIFT);
    }

    private static int payloadLength(final long head)
    {
        return (char)(head >>> LENGTH_SHIFT);
    }

    private static int attributesLength(final long topicAndLengths)
    {
        return (char)(topicAndLengths >>> LENGTH_SHIFT) + (int)(topicAndLengths >>> HIGH_SHIFT);
    }

    private static long pair(final int first, final int second)
    {
        return first & RecordLayout.U32_MASK | (long)second << Integer.SIZE;
    }

    private static long getLong(final DirectBuffer buffer, final int index)
    {
        return buffer.getLong(index, LITTLE_ENDIAN);
    }

    private static void putLong(final MutableDirectBuffer buffer, final int index, final long value)
    {
        buffer.putLong(index, value, LITTLE_ENDIAN);
    }
}
