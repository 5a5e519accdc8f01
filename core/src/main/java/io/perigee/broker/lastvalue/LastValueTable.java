package io.perigee.broker.lastvalue;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * The last values of all topics. It depends on no other table, so that delivery can own an instance. Its rows:
 * <pre>
 *   LAST_VALUES   id: topicId; maxKeys i32, maxLength i32, for each queue: id i32, completeOffset i64, endOffset i64
 *   LAST_VALUE    id: topicId; the record as it is delivered. The rows of a queue are in the order of their offsets.
 * </pre>
 */
public final class LastValueTable implements ReplicatedTable
{
    private final Int2ObjectHashMap<TopicValues> topics = new Int2ObjectHashMap<>();
    private final MessageCursor cursor = new MessageCursor();
    private long copyCount;

    /** Null if the topic keeps no values. */
    public TopicValues topic(final int topicId)
    {
        return topics.get(topicId);
    }

    List<TopicValues> topics()
    {
        return topics.values().stream().sorted(Comparator.comparingInt((topic) -> topic.topicId)).toList();
    }

    @Override
    public boolean appliesMessages()
    {
        return true;
    }

    @Override
    public boolean needsBody(final RecordView message)
    {
        return topics.containsKey(message.topicId()) && message.length() <= LastValueLimits.MOST_RECORD_LENGTH;
    }

    @Override
    public long copyCount()
    {
        return copyCount;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        if (RecordType.LAST_VALUES == record.type())
        {
            limit(record.topicId(), LastValueLimits.of(record));
        }
        else if (RecordType.TOPIC_DELETE == record.type())
        {
            remove(record.topicId());
        }
        else if (!topics.isEmpty())
        {
            cursor.wrap(record.buffer(), record.offset(), position);
            while (cursor.next())
            {
                put(topics.get(cursor.topicId()));
            }
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        for (final TopicValues topic : topics())
        {
            rows.add(List.of(topic), (item) -> writeLimits(item, rows));
            for (final QueueValues queue : topic.queues())
            {
                final Iterable<LastValue> values =
                    () -> IntStream.range(0, queue.size()).mapToObj(queue::value).filter(Objects::nonNull).iterator();
                rows.add(values,
                    (value) -> rows.row(RowType.LAST_VALUE, topic.topicId).putBytes(value.record, value.length));
            }
        }
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.LAST_VALUES == row.type())
        {
            readLimits(row);
        }
        else if (RowType.LAST_VALUE == row.type())
        {
            readValue(row);
        }

        return RowType.LAST_VALUES == row.type() || RowType.LAST_VALUE == row.type();
    }

    /** Read a row of the type LAST_VALUE, and return its message. */
    MessageCursor readValue(final RowReader row)
    {
        final TopicValues topic = topics.get(row.id());
        final UnsafeBuffer record = new UnsafeBuffer(row.getBytes());
        row.check(null != topic && record.capacity() == RecordView.check(record, 0, record.capacity()));
        final MessageCursor message = new MessageCursor().wrap(record, 0, RecordLayout.deliveredPosition(record, 0));
        final QueueValues queue = topic.queue(message.queueId());
        row.check(RecordType.MESSAGE == RecordLayout.type(record, 0) && row.id() == message.topicId() &&
            message.queueOffset() >= 0 && message.queueOffset() < queue.endOffset &&
            queue.size() == queue.indexOf(message.queueOffset()) && topic.restore(message));

        return message;
    }

    private void limit(final int topicId, final LastValueLimits limits)
    {
        if (0 == limits.maxKeys())
        {
            remove(topicId);
        }
        else if (topics.containsKey(topicId))
        {
            topics.get(topicId).limit(limits);
        }
        else
        {
            topics.put(topicId, new TopicValues(topicId, limits));
        }
    }

    private void remove(final int topicId)
    {
        final TopicValues removed = topics.remove(topicId);
        if (null != removed)
        {
            removed.clear();
        }
    }

    private void put(final TopicValues topic)
    {
        if (null != topic && topic.limits.fits(cursor))
        {
            topic.put(cursor);
            copyCount++;
        }
    }

    private static void writeLimits(final TopicValues topic, final RowWriter rows)
    {
        rows.row(RowType.LAST_VALUES, topic.topicId)
            .putInt(topic.limits.maxKeys()).putInt(topic.limits.maxLengthBytes());
        for (final QueueValues queue : topic.queues())
        {
            rows.putInt(queue.queueId).putLong(queue.completeOffset).putLong(queue.endOffset);
        }
    }

    private void readLimits(final RowReader row)
    {
        final LastValueLimits limits = new LastValueLimits(row.getInt(), row.getInt());
        row.check(limits.isValid() && row.id() > 0 && !topics.containsKey(row.id()));
        limit(row.id(), limits);
        while (row.hasMore())
        {
            final int queueId = row.getInt();
            row.check(queueId >= 0 && queueId <= RecordLayout.U16_MAX);
            final QueueValues queue = topics.get(row.id()).queue(queueId);
            queue.completeOffset = row.getLong();
            queue.endOffset = row.getLong();
        }
    }
}
