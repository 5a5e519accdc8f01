package io.perigee.journal.inspect;

import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.storage.JournalException;
import org.agrona.DirectBuffer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The queues of a snapshot, from the rows of its topics (docs/internals/storage.md). Their entries were forced
 * before the snapshot was completed; all other entries are written again by a start.
 */
final class CheckpointedQueues
{
    private static final int TOPIC_ROW = 1;
    private static final int QUEUES_ROW = 2;
    private static final int DELETED_ROW = 9;
    private static final int LATER_TOPIC_ROW = 25;
    private static final int TYPE_OFFSET = 4;
    private static final int TOPIC_ID_OFFSET = 8;
    private static final int HEADER_LENGTH = 12;
    private static final int CONTENT_OFFSET = 16;
    private static final int QUEUE_LENGTH = 2 * Long.BYTES;

    private final Map<String, Queue> queues = new HashMap<>();
    private final Set<String> deletedNames = new HashSet<>();
    /** Of the last topic. */
    private String directory = "";

    record Queue(int topicId, int queueId, long minOffset, long maxOffset)
    {
    }

    private CheckpointedQueues()
    {
    }

    /** The queues by their directories; none if the snapshot is damaged or gone. Safe for arbitrary content. */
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
        while (buffer.capacity() - row >= HEADER_LENGTH)
        {
            final int length = buffer.getInt(row, LITTLE_ENDIAN);
            if (length <= 0 || length > buffer.capacity() - row)
            {
                break;
            }
            // With the version after it, which is 0.
            final int type = buffer.getInt(row + TYPE_OFFSET, LITTLE_ENDIAN);
            final int topicId = buffer.getInt(row + TOPIC_ID_OFFSET, LITTLE_ENDIAN);
            if (DELETED_ROW == type && length > HEADER_LENGTH)
            {
                deletedNames.add(buffer.getStringWithoutLengthAscii(row + HEADER_LENGTH, length - HEADER_LENGTH));
            }
            if ((TOPIC_ROW == type || LATER_TOPIC_ROW == type) && length > CONTENT_OFFSET)
            {
                final String name = buffer.getStringWithoutLengthAscii(row + CONTENT_OFFSET, length - CONTENT_OFFSET);
                directory = LATER_TOPIC_ROW == type || deletedNames.contains(name) ?
                    ConsumeQueueStore.laterDirectory(name, topicId) : name;
            }
            for (int i = 0; QUEUES_ROW == type && i < (length - CONTENT_OFFSET) / QUEUE_LENGTH; i++)
            {
                final int queueId = buffer.getInt(row + HEADER_LENGTH, LITTLE_ENDIAN) + i;
                final int offset = row + CONTENT_OFFSET + i * QUEUE_LENGTH;
                queues.put(directory + "/" + queueId, new Queue(topicId, queueId,
                    buffer.getLong(offset, LITTLE_ENDIAN), buffer.getLong(offset + Long.BYTES, LITTLE_ENDIAN)));
            }
            row += length;
        }
    }
}
