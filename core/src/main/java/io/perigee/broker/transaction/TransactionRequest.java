package io.perigee.broker.transaction;

import io.perigee.broker.append.RecordLoader;
import io.perigee.broker.request.Request;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.protocol.TransactionReplyEncoder;
import org.agrona.MutableDirectBuffer;

/** A request about one transaction. */
abstract class TransactionRequest extends Request
{
    private static final byte[] NO_PART = {};

    final TransactionCoordinator transactions;
    long id;
    /** What an end asks for; NONE in a read. */
    TransactionOutcome wanted = TransactionOutcome.NONE;
    /** Of a read. */
    int partOffset;
    byte[] part = NO_PART;
    private TransactionOutcome outcome = TransactionOutcome.NONE;

    TransactionRequest(final int templateId, final TransactionCoordinator transactions)
    {
        super(templateId);
        this.transactions = transactions;
    }

    @Override
    public String topicName()
    {
        final Transaction open = transactions.table.get(id);
        return null == open ? null : transactions.topics.nameOf(open.topicId);
    }

    @Override
    public String groupName()
    {
        final Transaction open = transactions.table.get(id);
        return null == open ? null : open.group;
    }

    @Override
    public final int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return new TransactionReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .transactionId(id).status(status).wanted(wanted.ordinal()).outcome(outcome.ordinal()).partOffset(partOffset)
            .putPart(part, 0, ErrorCode.OK.status() == status ? part.length : 0).encodedLength();
    }

    /**
     * Answer with the outcome, once its record is committed.
     *
     * @param ending null if the transaction is not in the table.
     */
    final boolean finishEnded(final Transaction ending)
    {
        outcome = null == ending ? transactions.table.outcome(id) : ending.outcome;
        // Slaves may not have the record of an outcome that is remembered.
        endPosition = null == ending ? transactions.writer.appendPosition() : ending.endPosition;

        return finish(TransactionOutcome.NONE == outcome ? ErrorCode.TRANSACTION_NOT_FOUND :
            wanted == outcome ? ErrorCode.OK :
            TransactionOutcome.GIVEN_UP == outcome ? ErrorCode.TRANSACTION_GIVEN_UP :
            TransactionOutcome.LOST == outcome ? ErrorCode.CORRUPT : ErrorCode.TRANSACTION_ENDED);
    }

    /** Answer after a result of the {@link TransactionWriter}. The client waits for the disk, not the ring. */
    final boolean finishAppend(final Transaction open, final long result)
    {
        return result > 0 ? finishEnded(open) : RecordLoader.AWAITED == result ? finish(ErrorCode.RECORD_AWAITED) :
            RecordLoader.LOADING == result || RecordLoader.REPAIRING == result ?
            finish(ErrorCode.TRANSACTION_LOADING) : refuseAppend(result);
    }
}
