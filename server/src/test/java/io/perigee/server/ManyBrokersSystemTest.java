package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.transport.aeron.AeronCounters;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.server.PerigeeServerContext.BROKER_PORT;
import static io.perigee.server.PerigeeServerContext.NAMESERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Two brokers and two NameServers, on real Aeron.
 */
@Tag("system")
@Timeout(120)
class ManyBrokersSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String TOPIC = "orders";
    private static final int QUEUES = 2;
    private static final int COUNT = 400;

    @TempDir
    private Path directory;
    private final List<AutoCloseable> launched = new ArrayList<>();
    private final Set<String> consumed = ConcurrentHashMap.newKeySet();
    private int autoCreateQueues;

    @AfterEach
    void after() throws Exception
    {
        for (int i = launched.size() - 1; i >= 0; i--)
        {
            launched.get(i).close();
        }
    }

    @Test
    void shouldSpreadOverBrokersAndSurviveTheLossOfOne() throws Exception
    {
        final NameServerProcess first = nameServer();
        final String nameServers = first.address() + "," + nameServer().address();
        final PerigeeServer lost = broker("b1", nameServers);
        broker("b2", nameServers);
        final DefaultMQPushConsumer consumer = consumer(nameServers);
        final DefaultMQProducer producer = producer(nameServers);
        // The first messages go to the broker that is connected first.
        Await.until(() -> producer.fetchPublishMessageQueues(TOPIC).size() >= 2 * QUEUES);

        final Set<String> sent = new TreeSet<>();
        final Map<String, Integer> stored = new TreeMap<>();
        for (int i = 0; i < COUNT; i++)
        {
            stored.merge(send(producer, sent).getMessageQueue().getBrokerName(), 1, Integer::sum);
        }
        assertEquals(Map.of("b1", COUNT / 2, "b2", COUNT / 2), stored);
        assertEquals(2 * QUEUES, consumer.fetchSubscribeMessageQueues(TOPIC).size());
        awaitConsumed(sent);

        // The clients know the brokers, and need no NameServer for them.
        first.close();
        lost.close();
        for (int i = 0; i < COUNT; i++)
        {
            assertEquals("b2", send(producer, sent).getMessageQueue().getBrokerName());
        }
        awaitConsumed(sent);
    }

    @Test
    void shouldSendToTheOthersWhileABrokerIsDrained() throws Exception
    {
        final String nameServers = nameServer().address();
        broker("b1", nameServers);
        broker("b2", nameServers);
        final DefaultMQProducer producer = producer(nameServers);
        Await.until(() -> producer.fetchPublishMessageQueues(TOPIC).size() >= 2 * QUEUES);
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(nameServers));
            Admin admin = client.admin("b1"))
        {
            admin.drainBroker();
            assertTrue(admin.isBrokerDrained());
        }
        final Set<String> sent = new TreeSet<>();
        for (int i = 0; i < COUNT; i++)
        {
            assertEquals("b2", send(producer, sent).getMessageQueue().getBrokerName());
        }
        assertEquals(2 * QUEUES, producer.fetchPublishMessageQueues(TOPIC).size(), "no key moves");
    }

    @Test
    void shouldShareOneSessionOfEachBrokerAmongProducers() throws Exception
    {
        final String nameServers = nameServer().address();
        final List<PerigeeServer> brokers = List.of(broker("b1", nameServers), broker("b2", nameServers));
        final List<DefaultMQProducer> producers = new ArrayList<>();
        for (int i = 0; i < 20; i++)
        {
            producers.add(producer(nameServers));
        }
        Await.until(() -> producers.get(0).fetchPublishMessageQueues(TOPIC).size() >= 2 * QUEUES);
        final Set<String> sent = new TreeSet<>();
        for (final DefaultMQProducer producer : producers)
        {
            for (int i = 0; i < 2 * QUEUES; i++)
            {
                send(producer, sent);
            }
        }
        assertEquals(1, producerThreads());
        brokers.forEach((broker) -> assertEquals(1, sessions(broker)));

        producers.subList(1, producers.size()).forEach(DefaultMQProducer::shutdown);
        send(producers.get(0), sent);
        brokers.forEach((broker) -> assertEquals(1, sessions(broker)));
        producers.get(0).shutdown();
        brokers.forEach((broker) -> Await.until(() -> 0 == sessions(broker)));
    }

    @Test
    void shouldGoOnWithATopicThatIsCreatedAgain() throws Exception
    {
        final String nameServers = nameServer().address();
        broker("b1", nameServers);
        final DefaultMQProducer producer = producer(nameServers);
        consumer(nameServers);
        final Set<String> sent = new TreeSet<>();
        for (int i = 0; i < QUEUES * 3; i++)
        {
            send(producer, sent);
        }
        awaitConsumed(sent);
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(nameServers));
            Admin admin = client.admin("b1"))
        {
            admin.deleteTopic(TOPIC);
            final Message lost = new Message(TOPIC, "lost".getBytes());
            final String reason = assertThrows(MQClientException.class, () -> producer.send(lost)).getMessage();
            assertTrue(reason.contains("No route info of this topic: " + TOPIC), reason);
            admin.createTopic(TOPIC, QUEUES);
        }
        long queueOffset = -1;
        while (queueOffset < 0)
        {
            try
            {
                queueOffset = producer.send(new Message(TOPIC, "new".getBytes())).getQueueOffset();
            }
            catch (final MQClientException ignore)
            {
                Thread.sleep(1); // it looks the topic up twice a second
            }
        }
        assertEquals(0, queueOffset);
        sent.add("new");
        awaitConsumed(sent);
    }

    @Test
    void shouldCreateTopicsAutomaticallyAtAllBrokers() throws Exception
    {
        final String nameServers = nameServer().address();
        autoCreateQueues = 3;
        broker("b1", nameServers);
        broker("b2", nameServers);
        assertEquals(0, producer(nameServers).send(new Message("fills", "first".getBytes())).getQueueOffset());
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(nameServers)))
        {
            for (final String broker : List.of("b1", "b2"))
            {
                try (Admin admin = client.admin(broker))
                {
                    assertEquals(3, admin.describeTopic("fills").queueCount());
                }
            }
        }
    }

    private static long producerThreads()
    {
        return Thread.getAllStackTraces().keySet().stream()
            .filter((thread) -> "perigee-io".equals(thread.getName())).count();
    }

    private static long sessions(final PerigeeServer broker)
    {
        final AtomicLong sessions = new AtomicLong();
        AeronCounters.forEach(broker.driverDirectory(), (typeId, label, value) ->
            sessions.addAndGet(BrokerCounters.TYPE_SESSIONS == typeId ? value : 0));
        return sessions.get();
    }

    private DefaultMQProducer producer(final String nameServers) throws Exception
    {
        final DefaultMQProducer producer = new DefaultMQProducer("producers");
        producer.setNamesrvAddr(nameServers);
        producer.start();
        launched.add(producer::shutdown);
        return producer;
    }

    private static SendResult send(final DefaultMQProducer producer, final Set<String> sent) throws Exception
    {
        final String body = "message " + sent.size();
        sent.add(body);
        return producer.send(new Message(TOPIC, body.getBytes()));
    }

    private void awaitConsumed(final Set<String> sent)
    {
        Deadline.after(TIMEOUT).await(() -> consumed.containsAll(sent));
        assertEquals(sent, new TreeSet<>(consumed));
    }

    private DefaultMQPushConsumer consumer(final String nameServers) throws Exception
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("consumers");
        consumer.setNamesrvAddr(nameServers);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            messages.forEach((message) -> consumed.add(new String(message.getBody())));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        launched.add(consumer::shutdown);
        return consumer;
    }

    private NameServerProcess nameServer()
    {
        final NameServerProcess nameServer = Servers.nameServer();
        launched.add(nameServer);
        return nameServer;
    }

    private PerigeeServer broker(final String name, final String nameServers)
    {
        final PerigeeServer server = Servers.launch(new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, directory.resolve(name))
            .set(NAMESERVERS, nameServers)
            .set(BROKER_PORT, 0)
            .set(BrokerContext.NAME, name)
            .set(BrokerContext.AUTO_CREATE_QUEUES, autoCreateQueues)
            .set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.BACKOFF)
            .topic(TOPIC, QUEUES));
        launched.add(server);
        return server;
    }
}
