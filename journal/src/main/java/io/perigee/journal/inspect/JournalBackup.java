package io.perigee.journal.inspect;

import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.log.LogScanner;
import io.perigee.journal.log.RetentionFile;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.HintFile;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;
import org.agrona.DirectBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Copies a data directory, also that of a running broker: first full segments, then snapshots, then the records that
 * were appended meanwhile, up to the last valid one. The owner never changes records before the end of the log, so the
 * copy is the log as of one instant, and the snapshots lie in it. Consume queues and key index are left out: a start
 * rebuilds them. The tail window is read only if no broker runs, as after a kill it has the newest records: a running
 * broker overwrites it, and writes what is durable to the segments. For one thread.
 */
public final class JournalBackup
{
    private static final int CHUNK_LENGTH = 1024 * 1024;
    /** The owner may replace all snapshots while they are read, which takes two checkpoints. */
    private static final int MAX_SNAPSHOT_ROUNDS = 5;

    private final StorageIo storageIo;
    private final Path from;
    private final Path to;
    private final InspectionListener listener;
    private final ByteBuffer chunk = ByteBuffer.allocateDirect(CHUNK_LENGTH);
    private int segmentLength;
    private long firstPosition;
    private long copiedPosition;
    /** From here on, only the tail window has the records. */
    private long windowPosition = Long.MAX_VALUE;
    private boolean isStopped;

    /**
     * Create for a data directory.
     *
     * @param storageIo to read and write with.
     * @param from      the data directory.
     * @param to        a directory that does not exist or is empty, outside of the data directory.
     * @param listener  hears how far copying and verifying are, and can end both.
     */
    public JournalBackup(
        final StorageIo storageIo, final Path from, final Path to, final InspectionListener listener)
    {
        this.storageIo = storageIo;
        this.from = from;
        this.to = to;
        this.listener = listener;
    }

    /**
     * Copy, make the copy durable, and verify it. Called once. An incomplete copy stays marked.
     *
     * @return report of the copy; incomplete if the listener stopped it.
     * @throws JournalException of kind INVALID if the target cannot be used or the copy is not what it must be, or of
     *                          another kind if something cannot be read or written.
     */
    public BackupReport run()
    {
        final Path absolute = to.toAbsolutePath().normalize();
        if (absolute.startsWith(from.toAbsolutePath().normalize()))
        {
            throw new JournalException(JournalException.Kind.INVALID,
                to + " is inside the data directory to copy: name another one");
        }
        if (!storageIo.list(to).isEmpty())
        {
            throw new JournalException(JournalException.Kind.INVALID,
                to + " is not empty: name a directory that does not exist");
        }

        final Path target = to.resolve(DirectoryLayout.COMMIT_LOG);
        storageIo.createDirectories(to, true);
        storageIo.create(to.resolve(DirectoryLayout.UNFINISHED_BACKUP_FILE)).close();
        storageIo.forceDirectory(to);
        storageIo.createDirectories(target, true);
        final LogIdentity identity = LogIdentity.read(storageIo, from);
        if (null != identity)
        {
            identity.copied().write(storageIo, to);
        }
        RetentionFile.keepTimeOnly(storageIo, from, to);
        copySealed(target);
        copySnapshots();
        final long endPosition = copyTail(target);
        if (isStopped)
        {
            return new BackupReport(firstPosition, copiedPosition, copiedPosition - firstPosition, new JournalReport(
                0, 0, new LogReport(firstPosition, firstPosition, copiedPosition, 0, 0, 0, 0, 0), List.of(), false));
        }
        copyClock();
        storageIo.forceDirectory(target);
        writeCheckpoint(endPosition, newestSnapshot(endPosition));
        return verify(endPosition);
    }

    /** With this file a restore within the same boot of the host needs no wall clock for its delays. */
    private void copyClock()
    {
        try (HintFile source = HintFile.clock(storageIo, from); HintFile copy = HintFile.clock(storageIo, to))
        {
            final DirectBuffer payload = source.read();
            if (null != payload)
            {
                copy.tryWriteBoth(payload, payload.capacity());
            }
        }
    }

    /** Copy the readable snapshots. The copied log will reach past all of them. */
    private void copySnapshots()
    {
        final SnapshotStore store = new SnapshotStore(storageIo, from);
        boolean isCopied = false;
        for (int i = 0; i < MAX_SNAPSHOT_ROUNDS && !isCopied && !isStopped; i++)
        {
            for (final long position : store.positions())
            {
                isCopied |= store.tryCopy(position, new SnapshotStore(storageIo, to));
            }
        }
    }

    /** The newest snapshot of the copy that a start could use, null without one. Those of a log that was cut go. */
    private Snapshot newestSnapshot(final long endPosition)
    {
        final SnapshotStore copied = new SnapshotStore(storageIo, to);
        copied.deleteAbove(endPosition);
        final long[] positions = copied.positions();
        return 0 == positions.length ? null : copied.read(positions[positions.length - 1]);
    }

    /**
     * The copy ends where it was forced up to, so that every bad record in it is found to be one. A start goes on from
     * the newest snapshot, and misses the consume queues, which it then builds.
     */
    private void writeCheckpoint(final long endPosition, final Snapshot snapshot)
    {
        final CheckpointWriter writer = CheckpointWriter.open(storageIo, to);
        try
        {
            writer.replace(null == snapshot ?
                new Checkpoint(endPosition, firstPosition, 0, 0, 0, 0, Checkpoint.NO_TRUNCATION, true) :
                new Checkpoint(endPosition, firstPosition, snapshot.position(), snapshot.crc(), snapshot.term(),
                    snapshot.storeTimestampMs(), Checkpoint.NO_TRUNCATION, true));
        }
        finally
        {
            writer.close();
        }
    }

    /** Copy all segments but the one that the log ends in. */
    private void copySealed(final Path target)
    {
        try (LogFiles files = LogFiles.open(storageIo, from, 0))
        {
            // After the files were opened: deleted files stay readable here.
            final Checkpoint checkpoint = CheckpointInspection.read(storageIo, from, new ArrayList<>());
            files.closeBelow(checkpoint.minPosition());
            segmentLength = files.segmentLength();
            firstPosition = files.firstPosition();
            copiedPosition = firstPosition;
            final long end = findEnd(
                files, checkpoint, Math.max(firstPosition, checkpoint.checkpointPosition())).endPosition();
            while (!isStopped && copiedPosition + segmentLength <= end)
            {
                copySegment(files, target, copiedPosition + segmentLength);
            }
        }
    }

    /** Copy records appended since; returns the end of the log. */
    private long copyTail(final Path target)
    {
        final Checkpoint checkpoint = CheckpointInspection.read(storageIo, from, new ArrayList<>());
        try (LogFiles files = LogFiles.open(storageIo, from, segmentLength))
        {
            final LogReport written = findEnd(files, checkpoint, copiedPosition);
            // The last valid record may be followed by damaged ones that were durable.
            final long writtenEnd = Math.max(written.endPosition(), checkpoint.durablePosition());
            final long end = Math.max(writtenEnd, isWindowAtRest() ? followWindow(files, written) : copiedPosition);
            while (!isStopped && copiedPosition < end)
            {
                copySegment(files, target, Math.min(end, copiedPosition + segmentLength));
            }
            if (null != files.window())
            {
                mendFromWindow(files, target, end);
            }
            return end;
        }
    }

    /** Replace the copies of records that are damaged in their segments, and still intact in the tail window. */
    private void mendFromWindow(final LogFiles files, final Path target, final long end)
    {
        final LogScanner scanner = new LogScanner(files);
        scanner.seek(Math.max(firstPosition, end - segmentLength & -segmentLength));
        while (!isStopped && scanner.cursor() < Math.min(end, windowPosition) && RecordDefect.NONE == scanner.next())
        {
            final long start = scanner.position() & -segmentLength;
            if (scanner.isInWindow())
            {
                final long offset = scanner.position() - start;
                final ByteBuffer record = ByteBuffer.allocate(scanner.length());
                files.window().read(offset, record);
                try (StorageFile copy = storageIo.open(target.resolve(PositionName.of(start))))
                {
                    copy.write(offset, record.flip());
                    copy.force(offset, scanner.length());
                }
                // The next record is looked for in its segment first.
                scanner.seek(scanner.cursor(), true, scanner.crc());
            }
        }
    }

    /** Whether no broker overwrites the tail window: it would have locked the identity. */
    private boolean isWindowAtRest()
    {
        final Path file = from.resolve(DirectoryLayout.IDENTITY_FILE);
        if (!storageIo.exists(file))
        {
            return false;
        }
        try
        {
            storageIo.lock(file).close();
            return true;
        }
        catch (final JournalException ex)
        {
            return JournalException.Kind.IN_USE != ex.kind();
        }
    }

    /** End of the records in the tail window that continue those in the segments. */
    private long followWindow(final LogFiles files, final LogReport written)
    {
        files.openWindow(storageIo, from);
        windowPosition = written.endPosition();
        final LogScanner scanner = new LogScanner(files);
        scanner.seek(windowPosition, written.records() > 0, written.lastCrc());
        long end = windowPosition;
        while (RecordDefect.NONE == scanner.next() && scanner.isInWindow())
        {
            end = RecordLayout.isBatchContinued(scanner.header(), 0) ? end : scanner.cursor();
        }
        return end;
    }

    private LogReport findEnd(final LogFiles files, final Checkpoint checkpoint, final long position)
    {
        final LogInspection inspection =
            new LogInspection(files, (checkedBytes, totalBytes) -> reportProgress(copiedPosition, files));
        return inspection.run(
            position, false, 0, Math.max(position, checkpoint.durablePosition()), new ArrayList<>());
    }

    /** Report the progress; false if the listener stops the copy. */
    private boolean reportProgress(final long position, final LogFiles files)
    {
        isStopped |= !listener.onProgress(position - firstPosition, files.endPosition() - firstPosition);
        return !isStopped;
    }

    /** Copy from the start of a segment up to a position in it or to its end, and make that durable. */
    private void copySegment(final LogFiles files, final Path target, final long end)
    {
        final long start = copiedPosition;
        final int length = (int)(end - start);
        if (files.segmentOf(start) >= 0)
        {
            try (StorageFile copy = storageIo.create(target.resolve(PositionName.of(start))))
            {
                copyBytes(files, copy, length);
                if (isStopped)
                {
                    return;
                }
                // After the last record, the page is filled with zeros.
                final int pageEnd = (int)StoragePages.alignUp(length);
                writeZeros(copy, length, pageEnd);
                copy.force(0, pageEnd);
            }
        }
        copiedPosition = end;
    }

    private void copyBytes(final LogFiles files, final StorageFile copy, final int length)
    {
        int position = 0;
        while (position < length && reportProgress(copiedPosition + position, files))
        {
            final boolean isWritten = copiedPosition + position < windowPosition;
            final StorageFile source = isWritten ? files.file(copiedPosition) : files.window();
            final long end = isWritten ? Math.min(length, windowPosition - copiedPosition) : length;
            chunk.clear().limit((int)Math.min(CHUNK_LENGTH, end - position));
            if (0 == source.read(position, chunk))
            {
                // The file is truncated: the copy gets the same length, and its verification reports the defect.
                return;
            }
            copy.write(position, chunk.flip());
            position += chunk.limit();
        }
    }

    private void writeZeros(final StorageFile copy, final int begin, final int end)
    {
        chunk.clear();
        for (int i = begin; i < end; i++)
        {
            chunk.put((byte)0);
        }
        copy.write(begin, chunk.flip());
    }

    /** Verify the copy, and delete the marker if it is complete. */
    private BackupReport verify(final long endPosition)
    {
        final JournalReport marked = new JournalInspector(storageIo, to).verify(true, listener);
        final JournalReport report = new JournalReport(marked.files() - 1, marked.fileBytes(), marked.log(),
            marked.defects().stream()
                .filter((defect) -> !DirectoryLayout.UNFINISHED_BACKUP_FILE.equals(defect.file())).toList(),
            marked.isComplete());
        if (report.isWhole() && endPosition != report.log().endPosition())
        {
            throw new JournalException(JournalException.Kind.INVALID, "the copy in " + to + " ends at position " +
                report.log().endPosition() + " and not at " + endPosition + ": delete it and copy again");
        }
        if (report.isWhole())
        {
            storageIo.delete(to.resolve(DirectoryLayout.UNFINISHED_BACKUP_FILE));
            storageIo.forceDirectory(to);
        }
        return new BackupReport(firstPosition, endPosition, copiedPosition - firstPosition, report);
    }
}
