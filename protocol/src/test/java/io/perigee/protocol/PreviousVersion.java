package io.perigee.protocol;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;

/**
 * Writes frames as a peer does whose schema precedes the last change of a fixed block: without the fields that are
 * new. Only the entries of groups keep them, as those of a newer peer might.
 */
public final class PreviousVersion
{
    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

    private PreviousVersion()
    {
    }

    /**
     * Copy a frame without its new fields.
     *
     * @param buffer that holds the frame.
     * @param offset where it begins.
     * @param length of it in bytes.
     * @return the older frame.
     */
    public static UnsafeBuffer of(final DirectBuffer buffer, final int offset, final int length)
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, offset);
        final int version = ClientRow.SCHEMA_VERSION - 1;
        final int blockLength = FrameGuard.leastBlockLength(version, header.templateId());
        final int restOffset = HEADER_LENGTH + header.blockLength();
        final int restLength = length - restOffset;
        final UnsafeBuffer older = new UnsafeBuffer(new byte[HEADER_LENGTH + blockLength + restLength]);
        older.putBytes(0, buffer, offset, HEADER_LENGTH + blockLength);
        older.putBytes(HEADER_LENGTH + blockLength, buffer, offset + restOffset, restLength);
        older.putShort(MessageHeaderDecoder.blockLengthEncodingOffset(), (short)blockLength, ByteOrder.LITTLE_ENDIAN);
        older.putShort(MessageHeaderDecoder.versionEncodingOffset(), (short)version, ByteOrder.LITTLE_ENDIAN);

        return older;
    }
}
