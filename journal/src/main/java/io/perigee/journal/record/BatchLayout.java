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
        final byte[] base = buffer.byteArray();
        final int length = entryLength(isFull, payloadLength);
        final long address = Words.address(buffer, entry, length);
        Words.putLong(base, address + length - Long.BYTES, 0L);
        Words.putLong(base, address, distance | ENTRY_FLAG | (isFull ? FULL_FLAG : 0) | (long)index << INDEX_SHIFT |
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
        return 0 != (getLong(buffer, entry) & FULL_FLAG);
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
        return expandedLength(
            buffer.byteArray(), Words.address(buffer, record, FIRST_ENTRY_OFFSET), getLong(buffer, entry));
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
        final long header = Words.address(source, record, entry - record + SHORT_HEADER_LENGTH);
        final long head = Words.getLong(from, header + entry - record);
        final boolean isFull = 0 != (head & FULL_FLAG);
        final int payloadLength = payloadLength(head);
        if (entry - record < FIRST_ENTRY_OFFSET || entryLength(isFull, payloadLength) > source.capacity() - entry)
        {
            return false;
        }
        final long producerId = Words.getLong(from, header + RecordLayout.PRODUCER_ID_OFFSET);
        final long bornMs = Words.getLong(from, header + RecordLayout.BORN_TIMESTAMP_OFFSET) + (head >> HIGH_SHIFT);
        final long bornDelayMs =
            (Words.getLong(from, header + RecordLayout.STORE_TIMESTAMP_OFFSET) & U48_MASK) - bornMs;
        final int extensionLength = extensionLength(producerId, bornDelayMs);
        if (length != RecordLayout.recordLength(extensionLength + payloadLength))
        {
            return false;
        }

        final byte[] to = target.byteArray();
        final long copy = Words.address(target, offset, length);
        final long flags = -payloadLength & RecordLayout.UNUSED_LENGTH_MASK |
            (extensionLength > 0 ? RecordLayout.EXTENSION_FLAG : 0);
        Words.putLong(to, copy, length | Words.getLong(from, header) & HIGH_HALF);
        Words.putLong(to, copy + RecordLayout.DELIVERED_POSITION_OFFSET, position);
        Words.putLong(to, copy + RecordLayout.MAGIC_OFFSET, RecordLayout.MAGIC | RecordType.MESSAGE << TYPE_SHIFT |
            flags << FLAGS_SHIFT | Words.getLong(from, header + RecordLayout.MAGIC_OFFSET) & HIGH_HALF);
        expandFields(from, header, header + entry - record, head, (int)bornDelayMs, to, copy);
        if (extensionLength > 0)
        {
            Words.putLong(to, copy + RecordLayout.PRODUCER_ID_OFFSET, producerId);
            Words.putLong(to, copy + RecordLayout.PRODUCER_SEQUENCE_OFFSET,
                Words.getLong(from, header + RecordLayout.PRODUCER_SEQUENCE_OFFSET) +
                (0 == producerId ? 0 : index(head)));
            Words.putLong(to, copy + RecordLayout.PRODUCER_EPOCH_OFFSET,
                Words.getLong(from, header + RecordLayout.PRODUCER_EPOCH_OFFSET));
            Words.putLong(to, copy + RecordLayout.BORN_TIMESTAMP_OFFSET, bornMs);
        }

        // With the zeros after the payload.
        final int headerLength = RecordLayout.HEADER_LENGTH + extensionLength;
        target.putBytes(offset + headerLength,
            source, entry + (isFull ? FULL_HEADER_LENGTH : SHORT_HEADER_LENGTH), length - headerLength);

        return true;
    }

    /**
     * How many entries from this one on differ in nothing but their place and payload: 1 for a full entry.
     *
     * @param end of the record.
     */
    public static int countAlike(final DirectBuffer buffer, final int entry, final int end)
    {
        final byte[] base = buffer.byteArray();
        final long address = Words.address(buffer, entry, Math.max(end - entry, SHORT_HEADER_LENGTH));
        final long head = Words.getLong(base, address);
        final int stride = entryLength(false, payloadLength(head));
        int count = 1;
        while (0 == (head & FULL_FLAG) && (count + 1) * stride <= end - entry &&
            0 == ((head ^ Words.getLong(base, address + (long)count * stride)) & (HIGH_HALF | FULL_FLAG)))
        {
            count++;
        }
        return count;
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
        final byte[] from,
        final long header,
        final long entry,
        final long head,
        final int bornDelayMs,
        final byte[] to,
        final long copy)
    {
        long termAndTopic = Words.getLong(from, header + RecordLayout.TERM_OFFSET);
        long timeAndQueue = Words.getLong(from, header + RecordLayout.STORE_TIMESTAMP_OFFSET);
        long bornAndLengths = bornDelayMs & RecordLayout.U32_MASK;
        final long queueOffset;
        final long tagAndFlag;
        if (0 != (head & FULL_FLAG))
        {
            final long queue = Words.getLong(from, entry + QUEUE_OFFSET);
            final long topicAndLengths = Words.getLong(from, entry + TOPIC_OFFSET);
            termAndTopic = pair((int)termAndTopic, (int)topicAndLengths);
            timeAndQueue = timeAndQueue & U48_MASK | queue & ~U48_MASK;
            bornAndLengths |= topicAndLengths & HIGH_HALF;
            queueOffset = queue & U48_MASK;
            tagAndFlag = Words.getLong(from, entry + TAG_OFFSET);
        }
        else
        {
            queueOffset = Words.getLong(from, header + RecordLayout.QUEUE_OFFSET_OFFSET) + index(head);
            tagAndFlag = Words.getLong(from, header + RecordLayout.TAG_HASH_OFFSET);
        }
        Words.putLong(to, copy + RecordLayout.TERM_OFFSET, termAndTopic);
        Words.putLong(to, copy + RecordLayout.QUEUE_OFFSET_OFFSET, queueOffset);
        Words.putLong(to, copy + RecordLayout.STORE_TIMESTAMP_OFFSET, timeAndQueue);
        Words.putLong(to, copy + RecordLayout.TAG_HASH_OFFSET, tagAndFlag);
        Words.putLong(to, copy + RecordLayout.BORN_DELAY_OFFSET, bornAndLengths);
    }

    /** A batch record without a producer id has no sequence or epoch either. */
    private static int extensionLength(final long producerId, final long bornDelayMs)
    {
        return 0 != producerId || (int)bornDelayMs != bornDelayMs ? RecordLayout.EXTENSION_LENGTH : 0;
    }

    private static long tagAndFlag(final DirectBuffer buffer, final int record, final int entry, final boolean isFull)
    {
        return getLong(buffer, isFull ? entry + TAG_OFFSET : record + RecordLayout.TAG_HASH_OFFSET);
    }

    /** The head of an entry is its first eight bytes. */
    static boolean isFull(final long head)
    {
        return 0 != (head & FULL_FLAG);
    }

    static int distance(final long head)
    {
        return (int)head & DISTANCE_MASK;
    }

    static int entryLength(final long head)
    {
        return entryLength(isFull(head), payloadLength(head));
    }

    /** The head of the next entry, if it differs in nothing but its place and payload. */
    static long nextAlike(final long head, final int entryLength)
    {
        return head + entryLength + (1L << INDEX_SHIFT);
    }

    /** @param header address of the record, as of {@link Words#address}. */
    static int expandedLength(final byte[] base, final long header, final long head)
    {
        final long bornMs = Words.getLong(base, header + RecordLayout.BORN_TIMESTAMP_OFFSET) + (head >> HIGH_SHIFT);
        return RecordLayout.recordLength(payloadLength(head) + extensionLength(
            Words.getLong(base, header + RecordLayout.PRODUCER_ID_OFFSET),
            (Words.getLong(base, header + RecordLayout.STORE_TIMESTAMP_OFFSET) & U48_MASK) - bornMs));
    }

    static int index(final long head)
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
