package io.perigee.broker.transaction;

import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.topic.TopicTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.access.Right;
import org.agrona.DirectBuffer;

/** Opens a transaction for each half message that the sequencer appends. */
final class HalfMessages implements SendKind
{
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private final RecordWriter writer;
    private final TransactionTable table;
    private final TopicTable topics;
    private final CheckSchedule schedule;
    private final long logId;
    private final int maxOpen;
    /** Of the message that was admitted last. */
    private HalfProperties properties;
    private long id;

    HalfMessages(
        final RecordWriter writer,
        final TransactionTable table,
        final TopicTable topics,
        final CheckSchedule schedule,
        final long logId,
        final int maxOpen)
    {
        this.writer = writer;
        this.table = table;
        this.topics = topics;
        this.schedule = schedule;
        this.logId = logId;
        this.maxOpen = maxOpen;
    }

    @Override
    public ErrorCode admit(final BrokerEvent send, final DirectBuffer buffer, final int offset)
    {
        properties = HalfProperties.read(buffer, offset + send.keysLength, send.propertiesLength);
        if (null == properties || 0 == send.producerId)
        {
            return ErrorCode.TRANSACTION_INVALID;
        }
        if (null != send.session.user && !send.session.user.rights().allows(Right.GROUPS, properties.group()))
        {
            send.session.onRefusal("send", topics.nameOf(send.topicId), properties.group(), ErrorCode.ACCESS_DENIED);
            return ErrorCode.ACCESS_DENIED;
        }

        // A group takes no more places and bytes than it leaves free, so that it cannot stop the others.
        if (table.ofGroup(properties.group()).size() >= maxOpen - table.count() ||
            !writer.waiting().hasRoom(null, table.lengthBytes(properties.group())) ||
            !writer.tableSpace().hasRoom(RowCost.TRANSACTION, 1))
        {
            return ErrorCode.TOO_MANY_TRANSACTIONS;
        }

        // After a cut or a restore a position is used again, and an end that comes late must not meet its new message.
        long hash = mix(mix(logId + writer.term()) + writer.appendPosition());
        while (0 == (hash & HalfSend.MAX_ID) || null != table.get(hash & HalfSend.MAX_ID))
        {
            hash = mix(hash + 1);
        }
        id = hash & HalfSend.MAX_ID;

        return ErrorCode.OK;
    }

    @Override
    public void header(final BrokerEvent send, final RecordFields fields)
    {
        TransactionRecords.half(fields, id);
    }

    @Override
    public boolean isAppliedAtCommit()
    {
        return false;
    }

    @Override
    public void onAppended(final BrokerEvent send)
    {
        if (null == topics.byId(send.topicId))
        {
            // It was deleted while a large message was copied.
            return;
        }
        final Transaction open = new Transaction(id, properties.group(), send.topicId,
            send.queueId, writer.storeTimestampMs(), properties.immunitySeconds());
        open.userId = null == send.session.user ? 0 : send.session.user.id();
        table.add(open, send.position, send.recordLength);
        schedule.start(open, open.startMs, schedule.nowMs());
    }

    /** A permutation of the numbers that spreads close ones. */
    private static long mix(final long value)
    {
        final long product = (value ^ value >>> Integer.SIZE) * GOLDEN_RATIO;

        return (product ^ product >>> Integer.SIZE) * GOLDEN_RATIO;
    }
}
