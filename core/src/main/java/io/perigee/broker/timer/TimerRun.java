package io.perigee.broker.timer;

import io.perigee.journal.index.TimerFile;

/**
 * The keys of the timers in a part of a segment: in memory at first, then sorted in a file. Part of the
 * {@link TimerIndex}.
 */
final class TimerRun
{
    final long startPosition;
    long endPosition;
    /** Whether lost records were left out. Such a run is rebuilt after a repair, and after a start. */
    boolean hasGap;
    /** The greatest {@link TimerScanner#hiddenPosition()} of its gaps. */
    long hiddenPosition = TimerScanner.NOTHING_HIDDEN;
    /** Start and CRC of its last record, which tie the file to the log. */
    long lastPosition;
    int lastCrc;
    /** Null before the file is written. */
    TimerFile.Header header;
    /** Null once the file is written. */
    TimerHeap keys;

    /** The last search has found no key from {@link #searchedKey} up to {@link #nextKey}, which is in this block. */
    int nextBlock;
    final TimerKey searchedKey = new TimerKey().setBefore(Long.MAX_VALUE);
    final TimerKey nextKey = new TimerKey();

    TimerRun(final long startPosition)
    {
        this.startPosition = startPosition;
        this.endPosition = startPosition;
    }

    TimerRun(final TimerFile.Header header)
    {
        this.header = header;
        startPosition = header.startPosition();
        endPosition = header.endPosition();
        lastPosition = header.lastPosition();
        lastCrc = ~header.lastCrc();
    }

    /**
     * Only the complement of the CRC ties a file to the log. So a start rejects the files of runs with gaps, and all of
     * version 0.3, which may have gaps too.
     */
    TimerFile.Header newHeader()
    {
        return new TimerFile.Header(startPosition, endPosition, lastPosition, hasGap ? lastCrc : ~lastCrc, keys.size());
    }
}
