package io.perigee.protocol;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A <i>block</i> of a log stream: all wanted messages between two positions of the log. It travels in BlockPart frames,
 * which are cut without regard to its records.
 * <pre>
 *    0  length          i32  of the whole block, a multiple of 8
 *    4  lagBytes        i32  of the log after the end position when the block was written, at most 2 GiB
 *    8  startPosition   i64  the end position of the block before it, unless the stream has a gap here
 *   16  endPosition     i64  of a record, or of an entry of a batch record
 *   24  changePosition  i64  end of the newest record that may have ended a pull; in log order, of any record
 *   32  records and excerpts, each with its position in place of the durable mark
 * </pre>
 * A padding record is the <i>stub</i> of a message that is too long for a block.
 */
public final class BlockLayout
{
    public static final int HEADER_LENGTH = 32;
    /** Its frames fit one segmented send of Ethernet's datagrams. */
    public static final int MAX_LENGTH = 60 * 1024;

    public static final int LENGTH_OFFSET = 0;
    public static final int START_OFFSET = 8;
    public static final int END_OFFSET = 16;
    private static final int LAG_OFFSET = 4;
    private static final int CHANGE_OFFSET = 24;

    private BlockLayout()
    {
    }

    public static void putHeader(
        final MutableDirectBuffer block,
        final int length,
        final long lagBytes,
        final long startPosition,
        final long endPosition,
        final long changePosition)
    {
        block.putInt(LENGTH_OFFSET, length, LITTLE_ENDIAN);
        block.putInt(LAG_OFFSET, Math.clamp(lagBytes, 0, Integer.MAX_VALUE), LITTLE_ENDIAN);
        block.putLong(START_OFFSET, startPosition, LITTLE_ENDIAN);
        block.putLong(END_OFFSET, endPosition, LITTLE_ENDIAN);
        block.putLong(CHANGE_OFFSET, changePosition, LITTLE_ENDIAN);
    }

    /** Whether the header of a received block is plausible. Its records are checked when they are read. */
    public static boolean isValid(final DirectBuffer block)
    {
        return length(block) >= HEADER_LENGTH && length(block) <= MAX_LENGTH && 0 == length(block) % Long.BYTES &&
            startPosition(block) >= 0 && startPosition(block) <= endPosition(block);
    }

    public static int length(final DirectBuffer block)
    {
        return block.getInt(LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    public static int lagBytes(final DirectBuffer block)
    {
        return block.getInt(LAG_OFFSET, LITTLE_ENDIAN);
    }

    public static long startPosition(final DirectBuffer block)
    {
        return block.getLong(START_OFFSET, LITTLE_ENDIAN);
    }

    public static long endPosition(final DirectBuffer block)
    {
        return block.getLong(END_OFFSET, LITTLE_ENDIAN);
    }

    public static long changePosition(final DirectBuffer block)
    {
        return block.getLong(CHANGE_OFFSET, LITTLE_ENDIAN);
    }
}
