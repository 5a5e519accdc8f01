package io.perigee.transport.aeron.path;

import io.aeron.protocol.HeaderFlyweight;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Writes the pieces in which a frame crosses a narrow path; {@link PieceAssembler} joins them. A plain Aeron
 * driver drops them.
 * <pre>
 *  0  Aeron's header, with its type for extensions and the flags 1
 *  8  int32   number of the frame at its socket
 * 12  uint16  offset of the piece in the frame
 * 14  uint16  length of the frame
 * 16  the bytes of the piece
 * </pre>
 */
final class Pieces
{
    static final short FLAGS = 1;
    static final int NUMBER_OFFSET = 8;
    static final int PLACE_OFFSET = 12;
    static final int TOTAL_OFFSET = 14;
    static final int HEADER_LENGTH = 16;

    private final ByteBuffer datagram = ByteBuffer.allocateDirect(PathMtu.ETHERNET_LENGTH);
    private final HeaderFlyweight header = new HeaderFlyweight(new UnsafeBuffer(datagram));
    private int number;

    /** The bytes of a frame in each of its pieces, which are about equally long. */
    static int pieceLength(final int frameLength, final int datagramLength)
    {
        final int room = Math.min(datagramLength, PathMtu.ETHERNET_LENGTH) - HEADER_LENGTH;
        final int count = (frameLength + room - 1) / room;
        return (frameLength + count - 1) / count;
    }

    /** A datagram with so many bytes of a frame from a place on; valid until the next call. */
    ByteBuffer piece(
        final DirectBuffer frame, final int frameOffset, final int frameLength, final int place, final int length)
    {
        number += 0 == place ? 1 : 0;
        header.version(HeaderFlyweight.CURRENT_VERSION).flags(FLAGS).headerType(HeaderFlyweight.HDR_TYPE_EXT)
            .frameLength(HEADER_LENGTH + length);
        header.putInt(NUMBER_OFFSET, number, LITTLE_ENDIAN);
        header.putShort(PLACE_OFFSET, (short)place, LITTLE_ENDIAN);
        header.putShort(TOTAL_OFFSET, (short)frameLength, LITTLE_ENDIAN);
        header.putBytes(HEADER_LENGTH, frame, frameOffset + place, length);
        return datagram.clear().limit(HEADER_LENGTH + length);
    }
}
