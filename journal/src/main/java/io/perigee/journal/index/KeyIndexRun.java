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
    /** Store times of the messages before the first and after the last such damage, as far as the run has them. */
    long gapFromMs;
    long gapToMs;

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

    /** Whether damage that was left out may have been stored in a window of time. */
    boolean hasGapIn(final long fromMs, final long toMs)
    {
        return gapPosition >= 0 && gapFromMs <= toMs && gapToMs >= fromMs;
    }

    /** Whether a message in it was stored in a window of time, both ends included. */
    boolean overlaps(final long fromMs, final long toMs)
    {
        return entryCount > 0 && firstStoreTimestampMs <= toMs && lastStoreTimestampMs >= fromMs;
    }
}
