package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.CheckpointWriter;
import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

import static io.perigee.journal.JournalContext.ACCEPT_LOSS_FROM;
import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Finds the valid part of a log after its last process has ended in any way. Used once, before any agent runs.
 * <p>
 * The valid log is the longest run of whole batches from the checkpoint on in which each record is valid by itself and
 * names the CRC of the one before. What follows is a torn tail and is dropped, unless it was durable on this node: then
 * it is rot, and the log is not opened. The files are not changed before this is decided.
 * <pre>
 *          names and lengths only        verified                kept, rewritten, forced    dropped
 *   ├──────────────────────────────┼───────────────────────────┼────────────────────────┼───────────►
 *  min                         checkpoint                     mark                first bad record
 *                                  └── a bad record here is rot ──┘
 * </pre>
 * Records after the mark may be in the page cache only, even if a force has reported success after a failed one; so it
 * is rewritten and forced before any client is served. Records that only the {@link TailWindow} has are copied to their
 * segments.
 */
final class LogRecovery
{
    private static final long NO_LIMIT = Long.MAX_VALUE;

    private final JournalContext context;
    private final Path directory;
    private final SegmentTable segments;
    private final SegmentMappings mappings;
    private final CheckpointWriter checkpoints;
    private final SegmentFiles segmentFiles;
    private final SegmentTable files;
    private final LogScanner scanner;
    private final Deque<LogSegment> ahead = new ArrayDeque<>();
    private final List<String> warnings = new ArrayList<>();
    private final WindowRanges windowRanges;
    private final int segmentLength;
    private Checkpoint known;
    private Checkpoint newCheckpoint;
    private RecoveredLog tail;
    private boolean isCut;
    private long minPosition;
    private long verifiedFrom;
    private long replayedFrom;

    LogRecovery(
        final JournalContext context,
        final SegmentFiles segmentFiles,
        final SegmentTable segments,
        final SegmentMappings mappings,
        final CheckpointWriter checkpoints)
    {
        this.context = context;
        this.segmentFiles = segmentFiles;
        this.segments = segments;
        this.mappings = mappings;
        this.checkpoints = checkpoints;
        segmentLength = context.get(SEGMENT_LENGTH);
        directory = segmentFiles.directory();
        files = new SegmentTable(segmentLength);
        scanner = new LogScanner(files);
        windowRanges = new WindowRanges(files);
    }

    /** Files after the mapped ones. */
    Deque<LogSegment> ahead()
    {
        return ahead;
    }

    /** Whether the end of the log is cut off, by this start or an incomplete one before it. */
    boolean isCut()
    {
        return isCut;
    }

    /** Where the log ends. */
    RecoveredLog tail()
    {
        return tail;
    }

    /** Position that the caller has chosen. */
    long replayedFrom()
    {
        return replayedFrom;
    }

    /** Sentences for an operator. */
    List<String> warnings()
    {
        return warnings;
    }

    /** Find the end of the log and check whether it can be opened. Changes no file. */
    void examine(final ReplayStart start)
    {
        known = checkpoints.isPresent() ? checkpoints.current() : Checkpoint.EMPTY;
        openFiles();
        files.window(TailWindow.openLast(context.storageIo(), windowFile(), segmentLength,
            LogIdentity.read(context.storageIo(), context.get(DIRECTORY))));
        if (null == files.window() && checkpoints.isPresent() && !known.isClean())
        {
            warnings.add(windowFile() + " is missing or cannot be used, though the last process did not stop " +
                "cleanly: records that it had not forced are lost");
        }
        final boolean isCheckpointUsable = isCheckpointUsable();
        tail = isCheckpointUsable ? new RecoveredLog(known) : new RecoveredLog(minPosition);
        verifiedFrom = tail.position();
        final int startCrc = follow(
            tail, isCheckpointUsable || 0 == minPosition, isTruncating() ? known.truncatePosition() : NO_LIMIT);
        tail.atLeast(known.term(), known.storeTimestampMs());
        tail.durablePosition(known.durablePosition());
        if (RecordDefect.UNREADABLE == tail.defect() && tail.position() == verifiedFrom)
        {
            // The page may hold the end of the record before, too.
            verifyBelow(minPosition);
        }
        final boolean isLossAccepted = acceptsLoss();
        isCut = isLossAccepted || isTruncating();
        if (isCut)
        {
            rememberTerms();
        }
        replayedFrom = start.choose(verifiedFrom, minPosition, tail.position());
        verifyBelow(replayedFrom);
        if (replayedFrom < tail.position() &&
            RecordDefect.NONE != scanner.verify(RecordLayout.nextPosition(replayedFrom, segmentLength)))
        {
            throw new IllegalArgumentException("no record starts at position " + replayedFrom);
        }
        newCheckpoint = checkpointOfTail(startCrc);
    }

    /** Cut off the tail and make the rest durable. */
    RecoveredLog apply()
    {
        forceNames();
        windowRanges.copyToSegments(tail.position());
        closeWindow();
        if (isCut)
        {
            // Recorded first, as an incomplete truncation looks like rot.
            checkpoints.replace(newCheckpoint.truncatingAt(tail.position()));
            new LogTruncation().truncate(files.segments(), tail.position(), NO_LIMIT);
        }
        map();
        rewriteTail();
        if (isCut)
        {
            // It has records that were cut off, with durable marks.
            TailWindow.disown(context.storageIo(), windowFile(), segmentLength);
        }
        writeCheckpoint();
        return tail;
    }

    private Path windowFile()
    {
        return context.get(DIRECTORY).resolve(DirectoryLayout.WINDOW_FILE);
    }

    /** Close the window of the last process, also after a failure. */
    void closeWindow()
    {
        if (null != files.window())
        {
            files.window().close();
            files.window(null);
        }
    }

    /** The process before may have been killed between creating a file and forcing its name. */
    private void forceNames()
    {
        final StorageIo storageIo = context.storageIo();
        storageIo.forceDirectory(context.get(DIRECTORY));
        storageIo.forceDirectory(directory);
        final Path snapshots = context.get(DIRECTORY).resolve(DirectoryLayout.SNAPSHOTS);
        if (storageIo.exists(snapshots))
        {
            storageIo.forceDirectory(snapshots);
        }
    }

    private boolean isTruncating()
    {
        return Checkpoint.NO_TRUNCATION != known.truncatePosition();
    }

    private void openFiles()
    {
        // An unreadable slot may have been the newest, with a later start of the log.
        final boolean isMinKnown = checkpoints.isPresent() && 0 == checkpoints.damagedSlots();
        final List<Long> positions = segmentFiles.startPositions(known.minPosition(), isMinKnown);
        files.init(positions.stream().map(segmentFiles::open).toList());
        minPosition = positions.isEmpty() ? known.minPosition() : positions.get(0);
    }

    private long filesEnd()
    {
        final LogSegment[] found = files.segments();
        return 0 == found.length ? minPosition : found[found.length - 1].endPosition();
    }

    private boolean isCheckpointUsable()
    {
        final long checkpointPosition = known.checkpointPosition();
        final long acceptLossFrom = context.get(ACCEPT_LOSS_FROM);
        // A loss before the checkpoint can only be accepted if all records before it are verified.
        return checkpoints.isPresent() && checkpointPosition >= minPosition && checkpointPosition <= filesEnd() &&
            (acceptLossFrom < 0 || acceptLossFrom >= checkpointPosition);
    }

    /**
     * Move the end of the log on as long as each record is valid and continues the chain, from batch to batch.
     *
     * @param end          where to start; moved past every record or batch.
     * @param isChainKnown whether it has the CRC of the record before it.
     * @param limit        position to stop at, where a record should end.
     * @return CRC that the first record names as that of the one before it.
     */
    private int follow(final RecoveredLog end, final boolean isChainKnown, final long limit)
    {
        final long firstPosition = RecordLayout.nextPosition(end.position(), segmentLength);
        int startCrc = end.crc();
        boolean isInBatch = false;
        RecordDefect defect = RecordDefect.NONE;
        scanner.seek(end.position(), isChainKnown, startCrc);
        while (RecordDefect.NONE == defect && RecordLayout.nextPosition(scanner.cursor(), segmentLength) < limit)
        {
            defect = scanner.next();
            if (RecordDefect.NONE == defect && isReplaced())
            {
                defect = RecordDefect.REPLACED;
            }
            if (RecordDefect.NONE == defect)
            {
                checkType();
                startCrc = firstPosition == scanner.position() ? scanner.prevCrc() : startCrc;
                if (scanner.isInWindow())
                {
                    windowRanges.add(scanner.position(), scanner.cursor());
                }
                end.durablePosition(scanner.durableMark());
                isInBatch = RecordLayout.isBatchContinued(scanner.header(), 0);
                if (!isInBatch)
                {
                    end.advance(scanner.cursor(), RecordLayout.term(scanner.header(), 0), scanner.storeTimestampMs(),
                        scanner.crc());
                }
            }
            else
            {
                end.defect(isInBatch && RecordDefect.UNREADABLE != defect ? RecordDefect.BATCH : defect);
            }
        }
        return startCrc;
    }

    /** A record type of a newer version is neither rot nor a torn tail. */
    private void checkType()
    {
        final RecordFormat format = context.get(JournalContext.RECORD_FORMAT);
        if (!format.canRead(scanner.header(), 0))
        {
            final int type = RecordLayout.type(scanner.header(), 0);
            throw new JournalException(JournalException.Kind.INVALID, RecordType.VERSION == type ?
                format.refusal(RecordFormat.raisedVersion(scanner.header(), 0)) : fileOf(scanner.position()) +
                " holds a record of type " + type + " at position " + scanner.position() +
                ", which this version of Perigee does not support: start the version that wrote it");
        }
    }

    /** Whether the record is the last before the checkpoint, and not the one that the checkpoint names. */
    private boolean isReplaced()
    {
        final long beforeCheckpoint = known.checkpointPosition() - scanner.cursor();
        return checkpoints.isPresent() && beforeCheckpoint >= 0 && beforeCheckpoint < RecordLayout.HEADER_LENGTH &&
            known.crc() != scanner.crc();
    }

    /** Distinguish a torn tail from rot. True for rot if the operator accepts the loss. */
    private boolean acceptsLoss()
    {
        final long position = RecordLayout.nextPosition(tail.position(), segmentLength);
        final long acceptLossFrom = context.get(ACCEPT_LOSS_FROM);
        if (isTruncating() && position == RecordLayout.nextPosition(known.truncatePosition(), segmentLength))
        {
            return false;
        }

        long mark = tail.durablePosition();
        if (mark <= position && !(known.isClean() && mark == position))
        {
            mark = Math.max(mark, highestMark(position));
        }
        if (mark > position)
        {
            if (position == acceptLossFrom)
            {
                warnings.add("the log is damaged at position " + position + ", and the loss is accepted: all records " +
                    "from there on are dropped, at least " + (mark - position) + " bytes; remove " +
                    "--accept-loss-from before the next start");
                return true;
            }
            throw rot(position, mark);
        }
        if (acceptLossFrom >= 0)
        {
            throw new JournalException(JournalException.Kind.INVALID, directory + " is not damaged at position " +
                acceptLossFrom + ", its log is intact up to " + position + ": start without --accept-loss-from");
        }
        if (RecordDefect.UNREADABLE == tail.defect())
        {
            warnings.add(fileOf(position) + " cannot be read at position " + position +
                ", after the last durable record: the log ends there, check the device");
        }
        return false;
    }

    private JournalException rot(final long position, final long mark)
    {
        final String what = position >= filesEnd() ? " is missing" :
            " is damaged at position " + position + ": the record there " + tail.defect();
        return new JournalException(JournalException.Kind.CORRUPT, fileOf(position) + what +
            ", though the log was on the disk up to " + mark +
            ": restore the directory from a backup, or lose everything from there on with --accept-loss-from " +
            position).at(position);
    }

    private Path fileOf(final long position)
    {
        return directory.resolve(PositionName.of(position - position % segmentLength));
    }

    /** The first durable mark after a position in the records after it, or else the highest. */
    private long highestMark(final long position)
    {
        long mark = DurableMark.NONE;
        long record = scanner.search(position, NO_LIMIT);
        while (LogScanner.NOT_FOUND != record && mark <= position)
        {
            mark = Math.max(mark, scanner.durableMark());
            // A producer can put anything into the body of a record, so it is not searched.
            record = scanner.search(record + scanner.length(), NO_LIMIT);
        }
        return mark;
    }

    /** Readers may have seen the terms of the truncated records: none of them may be used again. */
    private void rememberTerms()
    {
        long record = scanner.search(tail.position(), NO_LIMIT);
        while (LogScanner.NOT_FOUND != record)
        {
            tail.atLeast(RecordLayout.term(scanner.header(), 0), scanner.storeTimestampMs());
            record = scanner.search(record + scanner.length(), NO_LIMIT);
        }
    }

    /** Verify the part of the log that the caller needs before the checkpoint. */
    private void verifyBelow(final long position)
    {
        if (position < minPosition || position > tail.position())
        {
            throw new IllegalArgumentException(
                "the log has no position " + position + " from " + minPosition + " to " + tail.position());
        }
        if (position < verifiedFrom)
        {
            final RecoveredLog below = new RecoveredLog(position);
            follow(below, 0 == position, verifiedFrom);
            final long next = RecordLayout.nextPosition(below.position(), segmentLength);
            if (next != RecordLayout.nextPosition(verifiedFrom, segmentLength))
            {
                tail.defect(below.defect());
                throw rot(next, known.durablePosition());
            }
        }
    }

    /** Checkpoint of the opened log: all of it is durable. */
    private Checkpoint checkpointOfTail(final int startCrc)
    {
        final boolean isKept = checkpoints.isPresent() && verifiedFrom == known.checkpointPosition();
        final int crc = isKept ? known.crc() : startCrc;
        // Zeros will replace the truncated records and their terms.
        return new Checkpoint(tail.position(), minPosition, verifiedFrom, crc,
            isCut ? tail.term() : known.term(), isCut ? tail.storeTimestampMs() : known.storeTimestampMs(),
            Checkpoint.NO_TRUNCATION, false);
    }

    private void map()
    {
        final List<LogSegment> kept = new ArrayList<>();
        for (final LogSegment segment : files.segments())
        {
            if (segment.startPosition() > tail.position())
            {
                ahead.addLast(segment);
                continue;
            }

            if (segment.endPosition() <= tail.position() && segment.file().lengthBytes() < segmentLength)
            {
                warnings.add(segment.path() + " has " + segment.file().lengthBytes() + " bytes instead of " +
                    segmentLength + ": what is missing is lost, restore the file from a backup");
            }
            kept.add(segment);
        }
        segments.init(kept);
        kept.subList(Math.max(0, kept.size() - mappings.newestCount()), kept.size()).forEach(mappings::mapNewest);
    }

    /** Fill the last page with zeros, then write and force what may not be on the disk. */
    private void rewriteTail()
    {
        final LogSegment last = segments.segmentAt(tail.position());
        final long zeroEnd = StoragePages.alignUp(tail.position());
        if (null != last)
        {
            // The rest of the page; the preparer refills what follows before the appender may use it.
            last.mapping().buffer().setMemory(
                (int)(tail.position() - last.startPosition()), (int)(zeroEnd - tail.position()), (byte)0);
        }

        final long rewriteStart = StoragePages.alignDown(
            windowRanges.firstPosition(Math.min(tail.durablePosition(), tail.position())));
        for (final LogSegment segment : segments.segments())
        {
            final long from = Math.max(segment.startPosition(), rewriteStart);
            final long to = Math.min(segment.endPosition(), zeroEnd);
            if (from < to)
            {
                segment.copy(segment.file(), from, to);
                segment.file().force(from - segment.startPosition(), to - from);
            }
        }
    }

    /** Write the checkpoint, then delete files that do not belong to the log. */
    private void writeCheckpoint()
    {
        final List<String> leftovers = segmentFiles.leftovers(minPosition);
        if (leftovers.isEmpty())
        {
            checkpoints.replace(newCheckpoint);
            return;
        }

        // The min position was read from the page cache, and may not be on the disk.
        checkpoints.rewrite(newCheckpoint);
        leftovers.forEach((name) -> context.storageIo().delete(directory.resolve(name)));
        context.storageIo().forceDirectory(directory);
    }
}
