package io.perigee.broker.delay;

import io.perigee.broker.append.RecordFields;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;

/** Names the fields of the records of type DELAYED, and of those that end them. */
public final class DelayedRecords
{
    private DelayedRecords()
    {
    }

    /** @param dueMs by the wall clock. */
    public static RecordFields delayed(final RecordFields fields, final long dueMs)
    {
        fields.type = RecordType.DELAYED;
        fields.queueOffset = dueMs;
        return fields;
    }

    /** Let the record take the place of the delayed message at a position. */
    static RecordFields replacing(final RecordFields fields, final long position)
    {
        fields.producerId = DelayedMessages.PRODUCER_ID;
        fields.producerSequence = position;
        return fields;
    }

    static long dueMs(final RecordView delayed)
    {
        return delayed.queueOffset();
    }
}
