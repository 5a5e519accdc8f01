package io.perigee.protocol;

import org.agrona.DirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The last message of each step of a service. Its flag is {@link #FORMAT}, and its body is little-endian:
 * <pre>
 *   tenure i64     random, and the same from a takeover to the next refusal
 *   through i64    all outputs of the inputs up to this position are stored now
 *   first i64      number of outputs before this step
 *   for each output of the step: position of its input i64, running hash i64
 * </pre>
 */
public final class ProgressLayout
{
    /** "PGP" and the version. */
    public static final int FORMAT = 0x50475001;
    public static final int THROUGH_OFFSET = 8;
    public static final int FIRST_OFFSET = 16;
    public static final int HEADER_LENGTH = 24;
    public static final int ROW_LENGTH = 16;

    private ProgressLayout()
    {
    }

    /** Whether a flag is that of any version. */
    public static boolean isProgress(final int flag)
    {
        return FORMAT >>> Byte.SIZE == flag >>> Byte.SIZE;
    }

    public static boolean isValidLength(final int length)
    {
        return length >= HEADER_LENGTH && 0 == (length - HEADER_LENGTH) % ROW_LENGTH;
    }

    /** Up to which the inputs must be read to check the step with this body. */
    public static long lastPosition(final DirectBuffer buffer, final int offset, final int length)
    {
        final long through = buffer.getLong(offset + THROUGH_OFFSET, LITTLE_ENDIAN);

        return HEADER_LENGTH == length ?
            through : Math.max(through, buffer.getLong(offset + length - ROW_LENGTH, LITTLE_ENDIAN));
    }
}
