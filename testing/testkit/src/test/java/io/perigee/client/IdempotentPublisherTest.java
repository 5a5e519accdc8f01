package io.perigee.client;

import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.SendAckDecoder;
import io.perigee.protocol.SendAckEncoder;
import io.perigee.protocol.SendBatchDecoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.SendHeadDecoder;
import io.perigee.protocol.ShortSendDecoder;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class IdempotentPublisherTest extends ClientFixture
{
    private static final String TEXT = "0123456789_".repeat(1_000);

    private final List<String> acks = new ArrayList<>();
    private final UnsafeBuffer body = bytes(TEXT);
    private final Publisher publisher = client().addIdempotentPublisher("orders", "", 1).ackHandler(
        (sequence, count, status, queueId, queueOffset, position, length) ->
            acks.add(sequence + "x" + count + " " + ErrorCode.of(status) + " " + queueId + "@" + queueOffset));

    IdempotentPublisherTest()
    {
        publisher.awaitConnected(TIMEOUT);
    }

    @Test
    void shouldRepeatUnansweredSendsInOrder()
    {
        final long answered = publisher.offer(body, 0, 3);
        passMs(10);
        final long small = publisher.offer(body, 0, 5);
        final long large = publisher.offer(body, 0, TEXT.length());
        publisher.poll();
        final MessageBatch messages = new MessageBatch(1000);
        messages.add(new OutgoingMessage().body(body, 0, 7));
        messages.add(new OutgoingMessage().body(body, 0, 8));
        final long batch = publisher.offerBatch(2, messages);
        final MessageClaim claim = new MessageClaim();
        final long claimed = publisher.tryClaim(6, claim);
        claim.buffer().putBytes(claim.offset(), body, 0, 6);
        claim.commit();
        assertEquals(List.of(0L, 1L, 2L, 3L, 5L), producerSequences());

        loseConnection();
        assertEquals(4, publisher.inFlight());
        publisher.awaitConnected(TIMEOUT);
        assertTrue(publisher.awaitAnswers(TIMEOUT));

        assertEquals(List.of(0L, 1L, 2L, 3L, 5L, ~1L, ~2L, ~3L, ~5L), producerSequences());
        assertEquals(Stream.of(3, 5, TEXT.length(), 7, 8, 6).map((length) -> TEXT.substring(0, length)).toList(),
            broker.stored("orders").stream().map((message) -> body(message.record())).toList());
        assertEquals(List.of(answered + "x1 OK 1@0", small + "x1 OK 1@1", large + "x1 OK 1@2", batch + "x1 OK 2@0",
            claimed + "x1 OK 1@3"), acks);
        assertTrue(publisher.offer(body, 0, 3) > claimed);
        assertEquals(6L, producerSequences().get(9));
    }

    @Test
    void shouldHaveTheWindowOfOtherPublishers()
    {
        assertEquals(16_384, publisher.maxInFlight());
    }

    @Test
    void shouldFollowTheGrantOfEachAnswer()
    {
        edit(SendAckEncoder.TEMPLATE_ID, 1, (frame) -> new SendAckEncoder().wrap(frame, 0).maxIdempotentInFlight(0));
        for (final int window : new int[]{1024, 16_384})
        {
            publisher.offer(body, 0, 5);
            assertTrue(publisher.awaitAnswers(TIMEOUT));
            assertEquals(window, publisher.maxInFlight());
        }
    }

    @Test
    void shouldSplitRunsOfRepeatedSends()
    {
        broker.isSilent = true;
        final long first = publisher.offer(body, 0, 5);
        passMs(500, publisher::poll);
        final long second = publisher.offer(body, 0, 5);
        assertTrue(second > first + 1, "a keep-alive lies between them");
        expectRunOfTwo();
        reconnect();

        assertEquals(List.of(first + "x1 OK 1@0", second + "x1 OK 1@1"), acks);
    }

    @Test
    void shouldReportUnknownOutcomeIfBrokerHasAnotherLog()
    {
        final long sequence = publisher.offer(body, 0, 5);
        broker.restartFrom(new SimulatedStorageIo());
        reconnect();

        assertEquals(List.of(sequence + "x1 OUTCOME_UNKNOWN -1@-1"), acks);
        assertEquals(List.of(0L), producerSequences());
        assertTrue(publisher.offer(body, 0, 5) > sequence);
    }

    @Test
    void shouldNotRepeatWhatWasGivenUp()
    {
        final long first = publisher.offer(body, 0, 5);
        final long second = publisher.offer(body, 0, 6);
        final long third = publisher.offer(body, 0, 7);
        publisher.giveUp(first);
        loseConnection();
        assertEquals(List.of(first + "x1 OUTCOME_UNKNOWN -1@-1"), acks);
        publisher.giveUp(second);
        publisher.awaitConnected(TIMEOUT);
        passMs(20, publisher::poll);

        assertEquals(List.of(first + "x1 OUTCOME_UNKNOWN -1@-1", second + "x1 OUTCOME_UNKNOWN -1@-1",
            third + "x1 OK 1@0"), acks);
        assertEquals(List.of(0L, 1L, 2L, ~2L), producerSequences());
    }

    @Test
    void shouldMatchAnswerWithSendsBesideOneThatWasGivenUp()
    {
        final long first = publisher.offer(body, 0, 5);
        final long second = publisher.offer(body, 0, 6);
        final long third = publisher.offer(body, 0, 7);
        publisher.giveUp(second);
        expectRunOfTwo();
        reconnect();

        assertEquals(List.of(first + "x1 OK 1@0", third + "x1 OK 1@1"), acks.subList(1, acks.size()));
    }

    @Test
    void shouldRepeatWhatBrokerCouldNotDecide()
    {
        edit(SendAckEncoder.TEMPLATE_ID, 2, (frame) ->
            new SendAckEncoder().wrap(frame, 0).resultsCount(1).next().status(ErrorCode.OUTCOME_UNKNOWN.status()));
        final long sequence = publisher.offer(body, 0, 5);
        passMs(10, publisher::poll);
        assertEquals(List.of(), acks);
        reconnect();

        assertEquals(List.of(0L, ~0L), producerSequences());
        assertEquals(List.of(sequence + "x1 OUTCOME_UNKNOWN -1@-1"), acks);
    }

    @Test
    void shouldReportUnknownOutcomesWhenClosed()
    {
        final long sequence = publisher.offer(body, 0, 5);
        loseConnection();
        publisher.closeNow();

        assertEquals(List.of(sequence + "x1 OUTCOME_UNKNOWN -1@-1"), acks);
        assertEquals(0, publisher.inFlight());
    }

    private void loseConnection()
    {
        cutAll();
        publisher.poll();
    }

    private void reconnect()
    {
        loseConnection();
        broker.isSilent = false;
        publisher.awaitConnected(TIMEOUT);
        passMs(20, publisher::poll);
    }

    private void expectRunOfTwo()
    {
        edit(SendAckDecoder.TEMPLATE_ID, 1, (frame) -> assertEquals(2, new SendAckDecoder()
            .wrap(frame, 0, SendAckDecoder.BLOCK_LENGTH, SendAckDecoder.SCHEMA_VERSION).results().next().runLength()));
    }

    private List<Long> producerSequences()
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder();
        final List<Long> sequences = new ArrayList<>();
        sent(SendDecoder.TEMPLATE_ID, ShortSendDecoder.TEMPLATE_ID, SendBatchDecoder.TEMPLATE_ID)
            .forEach((frame) -> sequences.add(switch (header.wrap(frame, 0).templateId())
            {
                case ShortSendDecoder.TEMPLATE_ID -> sequences.get(sequences.size() - 1) + 1;
                case SendDecoder.TEMPLATE_ID ->
                    sequenceOf(new SendDecoder().wrapAndApplyHeader(frame, 0, header).head());
                default -> sequenceOf(new SendBatchDecoder().wrapAndApplyHeader(frame, 0, header).head());
            }));
        return sequences;
    }

    /** The complement stands for a repeat. */
    private static long sequenceOf(final SendHeadDecoder head)
    {
        return 1 == head.isRepeated() ? ~head.producerSequence() : head.producerSequence();
    }
}
