package io.perigee.transport.tls;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The frames that carry TLS. Each starts with two int32 values; a broker without TLS rejects the second one.
 * <pre>
 *  0          | FLIGHT_PART | bytes of a flight of the handshake
 *  0          | FLIGHT_END  | its last bytes
 *  status     | REFUSAL
 *  key number | RECORD      | one TLS record
 * </pre>
 * The plaintext of a record is one or more entries, each padded to a multiple of 8 bytes. Their numbers continue from
 * one key to the next, so that the last records of a key cannot be removed unnoticed.
 * <pre>
 *  length     | number      | a frame of the link
 * </pre>
 */
final class TlsLayout
{
    static final int HEADER_LENGTH = 8;

    /** "TLS1" to "TLS4" in ASCII. */
    static final int FLIGHT_PART = 0x3153_4C54;
    static final int FLIGHT_END = 0x3253_4C54;
    static final int REFUSAL = 0x3353_4C54;
    static final int RECORD = 0x3453_4C54;

    /** Both engines put this much into one record. */
    static final int MAX_PLAIN_LENGTH = 16_000;
    /** Of the JDK, which pads each record; BoringSSL adds 22 bytes. */
    static final int RECORD_OVERHEAD = 38;

    private TlsLayout()
    {
    }

    static int value(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset, LITTLE_ENDIAN);
    }

    /** The type of a frame; 0 if it does not carry TLS. */
    static int type(final DirectBuffer buffer, final int offset, final int length)
    {
        final int type = length < HEADER_LENGTH ? 0 : buffer.getInt(offset + Integer.BYTES, LITTLE_ENDIAN);
        return RECORD == type || FLIGHT_PART == type || FLIGHT_END == type || REFUSAL == type ? type : 0;
    }

    static int entryNumber(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset + Integer.BYTES, LITTLE_ENDIAN);
    }

    static void putHeader(final MutableDirectBuffer buffer, final int offset, final int first, final int second)
    {
        buffer.putLong(offset, (long)second << Integer.SIZE | Integer.toUnsignedLong(first), LITTLE_ENDIAN);
    }

    static int entryLength(final int frameLength)
    {
        return HEADER_LENGTH + BitUtil.align(frameLength, HEADER_LENGTH);
    }

    /** The plaintext whose record fits into one frame of the carrier. */
    static int maxPlainLength(final int maxFrameLength)
    {
        return Math.min(MAX_PLAIN_LENGTH, maxFrameLength - HEADER_LENGTH - RECORD_OVERHEAD) & -HEADER_LENGTH;
    }
}
