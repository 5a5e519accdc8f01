package io.perigee.testkit.usage;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.record.RecordView;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A reader of last values that ignores the start of a snapshot loses the keys that a later snapshot omits. */
class DeletedKeysTest
{
    private static final String PRICES = "prices";
    private static final Duration SETTLING = Duration.ofSeconds(10);
    private static final Set<String> ALL = Set.of("a", "b", "c", "d", "e", "f");

    private final Set<String> keys = new TreeSet<>();
    private final MessageHandler handler = (record) -> apply(
        record.buffer().getStringWithoutLengthUtf8(record.keysOffset(), record.keysLength()), record.bodyLength());

    @PerigeeSimulation(topics = "prices:1:last-values", replicas = 3)
    void shouldDeleteKeysWhoseTombstonesTheBrokerHasDropped(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Subscriber subscriber = client.addSubscriber(new Subscription().topic(PRICES).tags("fx").conflate()))
        {
            client.admin().keepLastValues(PRICES, 8, 256);
            set(shop, ALL);
            cluster.await(() -> subscriber.poll(handler, 1) >= 0 && ALL.equals(keys));

            // The reader gets nothing while the broker drops the tombstones of its keys.
            cluster.isolate(cluster.node(client));
            cluster.await(() -> subscriber.poll(handler, 1) >= 0 && !subscriber.isConnected());
            delete(shop, Set.of("a", "b", "c"));
            for (int i = 0; i < 1_100; i++)
            {
                set(shop, Set.of("other" + i));
                delete(shop, Set.of("other" + i));
            }
            cluster.heal();

            cluster.await(() -> subscriber.poll(handler, 1) >= 0 && Set.of("d", "e", "f").equals(keys));
        }
    }

    @PerigeeSimulation(topics = "prices:4:last-values", replicas = 1)
    void shouldDeleteTheKeysOfARecreatedTopicWithFewerQueues(final SimulatedCluster cluster) throws Exception
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Subscriber subscriber = client.addSubscriber(new Subscription().topic(PRICES).fromLastValues()))
        {
            try (Shop shop = new Shop(cluster.nameServer()))
            {
                set(shop, ALL);
            }
            cluster.await(() -> subscriber.poll(handler, 1) >= 0 && ALL.equals(keys));
            client.admin().deleteTopic(PRICES);
            client.admin().createTopic(PRICES, 2);
            client.admin().keepLastValues(PRICES, 8, 256);
            cluster.advance(SETTLING);
            try (Shop shop = new Shop(cluster.nameServer()))
            {
                set(shop, Set.of("b", "c"));
            }

            cluster.await(() -> subscriber.poll(handler, 1) >= 0 && subscriber.isSnapshotComplete() &&
                Set.of("b", "c").equals(keys));
        }
    }

    @PerigeeSimulation(topics = { "orders:1", "prices:2:last-values" }, brokers = 2, replicas = 1)
    void shouldDeleteKeysWhoseTombstonesAConsumerHasDroppedFromItsCache(final SimulatedCluster cluster)
        throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer()))
        {
            final AtomicBoolean isSuspended = new AtomicBoolean();
            final DefaultMQPushConsumer consumer = shop.newConsumer("screen", Shop.TOPIC);
            consumer.subscribe(PRICES, MessageSelector.byTag("fx").fromLastValues());
            consumer.setSnapshotListener((queue) -> {});
            consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
            {
                if (isSuspended.get())
                {
                    return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
                }
                apply(messages);
                return ConsumeOrderlyStatus.SUCCESS;
            });
            consumer.start();
            set(shop, ALL);
            cluster.await(() -> ALL.equals(keys));

            isSuspended.set(true);
            delete(shop, Set.of("a", "b", "c", "e"));
            cluster.advance(SETTLING);
            consumer.unsubscribe(Shop.TOPIC);
            cluster.advance(SETTLING);
            isSuspended.set(false);
            set(shop, Set.of("g"));
            cluster.advance(SETTLING);

            assertEquals(Set.of("d", "f", "g"), keys);
        }
    }

    @PerigeeSimulation(topics = "prices:2:last-values", replicas = 1)
    void shouldDeleteKeysOfAQueueThatAnotherMemberHasRead(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer()))
        {
            final DefaultLitePullConsumer consumer = startLitePull(cluster, "first");
            set(shop, ALL);
            cluster.await(() -> apply(consumer.poll(0)) && ALL.equals(keys));
            final DefaultLitePullConsumer other = startLitePull(cluster, "second");
            cluster.await(() -> apply(consumer.poll(0)) && !other.poll(0).isEmpty());

            delete(shop, Set.of("a", "b", "c", "d"));
            other.shutdown();

            cluster.await(() -> apply(consumer.poll(0)) && Set.of("e", "f").equals(keys));
            consumer.shutdown();
        }
    }

    @PerigeeSimulation(topics = "prices:2:last-values", replicas = 1)
    void shouldHoldOnlyTheKeysOfAChangingWatchList(final SimulatedCluster cluster) throws Exception
    {
        final HeldKeys held = new HeldKeys();
        final Subscription watching = new Subscription().topic(PRICES).keys("a").conflate().heldKeys((topic) -> held);
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Subscriber subscriber = client.addSubscriber(watching))
        {
            client.admin().keepLastValues(PRICES, 4096, 256);
            set(shop, Set.of("a"));
            for (int round = 1; round <= 6; round++)
            {
                final String prefix = round + ".";
                final int count = 1 + 500 * round;
                set(shop, IntStream.range(0, 500).mapToObj((i) -> prefix + i).collect(Collectors.toSet()));
                subscriber.watch(PRICES, prefix + ">");
                cluster.await(() -> subscriber.poll(handler, 100) >= 0 && count == keys.size());
                subscriber.unwatch(PRICES, prefix + ">");
            }
        }

        // An empty snapshot deletes each key that is held.
        final int deliveredCount = keys.size();
        for (int queueId = 0; queueId < 2; queueId++)
        {
            held.onSnapshotStart(queueId, 2);
            RecordView tombstone;
            while (null != (tombstone = held.nextTombstone(1, queueId, 0, 0)))
            {
                handler.onMessage(tombstone);
                held.onMessage(tombstone, 0);
            }
        }
        assertFalse(keys.contains("a"));
        assertTrue(deliveredCount - keys.size() <= 1024, deliveredCount - keys.size() + " keys were held");
    }

    private static DefaultLitePullConsumer startLitePull(final SimulatedCluster cluster, final String name)
        throws Exception
    {
        final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer("screens");
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.setInstanceName(name);
        consumer.subscribe(PRICES, MessageSelector.byTag("*").conflate());
        consumer.start();
        return consumer;
    }

    private static void set(final Shop shop, final Set<String> changed) throws Exception
    {
        for (final String key : new TreeSet<>(changed))
        {
            shop.producer.send(new Message(PRICES, "fx", key, new byte[1]));
        }
    }

    private static void delete(final Shop shop, final Set<String> deleted) throws Exception
    {
        for (final String key : new TreeSet<>(deleted))
        {
            shop.producer.send(Message.deletionOf(PRICES, "fx", key));
        }
    }

    private boolean apply(final List<MessageExt> messages)
    {
        messages.forEach((message) -> apply(message.getKeys(), message.getBody().length));
        return true;
    }

    private void apply(final String key, final int bodyLength)
    {
        if (0 == bodyLength)
        {
            keys.remove(key);
        }
        else
        {
            keys.add(key);
        }
    }
}
