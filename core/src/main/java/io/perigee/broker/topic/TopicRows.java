package io.perigee.broker.topic;

import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.Names;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.protocol.Permission;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The rows of topics in a snapshot, in the order of their ids. Deleted ones are listed too, unless the row
 * LAST_TOPIC_ID comes first. After that row, LATER_TOPIC is a TOPIC whose directory is named with its id.
 * <pre>
 *   BROKER     id: permission
 *   TOPIC      id: topicId; queueCount i32, name UTF-8
 *   SETTINGS   id: topicId; readQueueCount i32, writeQueueCount i32, permission i32
 *   QUEUES     id: topicId; first queueId i32, for each queue from there on: minOffset i64, nextOffset i64
 *   DELETED    id: topicId; name UTF-8
 * </pre>
 * SETTINGS and BROKER are left out while they were never changed: then both queue counts are that of the topic, and
 * clients may read and write.
 */
final class TopicRows
{
    private static final int QUEUES_PER_ROW = 256;
    private static final int QUEUES_PER_CYCLE = 256;
    private static final int QUEUE_LENGTH = 16;

    private final TopicTable topics;
    private final ConsumeQueueStore consumeQueues;
    private final boolean isServed;
    /** Position of the snapshot that offsets were found for last, and the next queue. */
    private long offsetsPosition = -1;
    private int topicId;
    private int queueId;

    TopicRows(final TopicTable topics, final ConsumeQueueStore consumeQueues, final boolean isServed)
    {
        this.topics = topics;
        this.consumeQueues = consumeQueues;
        this.isServed = isServed;
    }

    /** Find the next offsets of some more queues, because plain messages were passed over; true after the last. */
    boolean findOffsets(final long position)
    {
        if (position != offsetsPosition)
        {
            offsetsPosition = position;
            topicId = 1;
            queueId = 0;
        }
        for (int i = 0; i < QUEUES_PER_CYCLE && topicId <= topics.lastId(); i++)
        {
            final TopicQueue queue = topics.queue(topicId, queueId);
            if (null == queue)
            {
                queueId = 0;
                topicId = topics.idAfter(topicId);
                continue;
            }
            final long offset = consumeQueues.offsetAt(queue.consumeQueue(), queue.nextAppendOffset, position);
            if (ConsumeQueueStore.NOT_READY == offset)
            {
                consumeQueues.doWork();
                return false;
            }
            queue.nextAppendOffset = offset;
            queueId++;
        }
        return topicId > topics.lastId();
    }

    void write(final RowWriter rows)
    {
        if (Permission.READ_WRITE != topics.permission())
        {
            rows.add(List.of(topics.permission()), (permission) -> rows.row(RowType.BROKER, permission));
        }
        if (topics.isSparse())
        {
            rows.add(List.of(topics.lastId()), (id) -> rows.row(RowType.LAST_TOPIC_ID, id));
            rows.add(topics.all(), (topic) -> write(topic.id(), rows));
        }
        else
        {
            rows.add(IntStream.rangeClosed(1, topics.lastId())::iterator, (final Integer id) -> write(id, rows));
        }
    }

    boolean read(final RowReader row)
    {
        switch (row.type())
        {
            case RowType.BROKER ->
            {
                row.check(Permission.isValid(row.id()));
                topics.permission(row.id());
            }
            case RowType.LAST_TOPIC_ID ->
            {
                row.check(0 == topics.lastId() && row.id() >= 0 && row.id() < Integer.MAX_VALUE);
                topics.makeSparse(row.id());
            }
            case RowType.TOPIC, RowType.LATER_TOPIC -> readTopic(row);
            case RowType.DELETED ->
            {
                row.check(!topics.isSparse());
                topics.addDeleted(row.id(), newName(row));
            }
            case RowType.SETTINGS -> readSettings(row, topics.byId(row.id()));
            case RowType.QUEUES -> readQueues(row, topics.byId(row.id()));
            default ->
            {
                return false;
            }
        }

        return true;
    }

    private void write(final int id, final RowWriter rows)
    {
        final Topic topic = topics.byId(id);
        if (null == topic)
        {
            rows.row(RowType.DELETED, id).putName(topics.deletedName(id));
            return;
        }

        final int stored = topic.storedQueueCount();
        rows.row(topics.isSparse() && topics.hasLaterDirectory(id) ? RowType.LATER_TOPIC : RowType.TOPIC, id)
            .putInt(stored).putName(topic.name());
        if (Permission.READ_WRITE != topic.permission() ||
            stored != topic.readQueueCount() || stored != topic.writeQueueCount())
        {
            rows.row(RowType.SETTINGS, topic.id())
                .putInt(topic.readQueueCount()).putInt(topic.writeQueueCount()).putInt(topic.permission());
        }
        for (int i = 0; i < stored; i++)
        {
            if (0 == i % QUEUES_PER_ROW)
            {
                rows.row(RowType.QUEUES, topic.id()).putInt(i);
            }
            final TopicQueue queue = topic.queue(i);
            final long nextOffset = queue.nextAppendOffset;
            rows.putLong(Math.min(queue.consumeQueue().minOffset(), nextOffset)).putLong(nextOffset);
        }
    }

    private String newName(final RowReader row)
    {
        final String name = row.getName();
        final int id = row.id();
        row.check(topics.isSparse() ?
            id > 0 && id <= topics.lastId() && null == topics.byId(id) : id == topics.lastId() + 1);
        row.check(Names.isTopic(name) && null == topics.byName(name));

        return name;
    }

    private void readTopic(final RowReader row)
    {
        // Each queue takes some bytes of the snapshot.
        final int queueCount = row.getInt();
        row.check(queueCount > 0 && queueCount <= row.contentLength() / QUEUE_LENGTH - topics.queueCount());
        if (topics.isSparse())
        {
            topics.add(row.id(), newName(row), queueCount, RowType.LATER_TOPIC == row.type());
        }
        else
        {
            row.check(RowType.TOPIC == row.type());
            topics.add(row.id(), newName(row), queueCount);
        }
    }

    private void readSettings(final RowReader row, final Topic topic)
    {
        final int readQueueCount = row.getInt();
        final int writeQueueCount = row.getInt();
        final int permission = row.getInt();
        row.check(null != topic && Math.min(readQueueCount, writeQueueCount) > 0 &&
            Math.max(readQueueCount, writeQueueCount) <= topic.storedQueueCount() && Permission.isValid(permission));
        topics.change(topic.id(), readQueueCount, writeQueueCount, permission);
    }

    private void readQueues(final RowReader row, final Topic topic)
    {
        final int first = row.getInt();
        row.check(null != topic && row.hasMore());
        for (int i = first; row.hasMore(); i++)
        {
            final TopicQueue queue = topic.queue(i);
            final long minOffset = row.getLong();
            final long nextOffset = row.getLong();
            row.check(null != queue && minOffset >= 0 && minOffset <= nextOffset);
            queue.nextAppendOffset = nextOffset;
            if (isServed)
            {
                consumeQueues.restore(queue.consumeQueue(), minOffset, nextOffset);
            }
        }
    }
}
