package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Makes the log durable. Owned by the flusher agent. A force has these steps for each segment that it covers:
 * <ol>
 * <li>Whole pages are written from the {@link TailWindow} to the segment. They stay in the page cache while
 *     readers are behind the window, or {@linkplain #cacheAll always}.
 * <li>The window may reuse the written range.
 * <li>The segment is forced, and the forced position advances.
 * </ol>
 * Invariants:
 * <ul>
 * <li>All records before the forced position are durable, and zeros complete the last written page.
 * <li>After a failure every force fails, as the content of the device is unknown: a second force could succeed without
 *     the data.
 * </ul>
 */
public final class LogFlusher implements AutoCloseable
{
    /**
     * A range up to this length is copied and written at once, with the zeros that complete its last page: the copy
     * takes less time than a second write.
     */
    static final int COPY_LENGTH = 256 * 1024;
    /** Length of the longest single write. */
    private static final int SLICE_LENGTH = 4 * 1024 * 1024;

    private final JournalContext context;
    private final SegmentTable segments;
    private final TailWindow window;
    private final ByteBuffer pages;
    private final ByteBuffer copy;
    private final UnsafeBuffer copyBuffer;
    private LogSegment segment;
    private StorageFile file;
    /** The open segment, written through the page cache; null until it is needed. */
    private StorageFile cachedFile;
    private boolean cachesAll;
    private long forcedPosition;
    private JournalException failure;

    LogFlusher(
        final JournalContext context, final SegmentTable segments, final TailWindow window, final long forcedPosition)
    {
        this.context = context;
        this.segments = segments;
        this.window = window;
        this.forcedPosition = forcedPosition;
        pages = window.newView();
        copy = StoragePages.allocate(Math.min(COPY_LENGTH, segments.segmentLength()));
        copyBuffer = new UnsafeBuffer(copy);
    }

    /**
     * Make published records durable.
     *
     * @param toPosition end of a record.
     * @throws JournalException of kind FAILED; the process must not acknowledge any further message.
     */
    public void force(final long toPosition)
    {
        if (null != failure)
        {
            throw failure;
        }

        try
        {
            while (forcedPosition < toPosition)
            {
                open(forcedPosition);
                final long endPosition = Math.min(toPosition, segment.endPosition());
                write(forcedPosition, endPosition);
                file.force(forcedPosition - segment.startPosition(), endPosition - forcedPosition);
                forcedPosition = endPosition;
            }
        }
        catch (final JournalException ex)
        {
            failure = ex;
            throw ex;
        }
    }

    /** Whether all pages stay in the page cache for late readers. That makes a force slower, so no send should wait. */
    public void cacheAll(final boolean isWanted)
    {
        cachesAll = isWanted;
    }

    /** End of the durable log. */
    public long forcedPosition()
    {
        return forcedPosition;
    }

    /** Force the tail window, so that records which a cut has zeroed there do not return after a crash. */
    public void forceWindow()
    {
        window.force();
    }

    /** Whether a force has failed, so that nothing more can be made durable. */
    public boolean hasFailed()
    {
        return null != failure;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(file, cachedFile);
        file = null;
        cachedFile = null;
    }

    /** Continue at the position of a cut. */
    void rewind(final long position)
    {
        forcedPosition = position;
        segment = null;
    }

    private void open(final long position)
    {
        if (null == segment || position >= segment.endPosition())
        {
            close();
            segment = segments.segmentAt(position);
            file = context.openForPages(segment.path());
        }
    }

    /** The cached file is opened after {@link #file}, whose force therefore reports each failed write-back. */
    private StorageFile cachedFile()
    {
        if (null == cachedFile)
        {
            cachedFile = context.storageIo().open(segment.path());
        }
        return cachedFile;
    }

    /** Write the records between two positions, with those before them in their first page. */
    private void write(final long fromPosition, final long toPosition)
    {
        final long lastPage = StoragePages.alignDown(toPosition);
        final StorageFile target = cachesAll || window.isCached(fromPosition) ? cachedFile() : file;
        long position = StoragePages.alignDown(fromPosition);
        while (toPosition - position > COPY_LENGTH)
        {
            final long end = Math.min(lastPage, position + SLICE_LENGTH);
            final int offset = window.offset(position);
            pages.limit(offset + (int)(end - position)).position(offset);
            target.write(position - segment.startPosition(), pages);
            position = end;
        }
        if (position < toPosition)
        {
            writeCopy(target, position, (int)(toPosition - position));
        }
        // The window is released only after the last write, so that each record is whole in the window or in the
        // segment.
        window.written(toPosition);
    }

    private void writeCopy(final StorageFile target, final long position, final int length)
    {
        final int end = (int)StoragePages.alignUp(length);
        copyBuffer.putBytes(0, window.buffer(), window.offset(position), length);
        copyBuffer.setMemory(length, end - length, (byte)0);
        target.write(position - segment.startPosition(), copy.limit(end).position(0));
    }
}
