package io.perigee.testkit.usage;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.StageLatency;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TopicInfo;
import io.perigee.client.WarmUpResult;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A client's warm-up leaves no trace in what the application owns, and says why it has not run. */
class WarmUpTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final UnsafeBuffer BODY = new UnsafeBuffer(new byte[8]);

    private final List<Object> calls = new ArrayList<>();

    @PerigeeSimulation(topics = "orders:2", seeds = 3)
    void shouldCallNoHandlerAndChangeNoTopicGroupOrMetric(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            final Publisher publisher = client.addIdempotentPublisher("orders", "", 0)
                .ackHandler((sequence, count, status, queueId, offset, position, length) -> calls.add(offset));
            final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders").group("billing"));
            client.addSubscriber(new Subscription().topic("orders").keys("a.>"));
            client.addSubscriber(new Subscription().topic("orders").inLogOrder());
            publisher.awaitConnected(TIMEOUT);
            subscriber.awaitConnected(TIMEOUT);

            assertComplete(client.warmUp());

            assertEquals(List.of(), calls);
            assertEquals(List.of("billing"), admin.listGroups().stream().map(Admin.Group::name).toList());
            assertEquals(0, admin.stageLatencies().stream().mapToLong(StageLatency::count).sum());
            cluster.poll(client, () -> publisher.poll() + subscriber.poll((it) -> calls.add(it.queueOffset()), 10));
            cluster.await(() -> publisher.offer(BODY, 0, 8) > 0);
            cluster.await(() -> 2 == calls.size());
            assertEquals(List.of(0L, 0L), calls);
            assertEquals(List.of(0L, 0L), List.of(client.counters().backPressured(), client.counters().reconnects()));
        }
    }

    @PerigeeSimulation(brokers = 3, replicas = 1)
    void shouldUseOnlyABrokerOfTheApplication(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin any = client.admin())
        {
            final String broker = any.brokers().getLast().name();
            try (Admin admin = client.admin(broker))
            {
                admin.createTopic("orders", 1);
            }
            client.addPublisher("orders", 0);
            client.addSubscriber(new Subscription().topic("missing"));
            // The route of a new topic is incomplete at first.
            cluster.advance(Duration.ofSeconds(3));

            assertComplete(client.warmUp());
            assertComplete(client.warmUp());

            any.brokers().forEach((each) ->
            {
                try (Admin admin = client.admin(each.name()))
                {
                    admin.listTopics().stream().map(TopicInfo::name).sorted().forEach(calls::add);
                }
            });
            assertEquals(List.of("%WARM_UP%" + broker, "orders"), calls);
        }
    }

    @PerigeeSimulation(brokers = 2, replicas = 1)
    void shouldEndInTimeAlthoughManyRoutesLackABroker(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin any = client.admin())
        {
            final String away = any.brokers().getFirst().name();
            for (int i = 0; i < 20; i++)
            {
                client.addSubscriber(new Subscription().topic("missing-" + i));
            }
            cluster.kill(cluster.leader(away));

            final WarmUpResult result = client.warmUp();

            assertTrue(result.duration().compareTo(Duration.ofSeconds(5)) < 0, result::toString);
            assertTrue(result.messageCount() > 0 || result.skipped().contains(away), result::toString);
        }
    }

    @PerigeeSimulation(topics = "orders:2", replicas = 1)
    void shouldWarmUpEachClassicClientBesideRealMessages(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin admin = client.admin())
        {
            final DefaultMQPushConsumer consumer = shop.consume((message) -> calls.add(Shop.text(message)));
            final DefaultLitePullConsumer puller = new DefaultLitePullConsumer("audit");
            puller.setNamesrvAddr(cluster.nameServer());
            puller.setNamespaceV2("test");
            puller.start();
            shop.send("first");

            assertComplete(shop.producer.warmUp());
            assertComplete(consumer.warmUp());
            assertComplete(puller.warmUp());

            puller.shutdown();
            shop.send("second");
            cluster.await(() -> calls.size() >= 2);
            assertEquals(List.of("first", "second"), calls);
            assertEquals(List.of("billing"), admin.listGroups().stream().map(Admin.Group::name).toList());
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldNeedRightsOnlyToTheScratchTopic(final SimulatedCluster cluster)
    {
        grant(cluster, "orders");
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().credentials(Path.of("risk.pem"))))
        {
            assertSkipped(client.warmUp(), "%WARM_UP%");
            assertEquals(0, client.counters().refusals());

            grant(cluster, "%WARM_UP%*");
            assertComplete(client.warmUp());
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldSayThatItMayNotReadTheScratchTopic(final SimulatedCluster cluster)
    {
        cluster.applyPolicy(new Policy(Map.of("risk",
            new UserRules(List.of("orders"), List.of("%WARM_UP%*"), List.of(), List.of(), false, Quotas.NONE)),
            Quotas.NONE, Set.of()));
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().credentials(Path.of("risk.pem"))))
        {
            final String skipped = client.warmUp().skipped();

            assertTrue(skipped.contains("'read'") && skipped.contains(ErrorCode.ACCESS_DENIED.label()), skipped);
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldEndInTimeWithoutABroker(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            cluster.kill(cluster.leader());
            assertSkipped(client.warmUp(), "(PG-");
            assertSkipped(shop.producer.warmUp(), "(PG-");

            cluster.kill(cluster.nameServerNode());
            assertSkipped(client.warmUp(), "(PG-");
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldEndAtAnInterruptAndAfterAClose(final SimulatedCluster cluster)
    {
        final PerigeeClient client = PerigeeClient.connect(new ClientContext());
        Thread.currentThread().interrupt();
        final WarmUpResult interrupted = client.warmUp();
        assertTrue(Thread.interrupted());
        assertSkipped(interrupted, "it was interrupted, or its client was closed");

        client.close();
        assertSkipped(client.warmUp(), "closed");
    }

    @PerigeeSimulation(replicas = 1, settings = "perigee.broker.admin.token=of-the-operator")
    void shouldNeedNoTokenOfTheOperator(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            assertEquals(ErrorCode.NOT_AUTHORIZED,
                assertThrows(PerigeeException.class, () -> admin.createTopic("orders", 1)).code());

            assertComplete(client.warmUp());
        }
    }

    @PerigeeSimulation(topics = "orders:1", brokers = 2, replicas = 1)
    void shouldPassOverADrainedBroker(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin any = client.admin();
            Admin first = client.admin(any.brokers().getFirst().name()))
        {
            first.drainBroker();
            cluster.advance(Duration.ofSeconds(3));

            assertComplete(client.warmUp());
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1, settings = "perigee.journal.retention.length=32m")
    void shouldLeaveTheSpaceOfTheLogToRealMessages(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            assertComplete(client.warmUp());

            final List<WarmUpResult> results = Stream.generate(client::warmUp).limit(30).toList();

            assertSkipped(results.getLast(), ErrorCode.NO_SPARE_SPACE.label());
            assertTrue(results.stream().mapToLong(WarmUpResult::messageCount).sum() < 2_000, results::toString);
            shop.send("still accepted");
        }
    }

    @PerigeeSimulation(topics = "orders:1", brokers = 2, replicas = 1)
    void shouldEndBeforeTheSessionsOfItsCallerExpire(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin any = client.admin())
        {
            final String other = any.brokers().getLast().name();
            final Publisher publisher = client.addIdempotentPublisher("orders", other, 0);
            final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders").broker(other));
            publisher.awaitConnected(TIMEOUT);
            subscriber.awaitConnected(TIMEOUT);
            cluster.advance(Duration.ofMillis(3_900));

            final WarmUpResult result = client.warmUp();

            assertSkipped(result, "would have lost its session");
            cluster.poll(client, () -> publisher.poll() + subscriber.poll((it) -> calls.add(it.queueOffset()), 10));
            cluster.await(() -> publisher.offer(BODY, 0, 8) > 0);
            cluster.await(() -> !calls.isEmpty());
            assertEquals(0, client.counters().reconnects());
            assertComplete(client.warmUp());
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldNotHurryForAnAdminOrForASessionThatHasExpired(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            client.addPublisher("orders", 0).awaitConnected(TIMEOUT);
            cluster.advance(Duration.ofSeconds(6));
            admin.listTopics();
            cluster.advance(Duration.ofSeconds(4));

            assertComplete(client.warmUp());
        }
    }

    /** All clients share the broker's link of 2 Mbit/s. */
    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldNotQueueUpOnASlowLink(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            PerigeeClient trader = PerigeeClient.connect(new ClientContext()))
        {
            final Publisher orders = trader.addPublisher("orders", 0);
            orders.awaitConnected(TIMEOUT);
            cluster.limitRate(cluster.leader(), 250_000);
            final Delays delays = new Delays(cluster, orders);
            cluster.poll(trader, delays::poll);

            assertTrue(client.warmUp().messageCount() > 128);
            assertTrue(shop.producer.warmUp().messageCount() > 128);

            assertTrue(delays.count > 10 && delays.longestMs < 40, () -> delays.count + ", " + delays.longestMs);
        }
    }

    /** Sends one order at a time, and notes the longest wait for an answer. */
    private static final class Delays
    {
        private final SimulatedCluster cluster;
        private final Publisher orders;
        private long sentMs;
        private long longestMs;
        private int count;

        Delays(final SimulatedCluster cluster, final Publisher orders)
        {
            this.cluster = cluster;
            this.orders = orders;
        }

        int poll()
        {
            final int workCount = orders.poll();
            final long nowMs = cluster.now().toEpochMilli();
            if (0 != orders.inFlight())
            {
                longestMs = Math.max(longestMs, nowMs - sentMs);
            }
            else if (nowMs - sentMs >= 10 && orders.offer(BODY, 0, 8) > 0)
            {
                sentMs = nowMs;
                count++;
            }
            return workCount;
        }
    }

    private static void grant(final SimulatedCluster cluster, final String topic)
    {
        cluster.applyPolicy(new Policy(
            Map.of("risk", new UserRules(List.of(topic), List.of(topic), List.of(), List.of(), false, Quotas.NONE)),
            Quotas.NONE, Set.of()));
    }

    private static void assertComplete(final WarmUpResult result)
    {
        assertEquals("", result.skipped());
        assertTrue(result.messageCount() >= 128, result::toString);
    }

    private static void assertSkipped(final WarmUpResult result, final String reason)
    {
        assertFalse(result.isComplete());
        assertEquals(0, result.messageCount());
        assertTrue(result.skipped().startsWith("The warm-up has not run"), result::toString);
        assertTrue(result.skipped().contains(reason), result::toString);
        assertTrue(result.duration().compareTo(Duration.ofSeconds(5)) < 0, result::toString);
    }
}
