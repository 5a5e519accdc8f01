package io.perigee.broker.timer;

import io.perigee.journal.record.RecordLayout;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.LongHashSet;

import java.util.List;

/**
 * The long messages that were recalled in this term. They count as free space, because they are moved without their
 * payload. Others keep theirs until they are due, or are recalled again. Part of the {@link TimerTable}.
 */
final class RecalledTimers
{
    private static final int MAX_COUNT = 64 * 1024;
    /** For a shorter record, the recall and the copy would take most of the gain. */
    private static final int MIN_LENGTH = 512;

    /** The topic id in the upper half, and the length that a copy frees in the lower one. */
    private final Long2LongHashMap byOrder = new Long2LongHashMap(0);
    /** The latest recalled messages of any length. */
    private final LongHashSet recent = new LongHashSet();
    private long lengthBytes;

    /** What their copies will free. */
    long lengthBytes()
    {
        return lengthBytes;
    }

    void add(final long order, final int topicId, final int recordLength)
    {
        if (MAX_COUNT == recent.size())
        {
            recent.clear();
        }
        recent.add(order);
        if (recordLength >= MIN_LENGTH && byOrder.size() < MAX_COUNT)
        {
            final int freedLength = recordLength - RecordLayout.maxRecordLength(0);
            lengthBytes += freedLength - (int)byOrder.put(order, (long)topicId << Integer.SIZE | freedLength);
        }
    }

    boolean isRecent(final long order)
    {
        return recent.contains(order);
    }

    boolean contains(final long order)
    {
        return byOrder.containsKey(order);
    }

    void remove(final long order)
    {
        lengthBytes -= (int)byOrder.remove(order);
    }

    void removeTopic(final int topicId)
    {
        List.copyOf(byOrder.keySet()).stream().filter((order) -> topicId == byOrder.get(order) >>> Integer.SIZE)
            .forEach(this::remove);
    }

    void clear()
    {
        byOrder.clear();
        recent.clear();
        lengthBytes = 0;
    }
}
