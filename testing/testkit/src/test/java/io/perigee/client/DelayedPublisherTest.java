package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.SendDelayedDecoder;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DelayedPublisherTest extends ClientFixture implements AckHandler
{
    private record Answer(ErrorCode code, long dueTime, long position)
    {
    }

    private final List<Answer> answers = new ArrayList<>();
    private final OutgoingMessage message = new OutgoingMessage();
    private Publisher publisher;

    @Override
    public void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        answers.add(new Answer(ErrorCode.of(status), queueOffset, position));
    }

    @Test
    void shouldStoreRepeatedSendsOnceAlsoIfTheyHaveParts()
    {
        connect();
        answer(publisher.offer(with("first").delayMs(0)));
        final String large = "x".repeat(20_000);
        assertTrue(publisher.offer(with(large).delayMs(500)) > 0);
        assertTrue(publisher.offer(with("short").delayMs(400)) > 0);
        passMs(10);
        cutAll();

        assertTrue(publisher.awaitAnswers(TIMEOUT));
        assertEquals(5, sent(SendDelayedDecoder.TEMPLATE_ID).count());
        passMs(1_000);
        assertEquals(List.of("first", "short", large), stored());
    }

    @Test
    void shouldRecallByTheAnswerOfTheSend()
    {
        connect();
        final Answer recalled = answer(publisher.offer(with("recalled").delayLevel(1)));
        final Answer kept = answer(publisher.offer(with("kept").delayLevel(1)));
        final Answer plain = answer(publisher.offer(with("plain")));

        assertEquals(ErrorCode.OK, answer(publisher.recall(recalled.dueTime, recalled.position)).code);
        assertEquals(ErrorCode.RECALL_INVALID, answer(publisher.recall(-1, -1)).code);
        assertEquals(ErrorCode.RECALL_INVALID, answer(publisher.recall(kept.position, kept.dueTime)).code);
        assertEquals(ErrorCode.RECALL_INVALID, answer(publisher.recall(Long.MAX_VALUE, kept.position)).code);
        assertEquals(ErrorCode.RECALL_INVALID, answer(publisher.recall(kept.dueTime, kept.position - 8)).code);
        assertEquals(ErrorCode.RECALL_INVALID, answer(publisher.recall(kept.dueTime + 1, kept.position)).code);
        assertEquals(ErrorCode.RECALL_INVALID, answer(publisher.recall(kept.dueTime, plain.position)).code);
        passMs(1_100, publisher::poll);

        assertEquals(List.of("plain", "kept"), stored());
        assertEquals(ErrorCode.RECALL_TOO_LATE, answer(publisher.recall(kept.dueTime, kept.position)).code);
    }

    @Test
    void shouldDeliverToARemainingQueueOfADrainedBrokerAndDropWithTheTopic()
    {
        connect();
        final Admin admin = broker.admin();
        admin.createTopic("deleted", 1);
        final PublishedTopic deleted = publisher.addTopic("deleted");
        passMs(100, publisher::poll);
        answer(publisher.offer(with("dropped").topic(deleted).delayMs(900)));
        answer(publisher.offer(with("moved").queueId(2).delayMs(1_000)));
        final Answer recalled = answer(publisher.offer(with("recalled").delayMs(1_000)));

        admin.deleteTopic("deleted");
        admin.createTopic("deleted", 1);
        admin.alterTopic("orders", 0, 2, Admin.UNCHANGED);
        admin.drainBroker();
        passMs(100, publisher::poll);
        assertEquals(ErrorCode.OK, answer(publisher.recall(recalled.dueTime, recalled.position)).code);
        assertEquals(1, admin.describeReplica().storage().delayedMessages());
        passMs(1_000);

        assertEquals(List.of("moved"), stored());
        assertEquals(0, admin.queueOffsets("deleted", 0).maxOffset());
        assertEquals(0, admin.describeReplica().storage().delayedMessages());
    }

    @Test
    void shouldRejectMisuse()
    {
        assertThrows(IllegalArgumentException.class, () -> message.delayMs(-1));
        assertThrows(IllegalArgumentException.class, () -> new MessageBatch(100).add(with("a").delayMs(1)));
    }

    private void connect()
    {
        publisher = client().addIdempotentPublisher("orders", "", 0).ackHandler(this);
        publisher.awaitConnected(TIMEOUT);
    }

    private OutgoingMessage with(final String text)
    {
        return message.clear().body(bytes(text), 0, text.length());
    }

    private Answer answer(final long sequence)
    {
        assertTrue(sequence > 0);
        publisher.awaitAnswers(TIMEOUT);
        assertEquals(0, publisher.inFlight());
        return answers.get(answers.size() - 1);
    }

    private List<String> stored()
    {
        final List<String> bodies = new ArrayList<>();
        try (Subscriber subscriber = other.addSubscriber(new Subscription().topic("orders").queue(0).fromOffset(0)))
        {
            passMs(200, () -> subscriber.poll((record) -> bodies.add(body(record)), 100));
        }
        return bodies;
    }
}
