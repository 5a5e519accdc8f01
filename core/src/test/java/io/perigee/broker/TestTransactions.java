package io.perigee.broker;

import io.perigee.journal.record.PropertiesCodec;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.SendHalfEncoder;
import io.perigee.protocol.TransactionEndEncoder;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.TransactionOutcome;
import io.perigee.protocol.TransactionQueryEncoder;
import io.perigee.protocol.TransactionReadEncoder;
import io.perigee.protocol.TransactionReplyDecoder;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** A producer of transactions for queue 0 of the first topic. Each request has a session of its own. */
final class TestTransactions
{
    private final BrokerFixture fixture;
    private final String group;
    long producerId;
    long producerSequence;
    /** Of the last half message. */
    long id;
    long position;
    /** Of the last transaction that was listed. */
    long ageMs;

    TestTransactions(final BrokerFixture fixture, final String group)
    {
        this.fixture = fixture;
        this.group = group;
        producerId = group.hashCode() + 1;
    }

    long open(final String body)
    {
        assertEquals(ErrorCode.OK, prepare(body, null));
        return id;
    }

    /**
     * @param immunity null for none.
     */
    ErrorCode prepare(final String body, final String immunity)
    {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[2048]);
        int properties = PropertiesCodec.append(payload, 0, 0, HalfSend.GROUP, group);
        if (null != immunity)
        {
            properties = PropertiesCodec.append(payload, 0, properties, HalfSend.IMMUNITY, immunity);
        }
        final int length = properties + payload.putStringWithoutLengthAscii(properties, body);
        final TestClient client = connect();
        final SendHalfEncoder half = new SendHalfEncoder().wrapAndApplyHeader(client.buffer, 0, client.header)
            .sessionId(client.sessionId).sequence(client.nextSequence).putPayload(payload, 0, length);
        half.head().bornTimestampUs(fixture.epochMs() * 1000).producerId(producerId).producerEpoch(0)
            .producerSequence(Math.max(producerSequence, ~producerSequence)).isRepeated(producerSequence < 0 ? 1 : 0)
            .payloadLengthBytes(length);
        producerSequence++;
        half.message().topicId(1).queueId(0).tagHash(0).userFlag(7).keysLengthBytes(0)
            .propertiesLengthBytes(properties);
        final SendAckDecoder.ResultsDecoder ack = new SendAckDecoder()
            .wrapAndApplyHeader(ask(client, half.encodedLength()), 0, client.replyHeader()).results().next();
        id = ack.queueOffset();
        position = ack.position();

        return ErrorCode.of(ack.status());
    }

    /** Repeats the request once if the broker has to load the message. */
    ErrorCode commit(final long transactionId)
    {
        final ErrorCode status = end(transactionId, TransactionOutcome.COMMITTED);
        return ErrorCode.TRANSACTION_LOADING == status ? end(transactionId, TransactionOutcome.COMMITTED) : status;
    }

    ErrorCode rollBack(final long transactionId)
    {
        return end(transactionId, TransactionOutcome.ROLLED_BACK);
    }

    ErrorCode end(final long transactionId, final TransactionOutcome wanted)
    {
        final TestClient client = connect();
        return status(client, new TransactionEndEncoder().wrapAndApplyHeader(client.buffer, 0, client.header)
            .sessionId(client.sessionId).sequence(client.nextSequence).transactionId(transactionId)
            .wanted(wanted.ordinal()).groupName(group).encodedLength());
    }

    ErrorCode read(final long transactionId, final int offset)
    {
        final TestClient client = connect();
        return status(client, new TransactionReadEncoder().wrapAndApplyHeader(client.buffer, 0, client.header)
            .sessionId(client.sessionId).sequence(client.nextSequence).transactionId(transactionId)
            .partOffset(offset).encodedLength());
    }

    /** Answers each without an outcome. */
    List<Long> takeChecks()
    {
        final List<Long> ids = query(Integer.MAX_VALUE);
        ids.forEach((checked) -> assertEquals(ErrorCode.OK, end(checked, TransactionOutcome.NONE)));

        return ids;
    }

    List<Long> list()
    {
        return query(0);
    }

    List<Long> query(final int maxChecks)
    {
        final TestClient client = connect();
        final List<Long> ids = query(client, maxChecks);
        client.link().close();

        return ids;
    }

    List<Long> query(final TestClient client, final int maxChecks)
    {
        final int length = new TransactionQueryEncoder().wrapAndApplyHeader(client.buffer, 0, client.header)
            .sessionId(client.sessionId).sequence(client.nextSequence++).fromPosition(0).maxChecks(maxChecks)
            .groupName(group).encodedLength();
        client.deliver(length);

        final List<Long> ids = new ArrayList<>();
        new TransactionInfoDecoder().wrapAndApplyHeader(client.reply(), 0, client.replyHeader()).rows().forEach(
            (row) ->
            {
                ids.add(row.transactionId());
                ageMs = row.ageMs();
                row.skipTopicName();
                row.skipGroupName();
            });

        return ids;
    }

    private TestClient connect()
    {
        return TestClient.connected(fixture, Lane.REQUEST);
    }

    private static ErrorCode status(final TestClient client, final int length)
    {
        return ErrorCode.of(
            new TransactionReplyDecoder().wrapAndApplyHeader(ask(client, length), 0, client.replyHeader()).status());
    }

    private static UnsafeBuffer ask(final TestClient client, final int length)
    {
        client.deliver(length);
        final UnsafeBuffer reply = new UnsafeBuffer(client.awaitReply());
        client.link().close();

        return reply;
    }
}
