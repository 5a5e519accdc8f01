package io.perigee.transport.mux;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * The frames of a branch that were read from the trunk and are not consumed yet; the window of the branch bounds them.
 * One thread adds frames to one of two buffers while another thread reads the other one; neither ever waits. The reader
 * swaps the buffers when it has read its own. The buffers grow on demand.
 */
final class Backlog
{
    private static final int SMALL_LENGTH = 1024;
    private static final int SMALL_SWAPS_BEFORE_FREEING = 64;
    private static final UnsafeBuffer EMPTY = new UnsafeBuffer(new byte[0]);
    private static final int INDEX_MASK = 1;

    private final boolean keepsBuffers;
    private final AtomicReferenceArray<UnsafeBuffer> buffers =
        new AtomicReferenceArray<>(new UnsafeBuffer[] {EMPTY, EMPTY});
    /** The length of the frames that were added since the last swap, which is even, plus the index of their buffer. */
    private final AtomicInteger tail = new AtomicInteger();
    private UnsafeBuffer read = EMPTY;
    private int readLength;
    private int readOffset;
    private int smallSwaps;

    /** @param keepsBuffers false to free the buffers when the traffic has ebbed. */
    Backlog(final boolean keepsBuffers)
    {
        this.keepsBuffers = keepsBuffers;
    }

    /** A swap during the call makes it write the frame again. No second swap can follow before it has succeeded. */
    void add(final DirectBuffer buffer, final int offset, final int length)
    {
        final int cost = TrunkLayout.cost(length);
        int seenTail;
        do
        {
            seenTail = tail.get();
            final int start = seenTail & ~INDEX_MASK;
            UnsafeBuffer added = buffers.get(seenTail & INDEX_MASK);
            if (start + cost > added.capacity())
            {
                added = grow(added, start, start + cost);
                buffers.set(seenTail & INDEX_MASK, added);
            }
            added.putInt(start, length);
            added.putBytes(start + TrunkLayout.HEADER_LENGTH, buffer, offset, length);
        }
        while (!tail.compareAndSet(seenTail, seenTail + cost));
    }

    boolean isEmpty()
    {
        return readOffset >= readLength && tail.get() <= INDEX_MASK;
    }

    /** Whether a frame can be read. The frames before it are no longer valid. */
    boolean hasNext()
    {
        if (readOffset >= readLength && tail.get() > INDEX_MASK)
        {
            swap();
        }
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

    private void swap()
    {
        final int seenTail = tail.get();
        final int usedIndex = ~seenTail & INDEX_MASK;
        smallSwaps = seenTail > SMALL_LENGTH ? 0 : Math.min(smallSwaps + 1, SMALL_SWAPS_BEFORE_FREEING);
        if (!keepsBuffers && SMALL_SWAPS_BEFORE_FREEING == smallSwaps && read.capacity() > 2 * SMALL_LENGTH)
        {
            buffers.set(usedIndex, EMPTY);
        }
        readLength = tail.getAndSet(usedIndex) & ~INDEX_MASK;
        read = buffers.get(seenTail & INDEX_MASK);
        readOffset = 0;
    }

    /** Kept buffers are off the heap, as the frames of a link of its own are: a handler may use their address. */
    private UnsafeBuffer grow(final UnsafeBuffer added, final int addedLength, final int neededLength)
    {
        final int capacity = Math.max(SMALL_LENGTH, neededLength + neededLength / 2);
        final ByteBuffer longer = keepsBuffers ? ByteBuffer.allocateDirect(capacity) : ByteBuffer.allocate(capacity);
        added.getBytes(0, longer, 0, addedLength);
        return new UnsafeBuffer(longer);
    }
}
