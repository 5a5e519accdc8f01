package io.perigee.journal.log;

import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Finds and opens the files of the log, of which a few are open at a time. Changes nothing.
 */
final class SegmentFiles implements AutoCloseable
{
    /** Marks of records reach no further. */
    private static final long MAX_START_POSITION = 1L << 50;

    private final StorageIo storageIo;
    private final Path directory;
    private final int segmentLength;
    private final OpenFiles openFiles;

    SegmentFiles(final StorageIo storageIo, final Path directory, final int segmentLength)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.segmentLength = segmentLength;
        openFiles = new OpenFiles(storageIo, storageIo::open);
    }

    Path directory()
    {
        return directory;
    }

    /**
     * Start positions of the segments of the log, ascending and without a gap.
     *
     * @param minPosition of the checkpoint, 0 without one. Files before it are optional.
     * @param isMinKnown false if the log may start later, as the last checkpoint is not known.
     * @return start positions.
     * @throws JournalException of kind INVALID if there is an unknown file, a file of another segment length or a gap.
     */
    List<Long> startPositions(final long minPosition, final boolean isMinKnown)
    {
        final List<Long> positions = new ArrayList<>();
        for (final String name : storageIo.list(directory))
        {
            final long position = parse(name);
            if (position < minPosition)
            {
                continue;
            }

            final long expected = positions.isEmpty() ?
                isMinKnown ? minPosition : position : positions.get(positions.size() - 1) + segmentLength;
            if (position != expected)
            {
                throw new JournalException(JournalException.Kind.INVALID, directory.resolve(
                    PositionName.of(expected)) +
                    " is missing although later segments exist: restore it from a backup").at(expected);
            }
            positions.add(position);
        }
        return positions;
    }

    /** Names of segments that an interrupted retention has left. */
    List<String> leftovers(final long minPosition)
    {
        final List<String> names = new ArrayList<>();
        for (final String name : storageIo.list(directory))
        {
            if (parse(name) < minPosition)
            {
                names.add(name);
            }
        }
        return names;
    }

    /** Any agent: the segment with this start. Touches no file. */
    LogSegment segment(final long startPosition)
    {
        return new LogSegment(
            startPosition, segmentLength, directory.resolve(PositionName.of(startPosition)), openFiles);
    }

    /** The segment with this start, if its file can be used. */
    LogSegment open(final long startPosition)
    {
        final LogSegment segment = segment(startPosition);
        final long length = segment.file().lengthBytes();
        if (length > segmentLength)
        {
            throw new JournalException(JournalException.Kind.INVALID, segment.path() + " has " + length +
                " bytes, which is more than " + segmentLength + ": set " + SEGMENT_LENGTH +
                " to what the log was written with, or restore the file");
        }
        return segment;
    }

    @Override
    public void close()
    {
        openFiles.close();
    }

    private long parse(final String name)
    {
        final long value = PositionName.parse(name);
        if (value < 0 || value > MAX_START_POSITION)
        {
            throw new JournalException(JournalException.Kind.INVALID,
                directory.resolve(name) + " is not a segment of the log: move it elsewhere");
        }
        if (0 != value % segmentLength)
        {
            throw new JournalException(JournalException.Kind.INVALID, directory.resolve(name) +
                " does not start at a multiple of " + segmentLength + " bytes: set " +
                SEGMENT_LENGTH + " to what the log was written with");
        }
        return value;
    }
}
