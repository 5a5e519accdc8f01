package io.perigee.journal.log;

import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Finds and opens the files of the log. Changes nothing.
 */
final class SegmentFiles
{
    /** Marks of records reach no further. */
    private static final long MAX_START_POSITION = 1L << 50;

    private final StorageIo storageIo;
    private final Path directory;
    private final int segmentLength;

    SegmentFiles(final StorageIo storageIo, final Path directory, final int segmentLength)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.segmentLength = segmentLength;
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

    LogSegment open(final long startPosition)
    {
        final Path path = directory.resolve(PositionName.of(startPosition));
        final StorageFile file = storageIo.open(path);
        try
        {
            final long length = file.lengthBytes();
            if (length > segmentLength)
            {
                throw new JournalException(JournalException.Kind.INVALID, path + " has " + length +
                    " bytes, which is more than " + segmentLength + ": set " + SEGMENT_LENGTH +
                    " to what the log was written with, or restore the file");
            }
        }
        catch (final RuntimeException ex)
        {
            file.close();
            throw ex;
        }
        return new LogSegment(startPosition, segmentLength, file);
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
