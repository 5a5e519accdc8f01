package io.perigee.broker.topic;

import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.metadata.IdArray;
import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Permission;
import org.agrona.DirectBuffer;

import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Topics by id and name. One agent changes them; any agent may look them up by id. A deleted topic keeps its id and
 * name, and one that is created again gets a new id.
 */
public final class TopicTable implements ReplicatedTable
{
    private final ConsumeQueueStore consumeQueues;
    private final boolean isServed;
    private final TopicRows rows;
    private final CreatedNames created = new CreatedNames();
    private final MessageCursor cursor = new MessageCursor();
    private final Map<String, Topic> byName = new HashMap<>();
    private final Set<String> deletedNames = new HashSet<>();
    private final IdArray<Topic> byId = new IdArray<>();
    private volatile int lastId;
    private volatile long permissionVersion;
    private volatile int permission = Permission.READ_WRITE;
    private volatile long version;
    private int queueCount;

    /**
     * @param isServed true for the sequencer's table, which restores the consume queues from a snapshot. The other one
     *                 deletes the files of a deleted topic, because no crash can take its records back.
     */
    public TopicTable(final ConsumeQueueStore consumeQueues, final boolean isServed)
    {
        this.consumeQueues = consumeQueues;
        this.isServed = isServed;
        rows = new TopicRows(this, consumeQueues, isServed);
    }

    /** The topics that are about to be added. The owner only. */
    public CreatedNames created()
    {
        return created;
    }

    /** A queue of a topic; null if there is none. Any agent. */
    public TopicQueue queue(final int topicId, final int queueId)
    {
        final Topic topic = byId(topicId);
        return null == topic ? null : topic.queue(queueId);
    }

    /**
     * Find a topic. Any agent.
     *
     * @param topicId from a frame or a record.
     * @return null if there is no such topic.
     */
    public Topic byId(final int topicId)
    {
        final Topic topic = byId.get(topicId);
        return null == topic || topic.isDeleted() ? null : topic;
    }

    /** Null if there is no such topic. Any agent. */
    public String nameOf(final int topicId)
    {
        final Topic topic = byId(topicId);
        return null == topic ? null : topic.name();
    }

    /**
     * Find a topic. The owner only.
     *
     * @param name of the topic.
     * @return null if there is no such topic.
     */
    public Topic byName(final String name)
    {
        return byName.get(name);
    }

    /**
     * The highest id of a topic, also of a deleted one. Any agent.
     *
     * @return 0 if there was never a topic.
     */
    public int lastId()
    {
        return lastId;
    }

    /** All topics in the order of their ids, also deleted ones. Any agent. */
    public Topic[] all()
    {
        final Topic[] topics = new Topic[lastId];
        Arrays.setAll(topics, (index) -> byId.get(index + 1));
        return topics;
    }

    /** Rises with every change of a topic or of the broker's permission, after it. Any agent. */
    public long version()
    {
        return version;
    }

    /** How many topics there are. The owner only. */
    public int count()
    {
        return byName.size();
    }

    /**
     * How many queues all topics have together. The owner; other agents get at least those of the topics they see.
     *
     * @return the count.
     */
    public int queueCount()
    {
        return queueCount;
    }

    /** What the broker allows clients to do with all topics: bits of {@link Permission}. Any agent. */
    public int permission()
    {
        return permission;
    }

    /** Version in which the broker's permission was changed last. Any agent. */
    public long permissionVersion()
    {
        return permissionVersion;
    }

    /**
     * Change what the broker allows. The owner only.
     *
     * @param newPermission bits of {@link Permission}.
     */
    public void permission(final int newPermission)
    {
        permission = newPermission;
        byName.values().forEach((topic) -> topic.allow(newPermission));
        permissionVersion = version + 1;
        version = permissionVersion;
    }

    /**
     * Add a topic. The owner only.
     *
     * @param topicId    one more than the last one.
     * @param name       that no topic has.
     * @param queues     how many queues it has.
     * @return the new topic.
     */
    public Topic add(final int topicId, final String name, final int queues)
    {
        checkNext(topicId);
        return put(newTopic(topicId, name, queues, queues, Permission.READ_WRITE, queues(topicId, name, queues)));
    }

    /**
     * Change a topic. Queues are added as needed, and never removed. The owner only.
     *
     * @param topicId         of a topic.
     * @param readQueueCount  1 or more.
     * @param writeQueueCount 1 or more.
     * @param newPermission   bits of {@link Permission}.
     */
    public void change(
        final int topicId, final int readQueueCount, final int writeQueueCount, final int newPermission)
    {
        final Topic topic = byId(topicId);
        final int count = Math.max(topic.storedQueueCount(), Math.max(readQueueCount, writeQueueCount));
        final TopicQueue[] queues = queues(topicId, topic.name(), count);
        for (int queueId = 0; queueId < topic.storedQueueCount(); queueId++)
        {
            queues[queueId] = topic.queue(queueId);
        }
        put(newTopic(topicId, topic.name(), readQueueCount, writeQueueCount, newPermission, queues));
    }

    /**
     * Delete a topic. The owner only.
     *
     * @param topicId of a topic.
     */
    void delete(final int topicId)
    {
        final Topic topic = byId(topicId);
        topic.close();
        if (!isServed)
        {
            consumeQueues.delete(topic.consumeQueues());
        }
        put(newTopic(topicId, topic.name(), 0, 0, Permission.NONE, Topic.NO_QUEUES));
    }

    /**
     * Add a topic that was deleted. The owner only.
     *
     * @param topicId one more than the last one.
     * @param name    that it had.
     */
    public void addDeleted(final int topicId, final String name)
    {
        checkNext(topicId);
        put(newTopic(topicId, name, 0, 0, Permission.NONE, Topic.NO_QUEUES));
    }

    /** Forget the leases of a group, which is deleted. The owner only. */
    public void removeLeases(final int groupId)
    {
        for (final Topic topic : byName.values())
        {
            for (int queueId = 0; queueId < topic.storedQueueCount(); queueId++)
            {
                topic.queue(queueId).removeLease(groupId);
            }
        }
    }

    @Override
    public boolean appliesMessages()
    {
        return true;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        switch (record.type())
        {
            case RecordType.MESSAGE -> advance(byId(record.topicId()), record.queueId(), record.queueOffset());
            case RecordType.BATCH -> applyBatchRecord(record);
            case RecordType.TOPIC -> created.remove(
                add(record.topicId(), TopicRecords.name(record), TopicRecords.queueCount(record)).name());
            case RecordType.TOPIC_ALTER -> change(record.topicId(),
                TopicRecords.field(record, 0), TopicRecords.field(record, 1), TopicRecords.field(record, 2));
            case RecordType.TOPIC_DELETE -> delete(record.topicId());
            case RecordType.BROKER_ALTER -> permission(TopicRecords.field(record, 0));
            default ->
            {
            }
        }
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        if (RecordType.TOPIC == record.type())
        {
            created.remove(TopicRecords.name(record));
        }
        cursor.wrap(record.buffer(), record.offset(), position);
        while (cursor.next())
        {
            final TopicQueue queue = queue(cursor.topicId(), cursor.queueId());
            if (null != queue)
            {
                queue.nextAppendOffset = Math.min(queue.nextAppendOffset, cursor.queueOffset());
            }
        }
    }

    @Override
    public boolean prepareRows(final long position)
    {
        return rows.findOffsets(position);
    }

    @Override
    public void writeRows(final RowWriter writer)
    {
        rows.write(writer);
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        return rows.read(row);
    }

    private void applyBatchRecord(final RecordView record)
    {
        final DirectBuffer buffer = record.buffer();
        final int start = record.offset();
        final int end = start + record.length();
        final int firstTopicId = record.topicId();
        final Topic firstTopic = byId(firstTopicId);
        int entry = start + BatchLayout.FIRST_ENTRY_OFFSET;
        while (entry < end)
        {
            final int topicId = BatchLayout.topicId(buffer, start, entry);
            advance(firstTopicId == topicId ? firstTopic : byId(topicId),
                BatchLayout.queueId(buffer, start, entry), BatchLayout.queueOffset(buffer, start, entry));
            entry += BatchLayout.entryLength(buffer, entry);
        }
    }

    /** The topic is null if it was deleted: messages that were on their way may follow the deletion in the log. */
    private static void advance(final Topic topic, final int queueId, final long queueOffset)
    {
        final TopicQueue queue = null == topic ? null : topic.queue(queueId);
        if (null != queue)
        {
            // The sequencer has appended more since it has delivered a delayed message.
            queue.nextAppendOffset = Math.max(queue.nextAppendOffset, queueOffset + 1);
        }
    }

    private void checkNext(final int topicId)
    {
        if (topicId != lastId + 1)
        {
            throw new IllegalStateException("topic id " + topicId + " does not follow " + lastId);
        }
    }

    private Topic newTopic(
        final int topicId,
        final String name,
        final int readQueueCount,
        final int writeQueueCount,
        final int newPermission,
        final TopicQueue[] queues)
    {
        return new Topic(topicId, name, version + 1, readQueueCount, writeQueueCount, newPermission, queues);
    }

    private TopicQueue[] queues(final int topicId, final String name, final int count)
    {
        final String directory =
            deletedNames.contains(name) ? ConsumeQueueStore.laterDirectory(name, topicId) : name;
        final ConsumeQueue[] ofTopic = consumeQueues.queues(directory, topicId, count);
        final TopicQueue[] queues = new TopicQueue[count];
        Arrays.setAll(queues, (queueId) -> new TopicQueue(topicId, queueId, ofTopic[queueId]));

        return queues;
    }

    private Topic put(final Topic topic)
    {
        final Topic before = byId.get(topic.id());
        queueCount += topic.storedQueueCount() - (null == before ? 0 : before.storedQueueCount());
        if (topic.isDeleted())
        {
            byName.remove(topic.name());
            deletedNames.add(topic.name());
        }
        else
        {
            topic.allow(permission);
            byName.put(topic.name(), topic);
        }
        byId.set(topic.id(), topic);
        lastId = Math.max(lastId, topic.id());
        version = topic.version();

        return topic;
    }
}
