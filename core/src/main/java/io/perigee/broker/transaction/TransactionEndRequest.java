package io.perigee.broker.transaction;

import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.TransactionEndDecoder;
import io.perigee.protocol.TransactionOutcome;
import org.agrona.DirectBuffer;

/** Commits a transaction, or rolls it back. The first end decides; a later one gets that outcome. */
final class TransactionEndRequest extends TransactionRequest
{
    /** Empty for an operator. */
    private String group;
    /** Whether it answers a check without an outcome. */
    private boolean isUndecided;
    /** Of a transaction that must end first, so that requests in flight keep their order; 0 for none. */
    private long previousId;

    TransactionEndRequest(final TransactionCoordinator transactions)
    {
        super(TransactionEndDecoder.TEMPLATE_ID, transactions);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final TransactionEndDecoder frame = new TransactionEndDecoder().wrapAndApplyHeader(buffer, offset, header);
        id = frame.transactionId();
        previousId = frame.previousId();
        wanted = TransactionOutcome.of(frame.wanted());
        group = frame.groupName();
        isUndecided = 0 == frame.wanted() && !group.isEmpty();
        partOffset = isUndecided ? -1 : 0;

        return group.isEmpty() ? RequestKind.TRANSACTION_FORCE : RequestKind.TRANSACTION_END;
    }

    @Override
    public String groupName()
    {
        return group.isEmpty() ? super.groupName() : group;
    }

    @Override
    public String changeDetail()
    {
        return "transaction " + Long.toHexString(id) + " " + wanted;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final Transaction open = transactions.table.get(id);
        if (TransactionOutcome.COMMITTED != wanted && TransactionOutcome.ROLLED_BACK != wanted && !isUndecided)
        {
            return finish(ErrorCode.REQUEST_INVALID);
        }
        if (null != open && !group.isEmpty() && !group.equals(open.group))
        {
            return finish(ErrorCode.TRANSACTION_OF_OTHER_GROUP);
        }
        if (null == open || open.isEnding())
        {
            return finishEnded(open);
        }
        if (isUndecided)
        {
            transactions.schedule.onUndecided(id, transactions.schedule.nowMs());
            return finish(ErrorCode.OK);
        }

        if (isPreviousOpen())
        {
            transactions.records.prefetch(open);
            return finish(ErrorCode.TRANSACTION_LOADING);
        }

        final long nowMs = transactions.schedule.nowMs();
        final long result = TransactionOutcome.COMMITTED == wanted ?
            transactions.records.commit(open) : transactions.records.rollBack(open);
        if (RecordWriter.STORAGE_FULL == result || result < 0 && RecordLoader.mayReturn((int)result))
        {
            transactions.schedule.onRefusedEnd(open, nowMs);
        }

        return finishAppend(open, result);
    }

    @Override
    public boolean storesMessage()
    {
        return ErrorCode.OK.status() == status && !isUndecided;
    }

    private boolean isPreviousOpen()
    {
        final Transaction previous = transactions.table.get(previousId);
        return null != previous && !previous.isEnding();
    }
}
