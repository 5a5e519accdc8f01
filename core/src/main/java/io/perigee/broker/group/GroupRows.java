package io.perigee.broker.group;

import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.Names;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The rows of groups in a snapshot: the groups in the order of their ids, then their starts, then their leases.
 * Deleted groups are listed too, unless the row LAST_GROUP_ID comes first.
 * <pre>
 *   GROUP           id: groupId; name UTF-8
 *   DELETED_GROUP   id: groupId
 *   OFFSETS         id: groupId; for each queue: topicId i32, queueId i32, resetEpoch i32, queueOffset i64
 *   LEASE           id: topicId; queueId i32, groupId i32, timeoutMs i32, generation i64, memberId i64
 *                   or, for the start of a group: 0 i32, groupId i32, id i32, -1 - time i64, 0 i64
 * </pre>
 * A version that has no starts takes one for a released lease of queue 0, which the leases after it replace.
 */
final class GroupRows
{
    private static final int OFFSETS_PER_ROW = 256;

    private final GroupTable groups;
    private final TopicTable topics;

    GroupRows(final GroupTable groups, final TopicTable topics)
    {
        this.groups = groups;
        this.topics = topics;
    }

    void write(final RowWriter rows)
    {
        if (topics.isSparse())
        {
            rows.add(List.of(groups.lastId()), (id) -> rows.row(RowType.LAST_GROUP_ID, id));
            rows.add(groups.shared(), (group) -> writeGroup(group.id(), rows));
        }
        else
        {
            rows.add(IntStream.rangeClosed(1, groups.lastId())::iterator, (final Integer id) -> writeGroup(id, rows));
        }
        rows.add(groups.shared(), (group) -> group.starts().forEach((start) ->
            writeLease(start.topicId(), 0, new Lease(group.id(), -1 - start.timeMs(), 0, start.id()), rows)));
        rows.add(topics.all(), (topic) -> writeLeases(topic, rows));
    }

    boolean read(final RowReader row)
    {
        switch (row.type())
        {
            case RowType.LAST_GROUP_ID ->
            {
                row.check(topics.isSparse() && 0 == groups.lastId() && row.id() >= 0);
                groups.restoreLastId(row.id());
            }
            case RowType.GROUP -> readGroup(row, row.id(), row.getName());
            case RowType.DELETED_GROUP ->
            {
                row.check(row.id() == groups.lastId() + 1);
                groups.addDeleted(row.id());
            }
            case RowType.OFFSETS -> readOffsets(row, groups.byId(row.id()));
            case RowType.LEASE -> readLease(row);
            default ->
            {
                return false;
            }
        }

        return true;
    }

    private void writeGroup(final int groupId, final RowWriter rows)
    {
        final Group group = groups.byId(groupId);
        if (null == group)
        {
            rows.row(RowType.DELETED_GROUP, groupId);
            return;
        }

        rows.row(RowType.GROUP, groupId).putName(group.name());
        for (int i = 0; i < group.offsets().size(); i++)
        {
            if (0 == i % OFFSETS_PER_ROW)
            {
                rows.row(RowType.OFFSETS, groupId);
            }
            final CommittedOffset offset = group.offsets().get(i);
            rows.putInt(offset.topicId()).putInt(offset.queueId())
                .putInt(offset.storedEpoch()).putLong(offset.currentOffset());
        }
    }

    private static void writeLeases(final Topic topic, final RowWriter rows)
    {
        for (int queueId = 0; queueId < topic.storedQueueCount(); queueId++)
        {
            for (final Lease lease : topic.queue(queueId).leases())
            {
                writeLease(topic.id(), queueId, lease, rows);
            }
        }
    }

    private static void writeLease(final int topicId, final int queueId, final Lease lease, final RowWriter rows)
    {
        rows.row(RowType.LEASE, topicId).putInt(queueId)
            .putInt(lease.groupId()).putInt(lease.timeoutMs()).putLong(lease.generation()).putLong(lease.memberId());
    }

    private void readGroup(final RowReader row, final int id, final String name)
    {
        row.check(Names.isGroup(name) && null == groups.byName(name));
        if (topics.isSparse())
        {
            row.check(id > 0 && id <= groups.lastId() && null == groups.byId(id));
            groups.restore(id, name);
        }
        else
        {
            row.check(id == groups.lastId() + 1);
            groups.add(id, name);
        }
    }

    private void readOffsets(final RowReader row, final Group group)
    {
        row.check(null != group && row.hasMore());
        while (row.hasMore())
        {
            final int topicId = row.getInt();
            final int queueId = row.getInt();
            final int resetEpoch = row.getInt();
            final long queueOffset = row.getLong();
            row.check(null != topics.queue(topicId, queueId) && queueOffset >= 0);
            group.committed(topicId, queueId).apply(resetEpoch, queueOffset);
        }
    }

    private void readLease(final RowReader row)
    {
        final TopicQueue queue = topics.queue(row.id(), row.getInt());
        final Group group = groups.byId(row.getInt());
        final int timeoutMs = row.getInt();
        final long generation = row.getLong();
        final long memberId = row.getLong();
        row.check(null != queue && null != group && (generation >= 0 ? timeoutMs >= 0 : timeoutMs > 0));
        if (generation >= 0)
        {
            groups.lease(queue, new Lease(group.id(), generation, memberId, timeoutMs));
        }
        else
        {
            group.replaceStart(GroupStart.NONE, new GroupStart(row.id(), timeoutMs, -1 - generation));
        }
    }
}
