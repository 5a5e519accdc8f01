package io.perigee.journal.upgrade;

import io.perigee.journal.Names;
import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import org.agrona.DirectBuffer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Topics, queues, groups and offsets of an old directory: those of a snapshot if retention has deleted records, and
 * those of the records. The snapshot of a log that is cut may lie past its end: the old formats never delete a topic
 * or group, and each queue then ends after its last remaining message. Safe for arbitrary input.
 */
final class OldMetadata
{
    /** Types of the rows of snapshots. They have the same layout today, except the one that format 1 alone has. */
    static final int TOPIC_ROW = 1;
    static final int QUEUES_ROW = 2;
    static final int GROUP_ROW = 3;
    static final int FORMAT_1_OFFSETS_ROW = 4;
    static final int OFFSETS_ROW = 5;

    private static final int ROW_HEADER_LENGTH = 12;
    private static final int QUEUE_LENGTH = 16;
    private static final int RECORD_OFFSET_LENGTH = 24;
    private static final int NAME_OFFSET = 8;
    private static final long NO_MESSAGE = -1;

    private final List<Topic> topics = new ArrayList<>();
    private final List<Group> groups = new ArrayList<>();
    private final OldLog log;
    private long snapshotPosition;
    /** The snapshot while it is read, otherwise null. */
    private Path snapshotFile;
    private long recordPosition;

    /**
     * A topic; its id is one more than its index.
     *
     * @param name         of the topic.
     * @param firstOffsets of the first message of each queue in the log.
     * @param nextOffsets  of each queue.
     */
    record Topic(String name, long[] firstOffsets, long[] nextOffsets)
    {
        long minOffset(final int queueId)
        {
            return NO_MESSAGE == firstOffsets[queueId] ? nextOffsets[queueId] : firstOffsets[queueId];
        }
    }

    /**
     * A group; its id is one more than its index.
     *
     * @param name    of the group.
     * @param offsets by topic id and queue id.
     */
    record Group(String name, Map<Long, Offset> offsets)
    {
    }

    record Offset(int topicId, int queueId, int resetEpoch, long queueOffset)
    {
        Offset later(final Offset other)
        {
            return other.resetEpoch > resetEpoch || other.resetEpoch == resetEpoch && other.queueOffset > queueOffset ?
                other : this;
        }
    }

    /**
     * Create for the start of a log that is open.
     *
     * @throws JournalException of kind CORRUPT if a snapshot is needed and none is valid.
     */
    OldMetadata(final OldLog log, final SnapshotStore snapshots)
    {
        this.log = log;
        if (log.minPosition() > 0)
        {
            final Snapshot snapshot = newest(snapshots);
            snapshotPosition = snapshot.position();
            snapshotFile = snapshots.file(snapshotPosition);
            snapshots.readRows(snapshot, this::applyRows);
            snapshotFile = null;
        }
    }

    List<Topic> topics()
    {
        return topics;
    }

    List<Group> groups()
    {
        return groups;
    }

    /** Where a group continues, after the last record. It must not skip messages that replace lost ones. */
    long queueOffsetOf(final Offset offset)
    {
        final long nextOffset = topics.get(offset.topicId - 1).nextOffsets[offset.queueId];
        return log.isCut() ? Math.min(offset.queueOffset, nextOffset) : offset.queueOffset;
    }

    /**
     * Apply the next record of the log.
     *
     * @throws JournalException of kind INVALID if it contradicts those before it, or today's format cannot hold it.
     */
    void apply(final OldRecord record)
    {
        recordPosition = record.position();
        final int type = record.type();
        if (RecordType.MESSAGE == type)
        {
            applyMessage(record);
        }
        else if (type < RecordType.MESSAGE || type > RecordType.OFFSETS)
        {
            throw invalid("has the unknown type " + type);
        }
        else if (recordPosition >= snapshotPosition && RecordType.PADDING != type && RecordType.TERM != type)
        {
            applyMetadata(record, record.buffer(), record.bodyOffset(), record.bodyOffset() + record.bodyLength());
        }
    }

    private Snapshot newest(final SnapshotStore snapshots)
    {
        final long[] positions = snapshots.positions();
        for (int i = positions.length - 1; i >= 0; i--)
        {
            final Snapshot snapshot = positions[i] >= log.minPosition() &&
                (positions[i] <= log.endPosition() || log.isCut()) ? snapshots.tryRead(positions[i]) : null;
            if (null != snapshot)
            {
                return snapshot;
            }
        }
        throw new JournalException(JournalException.Kind.CORRUPT, "the log starts at position " + log.minPosition() +
            ", and no snapshot in " + DirectoryLayout.SNAPSHOTS + " holds the metadata before it, so the directory " +
            "keeps its old format: restore it from a backup");
    }

    private void applyMessage(final OldRecord record)
    {
        if (Math.max(record.keysLength(), record.propertiesLength()) > RecordLayout.U16_MAX)
        {
            throw invalid("has more than " + RecordLayout.U16_MAX + " bytes of keys or of properties");
        }
        final int queueId = record.queueId();
        final Topic topic = topicWith(record.topicId(), queueId);
        final boolean isFirst = NO_MESSAGE == topic.firstOffsets[queueId];
        final long queueOffset = record.queueOffset();
        check(isFirst && recordPosition < snapshotPosition ?
            queueOffset >= 0 && queueOffset < topic.nextOffsets[queueId] : queueOffset == topic.nextOffsets[queueId]);
        if (isFirst)
        {
            topic.firstOffsets[queueId] = queueOffset;
        }
        topic.nextOffsets[queueId] = queueOffset + 1;
    }

    private void applyMetadata(final OldRecord record, final DirectBuffer buffer, final int body, final int end)
    {
        check(end - body > NAME_OFFSET);
        switch (record.type())
        {
            case RecordType.TOPIC ->
                addTopic(record.topicId(), name(buffer, body + NAME_OFFSET, end), buffer.getInt(body, LITTLE_ENDIAN));
            case RecordType.GROUP ->
                addGroup(buffer.getInt(body, LITTLE_ENDIAN), name(buffer, body + NAME_OFFSET, end));
            default ->
            {
                check(0 == (end - body) % RECORD_OFFSET_LENGTH);
                for (int row = body; row < end; row += RECORD_OFFSET_LENGTH)
                {
                    commit(buffer.getInt(row, LITTLE_ENDIAN), buffer, row + Integer.BYTES, true);
                }
            }
        }
    }

    private void applyRows(final DirectBuffer buffer)
    {
        int row = 0;
        while (row < buffer.capacity())
        {
            final int available = buffer.capacity() - row;
            final int length = available > ROW_HEADER_LENGTH ? buffer.getInt(row, LITTLE_ENDIAN) : 0;
            check(length > ROW_HEADER_LENGTH && length <= available);
            applyRow(buffer.getInt(row + 4, LITTLE_ENDIAN), buffer.getInt(row + 8, LITTLE_ENDIAN), buffer,
                row + ROW_HEADER_LENGTH, row + length);
            row += length;
        }
    }

    private void applyRow(final int type, final int id, final DirectBuffer buffer, final int begin, final int end)
    {
        switch (type)
        {
            case TOPIC_ROW ->
                addTopic(id, name(buffer, begin + Integer.BYTES, end), buffer.getInt(begin, LITTLE_ENDIAN));
            case GROUP_ROW -> addGroup(id, name(buffer, begin, end));
            case QUEUES_ROW ->
            {
                check(Integer.BYTES == (end - begin) % QUEUE_LENGTH);
                int queueId = buffer.getInt(begin, LITTLE_ENDIAN);
                for (int entry = begin + Integer.BYTES; entry < end; entry += QUEUE_LENGTH, queueId++)
                {
                    final long nextOffset = buffer.getLong(entry + Long.BYTES, LITTLE_ENDIAN);
                    check(nextOffset >= 0);
                    topicWith(id, queueId).nextOffsets[queueId] = nextOffset;
                }
            }
            default ->
            {
                final int entryLength = OFFSETS_ROW == type ? 20 : 16;
                check((OFFSETS_ROW == type || FORMAT_1_OFFSETS_ROW == type) && 0 == (end - begin) % entryLength);
                for (int entry = begin; entry < end; entry += entryLength)
                {
                    commit(id, buffer, entry, OFFSETS_ROW == type);
                }
            }
        }
    }

    private void addTopic(final int topicId, final String name, final int queueCount)
    {
        check(topicId == topics.size() + 1 && Names.isTopic(name) && queueCount > 0);
        if (queueCount > RecordLayout.U16_MAX + 1)
        {
            throw invalid("gives the topic " + name + " more than " + (RecordLayout.U16_MAX + 1) + " queues");
        }
        final long[] firstOffsets = new long[queueCount];
        Arrays.fill(firstOffsets, NO_MESSAGE);
        topics.add(new Topic(name, firstOffsets, new long[queueCount]));
    }

    private void addGroup(final int groupId, final String name)
    {
        check(groupId == groups.size() + 1 && Names.isGroup(name));
        groups.add(new Group(name, new TreeMap<>()));
    }

    /** The entry is topicId i32, queueId i32, resetEpoch i32 unless it is left out, queueOffset i64. */
    private void commit(final int groupId, final DirectBuffer buffer, final int entry, final boolean hasEpoch)
    {
        final Offset offset = new Offset(
            buffer.getInt(entry, LITTLE_ENDIAN),
            buffer.getInt(entry + 4, LITTLE_ENDIAN),
            hasEpoch ? buffer.getInt(entry + 8, LITTLE_ENDIAN) : 0,
            buffer.getLong(entry + (hasEpoch ? 12 : 8), LITTLE_ENDIAN));
        topicWith(offset.topicId, offset.queueId);
        check(groupId > 0 && groupId <= groups.size() && offset.resetEpoch >= 0 && offset.queueOffset >= 0);
        groups.get(groupId - 1).offsets.merge(
            (long)offset.topicId << Integer.SIZE | offset.queueId, offset, Offset::later);
    }

    private Topic topicWith(final int topicId, final int queueId)
    {
        check(topicId > 0 && topicId <= topics.size());
        final Topic topic = topics.get(topicId - 1);
        check(queueId >= 0 && queueId < topic.nextOffsets.length);
        return topic;
    }

    private String name(final DirectBuffer buffer, final int begin, final int end)
    {
        check(begin < end);
        return buffer.getStringWithoutLengthUtf8(begin, end - begin);
    }

    private void check(final boolean isValid)
    {
        if (!isValid)
        {
            throw invalid("does not fit the topics, queues and groups before it");
        }
    }

    private JournalException invalid(final String reason)
    {
        final String place = null == snapshotFile ?
            "the record at position " + recordPosition + " in " + log.fileOf(recordPosition) :
            "a row of " + snapshotFile;
        return new JournalException(JournalException.Kind.INVALID, place + " " + reason +
            ", so the directory keeps its old format: run the version that wrote it until retention has deleted that");
    }
}
