package io.perigee.broker.timer;

import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.LogScanner;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.JournalException;
import org.agrona.ErrorHandler;

/**
 * Finds the timers in a part of a segment. It reports damaged records, and continues after them. Part of the
 * {@link TimerLoader}.
 */
final class TimerScanner
{
    /** Bytes that are read in one step; the last record may exceed them. */
    private static final int STEP_LENGTH = 256 * 1024;

    /** Of the timer that was found last. */
    final TimerKey key = new TimerKey();

    private final CommitLog log;
    private final LogReader reader;
    private final ErrorHandler errorHandler;
    private final RecordView record = new RecordView();
    private long cursor;
    private long endPosition;
    private long stepEndPosition;
    private long lastPosition;
    private int lastCrc;

    TimerScanner(final CommitLog log, final ErrorHandler errorHandler)
    {
        this.log = log;
        this.reader = log.newReader();
        this.errorHandler = errorHandler;
    }

    /** Start a step between two borders of committed records. */
    void begin(final long position, final long newEndPosition)
    {
        cursor = position;
        endPosition = newEndPosition;
        stepEndPosition = Math.min(endPosition, position + STEP_LENGTH);
    }

    /** Go to the next timer; false at the end of the step. */
    boolean next()
    {
        while (cursor < stepEndPosition)
        {
            final long position = cursor;
            final int length = read(position);
            if (length > 0)
            {
                cursor += length;
                lastPosition = position;
                lastCrc = RecordLayout.crc(reader.buffer(), reader.offset());
                if (TimerRecords.isTimer(record.wrap(reader.buffer(), reader.offset()).type()))
                {
                    TimerRecords.key(record, position, key);
                    return true;
                }
            }
            else
            {
                final long found = LogReader.DAMAGED != length ? LogScanner.NOT_FOUND :
                    log.newScanner().search(position + RecordLayout.ALIGNMENT, endPosition);
                cursor = LogScanner.NOT_FOUND == found ? endPosition : found;
            }
        }
        return false;
    }

    /** How far the log was read. */
    long cursor()
    {
        return cursor;
    }

    /** Start of the last valid record. */
    long lastPosition()
    {
        return lastPosition;
    }

    int lastCrc()
    {
        return lastCrc;
    }

    /** Read a record into memory; the result is that of {@link LogReader#verifiedAt}. */
    int read(final long position)
    {
        final int length = reader.verifiedAt(position);
        if (LogReader.DAMAGED == length)
        {
            errorHandler.onError(new JournalException(JournalException.Kind.INVALID,
                "a delayed message may be lost: the record at position " + position + " in " +
                reader.fileName(position) + " " + reader.defect()));
        }
        return length;
    }

    /** Whether the log has a record with this CRC, which then stands for all records before it. */
    boolean hasRecord(final long position, final int crc)
    {
        return reader.verifiedAt(position) > 0 && crc == RecordLayout.crc(reader.buffer(), reader.offset());
    }

    void release()
    {
        reader.release();
    }
}
