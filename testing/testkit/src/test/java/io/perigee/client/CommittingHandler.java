package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

/** Commits each transaction, and expects that no half message fails. */
public class CommittingHandler implements TransactionHandler
{
    @Override
    public TransactionDecision onPrepared(final long sequence, final long transactionId)
    {
        return TransactionDecision.COMMIT;
    }

    @Override
    public void onFailure(final long sequence, final ErrorCode status)
    {
        throw new AssertionError(status);
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        return TransactionDecision.COMMIT;
    }
}
