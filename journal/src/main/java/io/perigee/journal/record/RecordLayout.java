package io.perigee.journal.record;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AtomicBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * How a record stands in the log, on the wire and at the consumer: one layout, little-endian, 8-byte aligned.
 * <pre>
 *    0  length            i32  of the whole record, a multiple of 8; stored last, with release: that publishes it
 *    4  crc               i32  {@link #crcAt} of [16, end of body)
 *    8  durableMark       i64  {@link DurableMark} of this node; at a consumer the position of the record
 *   16  magic             u16  names this layout
 *   18  type              u8   {@link RecordType}
 *   19  flags             u8   bits 0 to 2: unused bytes after the body; bit 3: the times have microseconds; bit 4:
 *                              there is an extension; bit 5: the batch continues with the next record; bits 6 and 7:
 *                              the length of the sender
 *   20  prevCrc           i32  crc of the record before: the chain
 *   24  term              u32
 *   28  topicId           i32
 *   32  queueOffset       i64
 *   40  storeTimestampMs  u48
 *   46  queueId           u16
 *   48  tagHash           i32
 *   52  userFlag          i32
 *   56  bornField         i32  see {@link RecordTimes}
 *   60  keysLength        u16
 *   62  propertiesLength  u16
 *   64  keys, properties, body; then zeros up to the length
 * </pre>
 * The keys of a record with an extension start at 96:
 * <pre>
 *   64  producerId        i64
 *   72  producerSequence  i64
 *   80  producerEpoch     i32
 *   84  reconsumeCount    i32
 *   88  bornField         i64  replaces that at 56
 * </pre>
 * A {@link SenderField} may follow the header and its extension, before the keys.
 * <p>
 * Everything but {@code durableMark} is the same on every replica, byte for byte.
 */
public final class RecordLayout
{
    /** Length of the header of a record without an extension, in bytes. */
    public static final int HEADER_LENGTH = 64;
    /** Length of the extension in bytes. */
    public static final int EXTENSION_LENGTH = 32;
    /** Records start and end at multiples of this many bytes. */
    public static final int ALIGNMENT = 8;
    /** First two bytes that the CRC covers: "R2" read as text. */
    public static final int MAGIC = 0x3252;
    /** Flag of a record whose times have microseconds. */
    public static final int FINE_FLAG = 1 << 3;
    /** Flag of a record with an extension. */
    public static final int EXTENSION_FLAG = 1 << 4;
    /** Flag of all records of a batch but the last. */
    public static final int BATCH_FLAG = 1 << 5;
    /** Highest number in a field of 16 bits: a queue id, or the length of keys or properties. */
    public static final int U16_MAX = 0xFFFF;

    public static final int LENGTH_OFFSET = 0;
    public static final int CRC_OFFSET = 4;
    /** Offset of the node's own durable mark. */
    public static final int DURABLE_MARK_OFFSET = 8;
    /** Offset of the position in a record that is delivered. */
    public static final int DELIVERED_POSITION_OFFSET = DURABLE_MARK_OFFSET;
    /** Offset of the first byte that the CRC covers. */
    public static final int CRC_BEGIN_OFFSET = 16;
    public static final int MAGIC_OFFSET = 16;
    public static final int TYPE_OFFSET = 18;
    public static final int FLAGS_OFFSET = 19;
    public static final int PREV_CRC_OFFSET = 20;
    public static final int TERM_OFFSET = 24;
    public static final int TOPIC_ID_OFFSET = 28;
    public static final int QUEUE_OFFSET_OFFSET = 32;
    public static final int STORE_TIMESTAMP_OFFSET = 40;
    public static final int QUEUE_ID_OFFSET = 46;
    public static final int TAG_HASH_OFFSET = 48;
    public static final int USER_FLAG_OFFSET = 52;
    public static final int BORN_DELAY_OFFSET = 56;
    public static final int KEYS_LENGTH_OFFSET = 60;
    public static final int PROPERTIES_LENGTH_OFFSET = 62;

    public static final int PRODUCER_ID_OFFSET = 64;
    public static final int PRODUCER_SEQUENCE_OFFSET = 72;
    public static final int PRODUCER_EPOCH_OFFSET = 80;
    public static final int RECONSUME_COUNT_OFFSET = 84;
    public static final int BORN_TIMESTAMP_OFFSET = 88;

    static final int UNUSED_LENGTH_MASK = ALIGNMENT - 1;
    static final int SENDER_FLAGS = 3 << 6;
    /** The flags that the messages of a batch record inherit. */
    static final int STAMP_FLAGS = FINE_FLAG | SENDER_FLAGS;
    static final long U32_MASK = 0xFFFF_FFFFL;
    static final long STORE_TIMESTAMP_MASK = (1L << 48) - 1;

    private RecordLayout()
    {
    }

    /**
     * Length of a record with so much payload.
     *
     * @param payloadLength of extension, keys, properties and body together, in bytes.
     * @return the total length, aligned.
     */
    public static int recordLength(final int payloadLength)
    {
        return BitUtil.align(HEADER_LENGTH + payloadLength, ALIGNMENT);
    }

    /**
     * Where the record after an end of a record starts: less than a header at the end of a segment is left unused.
     *
     * @param position      end of a record.
     * @param segmentLength in bytes, a power of two.
     * @return that position, or the start of the next segment.
     */
    public static long nextPosition(final long position, final int segmentLength)
    {
        final long rest = segmentLength - (position & segmentLength - 1);
        // Without a branch: one that is taken so rarely would have every reader of the log compiled again.
        return position + (rest & rest - HEADER_LENGTH >> Long.SIZE - 1);
    }

    /**
     * Length of a record with an extension, without a sender, and with so much keys, properties and body.
     *
     * @param payloadLength of keys, properties and body together, in bytes.
     * @return the total length, aligned.
     */
    public static int maxRecordLength(final int payloadLength)
    {
        return recordLength(EXTENSION_LENGTH + payloadLength);
    }

    /**
     * Combine a checksum with a position, so that a record is not valid anywhere else. Positions that are less than
     * 31 GiB apart change it in different ways; so do those that are a multiple of 4 KiB, and less than 16 TiB, apart.
     *
     * @param crc32c   of the bytes that the CRC covers.
     * @param position of the record in the log.
     * @return the crc of the record.
     */
    public static int crcAt(final long crc32c, final long position)
    {
        return (int)crc32c ^ Long.hashCode(position / ALIGNMENT);
    }

    /**
     * Total length of the record, plain.
     *
     * @return length in bytes; 0 if no record was written here.
     */
    public static int length(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Total length of the record, with acquire: the record can be read afterwards.
     * Little-endian hosts only.
     *
     * @return length in bytes; 0 if no record was published here.
     */
    public static int lengthAcquire(final AtomicBuffer buffer, final int offset)
    {
        return buffer.getIntAcquire(offset + LENGTH_OFFSET);
    }

    /**
     * CRC of the record.
     *
     * @return {@link #crcAt} its position.
     */
    public static int crc(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + CRC_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Type of the record.
     *
     * @return one of the constants of {@link RecordType}.
     */
    public static int type(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + TYPE_OFFSET) & 0xFF;
    }

    /** Flags of the layout. */
    public static int flags(final DirectBuffer buffer, final int offset)
    {
        return buffer.getByte(offset + FLAGS_OFFSET) & 0xFF;
    }

    /** Whether there is an extension. */
    public static boolean isExtended(final DirectBuffer buffer, final int offset)
    {
        return 0 != (buffer.getByte(offset + FLAGS_OFFSET) & EXTENSION_FLAG);
    }

    /** Whether the next record belongs to the same batch: the log must not end between them. */
    public static boolean isBatchContinued(final DirectBuffer buffer, final int offset)
    {
        return 0 != (buffer.getByte(offset + FLAGS_OFFSET) & BATCH_FLAG);
    }

    /** Whether it is a message that stands in no index, without extension, and does not continue with another one. */
    public static boolean isPlainMessage(final DirectBuffer buffer, final int offset)
    {
        return RecordType.MESSAGE == type(buffer, offset) &&
            0 == (buffer.getByte(offset + FLAGS_OFFSET) & (EXTENSION_FLAG | BATCH_FLAG)) &&
            0 == buffer.getInt(offset + KEYS_LENGTH_OFFSET);
    }

    /** Length of the header with its extension and sender; the keys follow it. */
    public static int headerLength(final DirectBuffer buffer, final int offset)
    {
        return headerLength(flags(buffer, offset));
    }

    static int headerLength(final int flags)
    {
        return HEADER_LENGTH + (0 == (flags & EXTENSION_FLAG) ? 0 : EXTENSION_LENGTH) + SenderField.length(flags);
    }

    /** Length without the unused bytes: up to the end of what the CRC covers. Padding has a header only. */
    public static int contentLength(final DirectBuffer buffer, final int offset)
    {
        final int typeAndFlags = u16(buffer, offset + TYPE_OFFSET);
        return RecordType.PADDING == (typeAndFlags & 0xFF) ?
            HEADER_LENGTH : length(buffer, offset) - (typeAndFlags >>> Byte.SIZE & UNUSED_LENGTH_MASK);
    }

    /** CRC of the record before. */
    public static int prevCrc(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + PREV_CRC_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Term that the record was appended in.
     *
     * @return the term, 1 or more.
     */
    public static long term(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + TERM_OFFSET, LITTLE_ENDIAN) & U32_MASK;
    }

    /** Position in the log of a record that was delivered. In the log itself the durable mark stands there. */
    public static long deliveredPosition(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + DELIVERED_POSITION_OFFSET, LITTLE_ENDIAN);
    }

    /** When the broker stored the record, in milliseconds since 1970. */
    public static long storeTimestampMs(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + STORE_TIMESTAMP_OFFSET, LITTLE_ENDIAN) & STORE_TIMESTAMP_MASK;
    }

    /**
     * Number of the message in its queue.
     *
     * @return queue offset, counted from 0.
     */
    public static long queueOffset(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + QUEUE_OFFSET_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Topic of the message.
     *
     * @return topic id, 0 for records that are not of a topic.
     */
    public static int topicId(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + TOPIC_ID_OFFSET, LITTLE_ENDIAN);
    }

    /**
     * Queue of the message.
     *
     * @return queue id within the topic.
     */
    public static int queueId(final DirectBuffer buffer, final int offset)
    {
        return u16(buffer, offset + QUEUE_ID_OFFSET);
    }

    /**
     * Hash of the message's tag.
     *
     * @return the tag's {@link String#hashCode()}, 0 without a tag.
     */
    public static long tagHash(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + TAG_HASH_OFFSET, LITTLE_ENDIAN);
    }

    /** Length of the keys in bytes. */
    public static int keysLength(final DirectBuffer buffer, final int offset)
    {
        return u16(buffer, offset + KEYS_LENGTH_OFFSET);
    }

    /** Length of the properties in bytes. */
    public static int propertiesLength(final DirectBuffer buffer, final int offset)
    {
        return u16(buffer, offset + PROPERTIES_LENGTH_OFFSET);
    }

    /** Length of the body in bytes. */
    public static int bodyLength(final DirectBuffer buffer, final int offset)
    {
        return contentLength(buffer, offset) - (bodyOffset(buffer, offset) - offset);
    }

    /**
     * Start of the body.
     *
     * @return offset in the buffer.
     */
    public static int bodyOffset(final DirectBuffer buffer, final int offset)
    {
        return offset + headerLength(buffer, offset) + attributesLength(buffer, offset);
    }

    /** Length of keys and properties together. */
    static int attributesLength(final DirectBuffer buffer, final int offset)
    {
        final int lengths = buffer.getInt(offset + KEYS_LENGTH_OFFSET, LITTLE_ENDIAN);
        return (lengths & U16_MAX) + (lengths >>> Short.SIZE);
    }

    private static int u16(final DirectBuffer buffer, final int index)
    {
        return buffer.getShort(index, LITTLE_ENDIAN) & U16_MAX;
    }
}
