package io.perigee.client.internal.lowlatency.subscribe.stream;

import io.perigee.protocol.BlockLayout;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.invoke.VarHandle;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.protocol.BlockLayout.END_OFFSET;
import static io.perigee.protocol.BlockLayout.LENGTH_OFFSET;
import static io.perigee.protocol.BlockLayout.START_OFFSET;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The newest blocks of a log stream, back to back, for any number of readers. The writer never waits: it moves the tail
 * before it overwrites a block, and a reader checks the tail after it has copied one. An <i>index</i> counts the bytes
 * since the start of the ring. Only {@link #head()}, {@link #endPosition()} and {@link #tryCopy} are for any thread.
 */
final class BlockRing
{
    /** The ring has lost a wanted block. */
    static final long LOST = -1;

    private final UnsafeBuffer buffer;
    private final int capacity;
    private final AtomicLong head = new AtomicLong();
    private final AtomicLong tail = new AtomicLong();
    private final AtomicLong endPosition = new AtomicLong(-1);
    /** Of the first block after the last gap. */
    private long gaplessIndex;

    /** @param capacity a power of two, and at least the longest block. */
    BlockRing(final int capacity)
    {
        this.buffer = new UnsafeBuffer(new byte[capacity]);
        this.capacity = capacity;
    }

    /** The index of the next block. */
    long head()
    {
        return head.getAcquire();
    }

    /** Of the newest block; negative without one. */
    long endPosition()
    {
        return endPosition.getAcquire();
    }

    void add(final DirectBuffer block)
    {
        final int length = BlockLayout.length(block);
        final long index = head.getPlain();
        long newTail = tail.getPlain();
        while (index + length - newTail > capacity)
        {
            newTail += lengthAt(newTail);
        }
        tail.setRelease(newTail);
        VarHandle.storeStoreFence();

        final int offset = offset(index);
        final int firstLength = Math.min(length, capacity - offset);
        buffer.putBytes(offset, block, 0, firstLength);
        buffer.putBytes(0, block, firstLength, length - firstLength);
        gaplessIndex = BlockLayout.startPosition(block) == endPosition.getPlain() ? gaplessIndex : index;
        head.setRelease(index + length);
        endPosition.setRelease(BlockLayout.endPosition(block));
    }

    /** The index from which the blocks have all messages from a position on, or {@link #LOST}. */
    long find(final long position)
    {
        long index = Math.max(tail.getPlain(), gaplessIndex);
        if (index == head.getPlain() || position < longAt(index + START_OFFSET))
        {
            return LOST;
        }
        while (index < head.getPlain() && longAt(index + END_OFFSET) <= position)
        {
            index += lengthAt(index);
        }
        return index;
    }

    /** Copy the block at an index before the head. Returns false if it was overwritten. */
    boolean tryCopy(final long index, final MutableDirectBuffer block)
    {
        final int length = Math.clamp(lengthAt(index), 0, BlockLayout.MAX_LENGTH);
        final int offset = offset(index);
        final int firstLength = Math.min(length, capacity - offset);
        block.putBytes(0, buffer, offset, firstLength);
        block.putBytes(firstLength, buffer, 0, length - firstLength);
        VarHandle.acquireFence();
        return index >= tail.getAcquire();
    }

    private int lengthAt(final long index)
    {
        return buffer.getInt(offset(index + LENGTH_OFFSET), LITTLE_ENDIAN);
    }

    private long longAt(final long index)
    {
        return buffer.getLong(offset(index), LITTLE_ENDIAN);
    }

    private int offset(final long index)
    {
        return (int)index & capacity - 1;
    }
}
