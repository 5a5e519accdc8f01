package io.perigee.broker.timer;

import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.LogScanner;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import org.agrona.ErrorHandler;

/**
 * Finds the timers in a part of a segment. It stops at damage, unless no replica has the record. Part of the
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
    private final RepairingReader repairing;
    private final ErrorHandler errorHandler;
    private final RecordView record = new RecordView();
    private long cursor;
    private long endPosition;
    private long stepEndPosition;
    private long lastPosition;
    private int lastCrc;
    private boolean awaitsRepair;
    private boolean hasSkipped;

    TimerScanner(final CommitLog log, final ErrorHandler errorHandler)
    {
        this.log = log;
        this.reader = log.newReader();
        this.repairing = new RepairingReader(log, reader);
        this.errorHandler = errorHandler;
    }

    /** Start a step between two borders of committed records. */
    void begin(final long position, final long newEndPosition)
    {
        awaitsRepair = false;
        hasSkipped = false;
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
            else if (RepairingReader.REPAIRING == length)
            {
                awaitsRepair = true;
                return false;
            }
            else
            {
                cursor = RepairingReader.LOST == length ? skip(position) : endPosition;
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

    /** Whether this step has ended at a damaged record. */
    boolean awaitsRepair()
    {
        return awaitsRepair;
    }

    /** Whether this step has left out lost records. */
    boolean hasSkipped()
    {
        return hasSkipped;
    }

    /** Read a record into memory; the result is that of {@link RepairingReader#read}. */
    int read(final long position)
    {
        return repairing.read(position);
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

    private long skip(final long position)
    {
        hasSkipped = true;
        errorHandler.onError(repairing.loss("a delayed message may be lost", position));
        final long found = log.newScanner().search(position + RecordLayout.ALIGNMENT, endPosition);
        return LogScanner.NOT_FOUND == found ? endPosition : found;
    }
}
