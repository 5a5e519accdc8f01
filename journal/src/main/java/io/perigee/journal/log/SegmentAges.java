package io.perigee.journal.log;

import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.concurrent.TimeUnit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The ages of the full segments. An age counts only the <i>running time</i>: the time that the monotonic clock has
 * measured while a broker ran on this directory. No wall clock and no store time is read, so no step of a clock makes a
 * segment older. A segment whose age is not stored starts at 0. Part of {@link LogRetention}.
 * <pre>
 *   stored form   running time i64; for each mark: end of a segment i64, running time i64 at which it was full
 * </pre>
 * A segment without a mark of its own takes the next mark, which can only make it younger.
 */
final class SegmentAges
{
    private static final int MAX_MARKS = 240;
    private static final int MARK_LENGTH = 2 * Long.BYTES;

    private final SegmentTable segments;
    private final int segmentLength;
    /** Start of the first segment that was not yet full. */
    private long unfilledPosition;
    private long runningMs;
    /** The monotonic clock less the running time. */
    private long originNs;

    SegmentAges(final SegmentTable segments, final int segmentLength)
    {
        this.segments = segments;
        this.segmentLength = segmentLength;
        unfilledPosition = segments.minPosition();
    }

    long unfilledPosition()
    {
        return unfilledPosition;
    }

    boolean hasFullSegments()
    {
        return unfilledPosition > segments.minPosition();
    }

    /** Minimum age of the records in a full segment. */
    long ageMs(final LogSegment segment)
    {
        return runningMs - segment.filledMs();
    }

    void onStart(final long nowNs)
    {
        originNs = nowNs - TimeUnit.MILLISECONDS.toNanos(runningMs);
    }

    /** Read the clock, and note the segments that were filled since the last call. */
    void advance(final long nowNs, final long appendPosition)
    {
        runningMs = TimeUnit.NANOSECONDS.toMillis(nowNs - originNs);
        fill(appendPosition, runningMs);
    }

    /** Forget the ages of the segments that a cut has opened again; false if there are none. */
    boolean cut(final long position)
    {
        final long before = unfilledPosition;
        unfilledPosition = Math.min(unfilledPosition, position & -segmentLength);
        return unfilledPosition < before;
    }

    /** Returns false if a mark lies past the end of the log, so that it must not stay in the file. */
    boolean decode(final DirectBuffer buffer, final int offset, final int limit, final long endPosition)
    {
        runningMs = buffer.getLong(offset, LITTLE_ENDIAN);
        long position = 0;
        for (int mark = offset + Long.BYTES; mark + MARK_LENGTH <= limit; mark += MARK_LENGTH)
        {
            position = buffer.getLong(mark, LITTLE_ENDIAN);
            fill(Math.min(position, endPosition), buffer.getLong(mark + Long.BYTES, LITTLE_ENDIAN));
        }

        return position <= endPosition;
    }

    /**
     * Write a mark for the last segment of each period, and return the limit. Periods are aligned powers of two, so the
     * error of an age does not grow with the number of starts.
     */
    int encode(final MutableDirectBuffer buffer, final int offset)
    {
        final LogSegment[] all = segments.segments();
        final int count = (int)((unfilledPosition - all[0].startPosition()) / segmentLength);
        final long spanMs = count > 0 ? all[count - 1].filledMs() - all[0].filledMs() : 0;
        final int periodShift = Long.SIZE - Long.numberOfLeadingZeros(spanMs / (MAX_MARKS - 2));

        buffer.putLong(offset, runningMs, LITTLE_ENDIAN);
        int limit = offset + Long.BYTES;
        for (int i = 0; i < count; i++)
        {
            if (count - 1 == i || all[i].filledMs() >> periodShift != all[i + 1].filledMs() >> periodShift)
            {
                buffer.putLong(limit, all[i].endPosition(), LITTLE_ENDIAN);
                buffer.putLong(limit + Long.BYTES, all[i].filledMs(), LITTLE_ENDIAN);
                limit += MARK_LENGTH;
            }
        }

        return limit;
    }

    private void fill(final long position, final long filledMs)
    {
        unfilledPosition = Math.max(unfilledPosition, segments.minPosition());
        LogSegment segment = segments.segmentAt(unfilledPosition);
        while (null != segment && segment.endPosition() <= position)
        {
            segment.filledMs(filledMs);
            unfilledPosition = segment.endPosition();
            segment = segments.segmentAt(unfilledPosition);
        }
    }
}
