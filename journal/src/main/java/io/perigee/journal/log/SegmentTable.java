package io.perigee.journal.log;

import io.perigee.journal.storage.StorageFile;
import org.agrona.collections.ArrayUtil;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The segments, in order and without a gap. The preparer adds segments and housekeeping removes them; all agents read
 * the table, but only when they leave a segment. Only housekeeping reads their files.
 */
public final class SegmentTable implements SegmentSource
{
    private final int segmentLength;
    private final int segmentShift;
    private final AtomicReference<LogSegment[]> segments;
    private volatile StorageFile window;

    SegmentTable(final int segmentLengthBytes)
    {
        this(segmentLengthBytes, new AtomicReference<>(new LogSegment[0]));
    }

    private SegmentTable(final int segmentLengthBytes, final AtomicReference<LogSegment[]> segments)
    {
        segmentLength = segmentLengthBytes;
        segmentShift = Integer.numberOfTrailingZeros(segmentLengthBytes);
        this.segments = segments;
    }

    /** The same segments without the tail window, whose copy of a record would hide damage on the disk. */
    SegmentTable withoutWindow()
    {
        return new SegmentTable(segmentLength, segments);
    }

    /**
     * Find the segment of a position.
     *
     * @param position in the log.
     * @return the segment, or null if the position lies before the first or after the last.
     */
    public LogSegment segmentAt(final long position)
    {
        final LogSegment[] current = segments.get();
        if (0 == current.length)
        {
            return null;
        }

        final long index = (position >> segmentShift) - (current[0].startPosition() >> segmentShift);
        return index >= 0 && index < current.length ? current[(int)index] : null;
    }

    @Override
    public int segmentLength()
    {
        return segmentLength;
    }

    @Override
    public long segmentOf(final long position)
    {
        final LogSegment segment = segmentAt(position);
        return null == segment ? NOT_FOUND : segment.startPosition();
    }

    @Override
    public long nextSegment(final long position)
    {
        final LogSegment[] current = segments.get();
        return 0 == current.length || position > current[current.length - 1].startPosition() ? NOT_FOUND :
            Math.max(current[0].startPosition(), position + segmentLength - 1 & -segmentLength);
    }

    @Override
    public StorageFile file(final long startPosition)
    {
        return segmentAt(startPosition).findFile();
    }

    @Override
    public StorageFile window()
    {
        return window;
    }

    void window(final StorageFile newWindow)
    {
        window = newWindow;
    }

    void add(final LogSegment segment)
    {
        segments.updateAndGet((current) -> ArrayUtil.add(current, segment));
    }

    /** Set all segments at once, before any agent runs. */
    void init(final List<LogSegment> found)
    {
        segments.set(found.toArray(new LogSegment[0]));
    }

    /**
     * Remove the first segment; another must follow. Readers that use it may still read it.
     *
     * @return the segment, to be closed when no reader uses it.
     */
    LogSegment removeFirst()
    {
        return segments.getAndUpdate((current) -> Arrays.copyOfRange(current, 1, current.length))[0];
    }

    public long minPosition()
    {
        return segments.get()[0].startPosition();
    }

    LogSegment[] segments()
    {
        return segments.get();
    }
}
