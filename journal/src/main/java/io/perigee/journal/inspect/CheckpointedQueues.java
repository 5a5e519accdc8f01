package io.perigee.journal.inspect;

import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.storage.JournalException;
import org.agrona.DirectBuffer;

import java.util.HashMap;
import java.util.Map;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The queues of a snapshot, from its TOPIC and QUEUES rows (docs/internals/storage.md). Their entries were forced
 * before the snapshot was completed; all other entries are written again by a start.
 */
final class CheckpointedQueues
{
    private static final int TOPIC_ROW = 1;
    private static final int QUEUES_ROW = 2;
    private static final int TYPE_OFFSET = 4;
    private static final int TOPIC_ID_OFFSET = 8;
    private static final int FIRST_QUEUE_OFFSET = 12;
    private static final int CONTENT_OFFSET = 16;
    private static final int QUEUE_LENGTH = 2 * Long.BYTES;

    private final Map<String, Queue> queues = new HashMap<>();
    private String topic = "";

    record Queue(int topicId, int queueId, long minOffset, long maxOffset)
    {
    }

    private CheckpointedQueues()
    {
    }

    /** The queues by {@code topic/queueId}; none if the snapshot is damaged or gone. Safe for arbitrary content. */
    static Map<String, Queue> of(final SnapshotStore snapshots, final long position)
    {
        try
        {
            final CheckpointedQueues found = new CheckpointedQueues();
            snapshots.readRows(snapshots.read(position), found::addRows);
            return found.queues;
        }
        catch (final JournalException ignore)
        {
            return Map.of();
        }
    }

    private void addRows(final DirectBuffer buffer)
    {
        int row = 0;
        while (buffer.capacity() - row >= CONTENT_OFFSET)
        {
            final int length = buffer.getInt(row, LITTLE_ENDIAN);
            if (length <= 0 || length > buffer.capacity() - row)
            {
                break;
            }
            // With the version after it, which is 0.
            final int type = buffer.getInt(row + TYPE_OFFSET, LITTLE_ENDIAN);
            if (TOPIC_ROW == type && length > CONTENT_OFFSET)
            {
                topic = buffer.getStringWithoutLengthAscii(row + CONTENT_OFFSET, length - CONTENT_OFFSET);
            }
            for (int i = 0; QUEUES_ROW == type && i < (length - CONTENT_OFFSET) / QUEUE_LENGTH; i++)
            {
                final int queueId = buffer.getInt(row + FIRST_QUEUE_OFFSET, LITTLE_ENDIAN) + i;
                final int offset = row + CONTENT_OFFSET + i * QUEUE_LENGTH;
                final int topicId = buffer.getInt(row + TOPIC_ID_OFFSET, LITTLE_ENDIAN);
                queues.put(topic + "/" + queueId, new Queue(topicId, queueId,
                    buffer.getLong(offset, LITTLE_ENDIAN), buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN)));
            }
            row += length;
        }
    }
}
