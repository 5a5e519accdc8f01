package io.perigee.broker.checkpoint;

import io.perigee.broker.delay.DelayedMessage;
import io.perigee.broker.metadata.Group;
import io.perigee.broker.metadata.GroupStart;
import io.perigee.broker.metadata.Lease;
import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.Topic;
import io.perigee.broker.metadata.TopicQueue;
import io.perigee.journal.Names;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.storage.JournalException;
import io.perigee.protocol.Permission;
import org.agrona.DirectBuffer;

import java.nio.charset.StandardCharsets;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Reads {@link SnapshotRows} into {@link Metadata}. Safe for arbitrary input: returns or throws, and takes memory in
 * proportion to the number of bytes.
 */
final class SnapshotDecoder
{
    private static final int MAX_NAME_LENGTH = 127;

    private final DirectBuffer buffer;
    private final Metadata metadata;
    private final ConsumeQueueStore consumeQueues;
    /** Queues that the bytes have room for: each of them takes some. */
    private int queuesLeft;
    private int row;
    private int rowLength;

    private SnapshotDecoder(
        final DirectBuffer buffer, final Metadata metadata, final ConsumeQueueStore consumeQueues)
    {
        this.buffer = buffer;
        this.metadata = metadata;
        this.consumeQueues = consumeQueues;
    }

    /**
     * Read a snapshot.
     *
     * @param buffer        that holds the rows.
     * @param offset        of the first row.
     * @param length        of all rows in bytes.
     * @param metadata      to fill, still empty.
     * @param consumeQueues to restore the queues in; null to fill the metadata only.
     * @throws JournalException of kind INVALID that names the row that is not valid, or that only a newer version
     *                          knows.
     */
    static void decode(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final Metadata metadata,
        final ConsumeQueueStore consumeQueues)
    {
        final SnapshotDecoder decoder = new SnapshotDecoder(buffer, metadata, consumeQueues);
        final int end = offset + length;
        decoder.row = offset;
        decoder.queuesLeft = length / SnapshotRows.QUEUE_LENGTH;
        while (decoder.row < end)
        {
            decoder.onRow(end - decoder.row);
            decoder.row += decoder.rowLength;
        }
    }

    private void onRow(final int available)
    {
        check(available >= SnapshotRows.GROUP_NAME_OFFSET);
        rowLength = buffer.getInt(row, LITTLE_ENDIAN);
        check(rowLength >= SnapshotRows.GROUP_NAME_OFFSET && rowLength <= available);
        final int type = buffer.getShort(row + SnapshotRows.TYPE_OFFSET, LITTLE_ENDIAN);
        final int version = buffer.getShort(row + SnapshotRows.VERSION_OFFSET, LITTLE_ENDIAN);
        final int id = buffer.getInt(row + SnapshotRows.ID_OFFSET, LITTLE_ENDIAN);
        switch (0 == version ? type : -1)
        {
            case SnapshotRows.VERSION -> onVersion(id);
            case SnapshotRows.TOPIC -> onTopic(id);
            case SnapshotRows.SETTINGS -> onSettings(id);
            case SnapshotRows.DELETED -> onDeleted(id);
            case SnapshotRows.BROKER -> onBroker(id);
            case SnapshotRows.QUEUES -> onQueues(id);
            case SnapshotRows.GROUP -> onGroup(id);
            case SnapshotRows.DELETED_GROUP -> onDeletedGroup(id);
            case SnapshotRows.OFFSETS -> onOffsets(id);
            case SnapshotRows.LEASE -> onLease(id);
            case SnapshotRows.PRODUCER -> onProducer(id);
            case SnapshotRows.DELAYED -> onDelayed(id);
            case SnapshotRows.MEMBERS ->
                metadata.members(buffer, row + SnapshotRows.MEMBERS_OFFSET, rowLength - SnapshotRows.MEMBERS_OFFSET);
            default -> throw new JournalException(JournalException.Kind.INVALID,
                "the row at byte " + row + " has the type " + type + " in version " + version +
                ", which this version of Perigee does not support: start the version that wrote it");
        }
    }

    private void onVersion(final int version)
    {
        check(SnapshotRows.VERSION_LENGTH == rowLength && version > RecordFormat.FIRST_VERSION);
        metadata.versions().onCommit(version);
    }

    private void onTopic(final int topicId)
    {
        check(rowLength > SnapshotRows.TOPIC_NAME_OFFSET && topicId == metadata.topics().lastId() + 1);
        final int queueCount = buffer.getInt(row + SnapshotRows.TOPIC_QUEUE_COUNT_OFFSET, LITTLE_ENDIAN);
        final String name = name(SnapshotRows.TOPIC_NAME_OFFSET);
        check(queueCount > 0 && queueCount <= queuesLeft && Names.isTopic(name) &&
            null == metadata.topics().byName(name));
        queuesLeft -= queueCount;
        metadata.topics().add(topicId, name, queueCount);
    }

    private void onSettings(final int topicId)
    {
        final Topic topic = metadata.topics().byId(topicId);
        check(SnapshotRows.SETTINGS_LENGTH == rowLength && null != topic);
        final int counts = row + SnapshotRows.SETTINGS_QUEUE_COUNTS_OFFSET;
        final int readQueueCount = buffer.getInt(counts, LITTLE_ENDIAN);
        final int writeQueueCount = buffer.getInt(counts + Integer.BYTES, LITTLE_ENDIAN);
        final int permission = buffer.getInt(row + SnapshotRows.SETTINGS_PERMISSION_OFFSET, LITTLE_ENDIAN);
        check(readQueueCount > 0 && readQueueCount <= topic.storedQueueCount() &&
            writeQueueCount > 0 && writeQueueCount <= topic.storedQueueCount() && Permission.isValid(permission));
        metadata.topics().change(topicId, readQueueCount, writeQueueCount, permission);
    }

    private void onDeleted(final int topicId)
    {
        check(rowLength > SnapshotRows.GROUP_NAME_OFFSET && topicId == metadata.topics().lastId() + 1);
        final String name = name(SnapshotRows.GROUP_NAME_OFFSET);
        check(Names.isTopic(name) && null == metadata.topics().byName(name));
        metadata.topics().addDeleted(topicId, name);
    }

    private void onBroker(final int permission)
    {
        check(SnapshotRows.BROKER_LENGTH == rowLength && Permission.isValid(permission));
        metadata.topics().permission(permission);
    }

    private void onQueues(final int topicId)
    {
        check(rowLength > SnapshotRows.QUEUES_OFFSET && null != metadata.topics().byId(topicId));
        final Topic topic = metadata.topics().byId(topicId);
        final int entriesLength = rowLength - SnapshotRows.QUEUES_OFFSET;
        final int count = entriesLength / SnapshotRows.QUEUE_LENGTH;
        final int first = buffer.getInt(row + SnapshotRows.QUEUES_FIRST_OFFSET, LITTLE_ENDIAN);
        check(0 == entriesLength % SnapshotRows.QUEUE_LENGTH && first >= 0 &&
            count <= topic.storedQueueCount() - first);
        for (int i = 0; i < count; i++)
        {
            final int entry = row + SnapshotRows.QUEUES_OFFSET + i * SnapshotRows.QUEUE_LENGTH;
            final long minOffset = buffer.getLong(entry, LITTLE_ENDIAN);
            final long nextOffset = buffer.getLong(entry + Long.BYTES, LITTLE_ENDIAN);
            check(minOffset >= 0 && minOffset <= nextOffset);
            final TopicQueue queue = topic.queue(first + i);
            queue.nextAppendOffset = nextOffset;
            if (null != consumeQueues)
            {
                consumeQueues.restore(queue.consumeQueue(), minOffset, nextOffset);
            }
        }
    }

    private void onGroup(final int groupId)
    {
        check(rowLength > SnapshotRows.GROUP_NAME_OFFSET && groupId == metadata.groups().lastId() + 1);
        final String name = name(SnapshotRows.GROUP_NAME_OFFSET);
        check(Names.isGroup(name) && null == metadata.groups().byName(name));
        metadata.groups().add(groupId, name);
    }

    private void onDeletedGroup(final int groupId)
    {
        check(SnapshotRows.DELETED_GROUP_LENGTH == rowLength && groupId == metadata.groups().lastId() + 1);
        metadata.groups().addDeleted(groupId);
    }

    private void onOffsets(final int groupId)
    {
        final Group group = metadata.groups().byId(groupId);
        check(null != group);
        final int entriesLength = rowLength - SnapshotRows.OFFSETS_OFFSET;
        check(entriesLength > 0 && 0 == entriesLength % SnapshotRows.OFFSET_LENGTH);
        final int end = row + rowLength;
        for (int entry = row + SnapshotRows.OFFSETS_OFFSET; entry < end; entry += SnapshotRows.OFFSET_LENGTH)
        {
            final int topicId = buffer.getInt(entry, LITTLE_ENDIAN);
            final int queueId = buffer.getInt(entry + Integer.BYTES, LITTLE_ENDIAN);
            final int resetEpoch = buffer.getInt(entry + 8, LITTLE_ENDIAN);
            final long queueOffset = buffer.getLong(entry + 12, LITTLE_ENDIAN);
            final Topic topic = metadata.topics().byId(topicId);
            check(null != topic && null != topic.queue(queueId) && resetEpoch >= 0 && queueOffset >= 0);
            group.committed(topicId, queueId).apply(resetEpoch, queueOffset);
        }
    }

    private void onLease(final int topicId)
    {
        final Topic topic = metadata.topics().byId(topicId);
        check(SnapshotRows.LEASE_LENGTH == rowLength && null != topic);
        final TopicQueue queue = topic.queue(buffer.getInt(row + SnapshotRows.LEASE_QUEUE_OFFSET, LITTLE_ENDIAN));
        final int groupId = buffer.getInt(row + SnapshotRows.LEASE_GROUP_OFFSET, LITTLE_ENDIAN);
        final int timeoutMs = buffer.getInt(row + SnapshotRows.LEASE_TIMEOUT_OFFSET, LITTLE_ENDIAN);
        check(null != queue && null != metadata.groups().byId(groupId) && timeoutMs >= 0);
        final long generation = buffer.getLong(row + SnapshotRows.LEASE_GENERATION_OFFSET, LITTLE_ENDIAN);
        final long memberId = buffer.getLong(row + SnapshotRows.LEASE_MEMBER_OFFSET, LITTLE_ENDIAN);
        if (generation >= 0)
        {
            queue.lease(new Lease(groupId, generation, memberId, timeoutMs));
        }
        else
        {
            check(timeoutMs > 0);
            metadata.groups().byId(groupId)
                .replaceStart(GroupStart.NONE, new GroupStart(topicId, timeoutMs, -1 - generation));
        }
    }

    private void onProducer(final int epoch)
    {
        final int sendsLength = rowLength - SnapshotRows.SENDS_OFFSET;
        check(sendsLength >= 0 && 0 == sendsLength % SnapshotRows.SEND_LENGTH);
        final long producerId = buffer.getLong(row + SnapshotRows.PRODUCER_ID_OFFSET, LITTLE_ENDIAN);
        final long forgottenSequence = buffer.getLong(row + SnapshotRows.FORGOTTEN_SEQUENCE_OFFSET, LITTLE_ENDIAN);
        check(0 != producerId);
        metadata.producers().begin(producerId, epoch, forgottenSequence);
        final int end = row + rowLength;
        for (int send = row + SnapshotRows.SENDS_OFFSET; send < end; send += SnapshotRows.SEND_LENGTH)
        {
            final long sequence = buffer.getLong(send, LITTLE_ENDIAN);
            final long position = buffer.getLong(send + 8, LITTLE_ENDIAN);
            final long queueOffset = buffer.getLong(send + 16, LITTLE_ENDIAN);
            final int recordLength = buffer.getInt(send + 24, LITTLE_ENDIAN);
            final int length = buffer.getInt(send + 28, LITTLE_ENDIAN);
            check(position >= 0 && queueOffset >= 0 && recordLength > 0 && recordLength <= length);
            metadata.producers().add(
                producerId, epoch, sequence, position, queueOffset, recordLength, position + length);
        }
    }

    private void onDelayed(final int topicId)
    {
        check(SnapshotRows.DELAYED_LENGTH == rowLength && null != metadata.topics().byId(topicId));
        final long position = buffer.getLong(row + SnapshotRows.DELAYED_POSITION_OFFSET, LITTLE_ENDIAN);
        final long timeMs = buffer.getLong(row + SnapshotRows.DELAYED_TIME_OFFSET, LITTLE_ENDIAN);
        final int length = buffer.getInt(row + SnapshotRows.DELAYED_RECORD_LENGTH_OFFSET, LITTLE_ENDIAN);
        check(position >= 0 && timeMs >= 0 && length > 0);
        metadata.delayedMessages().add(new DelayedMessage(position, length, timeMs, topicId,
            buffer.getLong(row + SnapshotRows.DELAYED_SOURCE_OFFSET, LITTLE_ENDIAN)));
    }

    private String name(final int nameOffset)
    {
        final int length = rowLength - nameOffset;
        check(length <= MAX_NAME_LENGTH);
        final byte[] name = new byte[length];
        buffer.getBytes(row + nameOffset, name);

        return new String(name, StandardCharsets.UTF_8);
    }

    private void check(final boolean isValid)
    {
        if (!isValid)
        {
            throw new JournalException(JournalException.Kind.INVALID,
                "the row at byte " + row + " of the metadata is not valid");
        }
    }
}
