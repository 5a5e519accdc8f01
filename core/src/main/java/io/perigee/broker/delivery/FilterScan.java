package io.perigee.broker.delivery;

import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * The part of a pull that has a SQL filter. The {@link FilterEvaluator} examines the messages from the pull's prefetch
 * offset to its prefetched offset, and leaves the result here; delivery reads it when the pull has returned.
 */
final class FilterScan
{
    /** A client hears this often how far the messages were examined, if none passes. */
    private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    final SessionFilter filter;
    /** Messages that have passed, counted from the prefetch offset. */
    final BitSet matches = new BitSet();
    /** Whether the message at the prefetched offset could not be read. */
    boolean isStuck;
    /** Of the last message that was examined. */
    long position;

    private long reportedOffset;
    private long reportedNs;
    private boolean hasReported;

    FilterScan(final SessionFilter filter, final long startOffset, final long nowNs)
    {
        this.filter = filter;
        this.reportedOffset = startOffset;
        this.reportedNs = nowNs;
    }

    /** Offset of the first message from an offset on that has passed; the prefetched offset if there is none. */
    static long nextMatch(final PullSession pull, final long queueOffset)
    {
        final int index = pull.scan.matches.nextSetBit((int)(queueOffset - pull.prefetchOffset));
        return index < 0 ? pull.prefetchedOffset : pull.prefetchOffset + index;
    }

    boolean isUnreported(final long nextOffset)
    {
        return nextOffset > reportedOffset;
    }

    /** The first arrival at the end of the queue is reported at once: a client may wait for it. */
    boolean isReportDue(final long nextOffset, final long maxOffset, final long nowNs)
    {
        return isUnreported(nextOffset) &&
            (nowNs - reportedNs >= REPORT_INTERVAL_NS || !hasReported && nextOffset >= maxOffset);
    }

    void onReported(final long nextOffset, final long maxOffset, final long nowNs)
    {
        reportedOffset = nextOffset;
        reportedNs = nowNs;
        hasReported |= nextOffset >= maxOffset;
    }
}
