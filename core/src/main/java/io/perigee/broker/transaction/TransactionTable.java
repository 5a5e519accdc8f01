package io.perigee.broker.transaction;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.Names;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.TransactionOutcome;
import org.agrona.collections.Long2LongCounterMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.collections.Object2LongCounterMap;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The open transactions, and the outcomes of the last ones that have ended. A leader enters a half message when it
 * appends it; all else follows the committed records. One owner.
 * <pre>
 *   row TRANSACTION   id: topicId; transaction i64, position i64, startMs i64, length of the record i32, queueId i32,
 *                     immunitySeconds i32, group
 *   row OUTCOME       id: outcome; transaction i64; the oldest first
 * </pre>
 */
public final class TransactionTable implements ReplicatedTable
{
    /** Producer id of the copy of a half message. Its producer sequence is the id of the transaction. */
    public static final long PRODUCER_ID = -2;
    /** Outcomes that are remembered, for ends that come again. */
    static final int MAX_OUTCOMES = 16_384;

    /** A producer that lives asks for checks more often. */
    private static final long MAX_POLL_INTERVAL_MS = 1_000;
    private static final Comparator<Transaction> BY_DUE_TIME = Comparator
        .<Transaction>comparingLong((transaction) -> transaction.dueMs)
        .thenComparingLong((transaction) -> transaction.id);

    private final Long2ObjectHashMap<Transaction> byId = new Long2ObjectHashMap<>();
    private final TreeMap<Long, Transaction> byPosition = new TreeMap<>();
    private final Map<String, TreeSet<Transaction>> byGroup = new HashMap<>();
    private final Map<Long, TransactionOutcome> outcomes = new LinkedHashMap<>();
    private final Long2LongCounterMap lengthByUser = new Long2LongCounterMap(0);
    private final Long2LongCounterMap lengthByTopic = new Long2LongCounterMap(0);
    private final Object2LongCounterMap<String> lengthByGroup = new Object2LongCounterMap<>(0);
    private final TopicTable topics;
    private long lengthBytes;
    private volatile int count;
    private volatile Transaction oldest;

    public TransactionTable(final TopicTable topics)
    {
        this.topics = topics;
    }

    /** Open transactions. Any thread. */
    public int count()
    {
        return count;
    }

    /** Of the transaction that is first in the log, at a time of the monotonic clock; 0 for none. Any thread. */
    public long oldestAgeMs(final long nowMs)
    {
        final Transaction open = oldest;

        return null == open ? 0 : open.ageMs(nowMs);
    }

    /** When a leader has the next check, by the monotonic clock. Groups that do not take their checks are left out. */
    public long nextDueMs(final long nowMs)
    {
        return byGroup.values().stream().mapToLong((ofGroup) -> ofGroup.first().dueMs)
            .filter((dueMs) -> dueMs > nowMs - MAX_POLL_INTERVAL_MS).min().orElse(Transaction.NEVER);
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
        if (RecordType.HALF == type)
        {
            applyHalf(record, position);
        }
        else if (TransactionRecords.isEnd(record))
        {
            end(TransactionRecords.id(record), TransactionRecords.outcome(record));
        }
        else if (RecordType.TOPIC_DELETE == type && lengthByTopic.containsKey(record.topicId()))
        {
            all().stream().filter((open) -> record.topicId() == open.topicId).toList().forEach(this::remove);
        }
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        final boolean isHalf = RecordType.HALF == record.type();
        final Transaction open = isHalf || TransactionRecords.isEnd(record) ? get(TransactionRecords.id(record)) : null;
        if (null == open)
        {
            return;
        }

        if (!isHalf)
        {
            open.outcome = TransactionOutcome.NONE;
        }
        else if (position == open.position)
        {
            remove(open);
        }
        else
        {
            open.isMoving = false;
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        rows.add(all(), (open) -> rows.row(RowType.TRANSACTION, open.topicId).putLong(open.id).putLong(open.position)
            .putLong(open.startMs).putInt(open.lengthBytes).putInt(open.queueId).putInt(open.immunitySeconds)
            .putName(open.group));
        rows.add(outcomes.entrySet(),
            (ended) -> rows.row(RowType.OUTCOME, ended.getValue().ordinal()).putLong(ended.getKey()));
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.OUTCOME == row.type())
        {
            row.check(TransactionOutcome.NONE != TransactionOutcome.of(row.id()));
            remember(row.getLong(), TransactionOutcome.of(row.id()));
        }
        else if (RowType.TRANSACTION == row.type())
        {
            final long id = row.getLong();
            final long position = row.getLong();
            final long startMs = row.getLong();
            final int length = row.getInt();
            final int queueId = row.getInt();
            final int immunitySeconds = row.getInt();
            final String group = row.getName();
            row.check(null != topics.queue(row.id(), queueId) && null == get(id) && position >= 0 && length > 0 &&
                !byPosition.containsKey(position) && Names.isGroup(group));
            add(new Transaction(id, group, row.id(), queueId, startMs, immunitySeconds), position, length);
        }

        return RowType.OUTCOME == row.type() || RowType.TRANSACTION == row.type();
    }

    /** Null unless the transaction is open. */
    Transaction get(final long id)
    {
        return byId.get(id);
    }

    /** Of a transaction that has ended; NONE if it is not remembered. */
    TransactionOutcome outcome(final long id)
    {
        return outcomes.getOrDefault(id, TransactionOutcome.NONE);
    }

    /** The one with the lowest position. The table must not be empty. */
    Transaction first()
    {
        return byPosition.get(byPosition.firstKey());
    }

    /** In the order of their positions. */
    Collection<Transaction> all()
    {
        return byPosition.values();
    }

    /** Those from a position on, in that order. */
    Collection<Transaction> from(final long position)
    {
        return byPosition.tailMap(position).values();
    }

    /** Those of a group, in the order of their next checks. */
    Collection<Transaction> ofGroup(final String group)
    {
        final Collection<Transaction> ofGroup = byGroup.get(group);

        return null == ofGroup ? List.of() : ofGroup;
    }

    /** Of all half messages together. */
    long lengthBytes()
    {
        return lengthBytes;
    }

    /** Of those that a user has sent to this broker since its start. */
    long lengthBytes(final long userId)
    {
        return lengthByUser.get(userId);
    }

    long lengthBytes(final String group)
    {
        return lengthByGroup.get(group);
    }

    void add(final Transaction open, final long position, final int length)
    {
        open.position = position;
        open.lengthBytes = length;
        byId.put(open.id, open);
        byPosition.put(position, open);
        byGroup.computeIfAbsent(open.group, (group) -> new TreeSet<>(BY_DUE_TIME)).add(open);
        onChange(open, length);
    }

    /** Set the time of the next check. */
    void schedule(final Transaction open, final long dueMs)
    {
        final TreeSet<Transaction> ofGroup = byGroup.get(open.group);
        ofGroup.remove(open);
        open.dueMs = dueMs;
        ofGroup.add(open);
    }

    private void applyHalf(final RecordView record, final long position)
    {
        final long id = TransactionRecords.id(record);
        Transaction open = get(id);
        if (null != open)
        {
            remove(open);
            open.isMoving = false;
        }
        else if (null != topics.byId(record.topicId()))
        {
            final HalfProperties properties =
                HalfProperties.read(record.buffer(), record.propertiesOffset(), record.propertiesLength());
            open = new Transaction(id, properties.group(), record.topicId(), record.queueId(),
                record.storeTimestampMs(), properties.immunitySeconds());
        }
        if (null != open)
        {
            add(open, position, record.length());
        }
    }

    private void end(final long id, final TransactionOutcome outcome)
    {
        final Transaction open = get(id);
        if (null != open)
        {
            remove(open);
        }
        remember(id, outcome);
    }

    private void remember(final long id, final TransactionOutcome outcome)
    {
        outcomes.put(id, outcome);
        if (outcomes.size() > MAX_OUTCOMES)
        {
            outcomes.remove(outcomes.keySet().iterator().next());
        }
    }

    private void remove(final Transaction open)
    {
        byId.remove(open.id);
        byPosition.remove(open.position);
        byGroup.get(open.group).remove(open);
        if (byGroup.get(open.group).isEmpty())
        {
            byGroup.remove(open.group);
        }
        onChange(open, -open.lengthBytes);
    }

    private void onChange(final Transaction open, final int addedLength)
    {
        lengthBytes += addedLength;
        lengthByUser.addAndGet(open.userId, addedLength);
        lengthByTopic.addAndGet(open.topicId, addedLength);
        lengthByGroup.addAndGet(open.group, addedLength);
        count = byId.size();
        oldest = byPosition.isEmpty() ? null : byPosition.firstEntry().getValue();
    }
}
