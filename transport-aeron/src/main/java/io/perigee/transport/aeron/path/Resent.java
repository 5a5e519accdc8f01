package io.perigee.transport.aeron.path;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Marks the frames that a sender repeats on request, so that the receiver can tell them from overtaken ones. Aeron
 * ignores the flag. Belongs to Aeron's sender.
 */
public final class Resent
{
    /** In Aeron's header of a frame. */
    static final short FLAG = 0x01;

    private final UnsafeBuffer frames = new UnsafeBuffer();
    private ByteBuffer copy = ByteBuffer.allocateDirect(PathMtu.ETHERNET_LENGTH);

    /** Whether a marked frame of data starts at an offset of a packet. Safe for arbitrary input. */
    public static boolean isMarked(final ByteBuffer packet, final int offset)
    {
        return packet.limit() - offset >= DataHeaderFlyweight.HEADER_LENGTH &&
            HeaderFlyweight.HDR_TYPE_DATA == packet.get(FrameDescriptor.typeOffset(offset)) &&
            (FrameDescriptor.UNFRAGMENTED | FLAG) == packet.get(FrameDescriptor.flagsOffset(offset));
    }

    static boolean isMarked(final HeaderFlyweight header)
    {
        return 0 != (header.flags() & FLAG);
    }

    /** A marked copy of the remaining frames of a term buffer; valid until the next call. */
    ByteBuffer mark(final ByteBuffer datagram)
    {
        final int length = datagram.remaining();
        if (length > copy.capacity())
        {
            copy = ByteBuffer.allocateDirect(BitUtil.findNextPositivePowerOfTwo(length));
        }

        frames.wrap(copy);
        frames.putBytes(0, datagram, datagram.position(), length);
        for (int offset = 0; offset < length;
            offset += BitUtil.align(FrameDescriptor.frameLength(frames, offset), FrameDescriptor.FRAME_ALIGNMENT))
        {
            final int flagsOffset = FrameDescriptor.flagsOffset(offset);
            frames.putByte(flagsOffset, (byte)(frames.getByte(flagsOffset) | FLAG));
        }
        return copy.clear().limit(length);
    }
}
