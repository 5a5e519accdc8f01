package io.perigee.transport.mux;

import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The frames of a trunk.
 * <pre>
 *  branch id (4) | type (4) | body
 *
 *  DATA    a frame of the branch
 *  CREDIT  limit (8)
 * </pre>
 */
final class TrunkLayout
{
    static final int HEADER_LENGTH = 8;
    static final int CREDIT_LENGTH = HEADER_LENGTH + Long.BYTES;

    /** With branch id 0: the client's first frame, and its keep-alive. The server repeats it. "MUX1" in ASCII. */
    static final int HELLO = 0x3158_554D;
    static final int OPEN = 1;
    static final int DATA = 2;
    /** Raises the limit: an end may send a frame while the cost of its frames so far is below that. */
    static final int CREDIT = 3;
    static final int CLOSE = 4;

    /** The limit of both directions of a new branch. */
    static final int FIRST_LIMIT = 64 * 1024;

    private TrunkLayout()
    {
    }

    static int branchId(final DirectBuffer buffer, final int offset)
    {
        return buffer.getInt(offset, LITTLE_ENDIAN);
    }

    /** The type of a frame; 0 if the frame is not valid. */
    static int type(final DirectBuffer buffer, final int offset, final int length)
    {
        final int type = length < HEADER_LENGTH ? 0 : buffer.getInt(offset + Integer.BYTES, LITTLE_ENDIAN);
        final boolean isValid = switch (type)
        {
            case HELLO -> 0 == branchId(buffer, offset);
            case OPEN, CLOSE -> true;
            case DATA -> length > HEADER_LENGTH;
            case CREDIT -> length >= CREDIT_LENGTH;
            default -> false;
        };
        return isValid ? type : 0;
    }

    static void putHeader(final MutableDirectBuffer buffer, final int offset, final int branchId, final int type)
    {
        buffer.putInt(offset, branchId, LITTLE_ENDIAN);
        buffer.putInt(offset + Integer.BYTES, type, LITTLE_ENDIAN);
    }

    static long limit(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + HEADER_LENGTH, LITTLE_ENDIAN);
    }

    static void putLimit(final MutableDirectBuffer buffer, final int offset, final long limit)
    {
        buffer.putLong(offset + HEADER_LENGTH, limit, LITTLE_ENDIAN);
    }

    /** What a frame of a branch takes of the limit, and of a {@link Backlog}. */
    static int cost(final int length)
    {
        return HEADER_LENGTH + BitUtil.align(length, HEADER_LENGTH);
    }
}
