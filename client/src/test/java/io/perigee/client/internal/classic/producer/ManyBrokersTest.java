package io.perigee.client.internal.classic.producer;

import io.perigee.client.KeyQueues;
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
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ManyBrokersTest
{
    private static final String TOPIC = "TopicTest";
    private static final int BROKERS = 3;
    private static final int QUEUES = 4;
    private static final long ATTEMPT_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Map<String, FakePublisher> publishers = new TreeMap<>();
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private final DefaultMQProducer settings = new DefaultMQProducer("group");
    private final SendOrigin producer = new SendOrigin(ATTEMPT_TIMEOUT_NS);
    private final ProducerRoute route = new ProducerRoute(TOPIC);
    private long nowNs;
    private int sends;
    private ProducerAgent agent;

    @BeforeEach
    void before()
    {
        servers.brokerCount = BROKERS;
        servers.context.nanoClock(() -> nowNs).conclude();
        settings.setSendLatencyFaultEnable(true);
        agent = new ProducerAgent(this::open, (listener) -> new RouteQueries(servers.context, listener),
            new LatencyFaults(settings), () -> nowNs);
        agent.follow(route);
        step();
    }

    @Test
    void shouldHoldKeysUntilTheTopicIsDescribedAndNeverMoveThem() throws Exception
    {
        publishers.values().forEach((publisher) -> publisher.queueCounts.clear());
        for (int i = 0; i < 20; i++)
        {
            final EncodedMessage message = EncodedMessage.of(new Message(TOPIC, "", "EURUSD", new byte[1]), settings);
            agent.submit(new SendOperation(producer, route, message, null, i, 3, nowNs, Long.MAX_VALUE));
        }
        step();

        final int index = KeyQueues.indexOf("EURUSD", BROKERS * QUEUES);
        for (int i = 1; i <= BROKERS; i++)
        {
            final FakePublisher publisher = publishers.get("b" + (index / QUEUES + i) % BROKERS);
            publisher.keepsLastValues = true;
            publisher.queueCounts.put(TOPIC, QUEUES);
            step();
        }

        assertEquals(Collections.nCopies(20, index % QUEUES),
            publishers.get("b" + index / QUEUES).taken.stream().map((taken) -> taken.queueId()).toList());
    }

    @Test
    void shouldSpreadSendsEvenly() throws Exception
    {
        assertEquals(BROKERS * QUEUES, route.queues().size());
        for (int i = 0; i < 10 * BROKERS * QUEUES; i++)
        {
            send(null, 1);
            agent.doWork();
        }

        for (final FakePublisher publisher : publishers.values())
        {
            for (int queueId = 0; queueId < QUEUES; queueId++)
            {
                final int id = queueId;
                assertEquals(10, publisher.taken.stream().filter((taken) -> id == taken.queueId()).count());
            }
        }
    }

    @Test
    void shouldSpreadTheTurnsOfALostBrokerEvenly() throws Exception
    {
        lose("b1");
        final int otherQueues = (BROKERS - 1) * QUEUES;
        for (int i = 0; i < BROKERS * QUEUES * otherQueues; i++)
        {
            send(null, 1);
            agent.doWork();
        }

        assertEquals(0, publishers.get("b1").taken.size());
        for (int queue = 0; queue < otherQueues; queue++)
        {
            final int id = queue % QUEUES;
            assertEquals(BROKERS * QUEUES, publishers.get(queue < QUEUES ? "b0" : "b2").taken.stream()
                .filter((taken) -> id == taken.queueId()).count());
        }
    }

    @Test
    void shouldSendElsewhereWhileABrokerIsSilent() throws Exception
    {
        publishers.get("b0").isAnsweringAtOnce = true;
        publishers.get("b2").isAnsweringAtOnce = true;
        assertEquals(QUEUES, sendToAll());
        nowNs += TargetBroker.SILENCE_NS - 1;
        assertEquals(QUEUES, sendToAll());
        nowNs += 1;
        assertEquals(0, sendToAll());
        publishers.get("b1").answer(0, 2 * QUEUES, ErrorCode.OK, 0, 0);
        assertEquals(QUEUES, sendToAll());
    }

    @Test
    void shouldKeepTheOrderOfWhatWaitsForASilentBroker() throws Exception
    {
        publishers.get("b0").isAnsweringAtOnce = true;
        publishers.get("b2").isAnsweringAtOnce = true;
        assertEquals(QUEUES, sendToAll());
        publishers.get("b1").isTakingNothing = true;
        assertEquals(0, sendToAll());
        nowNs += TargetBroker.SILENCE_NS;
        step();
        publishers.get("b1").isTakingNothing = false;
        step();

        assertEquals(2 * QUEUES, publishers.get("b1").taken.size());
    }

    @Test
    void shouldMoveWhatWaitsForALostBroker() throws Exception
    {
        publishers.values().forEach((publisher) -> publisher.isTakingNothing = true);
        final List<SendOperation> given = new ArrayList<>();
        for (int i = 0; i < BROKERS * QUEUES; i++)
        {
            send(null, 1);
            given.add(send(new MessageQueue(TOPIC, "b1", i % QUEUES), 1));
        }
        agent.doWork();
        lose("b1");
        publishers.get("b0").isTakingNothing = false;
        publishers.get("b2").isTakingNothing = false;
        step();

        assertEquals(BROKERS * QUEUES, publishers.get("b0").taken.size() + publishers.get("b2").taken.size());
        publishers.get("b1").connectionFault = ErrorCode.OK;
        publishers.get("b1").isTakingNothing = false;
        step();
        assertEquals(given.stream().map((send) -> send.queueId()).toList(),
            publishers.get("b1").taken.stream().map(FakePublisher.Taken::queueId).toList());
    }

    @Test
    void shouldSendElsewhereWhatABrokerDoesNotTakeInTime() throws Exception
    {
        publishers.values().forEach((publisher) -> publisher.isTakingNothing = true);
        final SendOperation once = send(null, 1);
        final SendOperation twice = send(null, 2);
        agent.doWork();
        final List<TargetBroker> first = List.of(once.target().broker(), twice.target().broker());
        nowNs += ATTEMPT_TIMEOUT_NS - 1;
        agent.doWork();
        assertEquals(first, List.of(once.target().broker(), twice.target().broker()));
        nowNs += TimeUnit.MILLISECONDS.toNanos(5);
        agent.doWork();
        final TargetBroker second = twice.target().broker();

        assertSame(first.get(0), once.target().broker());
        assertNotSame(first.get(1), second);
        nowNs += ATTEMPT_TIMEOUT_NS;
        agent.doWork();
        assertSame(second, twice.target().broker());
        publishers.values().forEach((publisher) -> publisher.isTakingNothing = false);
        agent.doWork();
        assertEquals(2, publishers.values().stream().mapToInt((publisher) -> publisher.taken.size()).sum());
    }

    @Test
    void shouldLeaveWhatMayBeStoredWithItsBroker() throws Exception
    {
        final SendOperation send = send(null, 2);
        agent.doWork();
        final TargetBroker broker = send.target().broker();
        nowNs += 2 * ATTEMPT_TIMEOUT_NS;
        step();

        assertSame(broker, send.target().broker());
        assertEquals(1, publishers.values().stream().mapToInt((publisher) -> publisher.taken.size()).sum());
    }

    @Test
    void shouldRetryAtAnotherBroker() throws Exception
    {
        final SendOperation send = send(null, 2);
        agent.doWork();
        final String first = send.target().broker().name();
        publishers.get(first).answer(0, 1, ErrorCode.STORAGE_FULL, -1, -1);
        agent.doWork();
        final String second = send.target().broker().name();

        assertTrue(!first.equals(second), first);
        publishers.get(second).answer(0, 1, ErrorCode.OK, 3, 0);
        assertEquals(second, send.get().getMessageQueue().getBrokerName());
    }

    @Test
    void shouldRetryAtABrokerThatIsStillConnecting() throws Exception
    {
        lose("b1");
        lose("b2");
        final SendOperation send = send(null, 2);
        step();
        publishers.get("b0").answer(0, 1, ErrorCode.STORAGE_FULL, -1, -1);
        step();
        List.of("b1", "b2").forEach((name) ->
        {
            publishers.get(name).connectionFault = ErrorCode.OK;
            publishers.get(name).isTakingNothing = false;
            publishers.get(name).isAnsweringAtOnce = true;
        });
        step();

        assertEquals(1, publishers.get("b0").taken.size());
        assertTrue(send.isDone());
    }

    @Test
    void shouldRetryAtTheSameBrokerIfNoOtherConnectsInTime() throws Exception
    {
        lose("b1");
        lose("b2");
        send(null, 2);
        step();
        publishers.get("b0").answer(0, 1, ErrorCode.STORAGE_FULL, -1, -1);
        step();
        nowNs += TargetBroker.CONNECT_NS;
        step();

        assertEquals(2, publishers.get("b0").taken.size());
    }

    @Test
    void shouldAvoidASlowBrokerForAWhile() throws Exception
    {
        final SendOperation slow = send(new MessageQueue(TOPIC, "b1", 0), 1);
        agent.doWork();
        nowNs += TimeUnit.MILLISECONDS.toNanos(600);
        agent.doWork();
        publishers.get("b1").answer(0, 1, ErrorCode.OK, 0, 0);
        assertTrue(slow.isDone());

        nowNs += TimeUnit.MILLISECONDS.toNanos(1_900);
        assertEquals(0, sendToAll());
        nowNs += TimeUnit.MILLISECONDS.toNanos(200);
        assertEquals(QUEUES, sendToAll());
    }

    /** Send as many messages as there are queues; how many the first slow broker got. */
    private int sendToAll() throws Exception
    {
        final int before = publishers.get("b1").taken.size();
        for (int i = 0; i < BROKERS * QUEUES; i++)
        {
            send(null, 1);
        }
        agent.doWork();
        return publishers.get("b1").taken.size() - before;
    }

    private void lose(final String brokerName)
    {
        publishers.get(brokerName).connectionFault = ErrorCode.BROKER_UNREACHABLE;
        publishers.get(brokerName).isTakingNothing = true;
    }

    private void step()
    {
        for (int i = 0; i < 10; i++)
        {
            agent.doWork();
        }
        nowNs += TimeUnit.MILLISECONDS.toNanos(10);
        agent.doWork();
        agent.doWork();
    }

    private FakePublisher open(final String brokerName)
    {
        final FakePublisher publisher = new FakePublisher(brokerName);
        publisher.queueCounts.put(TOPIC, QUEUES);
        publishers.put(brokerName, publisher);
        return publisher;
    }

    private SendOperation send(final MessageQueue queue, final int maxAttempts) throws MQClientException
    {
        final EncodedMessage message = EncodedMessage.of(new Message(TOPIC, new byte[10]), settings);
        final SendOperation send = new SendOperation(
            producer, route, message, queue, sends++, maxAttempts, nowNs, nowNs + TimeUnit.SECONDS.toNanos(3));
        agent.submit(send);
        return send;
    }
}
