package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartDecoder;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/** Holds one {@linkplain BlockLayout block}, and assembles it from its parts. Belongs to one thread at a time. */
public final class Block
{
    /** Off the heap like a frame, because code that reads both is slower. */
    private final UnsafeBuffer buffer = new UnsafeBuffer(ByteBuffer.allocateDirect(BlockLayout.MAX_LENGTH));
    private int receivedLength;

    public UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** A part is missing. The next complete block shows the gap by its position. */
    public void discard()
    {
        receivedLength = 0;
    }

    /** Returns whether the block is complete now. */
    public boolean add(final BlockPartDecoder part)
    {
        final int offset = part.blockOffset();
        final int length = part.sliceLength();
        if (0 != offset && offset != receivedLength || length > BlockLayout.MAX_LENGTH - offset)
        {
            discard();
            return false;
        }

        receivedLength = offset + part.getSlice(buffer, offset, length);
        final boolean isComplete = receivedLength == BlockLayout.length(buffer) && BlockLayout.isValid(buffer);
        receivedLength = isComplete ? 0 : receivedLength;
        return isComplete;
    }
}
