package io.perigee.journal.replica;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.checkpoint.SnapshotWriter;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.log.RetentionFile;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/**
 * Fills a data directory with the log of a master, from its start up to a snapshot, before a broker opens it. The
 * copy continues after its last record when a session has ended. After a restart it continues after its last complete
 * segment, which the checkpoint file has. Consume queues and key index are rebuilt later, as those of a backup are. The
 * caller has locked the directory.
 */
public final class LogCopy implements AutoCloseable
{
    private static final int CHUNK_LENGTH = 1024 * 1024;
    /** Topic, queue, file. */
    private static final int QUEUE_DEPTH = 3;

    private final JournalContext context;
    private final StorageIo storageIo;
    private final Path directory;
    private final Path segments;
    private final int segmentLength;
    private final ByteBuffer chunk;
    private final UnsafeBuffer chunkBuffer;
    private long startPosition;
    /** After the last record that was appended. The term is 0 without such a record, and if it is damaged. */
    private long nextPosition;
    private long lastTerm;
    private int lastCrc;
    private StorageFile file;
    private int fileLength;
    private int chunkLength;

    public LogCopy(final JournalContext context)
    {
        this.context = context;
        storageIo = context.storageIo();
        directory = context.get(JournalContext.DIRECTORY);
        segments = directory.resolve(DirectoryLayout.COMMIT_LOG);
        segmentLength = context.get(JournalContext.SEGMENT_LENGTH);
        chunk = StoragePages.allocate(Math.min(CHUNK_LENGTH, segmentLength));
        chunkBuffer = new UnsafeBuffer(chunk);
    }

    /** Whether the directory has segments. */
    public boolean hasLog()
    {
        return !storageIo.list(segments).isEmpty();
    }

    /**
     * Move the log to a directory within this one, which {@code perigee journal} can read. May be repeated.
     *
     * @return that directory.
     */
    public Path setAside(final LogIdentity identity)
    {
        final Path aside = asideDirectory(directory, identity.logId());
        for (final String name : List.of(DirectoryLayout.COMMIT_LOG, DirectoryLayout.SNAPSHOTS))
        {
            move(storageIo.list(directory.resolve(name)), directory.resolve(name), aside.resolve(name));
        }
        identity.write(storageIo, aside);
        move(List.of(DirectoryLayout.CHECKPOINT_FILE, DirectoryLayout.WINDOW_FILE), directory, aside);
        return aside;
    }

    /** Delete the log and all that is derived from it. The identity stays. */
    public void delete()
    {
        deleteAllButSnapshots();
        clear(directory.resolve(DirectoryLayout.SNAPSHOTS), 1);
    }

    private void deleteAllButSnapshots()
    {
        close();
        RetentionFile.keepTimeOnly(storageIo, directory, directory);
        // First, so that a copy never continues after segments that are gone.
        storageIo.delete(directory.resolve(DirectoryLayout.CHECKPOINT_FILE));
        storageIo.delete(directory.resolve(DirectoryLayout.WINDOW_FILE));
        storageIo.forceDirectory(directory);
        clear(segments, 1);
        clear(directory.resolve(DirectoryLayout.KEY_INDEX), 1);
        clear(directory.resolve(DirectoryLayout.TIMERS), 1);
        clear(directory.resolve(DirectoryLayout.CONSUME_QUEUES), QUEUE_DEPTH);
    }

    /**
     * Continue after the last record or the last complete segment, or start again if the master cannot serve that.
     *
     * @param minPosition start of the master's log.
     * @param endPosition of its snapshot.
     * @return where the copy ends, with term and CRC of its last record; the term is 0 without one.
     */
    public Checkpoint begin(final long minPosition, final long endPosition)
    {
        if (0 == lastTerm || nextPosition < minPosition ||
            nextPosition > RecordLayout.nextPosition(endPosition, segmentLength))
        {
            close();
            final Checkpoint stored = storedProgress(minPosition, endPosition);
            startPosition = stored.minPosition();
            nextPosition = stored.checkpointPosition();
            lastTerm = stored.term();
            lastCrc = stored.crc();
            storageIo.createDirectories(segments, true);
        }
        return checkpoint(nextPosition, lastCrc, lastTerm, 0);
    }

    /** Whether the last record is that of a snapshot. A damaged one cannot be compared, and is not. */
    public boolean endsAt(final Snapshot snapshot)
    {
        return 0 != lastTerm &&
            snapshot.crc() == lastCrc && RecordLayout.nextPosition(snapshot.position(), segmentLength) == nextPosition;
    }

    /** Append the next record of a stream. Waits for the disk. */
    public void append(final RecordStream records)
    {
        if (null == file)
        {
            final Path path = segments.resolve(PositionName.of(records.position()));
            storageIo.delete(path);
            storageIo.create(path).close();
            file = context.openForPages(path);
        }

        int done = 0;
        while (done < records.length())
        {
            final int length = Math.min(records.length() - done, chunkBuffer.capacity() - chunkLength);
            chunkBuffer.putBytes(chunkLength, records.buffer(), records.offset() + done, length);
            done += length;
            chunkLength += length;
            if (chunkBuffer.capacity() == chunkLength)
            {
                writeChunk();
            }
        }

        nextPosition = RecordLayout.nextPosition(records.endPosition(), segmentLength);
        lastTerm = records.isDamaged() ? 0 : RecordLayout.term(records.buffer(), records.offset());
        lastCrc = records.isDamaged() ? 0 : RecordLayout.crc(records.buffer(), records.offset());
        if (0 == (nextPosition & segmentLength - 1) && records.isDamaged())
        {
            // A copy can continue only after a valid record.
            closeSegment();
        }
        else if (0 == (nextPosition & segmentLength - 1))
        {
            store(nextPosition, lastCrc, lastTerm, 0);
        }
    }

    /** Start to store the snapshot at which the copy ends. It replaces those of earlier attempts. */
    public SnapshotWriter beginSnapshot(final Snapshot snapshot)
    {
        clear(directory.resolve(DirectoryLayout.SNAPSHOTS), 1);
        return new SnapshotStore(storageIo, directory).beginCopy(snapshot);
    }

    /** Make the directory ready for a start; the snapshot is complete, and all records before it are appended. */
    public void complete(final Snapshot snapshot)
    {
        store(snapshot.position(), snapshot.crc(), snapshot.term(), snapshot.storeTimestampMs());
    }

    /** Give up the records after the last complete segment. The copy can {@link #begin} again. */
    @Override
    public void close()
    {
        lastTerm = 0;
        closeFile();
    }

    static Path asideDirectory(final Path dataDirectory, final long logId)
    {
        return dataDirectory.resolve(DirectoryLayout.ASIDE).resolve(Long.toHexString(logId));
    }

    private Checkpoint storedProgress(final long minPosition, final long endPosition)
    {
        final CheckpointWriter writer = CheckpointWriter.open(storageIo, directory);
        final Checkpoint stored = writer.current();
        writer.close();

        final long position = stored.checkpointPosition();
        if (0 != stored.term() && 0 == position % segmentLength && position >= minPosition && position <= endPosition)
        {
            return stored;
        }
        deleteAllButSnapshots();
        return new Checkpoint(minPosition, minPosition, minPosition, 0, 0, 0, Checkpoint.NO_TRUNCATION, true);
    }

    private Checkpoint checkpoint(final long position, final int crc, final long term, final long storeTimestampMs)
    {
        return new Checkpoint(
            position, startPosition, position, crc, term, storeTimestampMs, Checkpoint.NO_TRUNCATION, true);
    }

    private void closeFile()
    {
        CloseHelper.close(file);
        file = null;
        fileLength = 0;
        chunkLength = 0;
    }

    private void writeChunk()
    {
        final int length = (int)StoragePages.alignUp(chunkLength);
        chunkBuffer.setMemory(chunkLength, length - chunkLength, (byte)0);
        file.write(fileLength, chunk.limit(length).position(0));
        fileLength += length;
        chunkLength = 0;
    }

    private void closeSegment()
    {
        if (null != file)
        {
            writeChunk();
            file.force(0, fileLength);
            closeFile();
            storageIo.forceDirectory(segments);
        }
    }

    private void store(final long position, final int crc, final long term, final long storeTimestampMs)
    {
        closeSegment();
        final CheckpointWriter writer = CheckpointWriter.open(storageIo, directory);
        try
        {
            writer.rewrite(checkpoint(position, crc, term, storeTimestampMs));
        }
        finally
        {
            writer.close();
        }
    }

    private void move(final List<String> names, final Path from, final Path to)
    {
        storageIo.createDirectories(to, true);
        names.stream().filter((name) -> storageIo.exists(from.resolve(name)))
            .forEach((name) -> storageIo.rename(from.resolve(name), to.resolve(name)));
        storageIo.forceDirectory(to);
    }

    private void clear(final Path parent, final int depth)
    {
        if (depth > 0 && storageIo.exists(parent))
        {
            for (final String name : storageIo.list(parent))
            {
                clear(parent.resolve(name), depth - 1);
                storageIo.delete(parent.resolve(name));
            }
            storageIo.forceDirectory(parent);
        }
    }
}
