package io.perigee.broker.metadata;

import io.perigee.broker.config.RecordVersions;
import io.perigee.broker.delay.DelayedMessage;
import io.perigee.broker.delay.DelayedMessages;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;

/**
 * Topics, consumer groups, their offsets, idempotent producers and delayed messages, as the committed records of the
 * log make them up to some position. Only this class knows what a record changes: at a start, in the running broker and
 * for a snapshot alike.
 * <p>
 * The broker has two: the sequencer's, which everything is served from, and the checkpoint's, which follows the log at
 * a distance and is what a snapshot holds.
 */
public final class Metadata
{
    private final RecordVersions versions;
    private final TopicTable topics;
    private final GroupTable groups = new GroupTable();
    private final ProducerTable producers = new ProducerTable();
    private final DelayedMessages delayedMessages = new DelayedMessages();
    private final RecordView message = new RecordView();
    private final MessageCursor cursor = new MessageCursor();
    private boolean isInBatch;
    private byte[] members = {};

    public Metadata(final ConsumeQueueStore consumeQueues, final RecordVersions versions)
    {
        this.versions = versions;
        topics = new TopicTable(consumeQueues);
    }

    public RecordVersions versions()
    {
        return versions;
    }

    public TopicTable topics()
    {
        return topics;
    }

    public GroupTable groups()
    {
        return groups;
    }

    public ProducerTable producers()
    {
        return producers;
    }

    public DelayedMessages delayedMessages()
    {
        return delayedMessages;
    }

    /** Body of the last record of a Raft group's members; empty without one. */
    public byte[] members()
    {
        return members;
    }

    /** Keep such a body. */
    public void members(final DirectBuffer buffer, final int offset, final int length)
    {
        members = new byte[length];
        buffer.getBytes(offset, members);
    }

    /**
     * Apply a committed record. All before it were applied, except messages while the sequencer appends them itself.
     *
     * @param buffer   that holds the record.
     * @param offset   of the record.
     * @param position of the record in the log.
     */
    public void apply(final DirectBuffer buffer, final int offset, final long position)
    {
        final int type = RecordLayout.type(buffer, offset);
        if (RecordType.MESSAGE != type && RecordType.VERSION != type &&
            versions.format().versionOf(type) > versions.committed())
        {
            throw new IllegalStateException("a record has the type " + type + ", unknown to the version of the log");
        }

        final int body = RecordLayout.bodyOffset(buffer, offset);
        final int bodyLength = RecordLayout.bodyLength(buffer, offset);
        switch (type)
        {
            case RecordType.MESSAGE -> applyMessage(buffer, offset, position);
            case RecordType.BATCH -> applyBatchRecord(buffer, offset, position);

            case RecordType.TOPIC -> topics.add(
                RecordLayout.topicId(buffer, offset),
                MetadataRecords.name(buffer, body, bodyLength),
                MetadataRecords.topicQueueCount(buffer, body));

            case RecordType.TOPIC_ALTER -> applyTopicAlter(RecordLayout.topicId(buffer, offset), buffer, body);

            case RecordType.TOPIC_DELETE ->
            {
                topics.delete(RecordLayout.topicId(buffer, offset));
                groups.removeOffsets(RecordLayout.topicId(buffer, offset));
                delayedMessages.removeTopic(RecordLayout.topicId(buffer, offset));
            }

            case RecordType.BROKER_ALTER -> topics.permission(MetadataRecords.brokerPermission(buffer, body));

            case RecordType.GROUP ->
                groups.add(MetadataRecords.groupId(buffer, body), MetadataRecords.name(buffer, body, bodyLength));

            case RecordType.GROUP_DELETE ->
            {
                groups.delete(MetadataRecords.groupId(buffer, body));
                topics.removeLeases(MetadataRecords.groupId(buffer, body));
            }

            case RecordType.OFFSETS -> applyOffsets(buffer, body, body + bodyLength);

            case RecordType.LEASES -> applyLeases(buffer, body, body + bodyLength);

            case RecordType.DELAYED -> applyDelayed(message.wrap(buffer, offset), position);

            case RecordType.MEMBERS -> members(buffer, body, bodyLength);

            case RecordType.VERSION -> versions.onCommit(RecordFormat.raisedVersion(buffer, offset));

            default ->
            {
                // Terms and padding change nothing here.
            }
        }
    }

    /**
     * Take back the messages, delayed or not, of a record that is cut off the log. Those after it were taken back, or
     * will be.
     *
     * @param buffer that holds the record.
     * @param offset of the record.
     */
    public void revertMessages(final DirectBuffer buffer, final int offset)
    {
        if (RecordLayout.isExtended(buffer, offset) &&
            DelayedMessages.PRODUCER_ID == message.wrap(buffer, offset).producerId())
        {
            delayedMessages.putBack(message.producerSequence());
        }
        cursor.wrap(buffer, offset, 0);
        while (cursor.next())
        {
            final TopicQueue queue = queueAtCursor();
            if (null != queue)
            {
                queue.nextAppendOffset = Math.min(queue.nextAppendOffset, cursor.queueOffset());
            }
        }
    }

    private void applyTopicAlter(final int topicId, final DirectBuffer buffer, final int body)
    {
        final int countBefore = topics.byId(topicId).queueCount();
        topics.change(
            topicId,
            MetadataRecords.readQueueCount(buffer, body),
            MetadataRecords.writeQueueCount(buffer, body),
            MetadataRecords.changedPermission(buffer, body));
        groups.addQueues(topicId, countBefore, topics.byId(topicId).queueCount());
    }

    private void applyMessage(final DirectBuffer buffer, final int offset, final long position)
    {
        message.wrap(buffer, offset);
        advance(topics.byId(message.topicId()), message.queueId(), message.queueOffset());
        if (0 != message.producerId())
        {
            applyProducer(message, position);
        }
        isInBatch = RecordLayout.isBatchContinued(buffer, offset);
    }

    private void applyBatchRecord(final DirectBuffer buffer, final int record, final long position)
    {
        final long producerId = message.wrap(buffer, record).producerId();
        final int epoch = message.producerEpoch();
        final int length = message.length();
        final int firstTopicId = message.topicId();
        final Topic firstTopic = topics.byId(firstTopicId);
        long sequence = message.producerSequence();
        int distance = BatchLayout.FIRST_ENTRY_OFFSET;
        while (distance < length)
        {
            final int entry = record + distance;
            final int entryLength = BatchLayout.entryLength(buffer, entry);
            final int topicId = BatchLayout.topicId(buffer, record, entry);
            final int queueId = BatchLayout.queueId(buffer, record, entry);
            final long queueOffset = BatchLayout.queueOffset(buffer, record, entry);
            advance(firstTopicId == topicId ? firstTopic : topics.byId(topicId), queueId, queueOffset);
            if (0 != producerId)
            {
                producers.add(
                    producerId, epoch, sequence, position + distance, queueOffset, entryLength, position + length);
            }
            sequence++;
            distance += entryLength;
        }
        isInBatch = false;
    }

    /** The topic is null if it was deleted. */
    private static void advance(final Topic topic, final int queueId, final long queueOffset)
    {
        final TopicQueue queue = null == topic ? null : topic.queue(queueId);
        if (null != queue)
        {
            // The sequencer has appended more since it has delivered a delayed message.
            queue.nextAppendOffset = Math.max(queue.nextAppendOffset, queueOffset + 1);
        }
    }

    /** Returns null if the topic was deleted: messages that were on their way may follow the deletion in the log. */
    private TopicQueue queueAtCursor()
    {
        final Topic topic = topics.byId(cursor.topicId());
        return null == topic ? null : topic.queue(cursor.queueId());
    }

    private void applyProducer(final RecordView record, final long position)
    {
        final long endPosition = position + record.length();
        if (DelayedMessages.PRODUCER_ID == record.producerId())
        {
            delayedMessages.remove(record.producerSequence());
        }
        else if (isInBatch)
        {
            producers.extendLast(endPosition);
        }
        else
        {
            producers.add(record.producerId(), record.producerEpoch(), record.producerSequence(),
                position, record.queueOffset(), record.length(), endPosition);
        }
    }

    private void applyDelayed(final RecordView record, final long position)
    {
        final long sourcePosition = DelayedMessages.PRODUCER_ID == record.producerId() ?
            delayedMessages.remove(record.producerSequence()) : record.producerSequence();
        if (null != topics.byId(record.topicId()))
        {
            delayedMessages.add(new DelayedMessage(
                position, record.length(), record.queueOffset(), record.topicId(), sourcePosition));
        }
    }

    private void applyLeases(final DirectBuffer buffer, final int begin, final int end)
    {
        for (int row = begin; row < end; row += MetadataRecords.LEASES_ROW_LENGTH)
        {
            final Topic topic = topics.byId(MetadataRecords.leasesTopicId(buffer, row));
            final Lease lease = MetadataRecords.lease(buffer, row);
            if (null != topic && null != groups.byId(lease.groupId()))
            {
                topic.queue(MetadataRecords.leasesQueueId(buffer, row)).lease(lease);
            }
        }
    }

    private void applyOffsets(final DirectBuffer buffer, final int begin, final int end)
    {
        for (int row = begin; row < end; row += MetadataRecords.OFFSETS_ROW_LENGTH)
        {
            // Offsets may follow the deletion of their topic or group in the log.
            final int topicId = MetadataRecords.offsetsTopicId(buffer, row);
            final Group group = groups.byId(MetadataRecords.offsetsGroupId(buffer, row));
            if (null != topics.byId(topicId) && null != group)
            {
                group.committed(topicId, MetadataRecords.offsetsQueueId(buffer, row))
                    .apply(MetadataRecords.offsetsResetEpoch(buffer, row),
                        MetadataRecords.offsetsQueueOffset(buffer, row));
            }
            else if (null != topics.byId(-topicId) && null != group)
            {
                group.replaceStart(MetadataRecords.replacedStartId(buffer, row), MetadataRecords.start(buffer, row));
            }
        }
    }
}
