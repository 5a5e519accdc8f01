package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;

/** Notes the outcomes of requests and half messages, and leaves transactions open. */
final class RecordedOutcomes implements ReplyHandler, TransactionHandler
{
    final List<ErrorCode> codes = new ArrayList<>();

    @Override
    public void onReply(final long requestId, final RecordView reply)
    {
        codes.add(ErrorCode.OK);
    }

    @Override
    public void onFailure(final long id, final ErrorCode code)
    {
        codes.add(code);
    }

    @Override
    public TransactionDecision onPrepared(final long sequence, final long transactionId)
    {
        codes.add(ErrorCode.OK);
        return TransactionDecision.UNKNOWN;
    }

    @Override
    public TransactionDecision onCheck(final TransactionInfo transaction, final RecordView message)
    {
        return TransactionDecision.UNKNOWN;
    }
}
