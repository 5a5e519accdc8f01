package io.perigee.journal.log;

import io.perigee.journal.storage.StorageIo;

import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Removed segments that wait until no reader uses them. They are deleted one by one, each durably before the next, so
 * that a crash never leaves a gap. Owned by housekeeping.
 */
final class RemovedSegments
{
    private final StorageIo storageIo;
    private final Path directory;
    private final LogReaders readers;
    private final Deque<LogSegment> segments = new ArrayDeque<>();

    RemovedSegments(final StorageIo storageIo, final Path directory, final LogReaders readers)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.readers = readers;
    }

    /** Add a segment that was removed from the table. */
    void add(final LogSegment segment)
    {
        segments.addLast(segment);
    }

    int count()
    {
        return segments.size();
    }

    /** Delete the first segment if no reader uses it. */
    boolean deleteFirst()
    {
        final LogSegment segment = segments.peekFirst();
        if (null == segment || readers.isHeld(segment))
        {
            return false;
        }

        segments.removeFirst();
        delete(segment);
        return true;
    }

    /** Unmap and delete the remaining segments. No reader may be used any more. */
    void close()
    {
        segments.forEach(this::delete);
        segments.clear();
    }

    private void delete(final LogSegment segment)
    {
        segment.close();
        storageIo.delete(segment.path());
        storageIo.forceDirectory(directory);
    }
}
