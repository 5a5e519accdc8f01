package io.perigee.journal.index;

/**
 * The index of one stretch of the log, which lies in one segment.
 */
abstract class KeyIndexRun
{
    /** Returned by {@link #floor(long, long)} if the run is damaged. */
    static final long DAMAGED = -2;

    final long beginPosition;
    long endPosition;
    long entryCount;
    long firstStoreTimestampMs = Long.MAX_VALUE;
    long lastStoreTimestampMs = Long.MIN_VALUE;
    /** Position of the last message, -1 if there is none. */
    long lastRecordPosition = -1;
    int lastRecordCrc;
    /** Start of the first damage that was left out, -1 if there is none. */
    long gapPosition = -1;

    KeyIndexRun(final long beginPosition)
    {
        this.beginPosition = beginPosition;
        endPosition = beginPosition;
    }

    /**
     * Find the largest entry of a key that is not larger than the bound.
     *
     * @return the entry, {@link KeyIndexEntry#NONE} or {@link #DAMAGED}.
     */
    abstract long floor(long hash, long bound);

    /** Whether a message in it was stored in a window of time, both ends included. */
    boolean overlaps(final long fromMs, final long toMs)
    {
        return entryCount > 0 && firstStoreTimestampMs <= toMs && lastStoreTimestampMs >= fromMs;
    }
}
