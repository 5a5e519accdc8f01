package io.perigee.testkit.usage;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.function.Executable;

import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Only an operator adds a broker to a topic, and only by force if the topic has last values. */
class JoiningBrokerTest
{
    private static final String PRICES = "prices";
    private static final Duration SETTLING = Duration.ofSeconds(5);

    @PerigeeSimulation(topics = "orders:1", brokers = 2, replicas = 3)
    void shouldKeepARemovedBrokerOutOfItsTopicsUntilItIsResumed(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            shop.producer.send(Shop.order("old"), new MessageQueue(Shop.TOPIC, "b1", 0));
            removeAndRestart(cluster, client);
            assertEquals(List.of("b0"), route(client, Shop.TOPIC));
            cluster.restart(cluster.nameServerNode());
            cluster.advance(SETTLING);

            assertEquals(List.of("b0"), route(client, Shop.TOPIC));
            assertEquals(List.of(Obstacle.DRAINED, Obstacle.REMOVED), client.admin("b1").describeReplica().obstacles());
            try (Subscriber rescue = client.addSubscriber(new Subscription().topic(Shop.TOPIC).broker("b1")))
            {
                cluster.await(() -> 1 == rescue.poll((order) -> {}, 1));
            }

            client.admin("b1").resumeBroker();
            cluster.advance(SETTLING);
            assertEquals(List.of("b0", "b1"), route(client, Shop.TOPIC));
            assertEquals(List.of(), client.admin("b1").describeReplica().obstacles());
        }
    }

    @PerigeeSimulation(topics = "prices:2:last-values", brokers = 2, replicas = 1)
    void shouldBringOutdatedValuesBackOnlyByForce(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            assertEquals("b1", shop.producer.send(price("b")).getMessageQueue().getBrokerName());
            removeAndRestart(cluster, client);

            assertNull(client.lastValue(PRICES, "b", SETTLING));
            assertKeysWouldMove(() -> client.admin("b1").resumeBroker());
            client.admin("b1").forceResumeBroker();
            cluster.advance(SETTLING);
            assertEquals(List.of("b0", "b1"), route(client, PRICES));
        }
    }

    @PerigeeSimulation(topics = "orders:1", brokers = 3, replicas = 1)
    void shouldAddABrokerToLastValuesOnlyByForce(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            for (final String broker : List.of("b0", "b1"))
            {
                client.admin(broker).createTopic(PRICES, 2);
                client.admin(broker).keepLastValues(PRICES, 10, 256);
                cluster.advance(SETTLING);
            }
            shop.producer.send(price("b"));

            assertKeysWouldMove(() -> client.admin("b2").createTopic(PRICES, 2));
            final String text = assertThrows(
                MQClientException.class, () -> shop.producer.createTopic("", PRICES, 2, null)).getMessage();
            assertTrue(text.contains(ErrorCode.KEYS_WOULD_MOVE.label()), text);
            assertEquals(2, client.admin("b0").createTopic(PRICES, 2).queueCount());
            assertEquals(List.of("b0", "b1"), route(client, PRICES));

            client.admin("b2").forceCreateTopic(PRICES, 2);
            cluster.advance(SETTLING);
            assertEquals(List.of("b0", "b1", "b2"), route(client, PRICES));
        }
    }

    @PerigeeSimulation(topics = "orders:1", brokers = 2, replicas = 1)
    void shouldLetEachBrokerKeepItsOwnLastValues(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            for (final String topic : List.of("PERIGEE_GATEWAY", "copy%bookmark"))
            {
                client.admin("b1").createTopic(topic, 1);
                client.admin("b1").keepLastValues(topic, 10, 256);
                cluster.advance(SETTLING);
                shop.producer.send(new Message(topic, "", "a", new byte[1]));

                assertEquals(1, client.admin("b0").createTopic(topic, 1).queueCount());
            }

            removeAndRestart(cluster, client);
            client.admin("b1").resumeBroker();
            cluster.advance(SETTLING);
            assertEquals(List.of(), client.admin("b1").describeReplica().obstacles());
        }
    }

    @PerigeeSimulation(topics = "orders:1", brokers = 3, replicas = 1)
    void shouldNeedAnAwayBrokerOnlyIfTheTopicMayKeepLastValues(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            List.of("%RETRY%g", "plain", PRICES).forEach((topic) -> client.admin("b0").createTopic(topic, 1));
            client.admin("b1").createTopic("plain", 1);
            cluster.advance(SETTLING);
            cluster.members().stream().filter((it) -> it.toString().contains("b0")).forEach(cluster::kill);
            cluster.await(() -> client.admin("b1").brokers().stream().anyMatch(BrokerInfo::isAway));

            assertEquals(1, client.admin("b2").createTopic("%RETRY%g", 1).queueCount());
            assertEquals(1, client.admin("b2").createTopic("plain", 1).queueCount());
            assertEquals(ErrorCode.BROKER_AWAY,
                assertThrows(PerigeeException.class, () -> client.admin("b2").createTopic(PRICES, 1)).code());
        }
    }

    @PerigeeSimulation(topics = "orders:1", brokers = 3, replicas = 1)
    void shouldCreateTopicsAtOneBrokerAfterTheOtherWithoutWaiting(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            final List<Admin> admins = List.of(client.admin("b0"), client.admin("b1"), client.admin("b2"));
            final long startMs = client.context().epochClock().time();
            for (final String topic : List.of("a", "b", "c", "d", "e", "f", "g", "h", "i", "j"))
            {
                admins.forEach((admin) -> admin.createTopic(topic, 1));
            }

            final long elapsedMs = client.context().epochClock().time() - startMs;
            assertTrue(elapsedMs < 1_000, elapsedMs + " ms");
        }
    }

    private static void removeAndRestart(final SimulatedCluster cluster, final PerigeeClient client)
    {
        final List<Node> members = cluster.members().stream().filter((it) -> it.toString().contains("b1")).toList();
        cluster.advance(SETTLING);
        members.forEach(cluster::kill);
        try (Admin admin = client.admin("b0"))
        {
            admin.removeBroker("b1");
        }
        cluster.advance(SETTLING);
        members.forEach(cluster::restart);
        cluster.advance(SETTLING.multipliedBy(2));
    }

    private static List<String> route(final PerigeeClient client, final String topic)
    {
        return client.admin().brokers(topic).stream().map(BrokerInfo::name).sorted().toList();
    }

    private static Message price(final String key)
    {
        return new Message(PRICES, "", key, new byte[1]);
    }

    private static void assertKeysWouldMove(final Executable change)
    {
        assertEquals(ErrorCode.KEYS_WOULD_MOVE, assertThrows(PerigeeException.class, change).code());
    }
}
