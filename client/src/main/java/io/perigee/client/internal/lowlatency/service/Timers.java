package io.perigee.client.internal.lowlatency.service;

import org.agrona.collections.LongHashSet;

import java.io.DataOutput;
import java.io.IOException;
import java.util.Arrays;

/** A set of times, the earliest first. Allocates only when it grows. */
final class Timers
{
    static final long NONE = Long.MAX_VALUE;
    static final int MAX_COUNT = 1 << 22;

    private final LongHashSet known = new LongHashSet();
    private long[] heap = new long[16];
    private int count;

    long nextMs()
    {
        return 0 == count ? NONE : heap[0];
    }

    void add(final long timeMs)
    {
        if (NONE == timeMs || known.contains(timeMs))
        {
            return;
        }
        if (MAX_COUNT == count)
        {
            throw new IllegalStateException("a service can wait for " + MAX_COUNT + " different times: round them");
        }
        if (heap.length == count)
        {
            heap = Arrays.copyOf(heap, 2 * count);
        }

        known.add(timeMs);
        int index = count++;
        for (; index > 0 && heap[(index - 1) / 2] > timeMs; index = (index - 1) / 2)
        {
            heap[index] = heap[(index - 1) / 2];
        }
        heap[index] = timeMs;
    }

    /** Returns whether any was due. */
    boolean removeDue(final long timeMs)
    {
        final int countBefore = count;
        while (count > 0 && heap[0] <= timeMs)
        {
            removeFirst();
        }
        return count < countBefore;
    }

    /** Make each timer earlier by the same time. */
    void advance(final long deltaMs)
    {
        known.clear();
        for (int i = 0; i < count; i++)
        {
            heap[i] -= deltaMs;
            known.add(heap[i]);
        }
    }

    void save(final DataOutput out) throws IOException
    {
        out.writeInt(count);
        for (int i = 0; i < count; i++)
        {
            out.writeLong(heap[i]);
        }
    }

    private void removeFirst()
    {
        known.remove(heap[0]);
        final long last = heap[--count];
        int index = 0;
        while (2 * index + 1 < count)
        {
            final int left = 2 * index + 1;
            final int child = left + 1 < count && heap[left + 1] < heap[left] ? left + 1 : left;
            if (last <= heap[child])
            {
                break;
            }
            heap[index] = heap[child];
            index = child;
        }
        heap[index] = last;
    }
}
