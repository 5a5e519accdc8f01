package io.perigee.broker.timer;

import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.LogScanner;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds the timers in a part of a segment. Part of the {@link TimerLoader}.
 */
final class TimerScanner
{
    static final long NOTHING_HIDDEN = -1;

    /** Bytes that are read in one step; the last record may exceed them. */
    private static final int STEP_LENGTH = 256 * 1024;

    /** Of the timer that was found last. */
    final TimerKey key = new TimerKey();

    private final CommitLog log;
    private final LogReader reader;
    private final RepairingReader repairing;
    private final ErrorHandler errorHandler;
    private final RecordView record = new RecordView();
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[RecordLayout.HEADER_LENGTH]);
    private long cursor;
    private long endPosition;
    private long stepEndPosition;
    private long lastPosition;
    private int lastCrc;
    private boolean awaitsRepair;
    private boolean hasSkipped;
    private long hiddenPosition;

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
        hiddenPosition = NOTHING_HIDDEN;
        cursor = position;
        endPosition = newEndPosition;
        stepEndPosition = Math.min(endPosition, position + STEP_LENGTH);
    }

    /** Go to the next timer; false at the end of the step, or at a record that waits for a repair. */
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
            else if (RepairingReader.REPAIRING == length ||
                RepairingReader.LOST == length && !isOfQueue(position) && log.repairs().awaitRestore(position))
            {
                awaitsRepair = true;
                return false;
            }
            else
            {
                cursor = RepairingReader.LOST == length ? skipLost(position) : endPosition;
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

    /** Whether this step has left out damaged records. */
    boolean hasSkipped()
    {
        return hasSkipped;
    }

    /** Move past the damage at which this step has ended. */
    void skipAwaited()
    {
        final long position = cursor;
        cursor = skip(position);
        final boolean isOtherRecord = TimerRecords.RECALL_LENGTH != cursor - position && isSingle(position, cursor);
        hiddenPosition = isOtherRecord ? 0 : cursor;
    }

    /**
     * {@link #NOTHING_HIDDEN} unless this step has left out records that wait for a repair. Those may then include the
     * recalls of the messages before this position.
     */
    long hiddenPosition()
    {
        return hiddenPosition;
    }

    /** Read a record into memory; the result is that of {@link RepairingReader#read}. */
    int read(final long position)
    {
        return repairing.read(position);
    }

    /** Add the body to the {@link #record()}; false as of {@link LogReader#loadBody()}. */
    boolean loadBody()
    {
        return reader.loadBody();
    }

    /** The record that was read last. It may lack the body. */
    RecordView record()
    {
        return record.wrap(reader.buffer(), reader.offset());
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

    private long skipLost(final long position)
    {
        errorHandler.onError(repairing.loss("a delayed message may be lost", "send the message again", position));
        return skip(position);
    }

    private long skip(final long position)
    {
        hasSkipped = true;
        return endOfDamage(position);
    }

    /**
     * Whether the damage is one record of a queue, so that no timer waits for it. Two fields must agree: a timer has
     * another type, and its due time is far greater than a queue offset at that position can be.
     */
    private boolean isOfQueue(final long position)
    {
        return isSingle(position, endOfDamage(position)) && RecordType.isOfQueues(RecordLayout.type(header, 0)) &&
            Long.compareUnsigned(RecordLayout.queueOffset(header, 0), position / RecordLayout.ALIGNMENT) < 0;
    }

    /** Read a damaged header. If its length leads to the next record, the damage is a single record. */
    private boolean isSingle(final long position, final long nextPosition)
    {
        return reader.copy(position, header.capacity(), header, 0) &&
            RecordLayout.length(header, 0) == nextPosition - position;
    }

    private long endOfDamage(final long position)
    {
        final long found = log.newScanner().search(position + RecordLayout.ALIGNMENT, endPosition);
        return LogScanner.NOT_FOUND == found ? endPosition : found;
    }
}
