package io.perigee.broker.simulation;

import io.perigee.client.DirectReadState;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.PolledSubscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.protocol.DirectReportDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.RecordsDecoder;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

class DirectReadTest extends SubscriberCluster
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String PADDING = "x".repeat(500);

    private final Node node = new Node("b1");
    private final SimulatedWindowMapper mapper = new SimulatedWindowMapper(() -> node.storage);
    private final List<String> sent = new ArrayList<>();
    private boolean isIdempotent;
    private Member member;
    private Subscriber subscriber;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldHandOutTheSameBytesAsAPull(final boolean hasProducerId)
    {
        isIdempotent = hasProducerId;
        final List<String> pulled = new ArrayList<>();
        final List<String> read = new ArrayList<>();
        final Member pulling = new Member(() -> new Subscription().topic(TOPIC).queue(0)).connect(node);
        pulling.handler = (message) -> pulled.add(bytesOf(message));
        subscribe((subscription) -> subscription.queue(0));
        member.handler = (message) -> read.add(bytesOf(message));

        send(300, (i) -> i < 150 ? message(0, "m" + i) : message(i % 2, "m" + i).userFlag(i).property("p", "v" + i));

        await(() -> 225 == pulled.size() && 225 == read.size());
        assertEquals(pulled, read);
        assertTrue(subscriber.directMessages() > 150, "read directly: " + subscriber.directMessages());
    }

    @Test
    void shouldStartAKeyAfterTheMessageWhoseHandlerAddsIt()
    {
        final List<Long> offsets = new ArrayList<>();
        subscribe((subscription) -> subscription.queue(0).keys("k0"));
        member.handler = (message) ->
        {
            offsets.add(message.queueOffset());
            subscriber.watch(TOPIC, "k" + (message.queueOffset() + 1) / 30);
        };

        send(300, (i) -> message(0, "m").keys(new UnsafeBuffer(new byte[]{'k', (byte)('0' + i / 30)}), 0, 2));

        await(() -> offsets.contains(299L));
        assertEquals(LongStream.range(0, 300).boxed().toList(), offsets);
        assertTrue(subscriber.directMessages() > 0);
    }

    @Test
    void shouldStopAPollWithinABatchRecord()
    {
        subscribeActive(UnaryOperator.identity());
        final long directBefore = subscriber.directMessages();
        member.limit = 0;
        send(10, (i) -> message(0, "m"));
        passMs(5);

        assertEquals(1, subscriber.poll((message) -> ((PolledSubscriber)subscriber).stopPoll(), 100));
        assertEquals(9, subscriber.poll((message) -> {}, 100));
        assertEquals(directBefore + 10, subscriber.directMessages());
    }

    @Test
    void shouldNeverReadATopicWithASqlFilterDirectly()
    {
        subscribe((subscription) -> subscription.queue(0).sql("n % 10 = 0"));

        send(100, (i) -> message(0, "m" + i).property("n", Integer.toString(i)));

        assertReceived(sent.stream().filter((body) -> body.endsWith("0")).toList());
        assertEquals(0, subscriber.directMessages());
    }

    @Test
    void shouldCostTheBrokerNoFrameAndKeepItsCountOfSentMessages()
    {
        subscribeActive(UnaryOperator.identity());
        final long directBefore = subscriber.directMessages();
        change(RecordsDecoder.TEMPLATE_ID, (frame) -> fail("the broker has sent records"));

        send(100);

        assertReceived(sent);
        assertEquals(100, subscriber.directMessages() - directBefore);
        final List<Long> counts = new ArrayList<>();
        node.broker().monitor().sentMessages((group, topic, queueId, count) -> counts.add(count));
        assertEquals(sent.size(), counts.stream().mapToLong(Long::longValue).sum());
    }

    @Test
    void shouldWaitInALongPollAfterASilenceAndReadDirectlyAgain()
    {
        subscribeActive(UnaryOperator.identity());
        passMs(250);
        assertEquals(DirectReadState.READY, subscriber.directReadState());

        send(2);
        await(() -> DirectReadState.ACTIVE == subscriber.directReadState());
        send(10);

        assertReceived(sent);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldCatchUpWhenItWasOvertakenAndReturn()
    {
        subscribeActive(UnaryOperator.identity());
        member.limit = 0;
        final long position = node.broker().commitPosition();
        send(4 * ReplicationFixture.SEGMENT_LENGTH / PADDING.length(), (i) -> message(i % 2, i + PADDING));
        assertTrue(node.broker().commitPosition() - position > 3 * ReplicationFixture.SEGMENT_LENGTH);

        member.limit = 10;
        await(() -> DirectReadState.BEHIND == subscriber.directReadState());

        assertReceived(sent);
        final long directCount = subscriber.directMessages();
        assertTrue(directCount < sent.size() / 2, "from the window: " + directCount);
        send(10, (i) -> message(i % 2, "after" + i));
        assertReceived(sent);
        assertTrue(subscriber.directMessages() > directCount);
        assertEquals(List.of(), member.events);
    }

    @Test
    void shouldReadNothingFromTheWindowOfTheNextStart()
    {
        subscribeActive(UnaryOperator.identity());
        member.limit = 0;
        send(20);
        node.stop();
        node.restart();
        mapper.followRestart();

        member.limit = 10;

        assertReceived(sent);
        assertTrue(subscriber.directReadState().isAvailable());
    }

    @Test
    void shouldFilterByTag()
    {
        subscribe((subscription) -> subscription.tags("a"));

        send(200, (i) -> message(i % 2, "m" + i).tagHash((0 == i % 5 ? "a" : "b").hashCode()));

        assertReceived(sent.stream().filter((body) -> body.endsWith("0") || body.endsWith("5")).toList());
        assertTrue(subscriber.directMessages() > 0);
    }

    @Test
    void shouldStopOnlyTheQueueWithoutCredit()
    {
        subscribe((subscription) -> subscription.returnsCredit(true).creditBytes(4096));
        final List<Integer> kept = new ArrayList<>();
        member.handler = (message) ->
        {
            if (0 == message.queueId())
            {
                kept.add(message.length());
            }
            else
            {
                subscriber.returnCredit(message.topicId(), 1, message.length());
            }
        };

        send(200);
        passMs(50);
        assertEquals(100 + kept.size(), received.size());
        final int keptLength = kept.stream().mapToInt(Integer::intValue).sum();
        assertTrue(keptLength >= 4096 && keptLength - kept.get(kept.size() - 1) < 4096, "kept " + keptLength);

        member.handler = (message) -> subscriber.returnCredit(message.topicId(), 0, message.length());
        subscriber.returnCredit(subscriber.topicId(TOPIC), 0, keptLength);
        assertReceived(sent);
    }

    @Test
    void shouldReadNothingThatFollowsTheLossOfThePermission()
    {
        subscribeActive(UnaryOperator.identity());
        final List<String> before = List.copyOf(sent);
        node.administer((admin) -> admin.alterTopic(TOPIC, 2, 2, Permission.WRITE));
        send(10);
        assertReceived(before);

        node.administer((admin) -> admin.alterTopic(TOPIC, 2, 2, Permission.READ | Permission.WRITE));
        assertReceived(sent);
    }

    @Test
    void shouldFollowASeekOfItsHandler()
    {
        subscribeActive((subscription) -> subscription.queue(0));
        final List<Long> offsets = new ArrayList<>();
        member.handler = (message) ->
        {
            offsets.add(message.queueOffset());
            if (2 == offsets.size())
            {
                subscriber.seek(message.topicId(), 0, 1);
            }
        };

        send(4, (i) -> message(0, "m" + i));

        await(() -> offsets.size() >= 6);
        assertEquals(List.of(1L, 2L, 1L, 2L, 3L, 4L), offsets);
    }

    @Test
    void shouldNameWhyItDoesNotReadDirectly()
    {
        final Node other = new Node("b2");
        assertPulled(new Subscription(), DirectReadState.NOT_OFFERED);
        assertPulled(new Subscription().directRead(false), DirectReadState.OFF);
        assertPulled(direct(new SimulatedStorageIo()), DirectReadState.NO_ACCESS);
        assertPulled(direct(other.storage), DirectReadState.NO_ACCESS);
        network.makeHostsRemote();
        assertPulled(direct(node.storage), DirectReadState.OTHER_HOST);
    }

    @Test
    void shouldRefuseAPullThatIsReturnedPastTheEndOfItsQueue()
    {
        subscribeActive((subscription) -> subscription.queue(0));
        change(DirectReportDecoder.TEMPLATE_ID, (frame) -> frame.putLong(
            MessageHeaderDecoder.ENCODED_LENGTH + DirectReportDecoder.nextQueueOffsetEncodingOffset(), 1_000));

        await(() -> !member.events.isEmpty());

        assertEquals(List.of("0 REQUEST_INVALID "), member.events);
        send(1, (i) -> message(0, "next"));
        assertReceived(List.of("m0", "next"));
    }

    private void change(final int templateId, final Consumer<UnsafeBuffer> change)
    {
        network.tap((sender, receiver, buffer, offset, length) ->
        {
            if (templateId == new MessageHeaderDecoder().wrap(buffer, offset).templateId())
            {
                change.accept(new UnsafeBuffer(buffer, offset, length));
            }
        });
    }

    private void assertPulled(final Subscription subscription, final DirectReadState state)
    {
        subscription.topic(TOPIC);
        member = new Member(() -> subscription).connect(node);
        received.clear();
        send(4);

        assertReceived(sent);
        assertEquals(state, member.subscribers.get(0).directReadState());
        assertEquals(0, member.subscribers.get(0).directMessages());
        member.stop();
    }

    private static Subscription direct(final SimulatedStorageIo storage)
    {
        return new Subscription().directRead(true).windowMapper(new SimulatedWindowMapper(() -> storage));
    }

    private void subscribe(final UnaryOperator<Subscription> options)
    {
        member = new Member(() -> options.apply(new Subscription().topic(TOPIC).directRead(true).windowMapper(mapper)))
            .connect(node);
        subscriber = member.subscribers.get(0);
        await(() -> DirectReadState.READY == subscriber.directReadState());
    }

    private void subscribeActive(final UnaryOperator<Subscription> options)
    {
        subscribe(options);
        send(2);
        passMs(5);
        assertEquals(DirectReadState.ACTIVE, subscriber.directReadState());
    }

    private void send(final int count)
    {
        final int first = sent.size();
        send(count, (i) -> message(i % 2, "m" + (first + i)));
    }

    /** Sends without waiting for each answer, so that the broker writes batch records. */
    private void send(final int count, final IntFunction<OutgoingMessage> messages)
    {
        try (Publisher publisher = isIdempotent ?
            node.client.addIdempotentPublisher(TOPIC, node.name, 0) : node.client.addPublisher(TOPIC, node.name, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < count; i++)
            {
                final OutgoingMessage message = messages.apply(i);
                while (publisher.offer(message) < 0)
                {
                    assertTrue(publisher.awaitAnswers(TIMEOUT));
                }
                assertTrue(19 != i % 20 || publisher.awaitAnswers(TIMEOUT));
                final UnsafeBuffer payload = new UnsafeBuffer(new byte[(int)message.payloadLength()]);
                message.copyPayload(payload, 0);
                sent.add(payload.getStringWithoutLengthUtf8(message.propertiesLength(), message.bodyLength()));
            }
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
    }

    private static String bytesOf(final RecordView message)
    {
        final byte[] bytes = new byte[message.length()];
        message.buffer().getBytes(message.offset(), bytes);
        return BitUtil.toHex(bytes);
    }
}
