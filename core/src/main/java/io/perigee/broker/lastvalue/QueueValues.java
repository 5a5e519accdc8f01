package io.perigee.broker.lastvalue;

import java.util.Arrays;

/**
 * The last values of one queue in the order of their offsets. A replaced value leaves a hole, and holes are closed when
 * the arrays are full.
 */
public final class QueueValues
{
    private static final int INITIAL_CAPACITY = 4;

    final int queueId;
    long completeOffset;
    long endOffset;

    private long[] offsets = new long[INITIAL_CAPACITY];
    private LastValue[] values = new LastValue[INITIAL_CAPACITY];
    private int size;
    private int holeCount;

    QueueValues(final int queueId)
    {
        this.queueId = queueId;
    }

    public int queueId()
    {
        return queueId;
    }

    /** Deletions from this offset on still have their markers, unless a newer value has replaced them. */
    public long completeOffset()
    {
        return completeOffset;
    }

    /** Offset after the last message that was entered; 0 if none was. */
    public long endOffset()
    {
        return endOffset;
    }

    /** Number of indexes, with the holes. */
    public int size()
    {
        return size;
    }

    /** The first index with this offset or a higher one; {@link #size()} if there is none. */
    public int indexOf(final long queueOffset)
    {
        final int index = Arrays.binarySearch(offsets, 0, size, queueOffset);

        return index < 0 ? -index - 1 : index;
    }

    public long offset(final int index)
    {
        return offsets[index];
    }

    /** Null for a hole. */
    public LastValue value(final int index)
    {
        return values[index];
    }

    void add(final LastValue value)
    {
        if (values.length == size)
        {
            makeRoom();
        }
        completeOffset = 0 == endOffset ? value.queueOffset : completeOffset;
        endOffset = Math.max(endOffset, value.queueOffset + 1);
        put(value);
    }

    void remove(final LastValue value)
    {
        values[value.index] = null;
        holeCount++;
    }

    private void put(final LastValue value)
    {
        value.index = size;
        offsets[size] = value.queueOffset;
        values[size++] = value;
    }

    private void makeRoom()
    {
        final int oldSize = size;
        if (holeCount < oldSize / 2)
        {
            offsets = Arrays.copyOf(offsets, 2 * oldSize);
            values = Arrays.copyOf(values, 2 * oldSize);
            return;
        }

        size = 0;
        holeCount = 0;
        for (int i = 0; i < oldSize; i++)
        {
            if (null != values[i])
            {
                put(values[i]);
            }
        }
    }
}
