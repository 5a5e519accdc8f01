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
 * since the start of the ring. The ring is short, and so stays in the cache, until a reader falls behind.
 * <p>
 * Only {@link #head()}, {@link #endPosition()} and {@link #tryCopy} are for any thread.
 */
final class BlockRing
{
    /** The ring has lost a wanted block. */
    static final long LOST = -1;

    private static final int FIRST_CAPACITY = 256 * 1024;
    private static final int GROWTH = 4;

    private final int maxCapacity;
    private final AtomicLong head = new AtomicLong();
    private final AtomicLong tail = new AtomicLong();
    private final AtomicLong endPosition = new AtomicLong(-1);
    /** A buffer that was replaced keeps its blocks. */
    private volatile UnsafeBuffer buffer;
    private volatile boolean isTooShort;
    /** The index and the start of the first block after the last gap. */
    private long gaplessIndex;
    private long gaplessPosition;

    /** @param maxCapacity a power of two, and at least the longest block. */
    BlockRing(final int maxCapacity)
    {
        this.maxCapacity = maxCapacity;
        this.buffer = new UnsafeBuffer(new byte[Math.min(FIRST_CAPACITY, maxCapacity)]);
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
        if (isTooShort && buffer.capacity() < maxCapacity)
        {
            grow();
        }
        final UnsafeBuffer ring = buffer;
        long newTail = tail.getPlain();
        while (index + length - newTail > ring.capacity())
        {
            newTail += lengthAt(ring, newTail);
        }
        tail.setRelease(newTail);
        VarHandle.storeStoreFence();

        put(ring, index, block, 0, length);
        if (BlockLayout.startPosition(block) != endPosition.getPlain())
        {
            gaplessIndex = index;
            gaplessPosition = BlockLayout.startPosition(block);
        }
        head.setRelease(index + length);
        endPosition.setRelease(BlockLayout.endPosition(block));
    }

    /** The index from which the blocks have all messages from a position on, or {@link #LOST}. */
    long find(final long position)
    {
        final UnsafeBuffer ring = buffer;
        long index = Math.max(tail.getPlain(), gaplessIndex);
        if (index == head.getPlain() || position < longAt(ring, index + START_OFFSET))
        {
            isTooShort |= index > gaplessIndex && position >= gaplessPosition;
            return LOST;
        }
        while (index < head.getPlain() && longAt(ring, index + END_OFFSET) <= position)
        {
            index += lengthAt(ring, index);
        }
        return index;
    }

    /** Copy the block at an index before the head. Returns false if it was overwritten. */
    boolean tryCopy(final long index, final MutableDirectBuffer block)
    {
        final UnsafeBuffer ring = buffer;
        final int length = Math.clamp(lengthAt(ring, index), 0, BlockLayout.MAX_LENGTH);
        final int offset = offset(ring, index);
        final int firstLength = Math.min(length, ring.capacity() - offset);
        block.putBytes(0, ring, offset, firstLength);
        block.putBytes(firstLength, ring, 0, length - firstLength);
        VarHandle.acquireFence();
        // A reader in the older half would miss a block soon.
        if (head.getAcquire() - index > ring.capacity() / 2 && ring.capacity() < maxCapacity)
        {
            isTooShort = true;
        }
        return index >= tail.getAcquire();
    }

    private void grow()
    {
        final UnsafeBuffer old = buffer;
        final UnsafeBuffer ring = new UnsafeBuffer(new byte[Math.min(maxCapacity, GROWTH * old.capacity())]);
        final long index = tail.getPlain();
        final int length = (int)(head.getPlain() - index);
        final int firstLength = Math.min(length, old.capacity() - offset(old, index));
        put(ring, index, old, offset(old, index), firstLength);
        put(ring, index + firstLength, old, 0, length - firstLength);
        buffer = ring;
        isTooShort = false;
    }

    private static void put(
        final UnsafeBuffer ring, final long index, final DirectBuffer source, final int start, final int length)
    {
        final int firstLength = Math.min(length, ring.capacity() - offset(ring, index));
        ring.putBytes(offset(ring, index), source, start, firstLength);
        ring.putBytes(0, source, start + firstLength, length - firstLength);
    }

    private static int lengthAt(final UnsafeBuffer ring, final long index)
    {
        return ring.getInt(offset(ring, index + LENGTH_OFFSET), LITTLE_ENDIAN);
    }

    private static long longAt(final UnsafeBuffer ring, final long index)
    {
        return ring.getLong(offset(ring, index), LITTLE_ENDIAN);
    }

    private static int offset(final UnsafeBuffer ring, final long index)
    {
        return (int)index & ring.capacity() - 1;
    }
}
