package io.perigee.broker.group;

import io.perigee.broker.append.ClockTable;
import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.metadata.IdMap;
import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicRecords;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.LeaseRows;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableInteger;

import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The consumer groups of the broker. Ids are never reused. One owner.
 */
public final class GroupTable implements ReplicatedTable
{
    final OrphanedLeases orphanedLeases = new OrphanedLeases();

    private final Map<String, Group> byName = new HashMap<>();
    private final IdMap<Group> byId = new IdMap<>();
    private final TopicReaders readers = new TopicReaders();
    private final MutableInteger offsetCount = new MutableInteger();
    private final MutableInteger startCount = new MutableInteger();
    private final CreatedNames created = new CreatedNames();
    private final TopicTable topics;
    private final GroupRows rows;
    private int lastId;

    public GroupTable(final TopicTable topics)
    {
        this.topics = topics;
        rows = new GroupRows(this, topics);
    }

    /** The groups that are about to be added. */
    public CreatedNames created()
    {
        return created;
    }

    /** The topics that the offsets are in. */
    public TopicTable topics()
    {
        return topics;
    }

    public Group byName(final String name)
    {
        return byName.get(name);
    }

    /**
     * Look a group up.
     *
     * @param groupId from a frame or a record.
     * @return null if there is no such group.
     */
    public Group byId(final int groupId)
    {
        return byId.get(groupId);
    }

    /** Null if there is no such group. Any thread. */
    public String nameOf(final int groupId)
    {
        final Group group = byId(groupId);
        return null == group ? null : group.name();
    }

    /** The id of the next group; the largest number if there is none. */
    int idAfter(final int groupId)
    {
        return byId.idAfter(groupId);
    }

    /** The ids of the groups that have an offset, a start or a lease in a topic. */
    int[] readersOf(final int topicId)
    {
        return readers.groupsOf(topicId);
    }

    /** The highest id of a group, also of a deleted one; 0 if there was never a group. */
    public int lastId()
    {
        return lastId;
    }

    /** All groups, for other threads, which may iterate while the groups change. */
    public Iterable<Group> shared()
    {
        return byId.values();
    }

    public int count()
    {
        return byName.size();
    }

    /** How many offsets all groups have together. */
    public int offsetCount()
    {
        return offsetCount.get();
    }

    /** How many starts all groups have together. */
    public int startCount()
    {
        return startCount.get();
    }

    /**
     * Add the group that a record describes.
     *
     * @param groupId one more than there were groups.
     * @param name    that no group has.
     * @return the new group.
     */
    public Group add(final int groupId, final String name)
    {
        checkNext(groupId);
        lastId = groupId;
        return restore(groupId, name);
    }

    /** The ids up to this one are used. */
    void restoreLastId(final int groupId)
    {
        lastId = groupId;
    }

    Group restore(final int groupId, final String name)
    {
        final Group group = new Group(groupId, name, offsetCount, startCount, readers);
        byId.put(group);
        byName.put(name, group);

        return group;
    }

    /** Add a group that was deleted. */
    public void addDeleted(final int groupId)
    {
        checkNext(groupId);
        lastId = groupId;
    }

    private void checkNext(final int groupId)
    {
        if (groupId != lastId + 1)
        {
            throw new IllegalStateException("group id " + groupId + " does not follow " + lastId);
        }
    }

    /** Delete a group with its offsets and leases. */
    private void delete(final int groupId)
    {
        final Group group = byId(groupId);
        byName.remove(group.name());
        byId.remove(groupId);
        offsetCount.set(offsetCount.get() - group.offsets().size());
        startCount.set(startCount.get() - group.starts().size());
        IntStream.of(readers.removeGroup(groupId)).forEach((topicId) -> topics.removeLeases(topicId, groupId));
    }

    void lease(final TopicQueue queue, final Lease lease)
    {
        queue.lease(lease);
        readers.add(queue.topicId(), lease.groupId());
    }

    /** How many groups have a committed offset in a topic. */
    public long countIn(final int topicId)
    {
        return IntStream.of(readersOf(topicId)).filter((id) -> byId(id).hasCommittedIn(topics.byId(topicId))).count();
    }

    /**
     * Let the groups that have offsets in a topic start at the first message of its new queues: the next member could
     * start at the end, and miss what has arrived while the group had no members. Offsets that exist stay.
     *
     * @param topicId      of the topic.
     * @param firstQueueId of the new queues.
     * @param queueCount   of the topic.
     */
    private void addQueues(final int topicId, final int firstQueueId, final int queueCount, final long timeMs)
    {
        for (final int groupId : readersOf(topicId))
        {
            final Group group = byId(groupId);
            if (firstQueueId < queueCount && group.hasCommittedIn(topics.byId(topicId)))
            {
                for (int queueId = firstQueueId; queueId < queueCount; queueId++)
                {
                    group.committed(topicId, queueId).apply(0, 0, timeMs);
                }
            }
        }
    }

    /** Forget the offsets that no committed record says. */
    public void revertOffsets()
    {
        byName.values().forEach((group) -> group.offsets().forEach(CommittedOffset::revert));
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        final DirectBuffer buffer = record.buffer();
        final int body = record.bodyOffset();
        final int topicId = record.topicId();
        switch (record.type())
        {
            case RecordType.GROUP ->
                created.remove(add(GroupRecords.groupId(buffer, body), TopicRecords.name(record)).name());
            case RecordType.TERM ->
                byName.values().forEach((group) -> group.onClockBack(Math.max(0, -ClockTable.stepMs(record))));
            case RecordType.GROUP_DELETE -> delete(GroupRecords.groupId(buffer, body));
            case RecordType.OFFSETS ->
                applyOffsets(buffer, body, body + record.bodyLength(), record.storeTimestampMs());
            case RecordType.LEASES -> applyLeases(buffer, body, body + record.bodyLength());
            case RecordType.TOPIC_ALTER -> addQueues(
                topicId, topics.byId(topicId).queueCount(), TopicRecords.queueCount(record), record.storeTimestampMs());
            case RecordType.TOPIC_DELETE ->
            {
                orphanedLeases.onDeleted(topics.byId(topicId), this);
                IntStream.of(readers.removeTopic(topicId))
                    .forEach((groupId) -> byId(groupId).removeOffsets(topics.byId(topicId)));
            }
            default ->
            {
            }
        }
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        if (RecordType.GROUP == record.type())
        {
            created.remove(TopicRecords.name(record));
        }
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

    private void applyLeases(final DirectBuffer buffer, final int begin, final int end)
    {
        for (int row = begin; row < end; row += GroupRecords.LEASES_ROW_LENGTH)
        {
            final Topic topic = topics.byId(LeaseRows.topicId(buffer, row));
            final Lease lease = GroupRecords.lease(buffer, row);
            if (null != topic && null != byId(lease.groupId()))
            {
                lease(topic.queue(LeaseRows.queueId(buffer, row)), lease);
                orphanedLeases.onLease(lease.groupId(), topic.name(), LeaseRows.queueId(buffer, row));
            }
        }
    }

    private void applyOffsets(final DirectBuffer buffer, final int begin, final int end, final long timeMs)
    {
        for (int row = begin; row < end; row += GroupRecords.OFFSETS_ROW_LENGTH)
        {
            // Offsets may follow the deletion of their topic or group in the log.
            final int topicId = GroupRecords.offsetsTopicId(buffer, row);
            final Group group = byId(GroupRecords.offsetsGroupId(buffer, row));
            if (null != topics.byId(topicId) && null != group)
            {
                group.committed(topicId, GroupRecords.offsetsQueueId(buffer, row)).apply(
                    GroupRecords.offsetsResetEpoch(buffer, row), GroupRecords.offsetsQueueOffset(buffer, row), timeMs);
            }
            else if (null != topics.byId(-topicId) && null != group)
            {
                final GroupStart stored = group.start(-topicId);
                group.replaceStart(GroupRecords.replacedStartId(buffer, row),
                    GroupRecords.start(buffer, row).since(null == stored ? timeMs : stored.sinceMs()));
            }
        }
    }
}
