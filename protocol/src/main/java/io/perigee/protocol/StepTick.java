package io.perigee.protocol;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The body of the tick that a broker stores for each service when its clock has stepped. The tick precedes all inputs
 * that bear the new time.
 * <pre>
 *    0  MAGIC                                                                                       i64
 *    8  key: equal in two consecutive ticks only if the second replaces the first, after a crash    i64
 *   16  by how much the store times have advanced more than the elapsed time, in ms; or negative    i64
 * </pre>
 */
public final class StepTick
{
    public static final int LENGTH = 3 * Long.BYTES;

    /** "PGSTEP01" in the order of the bytes. */
    private static final long MAGIC = 0x3130_5045_5453_4750L;
    private static final int KEY_OFFSET = Long.BYTES;
    private static final int STEP_OFFSET = 2 * Long.BYTES;

    private StepTick()
    {
    }

    public static void encode(final MutableDirectBuffer buffer, final int offset, final long key, final long stepMs)
    {
        buffer.putLong(offset, MAGIC, LITTLE_ENDIAN);
        buffer.putLong(offset + KEY_OFFSET, key, LITTLE_ENDIAN);
        buffer.putLong(offset + STEP_OFFSET, stepMs, LITTLE_ENDIAN);
    }

    public static boolean isStep(final DirectBuffer buffer, final int offset, final int length)
    {
        return LENGTH == length && MAGIC == buffer.getLong(offset, LITTLE_ENDIAN);
    }

    public static long key(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + KEY_OFFSET, LITTLE_ENDIAN);
    }

    public static long stepMs(final DirectBuffer buffer, final int offset)
    {
        return buffer.getLong(offset + STEP_OFFSET, LITTLE_ENDIAN);
    }
}
