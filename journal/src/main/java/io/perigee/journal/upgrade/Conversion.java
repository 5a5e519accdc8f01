package io.perigee.journal.upgrade;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.checkpoint.SnapshotWriter;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueStore;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds a data directory of today's format from an old log in one pass: segments, consume queues and key index, then a
 * snapshot and a checkpoint at the end of the log, so that a broker has nothing to replay.
 */
final class Conversion implements AutoCloseable
{
    private static final long MAX_PAGE_POOL = 16 * 1024 * 1024;

    private final StorageIo storageIo;
    private final Path directory;
    private final int segmentLength;
    private final OldLog log;
    private final OldMetadata metadata;
    private final SegmentConverter segments;
    private final SegmentComparison comparison;
    private final KeyIndexConverter keyIndex;
    private final ConsumeQueueStore queueStore;
    private final SideTasks sideTasks;
    /** By topic id less one. */
    private final List<ConsumeQueue[]> queues = new ArrayList<>();
    private long messages;
    private long movedMessages;

    /**
     * Create. Writes nothing.
     *
     * @param log       that is open.
     * @param directory for the new files.
     */
    Conversion(final JournalContext context, final OldLog log, final Path directory)
    {
        this.log = log;
        this.directory = directory;
        storageIo = context.storageIo();
        segmentLength = context.get(JournalContext.SEGMENT_LENGTH);
        final Path oldDirectory = context.get(JournalContext.DIRECTORY);
        final Path newSegments = directory.resolve(DirectoryLayout.COMMIT_LOG);
        metadata = new OldMetadata(log, new SnapshotStore(storageIo, oldDirectory));
        segments = new SegmentConverter(storageIo, newSegments, segmentLength, log);
        comparison = new SegmentComparison(
            storageIo, oldDirectory.resolve(DirectoryLayout.COMMIT_LOG), newSegments, segmentLength);
        keyIndex = new KeyIndexConverter(storageIo, oldDirectory, directory, segmentLength);
        sideTasks = new SideTasks(storageIo);
        queueStore = ConsumeQueueStore.open(new JournalContext().setAll(context)
            .storageIo(storageIo)
            .set(JournalContext.DIRECTORY, directory)
            .set(JournalContext.MAX_PAYLOAD_LENGTH, 0)
            .set(JournalContext.QUEUE_PAGE_POOL, Math.min(MAX_PAGE_POOL, context.get(JournalContext.QUEUE_PAGE_POOL))));
    }

    /** Convert the next segment of the old log. It is forced and verified while the one after it is converted. */
    void convertSegment()
    {
        final long start = log.position();
        final long movedBefore = movedMessages;
        long oldEnd = start;
        segments.beginSegment();
        while (log.hasNext() && log.position() < start + segmentLength)
        {
            final OldRecord record = log.next();
            metadata.apply(record);
            if (RecordType.PADDING != record.type())
            {
                convert(record);
                oldEnd = record.position() + record.length();
            }
        }
        sideTasks.await();
        forceAndVerify(segments.endSegment(!log.hasNext()), start, oldEnd);
        if (log.hasNext() && movedBefore == movedMessages)
        {
            sideTasks.start(() -> keyIndex.convert(start));
        }
    }

    /** Write and force what follows the last segment. */
    void complete()
    {
        if (log.minPosition() > 0 && segments.endPosition() == log.minPosition())
        {
            // All records are lost, but a log that does not start at 0 needs a segment.
            try (StorageFile segment = segments.writeEmptySegment())
            {
                segment.force(0, segment.lengthBytes());
            }
        }
        while (queueStore.doWork() > 0 || !queueStore.writeOpenPages(Integer.MAX_VALUE >> 1))
        {
            // Until all entries are in files.
        }
        while (!queueStore.force())
        {
            // One file after the other.
        }

        sideTasks.await();
        final long end = segments.endPosition();
        if (end > 0)
        {
            writeSnapshot(end);
        }
        final CheckpointWriter checkpoints = CheckpointWriter.open(storageIo, directory);
        try
        {
            checkpoints.rewrite(new Checkpoint(end, log.minPosition(), end, segments.crc(), segments.term(),
                segments.storeTimestampMs(), Checkpoint.NO_TRUNCATION, true));
        }
        finally
        {
            checkpoints.close();
        }
    }

    long messages()
    {
        return messages;
    }

    /** Messages that do not have their old position. */
    long movedMessages()
    {
        return movedMessages;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(sideTasks::await, segments, comparison, queueStore);
    }

    private void forceAndVerify(final StorageFile segment, final long start, final long oldEnd)
    {
        final long newEnd = segments.endPosition();
        sideTasks.start(() ->
        {
            try (segment)
            {
                segment.force(0, segment.lengthBytes());
            }
        });
        sideTasks.start(() -> comparison.compare(start, oldEnd, newEnd));
    }

    private void convert(final OldRecord record)
    {
        final long position = segments.append(record);
        if (RecordType.MESSAGE == record.type())
        {
            queueStore.replay(queuesOf(record.topicId())[record.queueId()], record.queueOffset(), position,
                (int)(segments.endPosition() - position), record.tagHash());
            messages++;
            movedMessages += position == record.position() ? 0 : 1;
        }
    }

    private ConsumeQueue[] queuesOf(final int topicId)
    {
        while (queues.size() < topicId)
        {
            final OldMetadata.Topic topic = metadata.topics().get(queues.size());
            queues.add(queueStore.queues(topic.name(), queues.size() + 1, topic.nextOffsets().length));
        }
        return queues.get(topicId - 1);
    }

    private void writeSnapshot(final long end)
    {
        final SnapshotWriter writer = new SnapshotStore(storageIo, directory)
            .begin(end, segments.crc(), segments.term(), segments.storeTimestampMs());
        try
        {
            new SnapshotConverter(writer).write(metadata);
        }
        catch (final RuntimeException ex)
        {
            writer.abandon();
            throw ex;
        }
    }
}
