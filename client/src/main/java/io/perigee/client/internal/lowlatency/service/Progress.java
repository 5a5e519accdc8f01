package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.OutgoingMessage;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The last message of each step, reusable. Its flag is {@link #FORMAT}, and its body is little-endian:
 * <pre>
 *   tenure i64     random, and the same from a takeover to the next refusal
 *   through i64    all outputs of the inputs up to this position are stored now
 *   first i64      number of outputs before this step
 *   for each output of the step: position of its input i64, running hash i64
 * </pre>
 */
final class Progress
{
    /** "PGP" and the version. */
    static final int FORMAT = 0x50475001;

    private static final int THROUGH_OFFSET = 8;
    private static final int FIRST_OFFSET = 16;
    private static final int HEADER_LENGTH = 24;
    private static final int ROW_LENGTH = 16;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();
    private final OutgoingMessage message = new OutgoingMessage().userFlag(FORMAT);
    private int count;

    /** Whether a flag is that of any version. */
    static boolean isProgress(final int flag)
    {
        return FORMAT >>> Byte.SIZE == flag >>> Byte.SIZE;
    }

    void begin(final long tenure, final long firstNumber)
    {
        buffer.putLong(0, tenure, LITTLE_ENDIAN);
        buffer.putLong(FIRST_OFFSET, firstNumber, LITTLE_ENDIAN);
        count = 0;
    }

    void add(final long position, final long hash)
    {
        buffer.putLong(rowOffset(count), position, LITTLE_ENDIAN);
        buffer.putLong(rowOffset(count) + Long.BYTES, hash, LITTLE_ENDIAN);
        count++;
    }

    OutgoingMessage end(final long throughPosition)
    {
        buffer.putLong(THROUGH_OFFSET, throughPosition, LITTLE_ENDIAN);
        return message.body(buffer, 0, rowOffset(count));
    }

    /** Copy a body; false if it is not valid. */
    boolean read(final DirectBuffer source, final int offset, final int length)
    {
        if (length < HEADER_LENGTH || 0 != (length - HEADER_LENGTH) % ROW_LENGTH)
        {
            return false;
        }
        buffer.putBytes(0, source, offset, length);
        count = (length - HEADER_LENGTH) / ROW_LENGTH;
        return firstNumber() >= 0;
    }

    long tenure()
    {
        return buffer.getLong(0, LITTLE_ENDIAN);
    }

    long throughPosition()
    {
        return buffer.getLong(THROUGH_OFFSET, LITTLE_ENDIAN);
    }

    /** Up to which the inputs must be read to check this step. */
    long lastPosition()
    {
        return 0 == count ? throughPosition() : Math.max(throughPosition(), position(count - 1));
    }

    long firstNumber()
    {
        return buffer.getLong(FIRST_OFFSET, LITTLE_ENDIAN);
    }

    int count()
    {
        return count;
    }

    long position(final int row)
    {
        return buffer.getLong(rowOffset(row), LITTLE_ENDIAN);
    }

    long hash(final int row)
    {
        return buffer.getLong(rowOffset(row) + Long.BYTES, LITTLE_ENDIAN);
    }

    private static int rowOffset(final int row)
    {
        return HEADER_LENGTH + row * ROW_LENGTH;
    }
}
