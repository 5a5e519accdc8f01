package io.perigee.broker.checkpoint;

import io.perigee.broker.delay.DelayedMessage;
import io.perigee.broker.metadata.CommittedOffset;
import io.perigee.broker.metadata.Group;
import io.perigee.broker.metadata.GroupStart;
import io.perigee.broker.metadata.Lease;
import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.metadata.Producer;
import io.perigee.broker.metadata.Topic;
import io.perigee.broker.metadata.TopicQueue;
import io.perigee.journal.record.RecordFormat;
import io.perigee.protocol.Permission;
import org.agrona.MutableDirectBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Writes {@link Metadata} as {@link SnapshotRows}, in slices of as many as a buffer holds. The metadata must not change
 * between the first slice and the last. Part of housekeeping.
 */
final class SnapshotEncoder
{
    private final MutableDirectBuffer buffer;
    private final int capacity;
    private Metadata metadata;
    private Topic[] topics;
    private boolean isVersionDue;
    private boolean isBrokerDue;
    private Part part;
    private int id;
    private Producer producer;
    private Iterator<DelayedMessage> delayed;
    private Iterator<GroupStart> starts;
    /** Next queue, offset or send of the topic, group or producer; -1 before the row of the topic or group. */
    private int entry;
    /** Next lease of the queue. */
    private int lease;
    private int length;

    /**
     * Create for a buffer.
     *
     * @param buffer   to write to, from 0.
     * @param capacity that is used of it, not less than the longest row.
     */
    SnapshotEncoder(final MutableDirectBuffer buffer, final int capacity)
    {
        if (capacity < SnapshotRows.MAX_ROW_LENGTH)
        {
            throw new IllegalArgumentException("a row of the snapshot does not fit " + capacity + " bytes");
        }
        this.buffer = buffer;
        this.capacity = capacity;
    }

    /**
     * Begin with the first row.
     *
     * @param newMetadata that does not change until it is written.
     */
    void begin(final Metadata newMetadata)
    {
        metadata = newMetadata;
        topics = newMetadata.topics().all();
        isVersionDue = newMetadata.versions().committed() > RecordFormat.FIRST_VERSION;
        isBrokerDue = Permission.READ_WRITE != newMetadata.topics().permission();
        part = 0 == newMetadata.members().length ? Part.TOPICS : Part.MEMBERS;
        id = 1;
        entry = -1;
    }

    /**
     * Write the next rows.
     *
     * @return bytes in the buffer, 0 if there are no more rows.
     */
    int encode()
    {
        length = 0;
        if (isVersionDue)
        {
            isVersionDue = false;
            putRow(SnapshotRows.VERSION, metadata.versions().committed(), SnapshotRows.VERSION_LENGTH);
        }
        if (isBrokerDue)
        {
            isBrokerDue = false;
            putRow(SnapshotRows.BROKER, metadata.topics().permission(), SnapshotRows.BROKER_LENGTH);
        }
        boolean hasMore = true;
        while (hasMore && capacity - length >= SnapshotRows.MAX_ROW_LENGTH)
        {
            hasMore = switch (part)
            {
                case MEMBERS -> encodeMembers();
                case TOPICS -> encodeTopics();
                case GROUPS -> encodeGroups();
                case STARTS -> encodeStart();
                case LEASES -> encodeLease();
                case PRODUCERS -> encodeProducer();
                case DELAYED -> encodeDelayed();
            };
        }

        return length;
    }

    private boolean encodeMembers()
    {
        buffer.putBytes(length + SnapshotRows.MEMBERS_OFFSET, metadata.members());
        putRow(SnapshotRows.MEMBERS, 0, SnapshotRows.MEMBERS_OFFSET + metadata.members().length);
        part = Part.TOPICS;

        return true;
    }

    private boolean encodeTopics()
    {
        if (id > topics.length)
        {
            part = Part.GROUPS;
            id = 1;
            return true;
        }

        final Topic topic = topics[id - 1];
        if (topic.isDeleted())
        {
            putName(SnapshotRows.DELETED, SnapshotRows.GROUP_NAME_OFFSET, topic.name());
        }
        else if (entry < 0)
        {
            buffer.putInt(length + SnapshotRows.TOPIC_QUEUE_COUNT_OFFSET, topic.storedQueueCount(), LITTLE_ENDIAN);
            putName(SnapshotRows.TOPIC, SnapshotRows.TOPIC_NAME_OFFSET, topic.name());
            putSettings(topic);
        }
        else
        {
            putQueues(topic);
        }
        if (entry == topic.storedQueueCount())
        {
            next();
        }

        return true;
    }

    private boolean encodeGroups()
    {
        if (id > metadata.groups().lastId())
        {
            part = Part.STARTS;
            id = 0;
            starts = Collections.emptyIterator();
            return true;
        }

        final Group group = metadata.groups().byId(id);
        if (null == group)
        {
            putRow(SnapshotRows.DELETED_GROUP, id, SnapshotRows.DELETED_GROUP_LENGTH);
            next();
            return true;
        }
        if (entry < 0)
        {
            putName(SnapshotRows.GROUP, SnapshotRows.GROUP_NAME_OFFSET, group.name());
        }
        else
        {
            putOffsets(group.offsets());
        }
        if (entry == group.offsets().size())
        {
            next();
        }

        return true;
    }

    private boolean encodeStart()
    {
        if (starts.hasNext())
        {
            final GroupStart start = starts.next();
            putLease(start.topicId(), 0, new Lease(id, -1 - start.timeMs(), 0, start.id()));
        }
        else if (id < metadata.groups().lastId())
        {
            final Group group = metadata.groups().byId(++id);
            starts = null == group ? starts : group.starts().iterator();
        }
        else
        {
            part = Part.LEASES;
            id = 1;
            entry = 0;
            lease = 0;
        }

        return true;
    }

    private boolean encodeLease()
    {
        if (id > topics.length)
        {
            part = Part.PRODUCERS;
            producer = metadata.producers().oldest();
            entry = 0;
            return true;
        }

        final TopicQueue queue = topics[id - 1].queue(entry);
        if (null == queue)
        {
            id++;
            entry = 0;
        }
        else if (lease == queue.leases().length)
        {
            entry++;
            lease = 0;
        }
        else
        {
            putLease(id, entry, queue.leases()[lease++]);
        }

        return true;
    }

    private void putLease(final int topicId, final int queueId, final Lease ofGroup)
    {
        buffer.putInt(length + SnapshotRows.LEASE_QUEUE_OFFSET, queueId, LITTLE_ENDIAN);
        buffer.putInt(length + SnapshotRows.LEASE_GROUP_OFFSET, ofGroup.groupId(), LITTLE_ENDIAN);
        buffer.putInt(length + SnapshotRows.LEASE_TIMEOUT_OFFSET, ofGroup.timeoutMs(), LITTLE_ENDIAN);
        buffer.putLong(length + SnapshotRows.LEASE_GENERATION_OFFSET, ofGroup.generation(), LITTLE_ENDIAN);
        buffer.putLong(length + SnapshotRows.LEASE_MEMBER_OFFSET, ofGroup.memberId(), LITTLE_ENDIAN);
        putRow(SnapshotRows.LEASE, topicId, SnapshotRows.LEASE_LENGTH);
    }

    private boolean encodeProducer()
    {
        if (null == producer)
        {
            part = Part.DELAYED;
            delayed = metadata.delayedMessages().all().iterator();
            return true;
        }

        final int count = Math.min(producer.count() - entry, SnapshotRows.MAX_SENDS);
        buffer.putLong(length + SnapshotRows.PRODUCER_ID_OFFSET, producer.id(), LITTLE_ENDIAN);
        buffer.putLong(length + SnapshotRows.FORGOTTEN_SEQUENCE_OFFSET, producer.forgottenSequence(), LITTLE_ENDIAN);
        for (int i = 0; i < count; i++)
        {
            final int offset = length + SnapshotRows.SENDS_OFFSET + i * SnapshotRows.SEND_LENGTH;
            final long position = producer.position(entry + i);
            buffer.putLong(offset, producer.sequence(entry + i), LITTLE_ENDIAN);
            buffer.putLong(offset + 8, position, LITTLE_ENDIAN);
            buffer.putLong(offset + 16, producer.queueOffset(entry + i), LITTLE_ENDIAN);
            buffer.putInt(offset + 24, producer.recordLength(entry + i), LITTLE_ENDIAN);
            buffer.putInt(offset + 28, (int)(producer.endPosition(entry + i) - position), LITTLE_ENDIAN);
        }
        putRow(
            SnapshotRows.PRODUCER, producer.epoch(), SnapshotRows.SENDS_OFFSET + count * SnapshotRows.SEND_LENGTH);
        entry += count;
        if (entry == producer.count())
        {
            producer = producer.newer();
            entry = 0;
        }

        return true;
    }

    private boolean encodeDelayed()
    {
        if (!delayed.hasNext())
        {
            return false;
        }

        final DelayedMessage message = delayed.next();
        buffer.putLong(length + SnapshotRows.DELAYED_POSITION_OFFSET, message.position(), LITTLE_ENDIAN);
        buffer.putLong(length + SnapshotRows.DELAYED_TIME_OFFSET, message.timeMs(), LITTLE_ENDIAN);
        buffer.putInt(length + SnapshotRows.DELAYED_RECORD_LENGTH_OFFSET, message.lengthBytes(), LITTLE_ENDIAN);
        buffer.putLong(length + SnapshotRows.DELAYED_SOURCE_OFFSET, message.sourcePosition(), LITTLE_ENDIAN);
        putRow(SnapshotRows.DELAYED, message.topicId(), SnapshotRows.DELAYED_LENGTH);

        return true;
    }

    private void putName(final int type, final int nameOffset, final String name)
    {
        final byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        buffer.putBytes(length + nameOffset, bytes);
        putRow(type, id, nameOffset + bytes.length);
        entry = 0;
    }

    private void putSettings(final Topic topic)
    {
        final int stored = topic.storedQueueCount();
        if (Permission.READ_WRITE != topic.permission() ||
            stored != topic.readQueueCount() || stored != topic.writeQueueCount())
        {
            final int counts = length + SnapshotRows.SETTINGS_QUEUE_COUNTS_OFFSET;
            buffer.putInt(counts, topic.readQueueCount(), LITTLE_ENDIAN);
            buffer.putInt(counts + Integer.BYTES, topic.writeQueueCount(), LITTLE_ENDIAN);
            buffer.putInt(length + SnapshotRows.SETTINGS_PERMISSION_OFFSET, topic.permission(), LITTLE_ENDIAN);
            putRow(SnapshotRows.SETTINGS, id, SnapshotRows.SETTINGS_LENGTH);
        }
    }

    private void putQueues(final Topic topic)
    {
        final int count = Math.min(topic.storedQueueCount() - entry, SnapshotRows.MAX_ENTRIES);
        buffer.putInt(length + SnapshotRows.QUEUES_FIRST_OFFSET, entry, LITTLE_ENDIAN);
        for (int i = 0; i < count; i++)
        {
            final int offset = length + SnapshotRows.QUEUES_OFFSET + i * SnapshotRows.QUEUE_LENGTH;
            final TopicQueue queue = topic.queue(entry + i);
            final long nextOffset = queue.nextAppendOffset;
            buffer.putLong(offset, Math.min(queue.consumeQueue().minOffset(), nextOffset), LITTLE_ENDIAN);
            buffer.putLong(offset + Long.BYTES, nextOffset, LITTLE_ENDIAN);
        }
        putRow(SnapshotRows.QUEUES, id, SnapshotRows.QUEUES_OFFSET + count * SnapshotRows.QUEUE_LENGTH);
        entry += count;
    }

    private void putOffsets(final List<CommittedOffset> offsets)
    {
        final int count = Math.min(offsets.size() - entry, SnapshotRows.MAX_ENTRIES);
        for (int i = 0; i < count; i++)
        {
            final int offset = length + SnapshotRows.OFFSETS_OFFSET + i * SnapshotRows.OFFSET_LENGTH;
            final CommittedOffset committed = offsets.get(entry + i);
            buffer.putInt(offset, committed.topicId(), LITTLE_ENDIAN);
            buffer.putInt(offset + Integer.BYTES, committed.queueId(), LITTLE_ENDIAN);
            buffer.putInt(offset + 8, committed.resetEpoch(), LITTLE_ENDIAN);
            buffer.putLong(offset + 12, committed.currentOffset(), LITTLE_ENDIAN);
        }
        putRow(SnapshotRows.OFFSETS, id, SnapshotRows.OFFSETS_OFFSET + count * SnapshotRows.OFFSET_LENGTH);
        entry += count;
    }

    private void putRow(final int type, final int rowId, final int rowLength)
    {
        buffer.putInt(length, rowLength, LITTLE_ENDIAN);
        buffer.putShort(length + SnapshotRows.TYPE_OFFSET, (short)type, LITTLE_ENDIAN);
        buffer.putShort(length + SnapshotRows.VERSION_OFFSET, (short)0, LITTLE_ENDIAN);
        buffer.putInt(length + SnapshotRows.ID_OFFSET, rowId, LITTLE_ENDIAN);
        length += rowLength;
    }

    private void next()
    {
        id++;
        entry = -1;
    }

    private enum Part
    {
        MEMBERS, TOPICS, GROUPS, STARTS, LEASES, PRODUCERS, DELAYED
    }
}
