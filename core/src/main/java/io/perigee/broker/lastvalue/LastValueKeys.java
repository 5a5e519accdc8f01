package io.perigee.broker.lastvalue;

import io.perigee.broker.metadata.IdMap;
import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.EventKind;
import io.perigee.journal.index.KeyHash;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.OriginProperty;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.BatchEntry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.LastValueBounds;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongHashSet;

import java.util.ArrayDeque;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * The sequencer's table of last values: it has the limits and the keys of each topic, and rejects the messages that
 * exceed them. Keys change when a message is appended, and are reverted at a cut.
 */
public final class LastValueKeys implements ReplicatedTable
{
    /** A key was added or deleted by a record that may not be committed yet. */
    private static final class Change
    {
        TopicKeys topic;
        long hash;
        long position;
    }

    private final LastValueTable values = new LastValueTable();
    private final MessageCursor cursor = new MessageCursor();
    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private final ArrayDeque<Change> freeChanges = new ArrayDeque<>();
    private final LongHashSet newHashes = new LongHashSet();
    private final IdMap<TopicKeys> topics = new IdMap<>();
    /** 0 if no topic that clients write keeps values. Their messages then need no check. */
    private long reservedBytes;
    private LongSupplier commit = () -> 0;
    private IntPredicate isOfFeeds = (_) -> false;
    private int checkedCount;
    private long checkNumber;

    /** Set the source of the commit position, before which no change is reverted. */
    public void commitPosition(final LongSupplier position)
    {
        commit = position;
    }

    /** Name the topic of the feeds' statuses by its id. Only the broker writes it, so it reserves nothing. */
    public void feedsTopic(final IntPredicate isTopicId)
    {
        isOfFeeds = isTopicId;
    }

    /** The values of the snapshot that this table was filled from. Delivery owns them after the start. */
    public LastValueTable restoredValues()
    {
        return values;
    }

    /** Null if the topic keeps no values. Any agent. */
    public TopicKeys topic(final int topicId)
    {
        return topics.get(topicId);
    }

    /**
     * Check a send or a batch, which is appended whole or not at all.
     *
     * @param offset of its payload in the buffer.
     * @return OK, or why it must be rejected.
     */
    public ErrorCode check(final TopicKeys topic, final BrokerEvent send, final DirectBuffer buffer, final int offset)
    {
        beginCheck(send.messageCount);
        if (EventKind.SEND_BATCH != send.kind)
        {
            return check(topic, buffer, offset, send.keysLength, send.propertiesLength, send.payloadLength);
        }

        ErrorCode status = ErrorCode.OK;
        int entry = offset;
        for (int i = 0; i < send.messageCount && ErrorCode.OK == status; i++)
        {
            status = checkEntry(topic, buffer, entry);
            entry += BatchEntry.entryLength(BatchEntry.payloadLength(buffer, entry));
        }

        return status;
    }

    /** Start to check messages of any topics that are appended all or none. */
    public void beginCheck(final int messageCount)
    {
        checkedCount = messageCount;
        checkNumber++;
        newHashes.clear();
    }

    /** Check the next of them, a {@link BatchEntry}. */
    public ErrorCode checkEntry(final TopicKeys topic, final DirectBuffer buffer, final int entry)
    {
        return check(topic, buffer, BatchEntry.payloadOffset(entry), BatchEntry.keysLength(buffer, entry),
            BatchEntry.propertiesLength(buffer, entry), BatchEntry.payloadLength(buffer, entry));
    }

    /**
     * Whether a {@link BatchEntry} is a relay's copy of a message that cannot be a value under any limits. Its source
     * has stored it without a check, as it does with a delayed message that was sent before the values were kept. The
     * copy needs no check either, and does not become a value.
     */
    public static boolean isUncheckedCopy(final DirectBuffer buffer, final int entry)
    {
        final int keyLength = BatchEntry.keysLength(buffer, entry);
        final int length = BatchEntry.payloadLength(buffer, entry);
        if (keyLength > 0 && length <= LastValueBounds.MOST_LENGTH)
        {
            return false;
        }
        final int originLength = OriginProperty.length(
            buffer, BatchEntry.payloadOffset(entry) + keyLength, BatchEntry.propertiesLength(buffer, entry));

        return originLength > 0 && (0 == keyLength || length - originLength > LastValueBounds.MOST_LENGTH);
    }

    /**
     * Whether all messages of a run can be appended. Otherwise each must be checked alone.
     *
     * @param offset of its first entry in the buffer.
     */
    public boolean fitsRun(final BrokerEvent run, final DirectBuffer entries, final int offset)
    {
        if (0 == reservedBytes || run.stride > 0)
        {
            return null == topic(run.topicId);
        }

        beginCheck(run.messageCount);
        boolean fits = true;
        int entry = offset;
        for (int i = 0; i < run.messageCount && fits; i++)
        {
            final TopicKeys topic =
                topic(BatchLayout.isFull(entries, entry) ? BatchLayout.topicId(entries, 0, entry) : run.topicId);
            fits = null == topic || ErrorCode.OK == check(topic, entries, BatchLayout.payloadOffset(entries, entry),
                BatchLayout.keysLength(entries, entry), BatchLayout.propertiesLength(entries, entry),
                BatchLayout.payloadLength(entries, entry));
            entry += BatchLayout.entryLength(entries, entry);
        }

        return fits;
    }

    /** The sequencer has appended a record with checked messages. */
    public void onAppended(final DirectBuffer buffer, final int offset, final long position)
    {
        if (reservedBytes > 0)
        {
            enter(buffer, offset, position, true);
        }
    }

    /** The same for the status of a feed. */
    public void onStatusAppended(final DirectBuffer buffer, final int offset, final long position)
    {
        enter(buffer, offset, position, true);
    }

    /** Revert the changes of the records from a position on. */
    public void revert(final long position)
    {
        while (!changes.isEmpty() && changes.peekLast().position >= position)
        {
            final Change change = changes.pollLast();
            if (!change.topic.hashes.remove(change.hash))
            {
                change.topic.hashes.add(change.hash);
            }
            freeChanges.add(change);
        }
    }

    /** Bytes that the limits of all topics reserve. */
    public long reservedBytes()
    {
        return reservedBytes;
    }

    @Override
    public boolean appliesMessages()
    {
        return true;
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
            limit(record.topicId(), LastValueLimits.NONE);
        }
        else if (reservedBytes > 0 || FeedLayout.STATUS_ID == record.producerId())
        {
            enter(record.buffer(), record.offset(), position, false);
        }
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        revert(position);
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        throw new IllegalStateException("the sequencer has no last values for a snapshot");
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.LAST_VALUE == row.type())
        {
            final MessageCursor message = values.readValue(row);
            if (message.bodyLength() > 0)
            {
                topic(row.id()).hashes.add(TopicValues.hash(message));
            }
            return true;
        }

        final boolean isRead = values.readRow(row);
        if (isRead)
        {
            limit(row.id(), values.topic(row.id()).limits);
        }

        return isRead;
    }

    /** A deletion among the messages of one check does not make room for the others. */
    private ErrorCode check(
        final TopicKeys topic,
        final DirectBuffer buffer,
        final int payloadOffset,
        final int keyLength,
        final int propertiesLength,
        final int payloadLength)
    {
        final LastValueLimits limits = topic.limits;
        if (!limits.fits(keyLength, payloadLength))
        {
            return 0 == keyLength ? ErrorCode.KEY_MISSING : ErrorCode.VALUE_TOO_LARGE;
        }
        if (keyLength + propertiesLength == payloadLength || topic.count() + checkedCount <= limits.maxKeys())
        {
            return ErrorCode.OK;
        }

        final long hash = KeyHash.STANDARD.hash(0, topic.topicId, buffer, payloadOffset, keyLength);
        final boolean isNew = !topic.hashes.contains(hash) && newHashes.add(hash);

        return isNew && topic.countWithNewKey(checkNumber) > limits.maxKeys() ? ErrorCode.TOO_MANY_KEYS : ErrorCode.OK;
    }

    private void limit(final int topicId, final LastValueLimits limits)
    {
        final TopicKeys known = topic(topicId);
        reservedBytes += isOfFeeds.test(topicId) ?
            0 : limits.reservedBytes() - (null == known ? 0 : known.limits.reservedBytes());
        if (null != known && limits.maxKeys() > 0)
        {
            known.limits = limits;
        }
        else if (limits.maxKeys() > 0)
        {
            topics.put(new TopicKeys(topicId, limits));
        }
        else if (null != known)
        {
            topics.remove(topicId);
            // Pooled changes still refer to the topic.
            known.hashes.clear();
            known.hashes.compact();
        }
    }

    private void enter(final DirectBuffer buffer, final int offset, final long position, final boolean isUncommitted)
    {
        cursor.wrap(buffer, offset, position);
        while (cursor.next())
        {
            final TopicKeys topic = topic(cursor.topicId());
            if (null != topic && topic.limits.fits(cursor))
            {
                final long hash = TopicValues.hash(cursor);
                final boolean isChanged = 0 == cursor.bodyLength() ? topic.hashes.remove(hash) :
                    topic.count() < topic.limits.slotCount() && topic.hashes.add(hash);
                if (isChanged && isUncommitted)
                {
                    remember(topic, hash, position);
                }
            }
        }
    }

    private void remember(final TopicKeys topic, final long hash, final long position)
    {
        final long commitPosition = commit.getAsLong();
        while (!changes.isEmpty() && changes.peekFirst().position < commitPosition)
        {
            freeChanges.add(changes.pollFirst());
        }

        final Change change = freeChanges.isEmpty() ? new Change() : freeChanges.pollLast();
        change.topic = topic;
        change.hash = hash;
        change.position = position;
        changes.addLast(change);
    }
}
