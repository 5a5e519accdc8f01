package io.perigee.broker.transaction;

import io.perigee.broker.append.RecordFields;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.TransactionOutcome;

/** Names the fields of the records of transactions; the package's description has their table. */
final class TransactionRecords
{
    private TransactionRecords()
    {
    }

    static void half(final RecordFields fields, final long id)
    {
        fields.type = RecordType.HALF;
        fields.queueOffset = id;
    }

    /** @param outcome with which the copy of a half message ends its transaction; NONE for a move. */
    static RecordFields copy(final RecordFields fields, final long id, final TransactionOutcome outcome)
    {
        fields.producerId = TransactionTable.PRODUCER_ID;
        fields.producerSequence = id;
        fields.producerEpoch = outcome.ordinal();
        return fields;
    }

    /** Whether a record ends a transaction, with or without its message. */
    static boolean isEnd(final RecordView record)
    {
        return RecordType.TRANSACTION_END == record.type() ||
            RecordType.MESSAGE == record.type() && TransactionTable.PRODUCER_ID == record.producerId();
    }

    /** Of a half message or an end. */
    static long id(final RecordView record)
    {
        return RecordType.MESSAGE == record.type() ? record.producerSequence() : record.queueOffset();
    }

    static TransactionOutcome outcome(final RecordView end)
    {
        return TransactionOutcome.of(RecordType.MESSAGE == end.type() ? end.producerEpoch() : end.userFlag());
    }
}
