package io.perigee.broker.delivery.queue;

import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;

/** The pulls that are in a {@link Pass} in the same way, at most one for each queue. Owned by the delivery agent. */
final class PassCursors
{
    private final Long2ObjectHashMap<QueueCursor> byQueue = new Long2ObjectHashMap<>();
    private final ArrayList<QueueCursor> cursors = new ArrayList<>();

    boolean isEmpty()
    {
        return cursors.isEmpty();
    }

    int size()
    {
        return cursors.size();
    }

    QueueCursor get(final int index)
    {
        return cursors.get(index);
    }

    /** Null if no pull of that queue is here. */
    QueueCursor find(final int topicId, final int queueId)
    {
        return byQueue.get(key(topicId, queueId));
    }

    void add(final QueueCursor cursor)
    {
        byQueue.put(key(cursor.queue.topicId(), cursor.queue.queueId()), cursor);
        cursor.passCursors = this;
        cursor.passIndex = cursors.size();
        cursors.add(cursor);
    }

    /** The last cursor takes the index of the removed one. */
    void remove(final QueueCursor cursor)
    {
        byQueue.remove(key(cursor.queue.topicId(), cursor.queue.queueId()));
        cursors.get(cursors.size() - 1).passIndex = cursor.passIndex;
        ArrayListUtil.fastUnorderedRemove(cursors, cursor.passIndex);
        cursor.passCursors = null;
    }

    private static long key(final int topicId, final int queueId)
    {
        return (long)topicId << Integer.SIZE | queueId;
    }
}
