package io.perigee.journal.log;

import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads committed messages by position and verifies them, whether they are records or entries of batch records. Keeps a
 * copy of the last batch record until {@link #forget()}, so that it is verified once for all its messages. One owner.
 */
public final class MessageReader
{
    private static final long NOTHING_KEPT = -1;

    private final LogReader reader;
    private final MessageCursor message = new MessageCursor();
    private final UnsafeBuffer head = new UnsafeBuffer(new byte[BatchLayout.SHORT_HEADER_LENGTH]);
    private final UnsafeBuffer batch = new UnsafeBuffer(new byte[BatchLayout.MAX_LENGTH]);
    private long batchPosition = NOTHING_KEPT;
    private boolean isRecordValid;

    public MessageReader(final LogReader reader)
    {
        this.reader = reader;
    }

    /** {@link #verifiedAt(long, int)} if only the position is known. Safe for any position that is visible. */
    public int verifiedAt(final long position)
    {
        final boolean isEntry = position >= 0 && 0 == position % RecordLayout.ALIGNMENT &&
            reader.copy(position, head.capacity(), head, 0) && BatchLayout.isEntry(head, 0);

        return verifiedAt(position, isEntry ? BatchLayout.distance(head, 0) : 0);
    }

    /**
     * Read the message at a position, or a record of another type that is no batch record.
     *
     * @param distance from the start of the record, as in the consume queue.
     * @return its length as it is delivered, {@link LogReader#NO_RECORD} if that part of the log was removed, or
     *     {@link LogReader#DAMAGED}.
     */
    public int verifiedAt(final long position, final int distance)
    {
        final long recordPosition = position - distance;
        if (NOTHING_KEPT == batchPosition || recordPosition != batchPosition)
        {
            forget();
            final int length = reader.verifiedAt(recordPosition);
            isRecordValid = length > 0;
            if (!isRecordValid)
            {
                return length;
            }
            if (!RecordType.isBatch(RecordLayout.type(reader.buffer(), reader.offset())))
            {
                message.wrap(reader.buffer(), reader.offset(), recordPosition).next();
                return 0 == distance ? length : LogReader.DAMAGED;
            }
            batch.putBytes(0, reader.buffer(), reader.offset(), length);
            message.wrap(batch, 0, recordPosition);
            batchPosition = recordPosition;
        }

        return message.seek(position) ? message.length() : LogReader.DAMAGED;
    }

    /** The cursor at what was read last, until the log reader is used again. It may lack the body. */
    public MessageCursor message()
    {
        return message;
    }

    /** Copy the body of what was read last; false as of {@link LogReader#copy}. */
    public boolean copyBody(final MutableDirectBuffer target, final int targetOffset)
    {
        final RecordView view = message.view();
        final int length = view.bodyLength();
        if (0 == message.distance())
        {
            return reader.copy(message.position() + view.bodyOffset() - view.offset(), length, target, targetOffset);
        }
        target.putBytes(targetOffset, view.buffer(), view.bodyOffset(), length);

        return true;
    }

    /** Whether the last record was valid, even if it lacks the message. */
    public boolean isRecordValid()
    {
        return isRecordValid;
    }

    /** Verify the next message against the log, which may have been damaged since. */
    public void forget()
    {
        batchPosition = NOTHING_KEPT;
    }

    /** {@link #forget()}, and {@link LogReader#release()}. */
    public void release()
    {
        forget();
        reader.release();
    }
}
