package io.perigee.client.internal.classic.producer;

import io.perigee.client.ScriptedNameServers;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Two producers with one I/O thread and one publisher. The queue of a message shows its producer.
 */
class SharedProducersTest
{
    private static final int FIRST = 0;
    private static final int SECOND = 1;
    private static final int BACKLOG = 5_000;

    private final FakePublisher publisher = new FakePublisher();
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private final DefaultMQProducer settings = new DefaultMQProducer();
    private final List<String> events = new ArrayList<>();
    private final SendOrigin[] producers = {producer(FIRST), producer(SECOND)};
    private final ProducerRoute route = new ProducerRoute("TopicTest");
    private final ProducerRoute otherRoute = new ProducerRoute("Other");
    private long nowNs;
    private ProducerAgent agent;

    @BeforeEach
    void before()
    {
        servers.context.nanoClock(() -> nowNs).conclude();
        publisher.queueCounts.put("TopicTest", 4);
        publisher.queueCounts.put("Other", 4);
        agent = new ProducerAgent((name) -> publisher, (listener) -> new RouteQueries(servers.context, listener),
            new LatencyFaults(settings), () -> nowNs);
        agent.submit(route);
        agent.submit(otherRoute);
        for (int i = 0; i < 10; i++)
        {
            nowNs += TimeUnit.MILLISECONDS.toNanos(1);
            agent.doWork();
        }
        assertEquals(4, route.queues().size());
        assertEquals(4, otherRoute.queues().size());
        publisher.room = 0;
    }

    @Test
    void shouldTakeTurns() throws Exception
    {
        send(FIRST, route, BACKLOG);
        send(SECOND, route, BACKLOG);
        for (int i = 0; i < 100; i++)
        {
            // The broker's answers make room for a few sends.
            publisher.room = 1 + i % 7;
            agent.doWork();
        }

        assertTrue(Math.abs(taken(FIRST) - taken(SECOND)) <= 1, () -> taken(FIRST) + " and " + taken(SECOND));
    }

    @Test
    void shouldTakeTurnsWithAnotherTopic() throws Exception
    {
        send(FIRST, route, BACKLOG);
        send(SECOND, otherRoute, BACKLOG);
        for (int i = 0; i < 100; i++)
        {
            publisher.room = 1;
            agent.doWork();
        }

        assertEquals(50, taken(FIRST));
        assertEquals(50, taken(SECOND));
    }

    @Test
    void shouldNotWaitBehindTheBacklogOfAnotherProducer() throws Exception
    {
        send(FIRST, route, BACKLOG);
        send(SECOND, route, 1);
        publisher.room = 2;
        agent.doWork();

        assertEquals(1, taken(SECOND));
    }

    @Test
    void shouldEndARunOfStoredSendsOnceForEachProducer() throws Exception
    {
        publisher.room = Integer.MAX_VALUE;
        send(FIRST, route, 3);
        send(SECOND, route, 2);
        publisher.isAnsweringAtOnce = true;
        agent.doWork();

        assertEquals(List.of("ended 0", "ended 0", "ended 0", "run 0", "ended 1", "ended 1", "run 1"), events);
    }

    @Test
    void shouldEndARunOfStoredSendsBeforeAFailure() throws Exception
    {
        publisher.room = Integer.MAX_VALUE;
        send(FIRST, route, 2);
        publisher.answer(0, 1, ErrorCode.OK, 0, 0);
        publisher.answer(1, 1, ErrorCode.OUTCOME_UNKNOWN, 0, 0);

        assertEquals(List.of("ended 0", "run 0", "ended 0"), events);
    }

    private SendOrigin producer(final int index)
    {
        return new SendOrigin(Long.MAX_VALUE, Set.of(), Runnable::run, () -> events.add("run " + index));
    }

    private long taken(final int producer)
    {
        return publisher.taken.stream().filter((taken) -> producer == taken.queueId()).count();
    }

    private void send(final int producer, final ProducerRoute topic, final int count) throws MQClientException
    {
        final EncodedMessage message = EncodedMessage.of(new Message(topic.topic(), new byte[10]), settings);
        final MessageQueue queue = new MessageQueue(topic.topic(), FakePublisher.BROKER, producer);
        for (int i = 0; i < count; i++)
        {
            final SendOperation send = new SendOperation(
                producers[producer], topic, message, queue, i, 1, nowNs, nowNs + TimeUnit.SECONDS.toNanos(3));
            send.whenEnded((result, failure) -> events.add("ended " + producer));
            agent.submit(send);
        }
        int workCount = agent.doWork();
        while (workCount > 0)
        {
            workCount = agent.doWork();
        }
    }
}
