package io.perigee.journal.upgrade;

import io.perigee.journal.checkpoint.SnapshotWriter;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Writes {@link OldMetadata} as the rows of a snapshot of format 3.
 */
final class SnapshotConverter
{
    private static final int MAX_ENTRIES = 256;
    private static final int MAX_ROW_LENGTH = 8 * 1024;

    private final ByteBuffer row = ByteBuffer.allocate(MAX_ROW_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final SnapshotWriter writer;

    SnapshotConverter(final SnapshotWriter writer)
    {
        this.writer = writer;
    }

    /** Write all rows, and complete the snapshot. */
    void write(final OldMetadata metadata)
    {
        for (int i = 0; i < metadata.topics().size(); i++)
        {
            writeTopic(i + 1, metadata.topics().get(i));
        }
        for (int i = 0; i < metadata.groups().size(); i++)
        {
            writeGroup(i + 1, metadata.groups().get(i), metadata);
        }
        writer.complete();
    }

    private void writeTopic(final int topicId, final OldMetadata.Topic topic)
    {
        final int queueCount = topic.nextOffsets().length;
        beginRow(OldMetadata.TOPIC_ROW, topicId).putInt(queueCount).put(topic.name().getBytes(StandardCharsets.UTF_8));
        for (int queueId = 0; queueId < queueCount; queueId++)
        {
            if (0 == queueId % MAX_ENTRIES)
            {
                endRow();
                beginRow(OldMetadata.QUEUES_ROW, topicId).putInt(queueId);
            }
            row.putLong(topic.minOffset(queueId)).putLong(topic.nextOffsets()[queueId]);
        }
        endRow();
    }

    private void writeGroup(final int groupId, final OldMetadata.Group group, final OldMetadata metadata)
    {
        beginRow(OldMetadata.GROUP_ROW, groupId).put(group.name().getBytes(StandardCharsets.UTF_8));
        int count = 0;
        for (final OldMetadata.Offset offset : group.offsets().values())
        {
            if (0 == count++ % MAX_ENTRIES)
            {
                endRow();
                beginRow(OldMetadata.OFFSETS_ROW, groupId);
            }
            row.putInt(offset.topicId()).putInt(offset.queueId()).putInt(offset.resetEpoch())
                .putLong(metadata.queueOffsetOf(offset));
        }
        endRow();
    }

    /** The length, the type, its version 0, the id. */
    private ByteBuffer beginRow(final int type, final int id)
    {
        return row.clear().putInt(0).putShort((short)type).putShort((short)0).putInt(id);
    }

    private void endRow()
    {
        writer.write(row.putInt(0, row.position()).flip());
    }
}
