package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.SendStepDecoder;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class StepPublisherTest extends ClientFixture
{
    private final List<String> acks = new ArrayList<>();
    private final Step step = new Step();
    private final PerigeeClient client = client();
    private Publisher publisher;
    private PublishedTopic orders;
    private PublishedTopic audit;

    StepPublisherTest()
    {
        broker.admin().createTopic("audit", 1);
        connect(client.addIdempotentPublisher("orders", "b0", 0));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 5_000, 40_000})
    void shouldStoreOrdinaryMessagesOnceAlthoughTheAnswerIsLost(final int length)
    {
        final String text = "x".repeat(length);
        final OutgoingMessage order = keyed("k1", text).tag("buy").userFlag(7).queueByKey();
        offer(step.expectEnd(audit, 0, 0).send(orders, order).send(audit, 0, bytes("note"), 0, 4));
        passMs(20);
        reconnect();

        assertAcks("OK " + KeyQueues.indexOf(order.keysBuffer(), 0, order.keysLength(), 4) + "@0");
        assertEquals(2, sent(SendStepDecoder.TEMPLATE_ID).count());
        assertEquals(List.of(text), bodies("orders"));
        assertEquals(List.of("note"), bodies("audit"));
        final StoredMessage found = broker.admin().queryMessage("orders", "k1", 9, 0, Long.MAX_VALUE).messages().get(0);
        assertEquals(7, found.record().userFlag());
        assertEquals("buy".hashCode(), found.record().tagHash());
    }

    @Test
    void shouldRefuseLaterStepsUntilTheRewind()
    {
        broker.store(1, "other");
        offer(note("a").expectEnd(orders, 1, 0));
        publisher.rewind();
        offer(note("b"));
        assertTrue(publisher.offer(bytes("plain"), 0, 5) > 0);
        assertAcks("CONDITION_FAILED 1@1", "STEP_AFTER_REFUSAL -1@-1", "OK 0@0");

        assertEquals(Publisher.REWIND_NEEDED, publisher.offer(note("c")));
        publisher.rewind();
        offer(note("d").expectEnd(orders, 1, 1));
        assertAcks("OK 0@0");
        assertEquals(List.of("d"), bodies("audit"));
        final Admin.Storage storage = broker.admin().describeReplica().storage();
        assertEquals(List.of(1L, 2L), List.of(storage.storedSteps(), storage.refusedSteps()));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCarryARefusalIntoTheNextSession(final boolean isRewound)
    {
        offer(note("a").expectEnd(orders, 0, 9));
        passMs(10);
        offer(note("b"));
        publisher.poll();
        if (isRewound)
        {
            publisher.rewind();
        }
        reconnect();
        publisher.rewind();
        offer(note("c"));

        assertAcks("CONDITION_FAILED 0@0", "STEP_AFTER_REFUSAL -1@-1", "OK 0@0");
    }

    @Test
    void shouldNeedARewindAfterAnUnknownOutcome()
    {
        connect(client.addPublisher("orders", 0));
        offer(note("a"));
        reconnect();

        assertAcks("OUTCOME_UNKNOWN -1@-1");
        assertEquals(Publisher.REWIND_NEEDED, publisher.offer(note("b")));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10_000})
    void shouldCountTheNewKeysOfEachTopic(final int length)
    {
        final String value = "v".repeat(length);
        broker.admin().keepLastValues("orders", 1, 16_384);
        broker.admin().keepLastValues("audit", 1, 16_384);
        offer(step.send(orders, keyed("x", value)).send(audit, keyed("y", value)).send(audit, keyed("z", value)));
        assertAcks("TOO_MANY_KEYS -1@-1");
        publisher.rewind();
        publisher.awaitConnected(TIMEOUT);

        offer(step.clear().send(orders, keyed("a", value)).send(audit, keyed("b", value)).send(audit, keyed("b", "2")));
        offer(step.clear().send(audit, keyed("c", value)));
        assertAcks("OK 0@0", "TOO_MANY_KEYS -1@-1");

        final List<String> values = new ArrayList<>();
        final Subscriber subscriber = other.addSubscriber(new Subscription().topic("audit").conflate());
        passMs(200, () -> subscriber.poll((message) -> values.add(body(message)), 9));
        assertEquals(List.of("2"), values);
    }

    @Test
    void shouldSendNothingOfAStepThatItCanRefuseItself()
    {
        new Server(1).admin().createTopic("elsewhere", 1);
        final PublishedTopic elsewhere = publisher.addTopic("elsewhere");
        final PublishedTopic foreign = other.addPublisher("elsewhere", 0).topic();
        passMs(100, publisher::poll);
        final OutgoingMessage empty = new OutgoingMessage();

        assertEquals(Publisher.TOPIC_NOT_FOUND, publisher.offer(note("a").send(elsewhere, empty)));
        assertEquals(Publisher.QUEUE_NOT_FOUND, publisher.offer(note("a").expectEnd(orders, 4, 0)));
        assertEquals(Publisher.MESSAGE_TOO_LARGE, publisher.offer(note("a".repeat(MAX_MESSAGE_LENGTH - 31))));
        note("a");
        IntStream.range(0, Step.MAX_MESSAGES).forEach((i) -> step.send(audit, empty));
        assertEquals(Publisher.MESSAGE_TOO_LARGE, publisher.offer(step));
        assertThrows(IllegalArgumentException.class, () -> publisher.offer(note("a").send(foreign, empty)));
        assertThrows(IllegalArgumentException.class, () -> publisher.offer(step.clear().expectEnd(audit, 0, 0)));
        assertThrows(IllegalArgumentException.class, () -> step.send(audit, empty.delayMs(1)));

        assertEquals(0, sent(SendStepDecoder.TEMPLATE_ID).count());
    }

    private static OutgoingMessage keyed(final String key, final String body)
    {
        return new OutgoingMessage().keys(bytes(key), 0, key.length()).body(bytes(body), 0, body.length());
    }

    private Step note(final String body)
    {
        return step.clear().send(audit, 0, bytes(body), 0, body.length());
    }

    private void offer(final Step filled)
    {
        assertTrue(publisher.offer(filled) > 0);
    }

    private void assertAcks(final String... expected)
    {
        assertEquals(List.of(expected).stream().allMatch((ack) -> ack.contains("OK")), publisher.awaitAnswers(TIMEOUT));
        assertEquals(List.of(expected), acks);
        acks.clear();
    }

    private List<String> bodies(final String topic)
    {
        return broker.stored(topic).stream().map((message) -> body(message.record())).toList();
    }

    private void connect(final Publisher created)
    {
        publisher = created.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
            acks.add(ErrorCode.of(status) + " " + queueId + "@" + queueOffset));
        orders = publisher.topic();
        audit = publisher.addTopic("audit");
        publisher.awaitConnected(TIMEOUT);
        passMs(20, publisher::poll);
    }

    private void reconnect()
    {
        cutAll();
        publisher.poll();
        publisher.awaitConnected(TIMEOUT);
        passMs(20, publisher::poll);
    }
}
