package io.perigee.client.internal.lowlatency.transaction;

import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.TransactionEndEncoder;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.protocol.TransactionQueryEncoder;
import io.perigee.protocol.TransactionReadEncoder;
import io.perigee.transport.session.BrokerSession;

import java.nio.charset.StandardCharsets;

/** Writes the requests about the transactions of one producer group, or of an operator. */
public final class TransactionProxy extends RequestProxy
{
    private final TransactionEndEncoder endEncoder = new TransactionEndEncoder();
    private final TransactionReadEncoder readEncoder = new TransactionReadEncoder();
    private final TransactionQueryEncoder queryEncoder = new TransactionQueryEncoder();
    private final byte[] group;

    /**
     * @param group empty for all.
     */
    public TransactionProxy(final BrokerSession session, final Namespace namespace, final String group)
    {
        super(session, namespace);
        this.group = namespace.qualify(group).getBytes(StandardCharsets.UTF_8);
    }

    public long end(final long id, final boolean isCommit)
    {
        return endAfter(0, id, isCommit);
    }

    /**
     * @param previousId of a transaction that must end first; 0 for none.
     */
    public long endAfter(final long previousId, final long id, final boolean isCommit)
    {
        return end(previousId, id, isCommit ? TransactionOutcome.COMMITTED : TransactionOutcome.ROLLED_BACK);
    }

    /**
     * @param wanted NONE to answer a check without an outcome.
     */
    long end(final long id, final TransactionOutcome wanted)
    {
        return end(0, id, wanted);
    }

    private long end(final long previousId, final long id, final TransactionOutcome wanted)
    {
        return write(endEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).transactionId(id).previousId(previousId)
            .wanted(wanted.ordinal()).putGroupName(group, 0, group.length).encodedLength());
    }

    public long read(final long id, final int offset)
    {
        return write(readEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .transactionId(id).partOffset(offset).encodedLength());
    }

    /**
     * @param maxChecks 0 for a list.
     */
    public long query(final long fromPosition, final int maxChecks)
    {
        return write(queryEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .fromPosition(fromPosition).maxChecks(maxChecks).putGroupName(group, 0, group.length).encodedLength());
    }

    /** Decode a row of the answer to a query. */
    public static TransactionInfo decode(final TransactionInfoDecoder.RowsDecoder row, final Namespace namespace)
    {
        final String topic = namespace.strip(row.topicName());

        return new TransactionInfo(
            row.transactionId(), namespace.strip(row.groupName()), topic, row.queueId(), row.ageMs(), row.checkCount());
    }
}
