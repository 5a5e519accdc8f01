package io.perigee.broker.transaction;

import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.TransactionInfoEncoder;
import io.perigee.protocol.TransactionQueryDecoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.ArrayList;
import java.util.List;

/** Lists open transactions, or takes the checks that are due for a producer group: as many as fit a frame. */
final class TransactionQueryRequest extends Request
{
    /** Transactions that one request looks at. */
    private static final int MAX_EXAMINED = 1024;
    private static final int ROW_LENGTH = TransactionInfoEncoder.RowsEncoder.sbeBlockLength() + 2 * Short.BYTES;

    private final TransactionCoordinator transactions;
    private final List<Row> rows = new ArrayList<>();
    private int room = Clients.MAX_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        TransactionInfoEncoder.BLOCK_LENGTH - TransactionInfoEncoder.RowsEncoder.HEADER_SIZE;
    private String group;
    private long fromPosition;
    private int maxChecks;
    private long nextPosition = -1;

    // What may change is copied, because the ack stage reads it.
    private record Row(Transaction open, String topic, long ageMs, int checkCount, int lengthBytes)
    {
    }

    TransactionQueryRequest(final TransactionCoordinator transactions)
    {
        super(TransactionQueryDecoder.TEMPLATE_ID);
        this.transactions = transactions;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final TransactionQueryDecoder frame = new TransactionQueryDecoder().wrapAndApplyHeader(buffer, offset, header);
        fromPosition = frame.fromPosition();
        maxChecks = frame.maxChecks();
        group = frame.groupName();

        return maxChecks > 0 ? RequestKind.TRANSACTION_CHECK : RequestKind.TRANSACTION_LIST;
    }

    @Override
    public String topicName()
    {
        return null;
    }

    @Override
    public String groupName()
    {
        return group.isEmpty() ? null : group;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (maxChecks > 0)
        {
            takeChecks();
        }
        else
        {
            list();
        }

        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final TransactionInfoEncoder reply = new TransactionInfoEncoder().wrapAndApplyHeader(buffer, 0, header)
            .nextPosition(nextPosition).status(status);
        final TransactionInfoEncoder.RowsEncoder encoder = reply.rowsCount(rows.size());
        rows.forEach((row) -> encoder.next().transactionId(row.open.id).ageMs(row.ageMs).queueId(row.open.queueId)
            .checkCount(row.checkCount).recordLengthBytes(row.lengthBytes).topicName(row.topic)
            .groupName(row.open.group));

        return reply.encodedLength();
    }

    private void takeChecks()
    {
        final long nowMs = transactions.schedule.nowMs();
        final CheckSchedule schedule = transactions.schedule;

        Transaction due;
        while (rows.size() < maxChecks && null != (due = schedule.due(group, session.id, nowMs, this::mayEnd)) &&
            add(due, due.checkCount + 1))
        {
            schedule.onCheck(due, session.id, nowMs);
            // The producer reads the message next.
            transactions.records.prefetch(due);
            // With an immunity time of 0 the half message may not be committed yet.
            endPosition = Math.max(endPosition, due.position + due.lengthBytes);
        }
    }

    /** Checks that the producer may not answer are left to the others. */
    private boolean mayEnd(final Transaction open)
    {
        return null == session.user ||
            session.user.rights().mayWrite(open.topicId, transactions.topics.nameOf(open.topicId));
    }

    private void list()
    {
        int examined = 0;
        for (final Transaction open : transactions.table.from(fromPosition))
        {
            final boolean isWanted = !open.isEnding() && (group.isEmpty() || group.equals(open.group)) &&
                (null == session.user || kind.right().isGiven(
                session.user.rights(), transactions.topics.nameOf(open.topicId), open.group));
            if (++examined > MAX_EXAMINED || isWanted && !add(open, open.checkCount))
            {
                nextPosition = open.position;
                return;
            }
        }
    }

    /** Returns false if the frame has no room. Names are ASCII. */
    private boolean add(final Transaction open, final int checkCount)
    {
        final String topic = transactions.topics.byId(open.topicId).name();
        final long ageMs = open.ageMs(transactions.schedule.nowMs());
        room -= ROW_LENGTH + topic.length() + open.group.length();

        return room >= 0 && rows.add(new Row(open, topic, ageMs, checkCount, open.lengthBytes));
    }
}
