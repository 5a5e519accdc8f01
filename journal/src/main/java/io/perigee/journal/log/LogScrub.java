package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.PositionName;

import java.util.concurrent.TimeUnit;

import static io.perigee.journal.JournalContext.SCRUB_INTERVAL;
import static io.perigee.journal.JournalContext.SCRUB_RATE;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * Checks old records for damage, while there may still be another copy. Reads the full segments from the first to the
 * last that is written, slowly, again and again. Owned by the housekeeping agent.
 */
public final class LogScrub
{
    /** Bytes that one call reads at most, except for a longer record. */
    static final int SLICE_LENGTH = 256 * 1024;

    private final SegmentTable segments;
    private final LogScanner scanner;
    private final TailWindow window;
    private final int segmentLength;
    private final long bytesPerSecond;
    private final long intervalNs;
    private boolean hasStarted;
    private long passStartNs;
    private long lastNs;
    private long budget;
    private long cursor;
    private boolean isPassing;
    /** Whether the cursor is in damage that was reported. */
    private boolean isInDamage;

    LogScrub(final JournalContext context, final SegmentTable segments, final TailWindow window)
    {
        this.segments = segments;
        scanner = new LogScanner(segments.withoutWindow());
        this.window = window;
        segmentLength = context.get(SEGMENT_LENGTH);
        bytesPerSecond = context.get(SCRUB_RATE);
        intervalNs = context.get(SCRUB_INTERVAL);
    }

    /**
     * Check a bounded number of records, if it is time.
     *
     * @param nowNs    time of the cycle.
     * @param listener receives damaged records.
     * @return bytes that were checked.
     */
    public int doWork(final long nowNs, final DamageListener listener)
    {
        if (0 == bytesPerSecond)
        {
            return 0;
        }
        if (!isPassing && (!hasStarted || nowNs - passStartNs >= intervalNs))
        {
            hasStarted = true;
            isPassing = true;
            passStartNs = nowNs;
            lastNs = nowNs;
            budget = 0;
            scanner.refresh();
            cursor = segments.minPosition();
            isInDamage = false;
        }
        return isPassing ? pass(nowNs, listener) : 0;
    }

    /** The longest time until the next call with which it keeps its rate; {@link Long#MAX_VALUE} between passes. */
    public long dueInNs()
    {
        return isPassing ? TimeUnit.SECONDS.toNanos(SLICE_LENGTH) / bytesPerSecond : Long.MAX_VALUE;
    }

    private int pass(final long nowNs, final DamageListener listener)
    {
        // Time of more important work is not made up for.
        final long elapsedNs = Math.min(nowNs - lastNs, TimeUnit.SECONDS.toNanos(1));
        budget = Math.min(SLICE_LENGTH, budget + elapsedNs * bytesPerSecond / TimeUnit.SECONDS.toNanos(1));
        lastNs = nowNs;

        final long limit = window.writtenPosition() & -segmentLength;
        int length = 0;
        while (budget > 0 && cursor < limit)
        {
            final int looked = look(listener);
            budget -= looked;
            length += looked;
        }
        isPassing = cursor < limit;
        return length;
    }

    private int look(final DamageListener listener)
    {
        final long start = Math.max(cursor, segments.minPosition());
        final long segmentStart = start & -segmentLength;
        final long segmentEnd = segmentStart + segmentLength;
        if (segmentEnd - start < RecordLayout.HEADER_LENGTH)
        {
            cursor = segmentEnd;
            return 0;
        }
        final RecordDefect defect = scanner.verify(start);
        // Each segment with damage is reported.
        if (RecordDefect.NONE != defect && (!isInDamage || start == segmentStart))
        {
            listener.onDamage(
                start, DirectoryLayout.COMMIT_LOG + '/' + PositionName.of(segmentStart), defect.toString());
        }
        if (RecordDefect.NONE == defect)
        {
            isInDamage = false;
            cursor = start + scanner.length();
        }
        else
        {
            final long limit = Math.min(segmentEnd, start + SLICE_LENGTH);
            final long next = scanner.search(start + RecordLayout.ALIGNMENT, limit);
            isInDamage = LogScanner.NOT_FOUND == next;
            cursor = isInDamage ? limit : next;
        }
        return (int)(cursor - start);
    }
}
