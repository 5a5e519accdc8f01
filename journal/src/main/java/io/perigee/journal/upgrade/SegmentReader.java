package io.perigee.journal.upgrade;

import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * Reads the segments of a log by position, through one buffer that is as long as the longest range.
 */
final class SegmentReader implements AutoCloseable
{
    /** Returned by {@link #load(long, int)} if the segment is missing or ends before the range does. */
    static final int MISSING = -1;
    /** Short enough to stay in the processor's cache. */
    static final int CHUNK_LENGTH = 256 * 1024;

    private final StorageIo storageIo;
    private final Path directory;
    private final int segmentLength;
    private final UnsafeBuffer buffer = new UnsafeBuffer();
    private ByteBuffer view;
    private StorageFile file;
    private long fileStart = -1;
    private long loadedStart;
    private long loadedEnd;

    SegmentReader(final StorageIo storageIo, final Path directory, final int segmentLength)
    {
        this.storageIo = storageIo;
        this.directory = directory;
        this.segmentLength = segmentLength;
        allocate(Math.min(CHUNK_LENGTH, segmentLength));
    }

    /**
     * Read a range that lies in one segment.
     *
     * @return its offset in {@link #buffer()} and {@link #view()}, or {@link #MISSING}.
     */
    int load(final long position, final int length)
    {
        if (position < loadedStart || position + length > loadedEnd)
        {
            read(position, length);
        }
        return position + length <= loadedEnd ? (int)(position - loadedStart) : MISSING;
    }

    UnsafeBuffer buffer()
    {
        return buffer;
    }

    /** Position and limit are the caller's. */
    ByteBuffer view()
    {
        return view;
    }

    /** Close the file and forget what was read. The reader can be used again. */
    @Override
    public void close()
    {
        CloseHelper.close(file);
        file = null;
        fileStart = -1;
        loadedEnd = loadedStart;
    }

    private void read(final long position, final int length)
    {
        final long start = position & -segmentLength;
        if (start != fileStart)
        {
            close();
            final Path path = directory.resolve(PositionName.of(start));
            file = storageIo.exists(path) ? storageIo.openForReading(path) : null;
            fileStart = start;
        }
        if (length > view.capacity())
        {
            allocate(Math.min(segmentLength, length + CHUNK_LENGTH));
        }

        view.clear().limit((int)Math.min(Math.max(length, CHUNK_LENGTH), start + segmentLength - position));
        loadedStart = position;
        loadedEnd = position + (null == file ? 0 : file.read(position - start, view));
    }

    private void allocate(final int length)
    {
        view = ByteBuffer.allocateDirect(length);
        buffer.wrap(view);
    }
}
