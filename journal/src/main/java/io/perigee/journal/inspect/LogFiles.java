package io.perigee.journal.inspect;

import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.log.SegmentSource;
import io.perigee.journal.log.TailWindow;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StoragePages;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The segments of a log, for reading without owning it. What is open stays readable when the owner deletes it, and
 * retention deletes the oldest segment first. So the oldest segments that were not read yet are held open, with up to
 * half of the files that the process may open; any other one is opened when it is read.
 */
final class LogFiles implements SegmentSource, AutoCloseable
{
    private static final int MAX_SEGMENT_LENGTH = 1 << 30;

    private final StorageIo storageIo;
    private final long maxHeld;
    private final TreeMap<Long, Path> paths = new TreeMap<>();
    private final TreeMap<Long, StorageFile> held = new TreeMap<>();
    private final OpenFiles others;
    private int segmentLength;
    private StorageFile window;
    private long windowPosition;

    private LogFiles(final StorageIo storageIo)
    {
        this.storageIo = storageIo;
        maxHeld = storageIo.openFileLimit() / 2;
        others = new OpenFiles(storageIo, storageIo::openForReading);
    }

    /**
     * Find all segments.
     *
     * @param storageIo     to read with.
     * @param dataDirectory whose log it is.
     * @param segmentLength length of a segment in bytes, or 0 to take it from the identity of the directory, or else
     *                      conclude it from the names and lengths of the files.
     * @return the files, none if there is no log.
     */
    static LogFiles open(final StorageIo storageIo, final Path dataDirectory, final int segmentLength)
    {
        final Path directory = dataDirectory.resolve(DirectoryLayout.COMMIT_LOG);
        final LogFiles files = new LogFiles(storageIo);
        for (final String name : storageIo.list(directory))
        {
            final long position = PositionName.parse(name);
            if (position >= 0)
            {
                files.add(position, directory.resolve(name));
            }
        }
        final LogIdentity identity = 0 == segmentLength ? tryReadIdentity(storageIo, dataDirectory) : null;
        files.segmentLength = null != identity ? identity.segmentLength() :
            0 == segmentLength ? files.concludeLength() : segmentLength;
        return files;
    }

    /** The log as the next start has it: that takes only records after the checkpoint from the tail window. */
    static LogFiles openAll(final StorageIo storageIo, final Path dataDirectory)
    {
        final long checkpointPosition =
            CheckpointInspection.read(storageIo, dataDirectory, new ArrayList<>()).checkpointPosition();
        final LogFiles files = open(storageIo, dataDirectory, 0);
        files.windowPosition = checkpointPosition;
        files.openWindow(storageIo, dataDirectory);
        return files;
    }

    /** Open the tail window of the log too, if there is one. */
    void openWindow(final StorageIo storageIo, final Path dataDirectory)
    {
        window = TailWindow.openLast(storageIo, dataDirectory.resolve(DirectoryLayout.WINDOW_FILE),
            segmentLength, tryReadIdentity(storageIo, dataDirectory));
    }

    private static LogIdentity tryReadIdentity(final StorageIo storageIo, final Path dataDirectory)
    {
        try
        {
            return LogIdentity.read(storageIo, dataDirectory);
        }
        catch (final JournalException ignore)
        {
            // The verification reports it; the files are enough to read the log.
            return null;
        }
    }

    /** Ignore segments before a position: retention may have deleted some of them. */
    void closeBelow(final long position)
    {
        paths.headMap(position).clear();
        final Map<Long, StorageFile> below = held.headMap(position);
        below.values().forEach(StorageFile::close);
        below.clear();
    }

    boolean isEmpty()
    {
        return paths.isEmpty();
    }

    @Override
    public int segmentLength()
    {
        return segmentLength;
    }

    /** Start of the first segment. */
    long firstPosition()
    {
        return paths.isEmpty() ? 0 : paths.firstKey();
    }

    /** End of the last segment, whether it is filled up to there or not. */
    long endPosition()
    {
        return paths.isEmpty() ? 0 : paths.lastKey() + segmentLength;
    }

    /** Start positions of the segments, ascending. */
    Set<Long> startPositions()
    {
        return paths.keySet();
    }

    @Override
    public long nextSegment(final long position)
    {
        final Long start = paths.ceilingKey(position);
        return null == start ? -1 : start;
    }

    @Override
    public long segmentOf(final long position)
    {
        final Long start = paths.floorKey(position);
        return null == start || position - start >= segmentLength ? -1 : start;
    }

    @Override
    public StorageFile file(final long startPosition)
    {
        final StorageFile file =
            held.containsKey(startPosition) ? held.get(startPosition) : others.find(paths.get(startPosition));
        if (null == file)
        {
            throw new JournalException(JournalException.Kind.INVALID, paths.get(startPosition) +
                " was deleted before it was read, as the broker's retention is more than " + maxHeld +
                " segments ahead: run the command again, with a higher ulimit -n if this repeats");
        }
        holdAheadOf(startPosition);
        return file;
    }

    @Override
    public StorageFile window()
    {
        return window;
    }

    @Override
    public long windowPosition()
    {
        return windowPosition;
    }

    @Override
    public void close()
    {
        if (null != window)
        {
            window.close();
        }
        held.values().forEach(StorageFile::close);
        others.close();
    }

    private void add(final long position, final Path path)
    {
        try
        {
            if (held.size() >= maxHeld || hold(position, path))
            {
                paths.put(position, path);
            }
        }
        catch (final JournalException ex)
        {
            close();
            throw ex;
        }
    }

    /** Open a segment; false if retention has deleted it meanwhile. */
    private boolean hold(final long position, final Path path)
    {
        try
        {
            held.put(position, storageIo.openForReading(path));
            return true;
        }
        catch (final JournalException ex)
        {
            if (storageIo.exists(path))
            {
                throw ex;
            }
            return false;
        }
    }

    /** A scan that has left the first held segment makes room for the next one. A scanner also reads one back. */
    private void holdAheadOf(final long startPosition)
    {
        final Map.Entry<Long, Path> next = held.isEmpty() ? null : paths.higherEntry(held.lastKey());
        if (null != next && held.firstKey() == startPosition - 2L * segmentLength &&
            hold(next.getKey(), next.getValue()))
        {
            held.pollFirstEntry().getValue().close();
        }
    }

    /** Without an identity: segments follow each other, and a lone one has a length that is a power of two. */
    private int concludeLength()
    {
        long shortest = Long.MAX_VALUE;
        final long longest =
            Math.max(StoragePages.PAGE_LENGTH, 1 == paths.size() ? file(paths.firstKey()).lengthBytes() : 0);
        long previous = -1;
        for (final long position : paths.keySet())
        {
            shortest = previous < 0 ? shortest : Math.min(shortest, position - previous);
            previous = position;
        }
        final long length = Long.MAX_VALUE == shortest ? Long.highestOneBit(longest * 2 - 1) : shortest;
        return (int)Math.min(length, MAX_SEGMENT_LENGTH);
    }
}
