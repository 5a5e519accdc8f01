package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.delivery.PassRecords.Result;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/** Reads a pass in the broker's tail window, which has all records. */
final class WindowPass
{
    /** A poll checks its bounds after each stretch of the log that has this length. */
    private static final int STRETCH_LENGTH = 256 * 1024;
    /** After so many stretches in a row without a message, a pull is faster, unless the next poll is far away. */
    private static final int MAX_EMPTY_STRETCHES = 16;

    private final QueueStream delivery;
    private final PassRecords records;
    private final DirectPulls pulls;
    private final NanoClock clock;
    private int emptyStretches;

    WindowPass(final QueueStream delivery, final PassRecords records, final DirectPulls pulls, final NanoClock clock)
    {
        this.delivery = delivery;
        this.records = records;
        this.pulls = pulls;
        this.clock = clock;
    }

    /**
     * Hand out messages up to the limit of the poll. Like its pulls, a subscriber gets all that has arrived since the
     * last poll, whatever lies between its messages. The poll ends where the log has ended, or at its deadline.
     *
     * @param checkedPosition as in PassMark.
     * @return false if the next record is lost.
     */
    boolean read(final WindowReader reader, final long checkedPosition, final boolean isPolledRarely)
    {
        long endPosition = Long.MAX_VALUE;
        while (true)
        {
            final long countBefore = records.messageCount;
            final Result result = readStretch(reader, checkedPosition);
            final boolean isEmpty = Result.DONE == result && countBefore == records.messageCount && !isPolledRarely;
            emptyStretches = isEmpty ? emptyStretches + 1 : 0;
            if (MAX_EMPTY_STRETCHES == emptyStretches)
            {
                emptyStretches = 0;
                pulls.giveBackAll();
            }
            if (Result.DONE != result)
            {
                return Result.LOST != result;
            }
            endPosition = Math.min(endPosition, reader.visiblePosition());
            if (reader.position() >= endPosition || !delivery.takesMessages() || !pulls.isReading() ||
                delivery.invoker().isPastDeadline(clock.nanoTime()))
            {
                return true;
            }
        }
    }

    private Result readStretch(final WindowReader reader, final long checkedPosition)
    {
        final long endPosition = reader.position() + STRETCH_LENGTH;
        while (reader.position() < endPosition)
        {
            final int record = reader.record();
            if (record < 0)
            {
                return WindowReader.LOST == record ? Result.LOST : Result.PAUSED;
            }
            final int length = RecordLayout.length(reader.buffer(), record);
            final int type = RecordLayout.type(reader.buffer(), record);
            final Result result;
            if (RecordType.isBatch(type))
            {
                result = records.onRecord(reader.buffer(), record, length, reader.position());
            }
            else if (RecordType.MESSAGE == type)
            {
                result = onMessage(reader, record, length);
            }
            else
            {
                result = RecordType.mayEndPulls(type) && reader.position() >= checkedPosition ?
                    Result.PAUSED : Result.DONE;
            }
            if (Result.DONE != result)
            {
                return result;
            }
            reader.pass(length);
        }
        return Result.DONE;
    }

    private Result onMessage(final WindowReader reader, final int header, final int length)
    {
        final UnsafeBuffer buffer = reader.buffer();
        if (!records.takes(buffer, header, length))
        {
            return Result.DONE;
        }
        final int record = reader.whole(header, length);
        if (WindowReader.LOST == record)
        {
            return Result.LOST;
        }
        buffer.putLong(record + RecordLayout.DELIVERED_POSITION_OFFSET, reader.position(), LITTLE_ENDIAN);
        return records.onRecord(buffer, record, length, reader.position());
    }
}
