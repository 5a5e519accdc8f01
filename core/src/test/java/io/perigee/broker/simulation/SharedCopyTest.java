package io.perigee.broker.simulation;

import io.perigee.client.DirectReadState;
import io.perigee.client.MessageHandler;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Direct readers in one thread, which share their copies of a window. */
class SharedCopyTest extends SubscriberCluster
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int WINDOW_LENGTH = 512 * 1024;
    private static final int MIN_BODY_LENGTH = 200;

    private final List<String> sent = new ArrayList<>();
    private final Node node;

    SharedCopyTest()
    {
        // The window is longer than the copies.
        settings = (ctx) -> ctx.journal().set(JournalContext.SEGMENT_LENGTH, WINDOW_LENGTH);
        node = new Node("b1");
    }

    @Test
    void shouldKeepTheMessageOfAHandlerThatPollsAnotherSubscriber()
    {
        final Reader outer = new Reader(node);
        final Reader inner = new Reader(node);
        outer.member.limit = 0;
        inner.member.limit = 0;
        send(node, 300, 10, sent);
        outer.member.handler = (message) ->
        {
            inner.subscriber.poll(inner, 300);
            outer.onMessage(message);
        };

        outer.member.limit = 10;

        outer.assertRead(sent);
        inner.assertRead(sent);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10})
    void shouldHideTheWritesOfAHandlerFromOtherSubscribers(final int runLength)
    {
        final Reader writer = new Reader(node);
        final Reader other = new Reader(node);
        writer.member.handler = (message) ->
        {
            writer.onMessage(message);
            new UnsafeBuffer(message.buffer()).setMemory(message.bodyOffset(), message.bodyLength(), (byte)'?');
        };
        other.member.limit = 0;
        send(node, 20, runLength, sent);
        writer.assertRead(sent);

        other.member.limit = 10;

        other.assertRead(sent);
    }

    @Test
    void shouldKeepTwoBrokersApart()
    {
        final Node otherNode = new Node("b2");
        final List<String> sentToOther = new ArrayList<>();
        final Reader first = new Reader(node);
        final Reader second = new Reader(otherNode);

        for (int i = 0; i < 5; i++)
        {
            send(node, 10, 10, sent);
            send(otherNode, 10, 10, sentToOther);
        }

        first.assertRead(sent);
        second.assertRead(sentToOther);
    }

    @Test
    void shouldLoseNothingWhenTheWindowIsOverwrittenUnderAReaderThatStandsWithinACopy()
    {
        final Reader slow = new Reader(node);
        final Reader fast = new Reader(node);
        slow.member.limit = 0;
        send(node, 20, 10, sent);
        fast.assertRead(sent);
        assertEquals(5, slow.subscriber.poll(slow, 5));

        send(node, 2 * WINDOW_LENGTH / MIN_BODY_LENGTH, 10, sent);
        slow.member.limit = 10;

        fast.assertRead(sent);
        slow.assertRead(sent);
        assertTrue(slow.subscriber.directMessages() < sent.size() / 2);
    }

    @Test
    void shouldGoOnAtTheMessageOfARunWhoseHandlerHasThrown()
    {
        final Reader reader = new Reader(node);
        reader.member.limit = 0;
        send(node, 20, 20, sent);
        passMs(5);

        assertThrows(IllegalStateException.class, () -> reader.subscriber.poll((message) ->
        {
            assertEquals(message.queueOffset(), reader.subscriber.nextOffset(message.topicId(), 0));
            if (6 == message.queueOffset())
            {
                throw new IllegalStateException();
            }
            reader.onMessage(message);
        }, 100));

        assertEquals(7, reader.subscriber.poll(reader, 7));
        reader.member.limit = 10;
        reader.assertRead(sent);
    }

    @Test
    void shouldReadDirectlyAgainAfterARestartOfTheBroker()
    {
        final List<Reader> readers = List.of(new Reader(node), new Reader(node));
        readers.get(1).member.limit = 0;
        send(node, 20, 10, sent);
        node.stop();
        node.restart();
        readers.forEach((reader) -> reader.mapper.followRestart());
        readers.get(1).member.limit = 10;
        await(() -> readers.stream().allMatch((reader) -> sent.equals(reader.bodies) &&
            reader.subscriber.isConnected() && reader.subscriber.directReadState().isAvailable()));
        final long directBefore = readers.get(1).subscriber.directMessages();

        send(node, 100, 10, sent);

        readers.forEach((reader) -> reader.assertRead(sent));
        assertTrue(readers.get(1).subscriber.directMessages() > directBefore);
    }

    private static void send(final Node target, final int count, final int runLength, final List<String> bodies)
    {
        try (Publisher publisher = target.client.addPublisher(TOPIC, target.name, 0))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 1; i <= count; i++)
            {
                // Three neighbours have the same length.
                final String padding = "x".repeat(MIN_BODY_LENGTH + bodies.size() / 3 * 37 % 200);
                bodies.add(target.name + '/' + bodies.size() + padding);
                assertTrue(publisher.offer(message(0, bodies.get(bodies.size() - 1))) > 0);
                assertTrue(0 != i % runLength && i < count || publisher.awaitAnswers(TIMEOUT));
            }
        }
    }

    private final class Reader implements MessageHandler
    {
        final List<String> bodies = new ArrayList<>();
        final SimulatedWindowMapper mapper;
        final Member member;
        final Subscriber subscriber;

        Reader(final Node source)
        {
            mapper = new SimulatedWindowMapper(() -> source.storage);
            member = new Member(() -> new Subscription().topic(TOPIC).queue(0).directRead(true).windowMapper(mapper))
                .connect(source);
            member.handler = this;
            subscriber = member.subscribers.get(0);
            await(() -> DirectReadState.READY == subscriber.directReadState());
        }

        @Override
        public void onMessage(final RecordView message)
        {
            bodies.add(message.buffer().getStringWithoutLengthUtf8(message.bodyOffset(), message.bodyLength()));
        }

        void assertRead(final List<String> expected)
        {
            await(() -> bodies.size() >= expected.size());
            assertEquals(expected, bodies);
            assertTrue(subscriber.directMessages() > 0);
        }
    }
}
