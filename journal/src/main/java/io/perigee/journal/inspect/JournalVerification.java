package io.perigee.journal.inspect;

import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.index.KeyIndexFileCheck;
import io.perigee.journal.index.TimerFile;
import io.perigee.journal.log.DataDirectoryCheck;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.log.LogScanner;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.TwoSlotFile;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * One check of a data directory, file by file, kind by kind. Used once.
 */
final class JournalVerification
{
    private static final Set<JournalFile.Kind> DERIVED_KINDS = Set.of(JournalFile.Kind.CONSUME_QUEUE,
        JournalFile.Kind.CONSUME_QUEUE_CHECKS, JournalFile.Kind.KEY_INDEX, JournalFile.Kind.TIMER_INDEX);

    private final StorageIo storageIo;
    private final Path directory;
    private final boolean isDeep;
    private final InspectionListener listener;
    private final List<JournalDefect> defects = new ArrayList<>();
    private boolean isStopped;

    JournalVerification(
        final StorageIo storageIo, final Path directory, final boolean isDeep, final InspectionListener listener)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.isDeep = isDeep;
        this.listener = listener;
    }

    JournalReport run()
    {
        final List<JournalFile> files = JournalListing.list(storageIo, directory);
        for (final JournalFile file : files)
        {
            if (JournalFile.Kind.FOREIGN == file.kind())
            {
                defects.add(new JournalDefect(file.name(), 0, file.lengthBytes(),
                    DirectoryLayout.UNFINISHED_BACKUP_FILE.equals(file.name()) ?
                    DataDirectoryCheck.UNFINISHED_BACKUP_REASON :
                    "this is not a file of the journal: move it elsewhere"));
            }
        }

        checkIdentity();
        // Before the log, which must reach the durable position of the checkpoint.
        final Checkpoint checkpoint = CheckpointInspection.read(storageIo, directory, defects);
        final SnapshotInspection snapshots = new SnapshotInspection(storageIo, directory, defects);
        snapshots.look();
        try (LogFiles logFiles = LogFiles.openAll(storageIo, directory))
        {
            final int defectsBeforeLog = defects.size();
            final LogReport log = checkLog(logFiles, checkpoint);
            final boolean isLogWhole = defectsBeforeLog == defects.size();
            if (!isStopped)
            {
                snapshots.run(checkpoint.checkpointPosition());
                snapshots.checkBegin(Checkpoint.EMPTY == checkpoint ? logFiles.firstPosition() :
                    checkpoint.minPosition(), log.endPosition());
                checkDerivedFiles(files, logFiles, isDeep ? log.endPosition() : 0, isLogWhole);
            }
            return new JournalReport(files.size(), files.stream().mapToLong(JournalFile::lengthBytes).sum(),
                log, List.copyOf(defects), !isStopped);
        }
    }

    private void checkDerivedFiles(
        final List<JournalFile> files, final LogFiles logFiles, final long comparedPosition, final boolean isLogWhole)
    {
        final ConsumeQueueInspection queues =
            new ConsumeQueueInspection(storageIo, directory, logFiles, comparedPosition, isLogWhole);
        final KeyIndexFileCheck index =
            new KeyIndexFileCheck(storageIo, new LogScanner(logFiles), logFiles.segmentLength());
        final TimerFile timers = new TimerFile();
        final List<JournalFile> derived = files.stream().filter((file) -> DERIVED_KINDS.contains(file.kind())).toList();
        final long totalBytes = derived.stream().mapToLong(JournalFile::lengthBytes).sum();
        long checkedBytes = 0;
        for (int i = 0; i < derived.size() && !isStopped; i++)
        {
            final JournalFile file = derived.get(i);
            if (JournalFile.Kind.CONSUME_QUEUE_CHECKS == file.kind())
            {
                queues.check(file, defects);
            }
            final Path path = directory.resolve(file.name());
            final boolean isOfKeys = JournalFile.Kind.KEY_INDEX == file.kind();
            final KeyIndexFileCheck.Damage damage = isOfKeys ? index.check(path) :
                JournalFile.Kind.TIMER_INDEX == file.kind() ? timers.check(storageIo, path, file.position()) : null;
            if (null != damage)
            {
                defects.add(new JournalDefect(file.name(), damage.position(), damage.lengthBytes(), damage.reason() +
                    ": the broker rebuilds it from the log" +
                    (isOfKeys ? ", and so does 'journal index rebuild'" : "")));
            }
            checkedBytes += file.lengthBytes();
            isStopped = !listener.onProgress(checkedBytes, totalBytes);
        }
    }

    private void checkIdentity()
    {
        final Path path = directory.resolve(DirectoryLayout.IDENTITY_FILE);
        if (!storageIo.exists(path))
        {
            return;
        }
        try (TwoSlotFile file = TwoSlotFile.openForReading(storageIo, path, LogIdentity.MAGIC))
        {
            if (file.damagedSlots() > 0)
            {
                defects.add(new JournalDefect(DirectoryLayout.IDENTITY_FILE, 0, 0, file.isPresent() ?
                    "one of two slots is damaged; the other has the same content" :
                    "both slots are damaged: the owner of the directory is unknown"));
            }
            LogIdentity.read(storageIo, directory);
        }
        catch (final JournalException ex)
        {
            defects.add(new JournalDefect(DirectoryLayout.IDENTITY_FILE, 0, 0, ex.getMessage()));
        }
    }

    private LogReport checkLog(final LogFiles files, final Checkpoint checkpoint)
    {
        if (Checkpoint.EMPTY != checkpoint)
        {
            // Asked again, as retention may have deleted more before the files were open.
            final List<JournalDefect> defectsOfCheckpoint = new ArrayList<>();
            final long minPosition =
                CheckpointInspection.read(storageIo, directory, defectsOfCheckpoint).minPosition();
            files.closeBelow(minPosition);
            // The unreadable slot may have named a later start.
            checkSequence(files, defectsOfCheckpoint.isEmpty() ? minPosition : files.firstPosition());
        }
        else
        {
            checkSequence(files, files.firstPosition());
        }

        final LogInspection inspection = new LogInspection(files, listener);
        final long first = files.firstPosition();
        final long position = checkpoint.checkpointPosition();
        final boolean isWhole = isDeep || position <= first || position > files.endPosition();
        final LogReport report = isWhole ?
            inspection.run(first, 0 == first, 0, Math.max(first, checkpoint.durablePosition()), defects) :
            inspection.run(position, true, checkpoint.crc(), checkpoint.durablePosition(), defects);
        isStopped = inspection.isStopped();
        return report;
    }

    private void checkSequence(final LogFiles files, final long beginPosition)
    {
        long expected = beginPosition;
        for (final long start : files.startPositions())
        {
            if (0 != start % files.segmentLength())
            {
                defects.add(new JournalDefect(DirectoryLayout.COMMIT_LOG + "/" + PositionName.of(start), start, 0,
                    "the segment does not start at a multiple of " + files.segmentLength() + " bytes"));
            }
            else if (start > expected)
            {
                defects.add(new JournalDefect(DirectoryLayout.COMMIT_LOG + "/" + PositionName.of(expected), expected,
                    start - expected, "the segment is missing although later segments exist"));
            }
            expected = start + files.segmentLength();
        }
    }
}
