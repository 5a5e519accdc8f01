package io.perigee.broker.delivery.queue;

import io.perigee.broker.delivery.stream.StreamFilter;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import org.agrona.collections.ArrayListUtil;
import org.agrona.collections.Int2IntCounterMap;
import org.agrona.collections.Long2ObjectHashMap;

import java.util.ArrayList;

/** The pulls in a {@link Pass}, at most one for each queue. Owned by the delivery agent. */
final class PassCursors implements StreamFilter
{
    private final TopicTable topics;
    private final Long2ObjectHashMap<QueueCursor> byQueue = new Long2ObjectHashMap<>();
    private final Int2IntCounterMap countByTopic = new Int2IntCounterMap(0);
    private final ArrayList<QueueCursor> cursors = new ArrayList<>();

    PassCursors(final TopicTable topics)
    {
        this.topics = topics;
    }

    @Override
    public boolean hasTopic(final int topicId)
    {
        return countByTopic.get(topicId) > 0;
    }

    @Override
    public boolean hasAllQueues(final int topicId)
    {
        final Topic topic = topics.byId(topicId);
        return null != topic && hasTopic(topicId) && countByTopic.get(topicId) >= topic.readQueueCount();
    }

    @Override
    public boolean hasQueue(final int topicId, final int queueId)
    {
        return byQueue.containsKey(key(topicId, queueId));
    }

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

    void add(final QueueCursor cursor)
    {
        byQueue.put(key(cursor.queue.topicId(), cursor.queue.queueId()), cursor);
        countByTopic.incrementAndGet(cursor.queue.topicId());
        cursor.passCursors = this;
        cursor.passIndex = cursors.size();
        cursors.add(cursor);
    }

    /** The last cursor takes the index of the removed one. */
    void remove(final QueueCursor cursor)
    {
        byQueue.remove(key(cursor.queue.topicId(), cursor.queue.queueId()));
        countByTopic.decrementAndGet(cursor.queue.topicId());
        cursors.get(cursors.size() - 1).passIndex = cursor.passIndex;
        ArrayListUtil.fastUnorderedRemove(cursors, cursor.passIndex);
        cursor.passCursors = null;
    }

    private static long key(final int topicId, final int queueId)
    {
        return (long)topicId << Integer.SIZE | queueId;
    }
}
