package io.perigee.testkit.usage;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Readers of a topic with the brokers b0 and b1, while b1 is away. */
class AwayBrokerReadersTest
{
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final Logger logger = Logger.getLogger("io.perigee.client");
    private final List<String> lines = new ArrayList<>();
    private final Set<String> consumed = new TreeSet<>();
    private final Handler handler = new Handler()
    {
        @Override
        public void publish(final LogRecord line)
        {
            lines.add(line.getMessage());
        }

        @Override
        public void flush()
        {
        }

        @Override
        public void close()
        {
        }
    };

    @BeforeEach
    void captureLog()
    {
        logger.addHandler(handler);
    }

    @AfterEach
    void releaseLog()
    {
        logger.removeHandler(handler);
    }

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 1)
    void shouldStartWithoutTheBrokerAndReadItWhenItReturns(final SimulatedCluster cluster) throws Exception
    {
        readAroundAbsence(cluster);
    }

    @PerigeeSimulation(topics = "orders:2", brokers = 2)
    void shouldDoTheSameForRaftGroups(final SimulatedCluster cluster) throws Exception
    {
        readAroundAbsence(cluster);
    }

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 1)
    void shouldNameTheBrokerOnceAndForgetItWhenItIsRemoved(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin admin = client.admin("b0"))
        {
            final DefaultMQPushConsumer consumer = shop.consume((order) -> consumed.add(Shop.text(order)));
            sendToBoth(shop);
            cluster.await(() -> 2 == consumed.size());
            takeAway(cluster, admin);
            cluster.advance(Duration.ofSeconds(30));
            assertEquals(1, awayLines(), lines::toString);
            assertEquals(1, consumer.getCounters().staleSubscribers());

            final int lineCount = lines.size();
            runTimers(cluster, 120);
            assertEquals(List.of(), lines.subList(lineCount, lines.size()));

            admin.removeBroker("b1");
            runTimers(cluster, 45);
            assertEquals(0, consumer.getCounters().staleSubscribers());
            assertEquals(2, consumer.fetchSubscribeMessageQueues(Shop.TOPIC).size());
            assertEquals(1, consumer.queryMessage(Shop.TOPIC, "k", 10, 0, Long.MAX_VALUE).getMessageList().size());
            client.addSubscriber(new Subscription().topic(Shop.TOPIC)).awaitConnected(LIMIT);
        }
    }

    private void readAroundAbsence(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin admin = client.admin("b0"))
        {
            sendToBoth(shop);
            final List<Node> stopped = takeAway(cluster, admin);

            final Instant start = cluster.now();
            final DefaultMQPushConsumer consumer = shop.consume((order) -> consumed.add(Shop.text(order)));
            assertTrue(cluster.now().isBefore(start.plusSeconds(2)), "the start waits for the broker");
            cluster.await(() -> consumed.contains("b0") && 1 == consumer.getCounters().staleSubscribers());
            assertEquals(1, awayLines(), lines::toString);
            assertEquals(4, consumer.fetchSubscribeMessageQueues(Shop.TOPIC).size());
            final MQClientException partial = assertThrows(MQClientException.class,
                () -> consumer.queryMessage(Shop.TOPIC, "k", 10, 0, Long.MAX_VALUE));
            assertTrue(partial.getMessage().contains("away: b1"), partial::toString);
            assertEquals(ErrorCode.BROKER_NOT_NAMED, assertThrows(PerigeeException.class,
                () -> client.addSubscriber(new Subscription().topic(Shop.TOPIC)).awaitConnected(LIMIT)).code());

            stopped.forEach(cluster::restart);
            cluster.await(LIMIT, () -> consumed.contains("b1") && 0 == consumer.getCounters().staleSubscribers());
        }
    }

    /** The kit skips quiet periods, in which the timers of routes and reconnects stand still. A fault ends those. */
    private static void runTimers(final SimulatedCluster cluster, final int seconds)
    {
        for (int passed = 0; passed < seconds; passed += 5)
        {
            cluster.heal();
            cluster.advance(Duration.ofSeconds(5));
        }
    }

    private long awayLines()
    {
        return lines.stream().filter((line) -> line.contains("billing") && line.contains("cluster remove")).count();
    }

    private static void sendToBoth(final Shop shop) throws Exception
    {
        for (final String broker : List.of("b0", "b1"))
        {
            shop.producer.send(
                new Message(Shop.TOPIC, "", "k", broker.getBytes(UTF_8)), new MessageQueue(Shop.TOPIC, broker, 0));
        }
    }

    private static List<Node> takeAway(final SimulatedCluster cluster, final Admin admin)
    {
        cluster.advance(Duration.ofSeconds(6));
        final List<Node> nodes = cluster.members().subList(cluster.members().size() / 2, cluster.members().size());
        nodes.forEach(cluster::kill);
        cluster.advance(Duration.ofSeconds(125));
        assertTrue(admin.brokers(Shop.TOPIC).get(1).isAway());

        return nodes;
    }
}
