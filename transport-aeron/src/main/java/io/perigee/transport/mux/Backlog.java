package io.perigee.transport.mux;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * The frames of a branch that were read from the trunk and are not consumed yet; the window of the branch bounds them.
 * Frames are added to one buffer and read from another, so two threads need a common lock only for {@link #add} and
 * {@link #swap()}. The buffers grow on demand.
 */
final class Backlog
{
    private static final int SMALL_LENGTH = 1024;
    private static final int SMALL_SWAPS_BEFORE_FREEING = 64;
    private static final byte[] EMPTY = {};

    private final boolean keepsBuffers;
    private UnsafeBuffer added = new UnsafeBuffer(EMPTY);
    private UnsafeBuffer read = new UnsafeBuffer(EMPTY);
    private volatile int addedLength;
    private int readLength;
    private int readOffset;
    private int smallSwaps;

    /** @param keepsBuffers false to free the buffers when the traffic has ebbed. */
    Backlog(final boolean keepsBuffers)
    {
        this.keepsBuffers = keepsBuffers;
    }

    void add(final DirectBuffer buffer, final int offset, final int length)
    {
        final int start = addedLength;
        final int end = start + TrunkLayout.cost(length);
        if (end > added.capacity())
        {
            grow(Math.max(SMALL_LENGTH, end + end / 2));
        }
        added.putInt(start, length);
        added.putBytes(start + TrunkLayout.HEADER_LENGTH, buffer, offset, length);
        addedLength = end;
    }

    boolean isEmpty()
    {
        return !hasNext() && 0 == addedLength;
    }

    /** Whether there are frames, but none can be read before a {@link #swap()}. */
    boolean needsSwap()
    {
        return !hasNext() && 0 != addedLength;
    }

    void swap()
    {
        final UnsafeBuffer used = read;
        smallSwaps = addedLength > SMALL_LENGTH ? 0 : Math.min(smallSwaps + 1, SMALL_SWAPS_BEFORE_FREEING);
        if (!keepsBuffers && SMALL_SWAPS_BEFORE_FREEING == smallSwaps && used.capacity() > 2 * SMALL_LENGTH)
        {
            used.wrap(EMPTY);
        }
        read = added;
        readLength = addedLength;
        readOffset = 0;
        added = used;
        addedLength = 0;
    }

    boolean hasNext()
    {
        return readOffset < readLength;
    }

    DirectBuffer buffer()
    {
        return read;
    }

    int offset()
    {
        return readOffset + TrunkLayout.HEADER_LENGTH;
    }

    int length()
    {
        return read.getInt(readOffset);
    }

    void next()
    {
        readOffset += TrunkLayout.cost(length());
    }

    /** Kept buffers are off the heap, as the frames of a link of its own are: a handler may use their address. */
    private void grow(final int capacity)
    {
        final ByteBuffer longer = keepsBuffers ? ByteBuffer.allocateDirect(capacity) : ByteBuffer.allocate(capacity);
        added.getBytes(0, longer, 0, addedLength);
        added.wrap(longer);
    }
}
