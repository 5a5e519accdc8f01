package io.perigee.journal.queue;

import java.util.concurrent.TimeUnit;

/**
 * Writes the pages that the dispatcher has closed, in their order, and returns them to the pool. Owned by housekeeping.
 */
final class ConsumeQueuePageWriter
{
    /** Time for which pages collect: those of a queue are written at once, and tail readers find them in memory. */
    static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** Time for which housekeeping may wait for a busy disk before the dispatcher has filled all free pages. */
    static final long STALL_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final ConsumeQueuePagePool pool;
    /** The next page to write. */
    private ConsumeQueuePage closedPage;
    private long writtenCount;
    /** Pages that had been closed when the interval started. */
    private long intervalStartCount;
    private long intervalStartNs;
    private boolean hasInterval;

    ConsumeQueuePageWriter(final ConsumeQueuePagePool pool)
    {
        this.pool = pool;
    }

    /** Whether pages must be written now. At the end of an interval, the pool is sized for the rate in it. */
    boolean isDue(final long nowNs)
    {
        final long elapsedNs = nowNs - intervalStartNs;
        if (hasInterval && elapsedNs < INTERVAL_NS)
        {
            return null != closedPage || pool.isShort();
        }
        final long closedCount = writtenCount + pool.closedCount();
        pool.keepFree(hasInterval ? (int)((closedCount - intervalStartCount) * STALL_NS / elapsedNs) : 0);
        intervalStartCount = closedCount;
        intervalStartNs = nowNs;
        hasInterval = true;
        return true;
    }

    /** Write closed pages, and return their number. One that finds no room waits, and so do those after it. */
    int write(final int limit)
    {
        int count = 0;
        closedPage = null == closedPage ? pool.pollClosed() : closedPage;
        while (null != closedPage && count < limit)
        {
            closedPage.queue().write(closedPage);
            pool.release(closedPage);
            closedPage = pool.pollClosed();
            writtenCount++;
            count++;
        }
        return count;
    }
}
