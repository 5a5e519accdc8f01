package io.perigee.broker.timer;

import java.util.Arrays;

/**
 * The keys before a limit, the first one on top. Its size is bounded: a full heap lowers its limit, and drops the later
 * part of its keys. One owner.
 */
final class TimerHeap
{
    private static final int FIELDS = 3;
    private static final int INITIAL_SIZE = 16;
    private static final int SAMPLES = 31;

    /** Keys from this one on are not kept. */
    final TimerKey limit = new TimerKey();
    /** No key that was not kept is due before this time. */
    long laterDueMs;

    private final int maxSize;
    private long[] keys = new long[INITIAL_SIZE * FIELDS];
    private int size;

    /** @param maxSize 4 or more. */
    TimerHeap(final int maxSize)
    {
        this.maxSize = maxSize;
        clear();
    }

    /** Remove all keys and the limit. */
    void clear()
    {
        size = 0;
        limit.setBefore(Long.MAX_VALUE);
        laterDueMs = Long.MAX_VALUE;
    }

    int size()
    {
        return size;
    }

    boolean isFull()
    {
        return maxSize == size;
    }

    /** Read the key at an index; the first key is at 0. */
    TimerKey get(final int index, final TimerKey target)
    {
        final int at = index * FIELDS;
        return target.set(keys[at], keys[at + 1], keys[at + 2]);
    }

    /** Returns false if the key is not before the limit. */
    boolean add(final TimerKey key)
    {
        if (isFull() && key.isBefore(limit))
        {
            dropLaterPart();
        }
        if (!key.isBefore(limit))
        {
            laterDueMs = Math.min(laterDueMs, key.dueMs);
            return false;
        }

        if (size * FIELDS == keys.length)
        {
            keys = Arrays.copyOf(keys, Math.min(2 * size, maxSize) * FIELDS);
        }
        int index = size++;
        keys[index * FIELDS] = key.dueMs;
        keys[index * FIELDS + 1] = key.order;
        keys[index * FIELDS + 2] = key.rank;
        while (index > 0 && isBefore(index, (index - 1) / 2))
        {
            swap(index, (index - 1) / 2);
            index = (index - 1) / 2;
        }
        return true;
    }

    void removeFirst()
    {
        swap(0, --size);
        sink(0);
    }

    /** Put the keys in ascending order, which is a heap too. */
    void sort()
    {
        final int count = size;
        while (size > 1)
        {
            removeFirst();
        }
        size = count;
        for (int i = 0; i < count / 2; i++)
        {
            swap(i, count - 1 - i);
        }
    }

    private void dropLaterPart()
    {
        get(sampledMedian(), limit);
        laterDueMs = Math.min(laterDueMs, limit.dueMs);
        int kept = 0;
        for (int at = 0; at < size * FIELDS; at += FIELDS)
        {
            if (TimerKey.compare(keys[at], keys[at + 1], keys[at + 2], limit.dueMs, limit.order, limit.rank) < 0)
            {
                System.arraycopy(keys, at, keys, kept++ * FIELDS, FIELDS);
            }
        }
        size = kept;
        for (int i = size / 2 - 1; i >= 0; i--)
        {
            sink(i);
        }
    }

    /** Index of a key that about half of the keys precede. It is not the first one. */
    private int sampledMedian()
    {
        final int count = Math.min(SAMPLES, size - 1);
        final int step = (size - 1) / count;
        for (int index = step; index < count * step; index += step)
        {
            int rank = 0;
            for (int other = step; other <= count * step; other += step)
            {
                rank += isBefore(other, index) ? 1 : 0;
            }
            if (count / 2 == rank)
            {
                return index;
            }
        }

        return count * step;
    }

    private void sink(final int start)
    {
        int index = start;
        while (2 * index + 1 < size)
        {
            final int left = 2 * index + 1;
            final int child = left + 1 < size && isBefore(left + 1, left) ? left + 1 : left;
            if (!isBefore(child, index))
            {
                return;
            }
            swap(index, child);
            index = child;
        }
    }

    private boolean isBefore(final int index, final int otherIndex)
    {
        final int at = index * FIELDS;
        final int other = otherIndex * FIELDS;
        return TimerKey.compare(
            keys[at], keys[at + 1], keys[at + 2], keys[other], keys[other + 1], keys[other + 2]) < 0;
    }

    private void swap(final int index, final int otherIndex)
    {
        for (int field = 0; field < FIELDS; field++)
        {
            final long value = keys[index * FIELDS + field];
            keys[index * FIELDS + field] = keys[otherIndex * FIELDS + field];
            keys[otherIndex * FIELDS + field] = value;
        }
    }
}
