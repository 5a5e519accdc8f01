package io.perigee.client.internal.classic.producer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ScriptedNameServers;
import io.perigee.client.ScriptedNameServers.Mode;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CompleteRouteTest
{
    private static final String TOPIC = "orders";
    private static final List<String> ALL = List.of("b0", "b1", "b2");

    private final Map<String, FakePublisher> publishers = new TreeMap<>();
    private final ArrayDeque<Runnable> selectors = new ArrayDeque<>();
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private final DefaultMQProducer settings = new DefaultMQProducer("group");
    private final SendOrigin producer = new SendOrigin(Long.MAX_VALUE, Set.of(), selectors::add, () -> {});
    private final ProducerRoute route = new ProducerRoute(TOPIC);
    private int sends;
    private ProducerAgent agent;

    @BeforeEach
    void before()
    {
        for (final String name : ALL)
        {
            publishers.put(name, new FakePublisher(name));
            publishers.get(name).queueCounts.put(TOPIC, 4);
            publishers.get(name).isAnsweringAtOnce = true;
        }
        servers.brokerCount = 3;
        servers.isReversed = true;
        servers.context.conclude();
        agent = new ProducerAgent(publishers::get, (listener) -> new RouteQueries(servers.context, listener),
            new LatencyFaults(settings), servers);
        agent.submit(route);
    }

    @Test
    void shouldListABrokerThatNeverAnswersAndFailOnlyItsKeys() throws Exception
    {
        publishers.get("b1").queueCounts.clear();
        publishers.get("b1").connectionFault = ErrorCode.BROKER_UNREACHABLE;
        final SendOperation lost = send(key(5));
        final SendOperation other = send(key(9));
        final List<SendOperation> any = List.of(send(Destination.ANY), send(Destination.ANY), send(Destination.ANY));
        pass(3100);

        assertEquals(ALL, brokers());
        assertEquals(new MessageQueue(TOPIC, "b2", 1), other.join().getMessageQueue());
        any.forEach((send) -> assertEquals(SendStatus.SEND_OK, send.join().getSendStatus()));
        assertTrue(failure(lost).contains("[b1]") && failure(lost).contains("PG-1002"), failure(lost));
    }

    @Test
    void shouldGiveSelectorsNoPartialRoute() throws Exception
    {
        servers.modes.put(9876, Mode.HAS_JUST_STARTED);
        final SendOperation early = send(key(9));
        final SendOperation any = send(Destination.ANY);
        pass(2000);
        assertTrue(any.isDone() && !any.isCompletedExceptionally());
        assertEquals(List.of(), brokers());
        final SendOperation late = send(key(9));
        pass(1100);
        assertTrue(failure(early).contains(ErrorCode.ROUTE_INCOMPLETE.label()), failure(early));

        servers.modes.put(9876, Mode.ANSWERS);
        pass(600);
        assertEquals(new MessageQueue(TOPIC, "b2", 1), late.join().getMessageQueue());
    }

    @Test
    void shouldKeepTheListWhileARestartedNameServerHasAPart()
    {
        pass(100);
        agent.onPartialRoute(TOPIC, List.of(publishers.get("b2").broker()));

        assertEquals(ALL, brokers());
    }

    @Test
    void shouldRemoveABrokerThatIsGone()
    {
        pass(100);
        servers.brokerCount = 2;
        pass(61_000);

        assertEquals(List.of("b0", "b1"), brokers());
    }

    @Test
    void shouldKeepTheOrderAtABrokerThatLeavesAndReturns() throws Exception
    {
        pass(100);
        final FakePublisher hung = publishers.get("b2");
        hung.isTakingNothing = true;
        send(key(8));
        send(key(9));
        pass(10);
        agent.onRoute(TOPIC, List.of(publishers.get("b0").broker()), ErrorCode.OK);
        pass(10);
        agent.onRoute(TOPIC, publishers.values().stream().map(FakePublisher::broker).toList(), ErrorCode.OK);
        send(key(10));
        pass(10);
        hung.isTakingNothing = false;
        pass(10);

        assertEquals(List.of(0, 1, 2), hung.taken.stream().map(FakePublisher.Taken::queueId).toList());
    }

    @Test
    void shouldKeepTheQueuesOfABrokerThatIsNotWritable()
    {
        pass(100);
        final BrokerInfo b0 = publishers.get("b0").broker();
        agent.onRoute(TOPIC, List.of(new BrokerInfo("b0", "c", 0, 1, 4, 4, 4, b0.address(), 0),
            publishers.get("b1").broker()), ErrorCode.OK);

        assertEquals(List.of("b0", "b1"), brokers());
    }

    @Test
    void shouldNotLetALaterSendOvertakeOneWhoseSelectorHasNotRun() throws Exception
    {
        final SendOperation first = send(key(0));
        for (int i = 0; i < 10; i++)
        {
            agent.doWork();
        }
        final SendOperation second = send(key(0));
        agent.doWork();
        assertEquals(1, selectors.size());
        assertEquals(List.of(), publishers.get("b0").taken);
        pass(100);

        assertEquals(List.of(0L, 1L), List.of(first.join().getQueueOffset(), second.join().getQueueOffset()));
        assertFalse(agent.isExpecting());
    }

    @Test
    void shouldLetASelectorChangeItsListOrThrow() throws Exception
    {
        final SendOperation throwing = send(key(99));
        final SendOperation changing = send(Destination.selected((queues, message, arg) ->
        {
            queues.get(0).setBrokerName("other");
            Collections.reverse(queues);
            return queues.remove(0);
        }, null, null));
        pass(100);

        assertTrue(failure(throwing).contains("select message queue threw"));
        assertEquals(new MessageQueue(TOPIC, "b2", 3), changing.join().getMessageQueue());
        assertEquals(ALL, brokers());
    }

    @Test
    void shouldFailHeldSendsWithoutATopicAndAtTheEnd() throws Exception
    {
        servers.topicStatus = ErrorCode.TOPIC_NOT_FOUND;
        final SendOperation missing = send(Destination.ANY);
        pass(100);
        assertTrue(failure(missing).contains("PG-1004"));

        servers.modes.put(9876, Mode.HAS_JUST_STARTED);
        pass(600);
        final SendOperation held = send(key(0));
        pass(100);
        assertFalse(held.isDone());
        agent.onClose();
        assertTrue(held.isCompletedExceptionally());
    }

    private List<String> brokers()
    {
        return route.queues().stream().map(MessageQueue::getBrokerName).distinct().toList();
    }

    private static Destination key(final int index)
    {
        return Destination.selected((queues, message, arg) -> queues.get(index), null, null);
    }

    private static String failure(final SendOperation send)
    {
        return assertThrows(CompletionException.class, () -> send.getNow(null)).getCause().getMessage();
    }

    /** As an asynchronous send does it. */
    private SendOperation send(final Destination destination) throws MQClientException
    {
        final KnownQueues known = route.known();
        final boolean isDecided = known.sufficeFor(destination);
        final long nowNs = servers.nanoTime();
        final SendOperation send = new SendOperation(producer, route,
            EncodedMessage.of(new Message(TOPIC, new byte[1]), settings),
            isDecided ? destination.queue(TOPIC, known.list()) : null, 2 * sends++, 1, nowNs,
            nowNs + TimeUnit.SECONDS.toNanos(3));
        agent.submit(isDecided ? send : send.decideLater(destination));
        return send;
    }

    private void pass(final int ms)
    {
        for (int i = 0; i < ms; i += 5)
        {
            agent.doWork();
            if (!selectors.isEmpty())
            {
                selectors.remove().run();
            }
            servers.advanceMs(5);
        }
    }
}
