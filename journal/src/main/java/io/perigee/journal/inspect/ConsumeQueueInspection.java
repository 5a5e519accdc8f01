package io.perigee.journal.inspect;

import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.inspect.CheckpointedQueues.Queue;
import io.perigee.journal.log.LogScanner;
import io.perigee.journal.queue.ConsumeQueueBlockReader;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.queue.ConsumeQueueFile;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static io.perigee.journal.queue.ConsumeQueueBlockReader.ENTRIES;

/**
 * Checks the entries of consume queues that the last checkpoint covers: blocks against their checksums, and in a deep
 * check entries against the log. A block without a checksum, as in a backup, is no defect: a read rebuilds it.
 */
final class ConsumeQueueInspection
{
    private static final String REMEDY = ": it is rebuilt from the log before it is served";

    private final StorageIo storageIo;
    private final Path directory;
    private final LogFiles logFiles;
    private final LogScanner scanner;
    private final long comparedPosition;
    private final boolean isLogWhole;
    private final boolean isClean;
    private final Map<String, Queue> queues;
    private final ConsumeQueueBlockReader blocks = new ConsumeQueueBlockReader();
    /** Headers are read from here, since the scanner would read far more for each entry. */
    private final ByteBuffer page = ByteBuffer.allocateDirect(BatchLayout.MAX_LENGTH + StoragePages.PAGE_LENGTH);
    private final UnsafeBuffer pageBuffer = new UnsafeBuffer(page);
    private final MessageCursor message = new MessageCursor();
    private long pagePosition;

    /**
     * Create for the checkpoint that the directory has now.
     *
     * @param comparedPosition before which entries are compared with the log; 0 for none.
     * @param isLogWhole       false if damaged records were reported, which their entries are not to blame for.
     */
    ConsumeQueueInspection(
        final StorageIo storageIo,
        final Path directory,
        final LogFiles logFiles,
        final long comparedPosition,
        final boolean isLogWhole)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.logFiles = logFiles;
        this.comparedPosition = comparedPosition;
        this.isLogWhole = isLogWhole;
        scanner = new LogScanner(logFiles);
        final Checkpoint checkpoint = CheckpointInspection.read(storageIo, directory, new ArrayList<>());
        isClean = checkpoint.isClean() && checkpoint.checkpointPosition() == checkpoint.durablePosition();
        queues = CheckpointedQueues.of(new SnapshotStore(storageIo, directory), checkpoint.checkpointPosition());
    }

    /** Check the file that a file of checksums belongs to. */
    void check(final JournalFile checks, final List<JournalDefect> defects)
    {
        final String name = checks.name().replace(ConsumeQueueFile.CHECKS_SUFFIX, "");
        final String queueName = name.substring(DirectoryLayout.CONSUME_QUEUES.length() + 1, name.lastIndexOf('/'));
        final Queue queue = queues.get(queueName);
        if (null == queue || checks.position() >= queue.maxOffset())
        {
            return;
        }

        final Path checksPath = directory.resolve(checks.name());
        try (StorageFile checksFile = storageIo.openForReading(checksPath);
            StorageFile file = storageIo.openForReading(directory.resolve(name)))
        {
            blocks.wrap(file, checksFile, queueName, checks.position());
            final long count = Math.min(blocks.blockCount(), (queue.maxOffset() - checks.position() - 1) / ENTRIES + 1);
            for (long index = Math.max(0, (queue.minOffset() - checks.position()) / ENTRIES); index < count; index++)
            {
                checkBlock(name, queue, index, checks.position() + index * ENTRIES, defects);
            }
        }
        catch (final JournalException ex)
        {
            // The owner deletes the checksums first.
            if (storageIo.exists(checksPath))
            {
                defects.add(new JournalDefect(name, 0, 0,
                    (storageIo.exists(directory.resolve(name)) ? "the file cannot be read" : "the file is missing") +
                    REMEDY));
            }
        }
    }

    private void checkBlock(
        final String name,
        final Queue queue,
        final long index,
        final long firstOffset,
        final List<JournalDefect> defects)
    {
        final long position = index * ConsumeQueueBlockReader.LENGTH;
        final int covered = (int)Math.min(ENTRIES, queue.maxOffset() - firstOffset);
        if (!blocks.read(index))
        {
            // After a power loss, entries past the checkpoint are replaced before their checksum is.
            if (isClean || blocks.entries() <= covered || blocks.entries() > ENTRIES)
            {
                final boolean isShort = blocks.shortPosition() > 0;
                defects.add(new JournalDefect(name, isShort ? blocks.shortPosition() : position,
                    isShort ? blocks.shortLength() : ConsumeQueueBlockReader.LENGTH,
                    "the block does not match its checksum" + REMEDY));
            }
            return;
        }

        for (int i = (int)Math.max(0, queue.minOffset() - firstOffset); i < Math.min(covered, blocks.entries()); i++)
        {
            final ConsumeQueueEntry entry = blocks.entry(i);
            if (entry.length() > 0 && entry.position() < comparedPosition && isWrong(entry, queue, firstOffset + i))
            {
                defects.add(new JournalDefect(name, position + (long)i * ConsumeQueueEntry.LENGTH,
                    ConsumeQueueEntry.LENGTH, "the entry of offset " + (firstOffset + i) + " names position " +
                    entry.position() + ", where its message is not: stop the broker, and delete this file"));
                return;
            }
        }
    }

    private boolean isWrong(final ConsumeQueueEntry entry, final Queue queue, final long queueOffset)
    {
        final long position = entry.recordPosition();
        final long segment = logFiles.segmentOf(position);
        try
        {
            if (segment < 0 || load(segment, position, entry.distance()) &&
                matches(message.wrap(pageBuffer, (int)(position - pagePosition), position), entry, queue, queueOffset))
            {
                return false;
            }
            // The record may be in the tail window only.
            return RecordDefect.NONE == scanner.verify(position) ?
                !matches(scanner.messages(), entry, queue, queueOffset) : isLogWhole;
        }
        catch (final JournalException ignore)
        {
            // Retention has since deleted the segment, or the check of the log has reported it.
            return false;
        }
    }

    /** Bring a record up to the header of a message into the page; false if the segment ends before. */
    private boolean load(final long segment, final long position, final int distance)
    {
        final long end = position + distance + RecordLayout.HEADER_LENGTH;
        if (position < pagePosition || end > pagePosition + page.position())
        {
            pagePosition = position;
            page.clear().limit(Math.min(distance, BatchLayout.MAX_LENGTH) + StoragePages.PAGE_LENGTH);
            logFiles.file(segment).read(position - segment, page);
        }
        return end <= pagePosition + page.position();
    }

    private static boolean matches(
        final MessageCursor message, final ConsumeQueueEntry entry, final Queue queue, final long queueOffset)
    {
        return message.seek(entry.position()) &&
            entry.length() == message.length() &&
            entry.tagHash() == message.tagHash() &&
            queue.topicId() == message.topicId() &&
            queue.queueId() == message.queueId() &&
            queueOffset == message.queueOffset();
    }
}
