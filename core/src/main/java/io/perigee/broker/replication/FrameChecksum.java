package io.perigee.broker.replication;

import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.nio.ByteOrder;

/** Protects the positions and terms in the frames between replicas; records have checksums of their own. */
public final class FrameChecksum
{
    private static final int BLOCK_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private FrameChecksum()
    {
    }

    /** Write the checksum of the frame at an offset into its field, whose offset is relative to the block. */
    public static void seal(final MutableDirectBuffer buffer, final int offset, final int field)
    {
        buffer.putLong(offset + BLOCK_OFFSET + field, of(buffer, offset, field), ByteOrder.LITTLE_ENDIAN);
    }

    /** Whether the frame of a header has the right checksum. */
    public static boolean isValid(final MessageHeaderDecoder header, final int field)
    {
        return of(header.buffer(), header.offset(), field) ==
            header.buffer().getLong(header.offset() + BLOCK_OFFSET + field, ByteOrder.LITTLE_ENDIAN);
    }

    private static long of(final DirectBuffer buffer, final int offset, final int field)
    {
        long sum = field;
        for (int i = KeepAliveEncoder.BLOCK_LENGTH; i < field; i += Integer.BYTES)
        {
            sum = (sum + buffer.getInt(offset + BLOCK_OFFSET + i, ByteOrder.LITTLE_ENDIAN)) * MULTIPLIER;
        }

        return sum;
    }
}
