package io.perigee.journal.log;

import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;

/**
 * One file of the log. It is {@link SegmentMappings mapped} as a whole for readers of records that are not in the
 * {@link TailWindow}. Recovery, and then housekeeping, open it when they need it; flusher and preparer write and force
 * it through files of their own.
 */
public final class LogSegment
{
    private final long startPosition;
    private final int lengthBytes;
    private final Path path;
    private final OpenFiles files;
    private final AtomicReference<SegmentMapping> mapping = new AtomicReference<>();
    private long filledMs;

    LogSegment(final long startPosition, final int lengthBytes, final Path path, final OpenFiles files)
    {
        this.startPosition = startPosition;
        this.lengthBytes = lengthBytes;
        this.path = path;
        this.files = files;
    }

    public long startPosition()
    {
        return startPosition;
    }

    public long endPosition()
    {
        return startPosition + lengthBytes;
    }

    Path path()
    {
        return path;
    }

    /** Housekeeping: the file for reading, until other segments are opened. */
    StorageFile file()
    {
        return files.get(path);
    }

    /** Housekeeping: like {@link #file()}, but null if the file was deleted from outside. */
    StorageFile findFile()
    {
        return files.find(path);
    }

    /** Housekeeping: the file for writing, until other segments are opened. */
    StorageFile fileForWriting()
    {
        return files.getForWriting(path);
    }

    /** The last mapping, which may have ended; null if there was none. */
    SegmentMapping mapping()
    {
        return mapping.get();
    }

    /** Set the mapping; false if another agent was first. */
    boolean replaceMapping(final SegmentMapping last, final SegmentMapping next)
    {
        return mapping.compareAndSet(last, next);
    }

    /**
     * Write what a file has at the same offsets, in whole pages where possible: these need not be readable here. The
     * file may be that of this segment, so that the kernel marks its pages dirty.
     */
    void copy(final StorageFile source, final long fromPosition, final long toPosition)
    {
        final ByteBuffer page = ByteBuffer.allocate(StoragePages.PAGE_LENGTH);
        final StorageFile file = fileForWriting();
        long position = fromPosition;
        while (position < toPosition)
        {
            final long end = Math.min(toPosition, StoragePages.alignDown(position) + StoragePages.PAGE_LENGTH);
            source.read(position - startPosition, page.clear().limit((int)(end - position)));
            file.write(position - startPosition, page.flip());
            position = end;
        }
    }

    /** The running time of {@link SegmentAges} at which housekeeping found it full. */
    long filledMs()
    {
        return filledMs;
    }

    void filledMs(final long runningMs)
    {
        filledMs = runningMs;
    }

    void close()
    {
        if (null != mapping())
        {
            mapping().close();
        }
        files.close(path);
    }
}
