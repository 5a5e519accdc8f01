package io.perigee.journal.upgrade;

import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.record.DurableMark;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.TwoSlotFile;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * The log of an old directory, up to where its own version would recover it. Safe for arbitrary content; writes
 * nothing.
 */
final class OldLog implements AutoCloseable
{
    private final StorageIo storageIo;
    private final Path directory;
    private final int segmentLength;
    private final SegmentReader reader;
    private final OldRecord record = new OldRecord();
    private final CRC32C crc32c = new CRC32C();
    private Checkpoint checkpoint = Checkpoint.EMPTY;
    private long[] starts;
    private long minPosition;
    private long filesEnd;
    private long endPosition;
    private long cursor;
    private boolean isChainKnown;
    private int lastCrc;
    private boolean isCut;

    OldLog(final StorageIo storageIo, final Path dataDirectory, final int segmentLength)
    {
        this.storageIo = storageIo;
        this.directory = dataDirectory.resolve(DirectoryLayout.COMMIT_LOG);
        this.segmentLength = segmentLength;
        reader = new SegmentReader(storageIo, directory, segmentLength);
    }

    /**
     * Find start and end, and go to the start. A torn tail is not part of the log.
     *
     * @param acceptLossFrom position of damage at which the log may end; negative for none.
     * @throws JournalException of kind CORRUPT if durable records after the checkpoint are damaged or missing.
     */
    void open(final long acceptLossFrom)
    {
        findFiles(readCheckpoint());
        final long verifiedFrom = checkpoint.checkpointPosition();
        if (verifiedFrom > minPosition && verifiedFrom <= filesEnd &&
            (acceptLossFrom < 0 || acceptLossFrom >= verifiedFrom))
        {
            seek(verifiedFrom, true, checkpoint.crc());
        }
        else
        {
            seek(minPosition, 0 == minPosition, 0);
        }

        findEnd(acceptLossFrom);
        endPosition = cursor;
        seek(minPosition, 0 == minPosition, 0);
    }

    Checkpoint checkpoint()
    {
        return checkpoint;
    }

    long minPosition()
    {
        return minPosition;
    }

    long endPosition()
    {
        return endPosition;
    }

    /** Whether the log ends at damage, so that durable records after it are lost. */
    boolean isCut()
    {
        return isCut;
    }

    /** Start of the next record. */
    long position()
    {
        return OldRecord.nextPosition(cursor, segmentLength);
    }

    boolean hasNext()
    {
        return position() < endPosition;
    }

    /**
     * Read and verify the next record, padding included.
     *
     * @return a view that is valid until the next call.
     * @throws JournalException of kind CORRUPT if it is damaged.
     */
    OldRecord next()
    {
        final RecordDefect defect = advance();
        if (RecordDefect.NONE != defect)
        {
            throw rot(defect, endPosition);
        }
        return record;
    }

    /** The segment with a position. */
    Path fileOf(final long position)
    {
        return directory.resolve(PositionName.of(position & -segmentLength));
    }

    @Override
    public void close()
    {
        reader.close();
    }

    /** Returns whether the checkpoint is the last one that was written. */
    private boolean readCheckpoint()
    {
        final Path path = directory.resolveSibling(DirectoryLayout.CHECKPOINT_FILE);
        if (!storageIo.exists(path))
        {
            return false;
        }
        try (TwoSlotFile file = TwoSlotFile.openForReading(storageIo, path, Checkpoint.MAGIC))
        {
            file.checkVersion(Checkpoint.VERSION);
            checkpoint = file.isPresent() ? Checkpoint.decode(file.payload(), 0) : Checkpoint.EMPTY;
            return file.isPresent() && 0 == file.damagedSlots();
        }
    }

    private void findFiles(final boolean isMinKnown)
    {
        starts = storageIo.list(directory).stream().mapToLong(PositionName::parse)
            .filter((start) -> start >= checkpoint.minPosition()).toArray();
        for (final long start : starts)
        {
            final Path path = directory.resolve(PositionName.of(start));
            if (0 != start % segmentLength || storageIo.lengthBytes(path) > segmentLength)
            {
                throw new JournalException(JournalException.Kind.INVALID, path + " is not a segment of " +
                    segmentLength + " bytes: move it elsewhere, or restore the directory from a backup");
            }
        }
        minPosition = isMinKnown || 0 == starts.length ? checkpoint.minPosition() : starts[0];
        filesEnd = 0 == starts.length ? minPosition : starts[starts.length - 1] + segmentLength;
    }

    private void findEnd(final long acceptLossFrom)
    {
        final long limit = Checkpoint.NO_TRUNCATION == checkpoint.truncatePosition() ?
            Long.MAX_VALUE : checkpoint.truncatePosition();
        while (position() < limit)
        {
            if (RecordDefect.NONE != advance())
            {
                final long mark = durablePosition(position());
                // Reread: a running broker may have written the record since.
                reader.close();
                final RecordDefect defect = advance();
                if (RecordDefect.NONE != defect)
                {
                    checkEnd(defect, mark, acceptLossFrom);
                    return;
                }
            }
        }
    }

    private void checkEnd(final RecordDefect defect, final long mark, final long acceptLossFrom)
    {
        if (mark > position() && position() != acceptLossFrom)
        {
            throw rot(defect, mark);
        }
        if (mark <= position() && acceptLossFrom >= 0)
        {
            throw new JournalException(JournalException.Kind.INVALID, directory + " is not damaged at position " +
                acceptLossFrom + ", its log is intact up to " + position() + ": leave out --accept-loss-from");
        }
        isCut = mark > position();
    }

    /** The first evidence that the log was durable past a position, or else the highest mark. */
    private long durablePosition(final long position)
    {
        long mark = checkpoint.durablePosition();
        long candidate = checkpoint.isClean() && OldRecord.nextPosition(mark, segmentLength) == position ?
            filesEnd : position;
        while (mark <= position && candidate < filesEnd)
        {
            final int offset = reader.load(candidate, OldRecord.HEADER_LENGTH);
            if (SegmentReader.MISSING == offset)
            {
                candidate = segmentAfter(candidate);
            }
            else if (record.wrap(reader.buffer(), offset).hasMagic() && RecordDefect.NONE == verify(candidate))
            {
                final long recordMark = DurableMark.decode(record.durableMark(), record.crc());
                mark = recordMark <= candidate ? Math.max(mark, recordMark) : mark;
                // A producer can put anything into the body of a record, so it is not searched.
                candidate += record.length();
            }
            else
            {
                candidate += RecordLayout.ALIGNMENT;
            }
        }
        return mark;
    }

    private long segmentAfter(final long position)
    {
        return Arrays.stream(starts).filter((start) -> start > position).findFirst().orElse(filesEnd);
    }

    private void seek(final long position, final boolean isCrcKnown, final int crc)
    {
        cursor = position;
        isChainKnown = isCrcKnown;
        lastCrc = crc;
    }

    private RecordDefect advance()
    {
        final long position = position();
        final RecordDefect defect = verify(position);
        if (RecordDefect.NONE != defect)
        {
            return defect;
        }
        if (isChainKnown && lastCrc != record.prevCrc())
        {
            return RecordDefect.CHAIN;
        }
        seek(position + record.length(), true, record.crc());
        return RecordDefect.NONE;
    }

    private RecordDefect verify(final long position)
    {
        final int header = reader.load(position, OldRecord.HEADER_LENGTH);
        if (SegmentReader.MISSING == header)
        {
            return RecordDefect.SHORT;
        }
        final RecordDefect defect = record.wrap(reader.buffer(), header)
            .verifyHeader(position, segmentLength - (int)(position & segmentLength - 1));
        if (RecordDefect.NONE != defect)
        {
            return defect;
        }

        final int contentLength = OldRecord.HEADER_LENGTH + record.payloadLength();
        final int offset = reader.load(position, contentLength);
        if (SegmentReader.MISSING == offset)
        {
            return RecordDefect.SHORT;
        }
        crc32c.reset();
        crc32c.update(reader.view().limit(offset + contentLength).position(offset + RecordLayout.CRC_BEGIN_OFFSET));
        return (int)crc32c.getValue() == record.wrap(reader.buffer(), offset).crc() ?
            RecordDefect.NONE : RecordDefect.CRC;
    }

    private JournalException rot(final RecordDefect defect, final long mark)
    {
        final long position = position();
        final String what = storageIo.exists(fileOf(position)) ?
            " is damaged at position " + position + ": the record there " + defect : " is missing";
        // The old version does not read this part at its start, and serves the rest.
        final String wait = position < checkpoint.checkpointPosition() && storageIo.exists(fileOf(position)) ?
            "run the version that wrote it until retention has deleted that segment, " : "";
        return new JournalException(JournalException.Kind.CORRUPT, fileOf(position) + what +
            ", though the log was on the disk up to " + mark + ", so the directory keeps its old format: " + wait +
            "restore it from a backup, or lose everything from there on, about " +
            OldDirectory.mibText(mark - position) + " or more, with --accept-loss-from " + position).at(position);
    }
}
