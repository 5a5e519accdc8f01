package io.perigee.journal.upgrade;

import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A view of a record of the formats 1 and 2. Types and bodies are those of today's first six types.
 * <pre>
 *    0  length        i32      40  position          i64       96  producerEpoch     i32
 *    4  crc           i32      48  queueOffset       i64      100  topicId           i32
 *    8  durableMark   i64      56  storeTimestampMs  i64      104  queueId           i32
 *   16  magic         i32      64  bornTimestampMs   i64      108  userFlag          i32
 *   20  version       u8       72  producerId        i64      112  reconsumeCount    i32
 *   21  type          u8       80  producerSequence  i64      116  keysLength        i32
 *   22  headerLength  u16      88  tagHash           i64      120  propertiesLength  i32
 *   24  flags         i32                                     124  bodyLength        i32
 *   28  prevCrc       i32                                     128  zeros
 *   32  term          i64                                     136  keys, properties, body
 * </pre>
 * The crc is the CRC32C of [16, end of body).
 */
final class OldRecord
{
    static final int HEADER_LENGTH = 136;
    /** "PGR1" read as text. */
    static final int MAGIC = 0x31524750;

    private static final int VERSION = 1;

    private DirectBuffer buffer;
    private int offset;

    /** Where the record after an end of a record starts: less than a header at the end of a segment is unused. */
    static long nextPosition(final long position, final int segmentLength)
    {
        final long rest = segmentLength - (position & segmentLength - 1);
        return rest < HEADER_LENGTH ? position + rest : position;
    }

    OldRecord wrap(final DirectBuffer newBuffer, final int newOffset)
    {
        buffer = newBuffer;
        offset = newOffset;
        return this;
    }

    /**
     * Verify all but checksum and chain. Safe for arbitrary bytes.
     *
     * @param position  where the header lies in the log.
     * @param available bytes up to the end of the segment.
     */
    RecordDefect verifyHeader(final long position, final int available)
    {
        final int length = length();
        if (0 == length)
        {
            return RecordDefect.ABSENT;
        }
        if (length < HEADER_LENGTH || length > available || 0 != length % RecordLayout.ALIGNMENT)
        {
            return RecordDefect.LENGTH;
        }
        if (!hasMagic())
        {
            return RecordDefect.MAGIC;
        }
        if (VERSION != buffer.getByte(offset + 20) || HEADER_LENGTH != buffer.getShort(offset + 22, LITTLE_ENDIAN) ||
            position != position())
        {
            return RecordDefect.HEADER;
        }
        return hasFittingParts(available) ? RecordDefect.NONE : RecordDefect.PARTS;
    }

    DirectBuffer buffer()
    {
        return buffer;
    }

    int offset()
    {
        return offset;
    }

    boolean hasMagic()
    {
        return MAGIC == getInt(16);
    }

    int length()
    {
        return getInt(0);
    }

    int crc()
    {
        return getInt(4);
    }

    long durableMark()
    {
        return getLong(8);
    }

    int type()
    {
        return buffer.getByte(offset + 21) & 0xFF;
    }

    int prevCrc()
    {
        return getInt(28);
    }

    long term()
    {
        return getLong(32);
    }

    long position()
    {
        return getLong(40);
    }

    long queueOffset()
    {
        return getLong(48);
    }

    long storeTimestampMs()
    {
        return getLong(56);
    }

    long bornTimestampMs()
    {
        return getLong(64);
    }

    /** As in today's records: the lower half of what a producer gave. */
    int tagHash()
    {
        return (int)getLong(88);
    }

    int topicId()
    {
        return getInt(100);
    }

    int queueId()
    {
        return getInt(104);
    }

    int userFlag()
    {
        return getInt(108);
    }

    int keysLength()
    {
        return getInt(116);
    }

    int propertiesLength()
    {
        return getInt(120);
    }

    int bodyLength()
    {
        return getInt(124);
    }

    int bodyOffset()
    {
        return offset + HEADER_LENGTH + keysLength() + propertiesLength();
    }

    /** Of keys, properties and body together. */
    int payloadLength()
    {
        return keysLength() + propertiesLength() + bodyLength();
    }

    private boolean hasFittingParts(final int available)
    {
        final long contentLength = (long)HEADER_LENGTH + keysLength() + propertiesLength() + bodyLength();
        final long unusedLength = length() - contentLength;
        return (keysLength() | propertiesLength() | bodyLength()) >= 0 && (RecordType.PADDING == type() ?
            length() == available && HEADER_LENGTH == contentLength :
            unusedLength >= 0 && unusedLength < RecordLayout.ALIGNMENT);
    }

    private int getInt(final int field)
    {
        return buffer.getInt(offset + field, LITTLE_ENDIAN);
    }

    private long getLong(final int field)
    {
        return buffer.getLong(offset + field, LITTLE_ENDIAN);
    }
}
