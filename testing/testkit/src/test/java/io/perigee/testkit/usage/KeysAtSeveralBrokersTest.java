package io.perigee.testkit.usage;

import io.perigee.client.ClientContext;
import io.perigee.client.KeyBroker;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Outputs;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Processor;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Service;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Step;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.function.Executable;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A sender at one broker puts a key into the queue that a producer chooses, or refuses it. */
class KeysAtSeveralBrokersTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final String PRICES = "prices";

    @PerigeeSimulation(topics = { "orders:2", "prices:2" }, brokers = 3, replicas = 1)
    void shouldAgreeWithTheProducer(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            final List<MessageQueue> inputs = shop.producer.fetchPublishMessageQueues(Shop.TOPIC);
            final String broker = inputs.get(2).getBrokerName();
            inputs.stream().map(MessageQueue::getBrokerName).distinct()
                .forEach((name) -> client.admin(name).keepLastValues(PRICES, 100, 256));
            final List<String> refused = deleteInSteps(shop);
            final Publisher publisher = client.addPublisher(PRICES, broker, 0);
            publisher.awaitConnected(TIMEOUT);

            for (final String key : List.of("a", "b", "c", "d", "e", "f"))
            {
                final MessageQueue home =
                    shop.producer.send(new Message(PRICES, "", key, new byte[1])).getMessageQueue();
                final boolean isForeign = !broker.equals(home.getBrokerName());
                final UnsafeBuffer bytes = new UnsafeBuffer(key.getBytes(UTF_8));
                final OutgoingMessage price = new OutgoingMessage().keys(bytes, 0, 1).body(bytes, 0, 1).queueByKey();
                final long expected = isForeign ? Publisher.KEY_AT_OTHER_BROKER : 0;

                assertEquals(expected, Math.min(0, publisher.offer(price)));
                assertEquals(expected, Math.min(0, publisher.offer(new Step().send(publisher.topic(), price))));
                assertTrue(publisher.awaitAnswers(TIMEOUT));
                shop.producer.send(Shop.order(key), inputs.get(2));
                cluster.advance(Duration.ofMillis(500));
                publisher.poll();

                assertEquals(isForeign, refused.contains(key));
                assertEquals(isForeign ? 1 : 4, shop.producer.maxOffset(home));
            }
        }
    }

    @PerigeeSimulation(topics = "prices:2:last-values", brokers = 2, replicas = 3)
    void shouldRefuseANamedQueueAtAnotherBrokerThanThatOfTheKey(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            PerigeeClient sharding = PerigeeClient.connect(new ClientContext()
                .set(ClientContext.KEY_BROKER, KeyBroker.NAMED)))
        {
            // The key "a" has queue 1 of b0. The first send of a producer is checked too.
            final MessageQueue foreign = new MessageQueue(PRICES, "b1", 0);
            assertRefused(ErrorCode.KEY_AT_OTHER_BROKER, () -> shop.producer.send(price("a"), foreign));
            assertRefused(ErrorCode.KEY_AT_OTHER_BROKER, () -> shop.producer.send(price("a"), (q, m, a) -> foreign, 0));
            assertRefused(ErrorCode.KEY_AT_OTHER_BROKER,
                () -> shop.producer.send(List.of(price("b"), price("a")), foreign));
            shop.producer.send(price("a"), new MessageQueue(PRICES, "b0", 0));

            final Publisher publisher = client.addPublisher(PRICES, "b1", 0);
            publisher.awaitConnected(TIMEOUT);
            final UnsafeBuffer key = new UnsafeBuffer("a".getBytes(UTF_8));
            final OutgoingMessage price = new OutgoingMessage().keys(key, 0, 1).body(key, 0, 1);
            final MessageBatch batch = new MessageBatch(256);
            batch.add(price);
            assertEquals(Publisher.KEY_AT_OTHER_BROKER, publisher.offer(price));
            assertEquals(Publisher.KEY_AT_OTHER_BROKER, publisher.offerBatch(0, batch));
            assertEquals(Publisher.KEY_AT_OTHER_BROKER, publisher.offer(new Step().send(publisher.topic(), 1, price)));
            assertEquals(0, shop.producer.maxOffset(foreign));

            final Publisher named = sharding.addPublisher(PRICES, "b1", 0);
            named.awaitConnected(TIMEOUT);
            assertTrue(named.offer(price) > 0 && named.awaitAnswers(TIMEOUT));
        }
    }

    @PerigeeSimulation(topics = "prices:2:last-values", brokers = 2, replicas = 1)
    void shouldRefuseABatchWhoseKeysHaveSeveralQueues(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer()))
        {
            assertRefused(ErrorCode.REQUEST_INVALID, () -> shop.producer.send(List.of(price("a"), price("b"))));
            assertNull(shop.producer.lastValue(PRICES, "a"));
            assertEquals(new MessageQueue(PRICES, "b0", 1),
                shop.producer.send(List.of(price("a"), price("e"))).getMessageQueue());
        }
    }

    @PerigeeSimulation(topics = { "orders:1", "prices:2:last-values" }, brokers = 2, replicas = 1)
    void shouldRefuseOutputsThatNameAQueueAtAnotherBroker(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Processor processor =
                client.addProcessor(new Subscription().topic(Shop.TOPIC).broker("b1").group("quoter"));
            ServiceInstance service =
                client.addService("quotes", new Subscription().topic(Shop.TOPIC).broker("b1"), new Quoting()))
        {
            final PublishedTopic prices = processor.addTopic(PRICES);
            service.awaitReady(TIMEOUT);
            // The key "a" has queue 1 of b0.
            shop.producer.send(Shop.order("a"), new MessageQueue(Shop.TOPIC, "b1", 0));

            assertStops(cluster, () -> processor.poll((order, step) -> step.send(prices, 0, quote(order)), 1));
            assertStops(cluster, service::poll);
            assertEquals(0, shop.producer.maxOffset(new MessageQueue(PRICES, "b1", 0)));
        }
    }

    @PerigeeSimulation(topics = "prices:2:last-values", brokers = 2, replicas = 1)
    void shouldLookUpTheKeysOfOneBrokerWhileTheOtherIsAway(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            // The keys "a" and "e" have queue 1 of b0.
            shop.producer.send(price("a"));
            assertEquals("b1", shop.producer.send(price("b")).getMessageQueue().getBrokerName());
            cluster.advance(Duration.ofSeconds(2));
            cluster.kill(cluster.leader("b1"));
            assertEquals(1, client.lastValue(PRICES, "a", TIMEOUT).record().bodyLength());
            assertNull(client.lastValue(PRICES, "e", Duration.ofSeconds(1)));

            cluster.restart(cluster.nameServerNode());
            cluster.advance(Duration.ofSeconds(5));
            assertEquals("a", shop.producer.lastValue(PRICES, "a").getKeys());
            assertNull(client.lastValue(PRICES, "e", TIMEOUT));
            assertEquals(ErrorCode.BROKER_AWAY,
                assertThrows(PerigeeException.class, () -> client.lastValue(PRICES, "b", TIMEOUT)).code());
        }
    }

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 3)
    void shouldAgreeWithTheSelectorInAPlainTopic(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            PerigeeClient sharding =
                PerigeeClient.connect(new ClientContext().set(ClientContext.KEY_BROKER, KeyBroker.NAMED)))
        {
            cluster.advance(Duration.ofSeconds(5));
            final Publisher publisher = client.addPublisher(Shop.TOPIC, "b1", 0);
            publisher.awaitConnected(TIMEOUT);
            for (final String key : List.of("a", "b", "c", "d"))
            {
                final MessageQueue home =
                    shop.producer.send(Shop.order(key), new SelectMessageQueueByHash(), key).getMessageQueue();
                final boolean isForeign = !"b1".equals(home.getBrokerName());
                final long expected = isForeign ? Publisher.KEY_AT_OTHER_BROKER : 0;
                final MessageBatch batch = new MessageBatch(256);
                batch.add(byKey(key));

                assertEquals(expected, Math.min(0, publisher.offer(byKey(key))));
                assertEquals(expected, Math.min(0, publisher.offerBatch(home.getQueueId(), batch)));
                assertEquals(expected, Math.min(0, publisher.offer(new Step().send(publisher.topic(), byKey(key)))));
                assertTrue(publisher.awaitAnswers(TIMEOUT));
                assertEquals(isForeign ? 1 : 4, shop.producer.maxOffset(home));
            }

            final Publisher named = sharding.addPublisher(Shop.TOPIC, "b1", 0);
            named.awaitConnected(TIMEOUT);
            assertTrue(named.offer(byKey("a")) > 0 && named.awaitAnswers(TIMEOUT));
        }
    }

    @PerigeeSimulation(topics = "orders:2", replicas = 1)
    void shouldPlaceKeysAtOneBrokerWithoutANameServer(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            cluster.advance(Duration.ofSeconds(5));
            final Publisher publisher = client.addPublisher(Shop.TOPIC, 0);
            publisher.awaitConnected(TIMEOUT);
            cluster.kill(cluster.nameServerNode());
            cluster.poll(client, publisher::poll);
            cluster.advance(Duration.ofMinutes(1));

            cluster.await(TIMEOUT, () -> publisher.poll() >= 0 && publisher.offer(byKey("a")) > 0);
            assertTrue(publisher.awaitAnswers(TIMEOUT));
        }
    }

    private static OutgoingMessage byKey(final String key)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(key.getBytes(UTF_8));
        return new OutgoingMessage().keys(bytes, 0, 1).body(bytes, 0, 1).queueByKey();
    }

    private static void assertStops(final SimulatedCluster cluster, final Runnable poll)
    {
        assertEquals(ErrorCode.KEY_AT_OTHER_BROKER, assertThrows(PerigeeException.class, () ->
        {
            for (long ms = 0; ms < TIMEOUT.toMillis(); ms++)
            {
                poll.run();
                cluster.advance(Duration.ofMillis(1));
            }
        }).code());
    }

    private static OutgoingMessage quote(final RecordView order)
    {
        return new OutgoingMessage().keys(order.buffer(), order.bodyOffset(), order.bodyLength())
            .body(order.buffer(), order.bodyOffset(), order.bodyLength());
    }

    private static Message price(final String key)
    {
        return new Message(PRICES, "", key, new byte[1]);
    }

    private static void assertRefused(final ErrorCode code, final Executable send)
    {
        final String text = assertThrows(MQClientException.class, send).getMessage();
        assertTrue(text.contains(code.label()), text);
    }

    /** Returns the keys that are refused. */
    private static List<String> deleteInSteps(final Shop shop) throws Exception
    {
        final List<String> refused = new ArrayList<>();
        final DefaultMQPushConsumer consumer = shop.newConsumer("cleaner", Shop.TOPIC);
        consumer.registerStepListener((orders, step) ->
        {
            final String key = Shop.text(orders.get(0));
            if (null == step.getRefusal())
            {
                step.send(Message.deletionOf(PRICES, "", key));
            }
            else if (ErrorCode.KEY_AT_OTHER_BROKER == step.getRefusal().code())
            {
                refused.add(key);
            }
        });
        consumer.start();
        return refused;
    }

    private static final class Quoting implements Service
    {
        @Override
        public void onMessage(final RecordView order, final Outputs out)
        {
            out.send(PRICES, 0, quote(order));
        }

        @Override
        public void save(final OutputStream state)
        {
        }

        @Override
        public void load(final InputStream state)
        {
        }
    }
}
