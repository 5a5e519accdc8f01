package io.perigee.journal.log;

import io.perigee.journal.storage.StorageFile;

/**
 * The segments of a log as a {@link LogScanner} reads them. Some may be missing.
 */
public interface SegmentSource
{
    /** Returned where there is no segment. */
    long NOT_FOUND = -1L;

    /** Length of a segment in bytes. */
    int segmentLength();

    /** Start of the segment that holds a position, or {@link #NOT_FOUND}. */
    long segmentOf(long position);

    /** Start of the first segment at or after a position, or {@link #NOT_FOUND}. */
    long nextSegment(long position);

    /** The file of the segment with this start, open until other ones are read; null if it was deleted. */
    StorageFile file(long startPosition);

    /** The file of the {@link TailWindow}, which has records that are not in the segments yet; null without one. */
    StorageFile window();

    /** Records before this position are not taken from the {@link #window()}. */
    default long windowPosition()
    {
        return 0;
    }
}
