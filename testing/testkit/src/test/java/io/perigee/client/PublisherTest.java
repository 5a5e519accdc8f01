package io.perigee.client;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ConnectReplyEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.RunAckEncoder;
import io.perigee.protocol.SendAckEncoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.SendPartDecoder;
import io.perigee.protocol.ShortSendDecoder;
import io.perigee.sim.NetworkSettings;
import io.perigee.transport.Lane;
import io.perigee.transport.TransportResult;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PublisherTest extends ClientFixture
{
    private final List<String> acks = new ArrayList<>();
    private final UnsafeBuffer hello = bytes("hello");
    private final PerigeeClient client = client();
    private final Publisher publisher = client.addPublisher("orders", 1).ackHandler(
        (sequence, count, status, queueId, queueOffset, position, length) ->
            acks.add(sequence + "x" + count + " " + ErrorCode.of(status) + " " + queueId + "@" + queueOffset));

    PublisherTest()
    {
        publisher.awaitConnected(TIMEOUT);
    }

    @Test
    void shouldAwaitAddedTopics()
    {
        broker.admin().createTopic("audit", 1);
        final PublishedTopic audit = publisher.addTopic("audit");
        final PublishedTopic missing = publisher.addTopic("missing");
        publisher.awaitConnected(TIMEOUT);

        assertTrue(audit.isResolved());
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, missing.fault());
    }

    @Test
    void shouldReportResults()
    {
        final long first = publisher.offer(hello, 0, 5);
        final long second = publisher.offer(3, hello, 1, 4);
        poll();

        assertTrue(first > 0 && second > first);
        assertEquals(List.of("1:hello", "3:ello"), bodies());
        assertEquals(List.of(first + "x1 OK 1@0", second + "x1 OK 3@0"), acks);
        assertEquals(0, publisher.inFlight());
    }

    @Test
    void shouldNotSendToAnotherBrokerAtTheAddressOfItsOwn()
    {
        edit(ConnectReplyEncoder.TEMPLATE_ID, ALWAYS,
            (frame) -> new ConnectReplyEncoder().wrap(frame, 0).brokerName("b1"));
        final Publisher named = client.addIdempotentPublisher("orders", "b0", 0);
        passMs(1000, named::poll);

        assertEquals(Publisher.NOT_CONNECTED, named.offer(hello, 0, 5));
        assertEquals(ErrorCode.BROKER_UNREACHABLE, named.fault());
    }

    @Test
    void shouldSendKeysPropertiesAndFlags()
    {
        final OutgoingMessage message = new OutgoingMessage()
            .queueId(2)
            .tagHash("tag".hashCode())
            .userFlag(17)
            .keys(bytes("_key_"), 1, 3)
            .properties(bytes("props"), 0, 5)
            .body(hello, 0, 5);

        assertTrue(publisher.offer(message) > 0);
        final RecordView sent = broker.stored("orders").get(0).record();
        assertEquals("key", sent.buffer().getStringWithoutLengthAscii(sent.keysOffset(), sent.keysLength()));
        assertEquals(
            "props", sent.buffer().getStringWithoutLengthAscii(sent.propertiesOffset(), sent.propertiesLength()));
        assertEquals("hello", body(sent));
        assertEquals("tag".hashCode(), sent.tagHash());
        assertEquals(17, sent.userFlag());
    }

    @Test
    void shouldAcceptRunsOfResults()
    {
        final long first = publisher.offer(hello, 0, 5);
        publisher.offer(hello, 0, 5);
        publisher.offer(hello, 0, 5);
        poll();

        assertEquals(List.of(first + "x3 OK 1@0"), acks);
    }

    @Test
    void shouldReportNeighboursOfRunTogether()
    {
        final long first = publisher.offer(1, hello, 0, 5);
        publisher.offer(1, hello, 0, 5);
        publisher.offer(2, hello, 0, 5);
        publisher.offer(2, hello, 0, 5);
        publisher.offer(3, hello, 0, 5);
        edit(RunAckEncoder.TEMPLATE_ID, 1, (frame) -> {});
        poll();

        assertEquals(List.of(first + "x2 OK 1@0", first + 2 + "x2 OK 2@0", first + 4 + "x1 OK 3@0"), acks);
        assertEquals(List.of(), edits);
    }

    @Test
    void shouldEndSessionOnRunAckOfUnknownSend()
    {
        final long first = publisher.offer(1, hello, 0, 5);
        publisher.offer(2, hello, 0, 5);
        edit(RunAckEncoder.TEMPLATE_ID, 1, (frame) -> new RunAckEncoder().wrap(frame, 0).requestSequence(99));
        poll();

        assertEquals(ErrorCode.FRAME_INVALID, publisher.fault());
        assertEquals(List.of(first + "x2 OUTCOME_UNKNOWN -1@-1"), acks);
    }

    @Test
    void shouldEndSessionOnAckOfUnknownSend()
    {
        final long sequence = publisher.offer(hello, 0, 5);
        edit(SendAckEncoder.TEMPLATE_ID, 1,
            (frame) -> new SendAckEncoder().wrap(frame, 0).resultsCount(1).next().requestSequence(99));
        poll();

        assertFalse(publisher.isConnected());
        assertEquals(ErrorCode.FRAME_INVALID, publisher.fault());
        assertEquals(List.of(sequence + "x1 OUTCOME_UNKNOWN -1@-1"), acks);
    }

    @Test
    void shouldPushBackWhenTheWindowIsFull()
    {
        restartBroker((ctx) -> ctx.set(BrokerContext.MAX_IN_FLIGHT, 8));
        for (int i = 0; i < 8; i++)
        {
            assertTrue(publisher.offer(hello, 0, 5) > 0);
            passMs(0 == i ? 10 : 0);
        }

        assertEquals(8, publisher.maxInFlight());
        assertEquals(Publisher.BACK_PRESSURED, publisher.offer(hello, 0, 5));
        publisher.poll();
        assertTrue(publisher.offer(hello, 0, 5) > 0);
        assertEquals(Publisher.BACK_PRESSURED, publisher.offer(hello, 0, 5));
    }

    @Test
    void shouldReturnBackPressureAndRetryAdminActions()
    {
        link(Lane.REQUEST).refuse(TransportResult.BACK_PRESSURED, 0, 1);
        assertEquals(Publisher.BACK_PRESSURED, publisher.offer(hello, 0, 5));
        link(Lane.REQUEST).refuse(TransportResult.ADMIN_ACTION, 0, 1);
        assertTrue(publisher.offer(hello, 0, 5) > 0);
        link(Lane.REQUEST).refuse(TransportResult.ADMIN_ACTION, 0, 3);
        assertEquals(Publisher.BACK_PRESSURED, publisher.offer(hello, 0, 5));
    }

    @Test
    void shouldRefuseInvalidMessages()
    {
        final UnsafeBuffer large = new UnsafeBuffer(new byte[MAX_MESSAGE_LENGTH + 1]);

        assertEquals(Publisher.MESSAGE_TOO_LARGE, publisher.offer(large, 0, large.capacity()));
        assertEquals(Publisher.MESSAGE_TOO_LARGE, publisher.offer(
            new OutgoingMessage().properties(large, 0, large.capacity()).body(hello, 0, 5)));
        assertEquals(Publisher.MESSAGE_TOO_LARGE,
            publisher.tryClaim(NetworkSettings.ETHERNET_FRAME_LENGTH, new MessageClaim()));
        assertEquals(Publisher.QUEUE_NOT_FOUND, publisher.offer(4, hello, 0, 5));
        assertEquals(Publisher.QUEUE_NOT_FOUND, publisher.offer(-1, hello, 0, 5));
        publisher.close();
        assertEquals(Publisher.CLOSED, publisher.offer(hello, 0, 5));
    }

    @Test
    void shouldHonourAttributeLimitOfBroker()
    {
        restartBroker((ctx) -> ctx.set(BrokerContext.MAX_ATTRIBUTES_LENGTH, 60_000));
        final UnsafeBuffer properties = new UnsafeBuffer(new byte[60_001]);
        assertEquals(60_000, publisher.maxAttributesLengthBytes());

        final OutgoingMessage message = new OutgoingMessage().body(hello, 0, 5);
        assertEquals(Publisher.MESSAGE_TOO_LARGE, publisher.offer(message.properties(properties, 0, 60_001)));
        assertTrue(publisher.offer(message.properties(properties, 0, 60_000)) > 0);
        assertEquals(60_000, broker.stored("orders").get(0).record().propertiesLength());
    }

    @Test
    void shouldWaitForATopicThatIsCreatedLater()
    {
        final Publisher early = client.addPublisher("later", 0);
        assertEquals(Publisher.NOT_CONNECTED, early.offer(hello, 0, 5));
        final PerigeeException ex = assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> early.awaitConnected(TIMEOUT));
        assertTrue(ex.getMessage().contains("later"), ex.getMessage());
        assertEquals(Publisher.TOPIC_NOT_FOUND, early.offer(hello, 0, 5));

        broker.admin().createTopic("later", 1);
        passMs(600, early::poll);
        assertTrue(early.isConnected());
        assertEquals(ErrorCode.OK, early.fault());
    }

    @Test
    void shouldLookTheTopicUpAgainWhenItsBrokerRefusesASend()
    {
        assertTrue(publisher.topic().isWritable());
        broker.admin().drainBroker();
        assertTrue(publisher.offer(hello, 0, 5) > 0);
        passMs(200, publisher::poll);

        assertFalse(publisher.topic().isWritable());
        assertTrue(publisher.isConnected());
        broker.admin().resumeBroker();
        broker.admin().alterTopic("orders", 6, 6, Admin.UNCHANGED);
        passMs(31_000, publisher::poll);
        assertTrue(publisher.topic().isWritable());
        assertEquals(6, publisher.topic().queueCount());
    }

    @Test
    void shouldAskAnyBrokerForNewTopic()
    {
        network.partition(broker.address(), nameServer.address(), TIMEOUT.toNanos());
        broker.admin().createTopic("fresh", 1);
        final Publisher early = client.addPublisher("fresh", 0);
        passMs(200, early::poll);

        assertTrue(early.isConnected());
        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> broker.admin().brokers("fresh"));
    }

    @Test
    void shouldSendToSeveralTopics()
    {
        broker.admin().createTopic("refunds", 2);
        final PublishedTopic refunds = publisher.addTopic("refunds");
        final OutgoingMessage message = new OutgoingMessage().topic(refunds).body(hello, 0, 5);

        assertSame(refunds, publisher.addTopic("refunds"));
        assertEquals(Publisher.NOT_CONNECTED, publisher.offer(message));
        poll();
        poll();
        assertTrue(publisher.offer(message) > 0);
        assertEquals(1, broker.stored("refunds").size());
        assertEquals(2, refunds.queueCount());
    }

    @Test
    void shouldReportUnknownOutcomesAndReconnect()
    {
        final long first = publisher.offer(hello, 0, 5);
        publisher.offer(hello, 0, 5);
        cutAll();
        poll();

        assertEquals(List.of(first + "x2 OUTCOME_UNKNOWN -1@-1"), acks);
        assertEquals(0, publisher.inFlight());
        assertEquals(Publisher.NOT_CONNECTED, publisher.offer(hello, 0, 5));
        publisher.awaitConnected(TIMEOUT);
        assertTrue(publisher.offer(hello, 0, 5) > first + 1);
    }

    @Test
    void shouldExplainSessionEnd()
    {
        assertEquals(ErrorCode.OK, publisher.lastSessionEnd());
        edit(ConnectReplyEncoder.TEMPLATE_ID, 1,
            (frame) -> new ConnectReplyEncoder().wrap(frame, 0).previousStatus(ErrorCode.SESSION_TOO_SLOW.status()));
        cutAll();
        poll();
        assertEquals(ErrorCode.BROKER_UNREACHABLE, publisher.lastSessionEnd());
        publisher.awaitConnected(TIMEOUT);

        assertEquals(ErrorCode.OK, publisher.fault());
        assertEquals(ErrorCode.SESSION_TOO_SLOW, publisher.lastSessionEnd());
    }

    @Test
    void shouldUseKnownRouteWithoutNameServers()
    {
        nameServer.kill();
        cutAll();
        poll();
        assertFalse(publisher.isConnected());
        publisher.awaitConnected(TIMEOUT);

        assertTrue(publisher.offer(hello, 0, 5) > 0);
    }

    @Test
    void shouldClaimAndCommit()
    {
        final MessageClaim claim = new MessageClaim();
        final long sequence = publisher.tryClaim(2, 5, claim);
        assertEquals(0, claim.offset() % 8);
        claim.tagHash(8).userFlag(9).buffer().putBytes(claim.offset(), hello, 0, 5);

        assertEquals(Publisher.BACK_PRESSURED, publisher.offer(hello, 0, 5));
        passMs(1000);
        assertEquals(0, publisher.poll());
        assertEquals(sequence, claim.commit());
        poll();
        final RecordView sent = broker.stored("orders").get(0).record();
        assertEquals("hello", body(sent));
        assertEquals(8, sent.tagHash());
        assertEquals(9, sent.userFlag());
        assertEquals(List.of(sequence + "x1 OK 2@0"), acks);
        assertThrows(IllegalStateException.class, claim::commit);
    }

    @Test
    void shouldAbortClaim()
    {
        final MessageClaim claim = new MessageClaim();
        publisher.tryClaim(5, claim);
        claim.abort();

        assertEquals(0, publisher.inFlight());
        assertTrue(publisher.offer(hello, 0, 5) > 0);
        assertEquals(List.of("1:hello"), bodies());
    }

    @Test
    void shouldAbortOpenClaimOnClose()
    {
        final MessageClaim claim = new MessageClaim();
        assertTrue(publisher.tryClaim(5, claim) > 0);
        publisher.close();
        publisher.close();

        assertTrue(link(Lane.REQUEST).isClosed());
        assertEquals(Publisher.CLOSED, claim.commit());
        assertThrows(IllegalStateException.class, claim::commit);
        assertEquals(0, sent(SendDecoder.TEMPLATE_ID).count());
    }

    @Test
    void shouldSendBatchAsOneSend()
    {
        final MessageBatch batch = new MessageBatch(128);
        assertTrue(batch.add(hello, 0, 5));
        assertTrue(batch.add(new OutgoingMessage().tagHash(4).keys(hello, 0, 2).body(hello, 0, 5)));
        assertFalse(batch.add(new UnsafeBuffer(new byte[64]), 0, 64));
        final long sequence = publisher.offerBatch(1, batch);
        poll();

        assertEquals(List.of("1:hello", "1:hello"), bodies());
        assertEquals("he", broker.stored("orders").get(1).keys());
        assertEquals(List.of(sequence + "x1 OK 1@0"), acks);
        assertEquals(0, batch.clear().messageCount());
    }

    @Test
    void shouldSendLargeMessageInParts()
    {
        final String body = IntStream.range(0, 3_000).mapToObj(Integer::toString).collect(Collectors.joining());
        final long sequence = publisher.offer(
            new OutgoingMessage().queueId(0).keys(hello, 0, 5).body(bytes(body), 0, body.length()));
        poll();

        assertEquals(List.of("0:" + body), bodies());
        assertEquals("hello", broker.stored("orders").get(0).keys());
        assertEquals(List.of(sequence + "x1 OK 0@0"), acks);
        assertTrue(publisher.offer(hello, 0, 5) > sequence + 5);
    }

    @Test
    void shouldSendPartsWithoutOtherFramesBetween()
    {
        assertTrue(offerWithRoomForOneFrame() > 0);
        assertEquals(Publisher.BACK_PRESSURED, publisher.offer(hello, 0, 5));
        link(Lane.REQUEST).refuse(TransportResult.BACK_PRESSURED, 0, 1);
        passMs(400);
        publisher.poll();
        assertEquals(0, sent(SendPartDecoder.TEMPLATE_ID, KeepAliveDecoder.TEMPLATE_ID).count());
        publisher.poll();
        assertEquals(1, bodies().size());
        assertTrue(publisher.offer(hello, 0, 5) > 0);
    }

    @Test
    void shouldDropUnsentPartsWithTheSession()
    {
        final long sequence = offerWithRoomForOneFrame();
        cutAll();
        poll();

        assertEquals(List.of(sequence + "x1 OUTCOME_UNKNOWN -1@-1"), acks);
    }

    @Test
    void shouldRethrowHandlerFailureAfterAllResults()
    {
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
        {
            acks.add(Long.toString(sequence));
            throw new IllegalStateException("handler");
        });
        publisher.offer(hello, 0, 5);
        publisher.offer(2, hello, 0, 5);
        passMs(10);

        assertThrows(IllegalStateException.class, publisher::poll);
        assertEquals(2, acks.size());
        assertEquals(0, publisher.inFlight());
        assertTrue(publisher.isConnected());
    }

    @Test
    void shouldOfferFromTheHandler()
    {
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
        {
            if (sent(SendDecoder.TEMPLATE_ID, ShortSendDecoder.TEMPLATE_ID).count() < 3)
            {
                assertTrue(publisher.offer(hello, 0, 5) > sequence);
            }
        });
        publisher.offer(hello, 0, 5);
        publisher.awaitAnswers(TIMEOUT);

        assertEquals(3, bodies().size());
    }

    @Test
    void shouldCloseFromTheHandler()
    {
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
        {
            acks.add(ErrorCode.of(status).name());
            publisher.close();
        });
        publisher.offer(hello, 0, 5);
        passMs(10);
        publisher.offer(hello, 0, 5);
        publisher.poll();

        assertEquals(List.of("OK", "OUTCOME_UNKNOWN"), acks);
        assertTrue(link(Lane.REQUEST).isClosed());
        assertEquals(Publisher.CLOSED, publisher.offer(hello, 0, 5));
        assertEquals(0, publisher.poll());
    }

    private long offerWithRoomForOneFrame()
    {
        link(Lane.REQUEST).refuse(TransportResult.BACK_PRESSURED, 1, 1);
        return publisher.offer(new UnsafeBuffer(new byte[5_000]), 0, 5_000);
    }

    private void restartBroker(final Consumer<BrokerContext> settings)
    {
        broker.restart(settings);
        publisher.poll();
        publisher.awaitConnected(TIMEOUT);
    }

    private void poll()
    {
        passMs(10, publisher::poll);
    }

    private List<String> bodies()
    {
        return broker.stored("orders").stream()
            .map((each) -> each.record().queueId() + ":" + body(each.record())).toList();
    }
}
