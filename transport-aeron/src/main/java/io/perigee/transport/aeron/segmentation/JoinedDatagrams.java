package io.perigee.transport.aeron.segmentation;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Divides a read of a subscription's socket, which has one or more datagrams of one sender. The JDK does not report
 * their borders, but each frame has its length. A <em>packet</em> is the unit that Aeron takes: consecutive frames of a
 * stream, which may come from several datagrams; or one heartbeat, setup, probe or extension.
 * <p>
 * Safe for arbitrary input. Aeron checks only the start of a packet: it would read the rest of a shorter frame from an
 * earlier datagram in its buffer, and would copy frames with unchecked lengths into a log.
 */
public final class JoinedDatagrams
{
    /** In the answer to a probe: the receiver of that stream accepts padding. Aeron does not use this flag. */
    public static final short PADDING_FLAG = 0x01;
    /** Linux joins no more datagrams. */
    public static final int MAX_PACKETS = 128;

    private static final int HEADER_LENGTH = DataHeaderFlyweight.HEADER_LENGTH;
    private static final int MAX_TERM_LENGTH = 1 << 30;

    private JoinedDatagrams()
    {
    }

    /** The length of the packet at an offset, which ends before the limit; 0 if there is no whole and valid one. */
    public static int packetLength(final UnsafeBuffer bytes, final int offset, final int limit)
    {
        if (limit - offset < HeaderFlyweight.MIN_HEADER_LENGTH || !isCurrent(bytes, offset))
        {
            return 0;
        }

        return switch (FrameDescriptor.frameType(bytes, offset))
        {
            case HeaderFlyweight.HDR_TYPE_DATA, HeaderFlyweight.HDR_TYPE_PAD -> dataLength(bytes, offset, limit);
            case HeaderFlyweight.HDR_TYPE_SETUP -> ownLength(bytes, offset, limit, SetupFlyweight.HEADER_LENGTH);
            case HeaderFlyweight.HDR_TYPE_RTTM ->
                ownLength(bytes, offset, limit, RttMeasurementFlyweight.HEADER_LENGTH);
            case HeaderFlyweight.HDR_TYPE_EXT -> ownLength(bytes, offset, limit, HeaderFlyweight.MIN_HEADER_LENGTH);
            default -> 0;
        };
    }

    /** The offset after the padding that follows a packet. Padding comes in units of 32 bytes; no frame starts so. */
    public static int skipPadding(final UnsafeBuffer bytes, final int packetEnd, final int limit)
    {
        int offset = packetEnd;
        while (limit - offset >= HEADER_LENGTH && 0 == bytes.getLong(offset))
        {
            offset += HEADER_LENGTH;
        }
        return offset;
    }

    /** Whether a packet consists of frames of a stream, or is a heartbeat. */
    public static boolean isData(final UnsafeBuffer bytes, final int offset)
    {
        final int type = FrameDescriptor.frameType(bytes, offset);
        return HeaderFlyweight.HDR_TYPE_DATA == type || HeaderFlyweight.HDR_TYPE_PAD == type;
    }

    /** The bytes of a checked frame in its packet. Of Aeron's padding frame and of a heartbeat, that is the header. */
    public static int sentLength(final UnsafeBuffer bytes, final int offset)
    {
        return FrameDescriptor.isPaddingFrame(bytes, offset) ? HEADER_LENGTH : Math.max(
            HEADER_LENGTH, BitUtil.align(FrameDescriptor.frameLength(bytes, offset), FrameDescriptor.FRAME_ALIGNMENT));
    }

    private static boolean isCurrent(final UnsafeBuffer bytes, final int offset)
    {
        return HeaderFlyweight.CURRENT_VERSION == FrameDescriptor.frameVersion(bytes, offset);
    }

    private static int ownLength(final UnsafeBuffer bytes, final int offset, final int limit, final int minLength)
    {
        final int length = FrameDescriptor.frameLength(bytes, offset);
        return length >= minLength && length <= limit - offset ? length : 0;
    }

    private static int dataLength(final UnsafeBuffer bytes, final int start, final int limit)
    {
        if (limit - start < HEADER_LENGTH)
        {
            return 0;
        }
        final int termOffset = DataHeaderFlyweight.termOffset(bytes, start);
        if (termOffset < 0 || 0 != (termOffset & (FrameDescriptor.FRAME_ALIGNMENT - 1)))
        {
            return 0;
        }
        if (0 == FrameDescriptor.frameLength(bytes, start))
        {
            return FrameDescriptor.isPaddingFrame(bytes, start) ? 0 : HEADER_LENGTH;
        }

        int offset = start;
        boolean hasEnded = false;
        while (!hasEnded && isWholeFrame(bytes, offset, limit) && continues(bytes, start, offset))
        {
            hasEnded = FrameDescriptor.isPaddingFrame(bytes, offset);
            offset += sentLength(bytes, offset);
        }
        return offset - start;
    }

    private static boolean isWholeFrame(final UnsafeBuffer bytes, final int offset, final int limit)
    {
        if (limit - offset < HEADER_LENGTH)
        {
            return false;
        }
        final int frameLength = FrameDescriptor.frameLength(bytes, offset);
        return frameLength >= HEADER_LENGTH && frameLength <= MAX_TERM_LENGTH && isCurrent(bytes, offset) &&
            isData(bytes, offset) && sentLength(bytes, offset) <= limit - offset;
    }

    /** Whether a frame has the place in its stream that it has in the packet. */
    private static boolean continues(final UnsafeBuffer bytes, final int start, final int offset)
    {
        return DataHeaderFlyweight.termOffset(bytes, start) + offset - start ==
            DataHeaderFlyweight.termOffset(bytes, offset) &&
            isSame(bytes, start, offset, DataHeaderFlyweight.SESSION_ID_FIELD_OFFSET) &&
            isSame(bytes, start, offset, DataHeaderFlyweight.STREAM_ID_FIELD_OFFSET) &&
            isSame(bytes, start, offset, DataHeaderFlyweight.TERM_ID_FIELD_OFFSET);
    }

    private static boolean isSame(final UnsafeBuffer bytes, final int start, final int offset, final int fieldOffset)
    {
        return bytes.getInt(start + fieldOffset) == bytes.getInt(offset + fieldOffset);
    }
}
