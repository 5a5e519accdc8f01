package io.perigee.broker.transaction;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.session.Rights;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.TransactionReadDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Reads a part of the record of a half message. A move changes only the header, which lies in the first part. */
final class TransactionReadRequest extends TransactionRequest
{
    TransactionReadRequest(final TransactionCoordinator transactions)
    {
        super(TransactionReadDecoder.TEMPLATE_ID, transactions);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final TransactionReadDecoder frame = new TransactionReadDecoder().wrapAndApplyHeader(buffer, offset, header);
        id = frame.transactionId();
        partOffset = frame.partOffset();

        return RequestKind.TRANSACTION_CHECK;
    }

    /** Besides its producers, a reader of the topic who may see the group may read the message. */
    @Override
    public boolean isAllowed(final Rights rights)
    {
        return super.isAllowed(rights) || rights.mayReadAll(topicName()) && rights.maySeeGroup(groupName());
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final Transaction open = transactions.table.get(id);
        if (null == open || open.isEnding())
        {
            return finishEnded(open);
        }
        if (partOffset < 0 || partOffset >= open.lengthBytes)
        {
            return finish(ErrorCode.REQUEST_INVALID);
        }

        part = new byte[Math.min(HalfSend.PART_LENGTH, open.lengthBytes - partOffset)];
        final long result = transactions.records.read(open, partOffset, new UnsafeBuffer(part));

        return 0 == result || finishAppend(open, result);
    }
}
