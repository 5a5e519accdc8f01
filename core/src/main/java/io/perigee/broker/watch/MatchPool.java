package io.perigee.broker.watch;

import io.perigee.journal.queue.ConsumeQueueEntry;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * The memory of the {@link Matches} of all pulls, off the heap. It grows on demand, up to a limit. A node is a range of
 * messages, with the entry of the first one, so that a scattered match needs no second read of its consume queue:
 * <pre>
 *   0              8          16       20         24      28          32
 *  +--------------+----------+--------+----------+-------+-----------+
 *  | queue offset | position | length | distance | count | next node |
 *  +--------------+----------+--------+----------+-------+-----------+
 * </pre>
 */
final class MatchPool
{
    static final int NONE = -1;

    private static final int NODE_LENGTH = 32;
    private static final int POSITION_OFFSET = 8;
    private static final int LENGTH_OFFSET = 16;
    private static final int DISTANCE_OFFSET = 20;
    private static final int COUNT_OFFSET = 24;
    private static final int NEXT_OFFSET = 28;
    private static final int FIRST_LENGTH = 32 * 1024;

    private final UnsafeBuffer nodes = new UnsafeBuffer(0, 0);
    private final int maxLength;
    private int usedLength;
    private int firstFree = NONE;
    private int freeCount;

    MatchPool(final int maxLength)
    {
        this.maxLength = maxLength;
        freeCount = maxLength / NODE_LENGTH;
    }

    int freeCount()
    {
        return freeCount;
    }

    boolean isHalfFull()
    {
        return freeCount <= maxLength / NODE_LENGTH / 2;
    }

    /** Fill a free node, which must exist, and link it after another one, or {@link #NONE}. */
    int append(final int previous, final long queueOffset, final int count, final ConsumeQueueEntry first)
    {
        final int node = take();
        nodes.putLong(node, queueOffset);
        nodes.putLong(node + POSITION_OFFSET, first.position());
        nodes.putInt(node + LENGTH_OFFSET, first.length());
        nodes.putInt(node + DISTANCE_OFFSET, first.distance());
        nodes.putInt(node + COUNT_OFFSET, count);
        nodes.putInt(node + NEXT_OFFSET, NONE);
        if (NONE != previous)
        {
            nodes.putInt(previous + NEXT_OFFSET, node);
        }

        return node;
    }

    /** Add messages to the end of a range; false if it is too long. */
    boolean tryExtend(final int node, final int count)
    {
        final int sum = nodes.getInt(node + COUNT_OFFSET) + count;
        if (sum > 0)
        {
            nodes.putInt(node + COUNT_OFFSET, sum);
        }

        return sum > 0;
    }

    /** Free so many linked nodes. */
    void free(final int first, final int last, final int count)
    {
        nodes.putInt(last + NEXT_OFFSET, firstFree);
        firstFree = first;
        freeCount += count;
    }

    long startOffset(final int node)
    {
        return nodes.getLong(node);
    }

    long endOffset(final int node)
    {
        return startOffset(node) + nodes.getInt(node + COUNT_OFFSET);
    }

    int next(final int node)
    {
        return nodes.getInt(node + NEXT_OFFSET);
    }

    void read(final int node, final ConsumeQueueEntry first)
    {
        first.set(
            nodes.getLong(node + POSITION_OFFSET),
            nodes.getInt(node + LENGTH_OFFSET),
            nodes.getInt(node + DISTANCE_OFFSET));
    }

    private int take()
    {
        freeCount--;
        final int node = firstFree;
        if (NONE != node)
        {
            firstFree = next(node);
            return node;
        }

        if (usedLength == nodes.capacity())
        {
            final UnsafeBuffer longer = new UnsafeBuffer(
                ByteBuffer.allocateDirect(Math.min(maxLength, Math.max(FIRST_LENGTH, 2 * usedLength))));
            longer.putBytes(0, nodes, 0, usedLength);
            nodes.wrap(longer);
        }
        usedLength += NODE_LENGTH;

        return usedLength - NODE_LENGTH;
    }
}
