package io.perigee.broker.topic;

import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.metadata.IdMap;
import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Permission;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntHashSet;

import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Topics by id and name. One agent changes them; any agent may look them up by id. Ids are never reused, because
 * old records and clients name them.
 * <p>
 * A topic must not find the files of an earlier one with its name, so its directory is then named with its id. Until
 * the log has {@link RecordFormat#SPARSE_IDS_VERSION}, the names of deleted topics are kept to decide that as older
 * programs do. From then on nothing of a deleted one is kept, so every topic that follows a deletion gets such a
 * directory.
 */
public final class TopicTable implements ReplicatedTable
{
    private final ConsumeQueueStore consumeQueues;
    private final boolean isServed;
    private final TopicRows rows;
    private final CreatedNames created = new CreatedNames();
    private final MessageCursor cursor = new MessageCursor();
    private final Map<String, Topic> byName = new HashMap<>();
    private final IdMap<Topic> byId = new IdMap<>();
    /** The topics whose directories are named with their ids. */
    private final IntHashSet laterIds = new IntHashSet();
    private final Map<Integer, String> deletedById = new HashMap<>();
    private final Set<String> deletedNames = new HashSet<>();
    private boolean isSparse;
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
        return byId.get(topicId);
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

    /** A view of all topics in the order of their ids. Any agent. */
    public Collection<Topic> all()
    {
        return byId.values();
    }

    /** The id of the next topic; the largest number if there is none. Any agent. */
    int idAfter(final int topicId)
    {
        return byId.idAfter(topicId);
    }

    /** Whether snapshots leave out deleted topics and groups. The owner only. */
    public boolean isSparse()
    {
        return isSparse;
    }

    /** How many deleted topics are still kept. The owner only. */
    public int deletedCount()
    {
        return deletedById.size();
    }

    String deletedName(final int topicId)
    {
        return deletedById.get(topicId);
    }

    boolean hasLaterDirectory(final int topicId)
    {
        return laterIds.contains(topicId);
    }

    /** Keep no deleted topics from now on; the ids up to this one are used. */
    void makeSparse(final int usedId)
    {
        isSparse = true;
        lastId = usedId;
        deletedById.clear();
        deletedNames.clear();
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
        return add(topicId, name, queues, isSparse ? byName.size() < lastId : deletedNames.contains(name));
    }

    Topic add(final int topicId, final String name, final int queues, final boolean hasLaterDirectory)
    {
        if (hasLaterDirectory)
        {
            laterIds.add(topicId);
        }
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
        byId.remove(topicId);
        byName.remove(topic.name());
        laterIds.remove(topicId);
        queueCount -= topic.storedQueueCount();
        onDeleted(topicId, topic.name());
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
        lastId = topicId;
        onDeleted(topicId, name);
    }

    /** Forget the leases in a topic of a group, which is deleted. The owner only. */
    public void removeLeases(final int topicId, final int groupId)
    {
        final Topic topic = byId(topicId);
        for (int queueId = 0; queueId < topic.storedQueueCount(); queueId++)
        {
            topic.queue(queueId).removeLease(groupId);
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
            case RecordType.BATCH, RecordType.PACKED_BATCH -> applyBatchRecord(record);
            case RecordType.TOPIC -> created.remove(
                add(record.topicId(), TopicRecords.name(record), TopicRecords.queueCount(record)).name());
            case RecordType.TOPIC_ALTER -> change(record.topicId(),
                TopicRecords.field(record, 0), TopicRecords.field(record, 1), TopicRecords.field(record, 2));
            case RecordType.TOPIC_DELETE -> delete(record.topicId());
            case RecordType.BROKER_ALTER -> permission(TopicRecords.field(record, 0));
            case RecordType.VERSION ->
            {
                if (RecordFormat.raisedVersion(record.buffer(), record.offset()) >= RecordFormat.SPARSE_IDS_VERSION)
                {
                    makeSparse(lastId);
                }
            }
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
        else if (RecordType.TOPIC_ALTER == record.type() && null != byId(record.topicId()))
        {
            byId(record.topicId()).allow(permission());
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
        int entry = record.bodyOffset();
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

    private void onDeleted(final int topicId, final String name)
    {
        if (!isSparse)
        {
            deletedById.put(topicId, name);
            deletedNames.add(name);
        }
        version = version + 1;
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
        final String directory = hasLaterDirectory(topicId) ? ConsumeQueueStore.laterDirectory(name, topicId) : name;
        final ConsumeQueue[] ofTopic = consumeQueues.queues(directory, topicId, count);
        final TopicQueue[] queues = new TopicQueue[count];
        Arrays.setAll(queues, (queueId) -> new TopicQueue(topicId, queueId, ofTopic[queueId]));

        return queues;
    }

    private Topic put(final Topic topic)
    {
        final Topic before = byId.get(topic.id());
        queueCount += topic.storedQueueCount() - (null == before ? 0 : before.storedQueueCount());
        topic.allow(permission);
        byName.put(topic.name(), topic);
        byId.put(topic);
        lastId = Math.max(lastId, topic.id());
        version = topic.version();

        return topic;
    }
}
