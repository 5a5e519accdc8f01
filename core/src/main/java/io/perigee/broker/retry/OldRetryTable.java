package io.perigee.broker.retry;

import io.perigee.broker.metadata.IdMap;
import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.topic.TopicTable;
import io.perigee.broker.topic.TopicTotal;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

import static io.perigee.broker.timer.TimerTable.PRODUCER_ID;

/**
 * The retries that still wait from the time when the log had a record version below 4, and so no timers. They are
 * records of type DELAYED, and no new retry enters this table. One owner.
 * <p>
 * The time of a record is by a wall clock that may have been wrong. So the leader takes each message once to read its
 * delay, and then {@linkplain #schedule schedules} it by the steady clock of its {@link OldRetryDrain}.
 * <pre>
 *   row DELAYED   id: topicId; position i64, time i64, length of the record i32, position of its source i64
 * </pre>
 */
public final class OldRetryTable implements ReplicatedTable
{
    /** Result of {@link #dueMs}. */
    static final long UNSCHEDULED = Long.MIN_VALUE;

    private final TreeMap<Long, OldRetry> byPosition = new TreeMap<>();
    /** Copies that have the steady time, by position. */
    private final Map<Long, OldRetry> scheduled = new HashMap<>();
    /** Those copies that were not taken. */
    private final TreeSet<OldRetry> waiting = new TreeSet<>();
    /** Messages that are neither scheduled nor taken. */
    private final TreeSet<OldRetry> unscheduled = new TreeSet<>();
    private final Set<Source> sources = new HashSet<>();
    private final TopicTable topics;
    private final IdMap<TopicTotal> countByTopic = new IdMap<>();
    private long lengthBytes;

    public OldRetryTable(final TopicTable topics)
    {
        this.topics = topics;
    }

    public int count()
    {
        return byPosition.size();
    }

    /** Messages that wait for a topic. Any thread; others than the owner may read an older value. */
    public int count(final int topicId)
    {
        final TopicTotal total = countByTopic.get(topicId);

        return null == total ? 0 : (int)total.count;
    }

    /** Length of all messages together. */
    long lengthBytes()
    {
        return lengthBytes;
    }

    /** All messages in the order of their positions. */
    public Collection<OldRetry> all()
    {
        return byPosition.values();
    }

    @Override
    public long oldestPosition()
    {
        return byPosition.isEmpty() ? Long.MAX_VALUE : byPosition.firstKey();
    }

    @Override
    public boolean appliesMessages()
    {
        return true;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        final int type = record.type();
        if (RecordType.TOPIC_DELETE == type)
        {
            removeTopic(record.topicId());
        }
        else if (RecordType.MESSAGE == type && PRODUCER_ID == record.producerId() && record.producerSequence() >= 0)
        {
            remove(record.producerSequence());
        }
        else if (RecordType.DELAYED == type)
        {
            final long source =
                PRODUCER_ID == record.producerId() ? remove(record.producerSequence()) : record.producerSequence();
            if (null != topics.byId(record.topicId()))
            {
                add(new OldRetry(position, record.length(), record.queueOffset(), record.topicId(), source));
            }
        }
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        if (PRODUCER_ID == record.producerId())
        {
            putBack(record.producerSequence());
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        rows.add(all(), (message) -> rows.row(RowType.DELAYED, message.topicId()).putLong(message.position())
            .putLong(message.timeMs()).putInt(message.lengthBytes()).putLong(message.sourcePosition()));
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.DELAYED != row.type())
        {
            return false;
        }

        final long position = row.getLong();
        final long timeMs = row.getLong();
        final int length = row.getInt();
        row.check(null != topics.byId(row.id()) && position >= 0 && timeMs >= 0 && length > 0);
        add(new OldRetry(position, length, timeMs, row.id(), row.getLong()));

        return true;
    }

    boolean contains(final OldRetry message)
    {
        return byPosition.containsKey(message.position());
    }

    /** Whether a copy of the message at a position already waits for a topic. */
    boolean hasCopyOf(final long sourcePosition, final int topicId)
    {
        return sources.contains(new Source(sourcePosition, topicId));
    }

    /** A committed record holds a message. */
    public void add(final OldRetry message)
    {
        if (null == byPosition.put(message.position(), message))
        {
            lengthBytes += message.lengthBytes();
            if (null == countByTopic.get(message.topicId()))
            {
                countByTopic.put(new TopicTotal(message.topicId()));
            }
            countByTopic.get(message.topicId()).count++;
        }
        sources.add(Source.of(message));
        putBack(message.position());
    }

    /**
     * A committed record has taken the place of the message at a position.
     *
     * @return position of the message that it was a copy of.
     */
    private long remove(final long position)
    {
        final OldRetry removed = byPosition.remove(position);
        if (null == removed)
        {
            return position;
        }
        lengthBytes -= removed.lengthBytes();
        if (0 == --countByTopic.get(removed.topicId()).count)
        {
            countByTopic.remove(removed.topicId());
        }
        withdraw(removed);
        scheduled.remove(position);
        sources.remove(Source.of(removed));

        return removed.sourcePosition();
    }

    /** Forget the messages of a topic, which is deleted. */
    private void removeTopic(final int topicId)
    {
        final List<OldRetry> ofTopic = byPosition.values().stream()
            .filter((message) -> topicId == message.topicId()).limit(count(topicId)).toList();
        ofTopic.forEach((message) -> remove(message.position()));
    }

    /**
     * Take a message, to schedule it or to append it again. It stays in the list until that record is committed.
     *
     * @param timeMs       steady time up to which messages are due.
     * @param keptPosition before which the log should not have to keep messages, due or not.
     * @return null if there is none.
     */
    OldRetry take(final long timeMs, final long keptPosition)
    {
        for (final OldRetry message : byPosition.headMap(keptPosition).values())
        {
            if (withdraw(message))
            {
                return message;
            }
        }

        return waiting.isEmpty() || waiting.first().timeMs() > timeMs ? unscheduled.pollFirst() : waiting.pollFirst();
    }

    /** When a message is due by the steady clock; {@link #UNSCHEDULED} before it is scheduled. */
    long dueMs(final OldRetry message)
    {
        final OldRetry copy = scheduled.get(message.position());

        return null == copy ? UNSCHEDULED : copy.timeMs();
    }

    /** When the next scheduled message is due by the steady clock; the largest number without one. */
    public long nextDueMs()
    {
        return waiting.isEmpty() ? Long.MAX_VALUE : waiting.first().timeMs();
    }

    /** Let an unscheduled message that was taken wait until a steady time. */
    void schedule(final OldRetry message, final long dueMs)
    {
        withdraw(message);
        scheduled.put(message.position(), new OldRetry(
            message.position(), message.lengthBytes(), dueMs, message.topicId(), message.sourcePosition()));
        putBack(message.position());
    }

    /** The record that has taken the place of a message is cut off the log: the message waits again. */
    private void putBack(final long position)
    {
        if (scheduled.containsKey(position))
        {
            waiting.add(scheduled.get(position));
        }
        else if (byPosition.containsKey(position))
        {
            unscheduled.add(byPosition.get(position));
        }
    }

    /** Returns false if the message was taken already. */
    private boolean withdraw(final OldRetry message)
    {
        final OldRetry copy = scheduled.get(message.position());

        return null == copy ? unscheduled.remove(message) : waiting.remove(copy);
    }

    /**
     * What a message is a copy of. Several groups can fail on one message, and each has topics of its own.
     *
     * @param position of the message that was copied.
     * @param topicId  of the topic that gets the copy.
     */
    private record Source(long position, int topicId)
    {
        static Source of(final OldRetry message)
        {
            return new Source(message.sourcePosition(), message.topicId());
        }
    }
}
