package io.perigee.testkit.usage;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Requester;
import io.perigee.client.Step;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A key keeps its queue while one of the brokers of its topic takes no messages. */
class AwayBrokerKeysTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final int KEYS = 8;

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 3)
    void shouldMoveKeysOnlyWhenAnAwayBrokerIsRemoved(final SimulatedCluster cluster) throws Exception
    {
        final List<MessageQueue> homes = homes(cluster);
        final String away = homes.get(0).getBrokerName();
        final List<Node> members = cluster.members().stream().filter((it) -> it.toString().contains(away)).toList();
        members.forEach(cluster::kill);
        cluster.restart(cluster.nameServerNode());
        cluster.advance(Duration.ofSeconds(5));

        assertOnlyItsKeysFail(cluster, homes, away);

        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            assertEquals(List.of(away),
                admin.brokers(Shop.TOPIC).stream().filter(BrokerInfo::isAway).map(BrokerInfo::name).toList());
            admin.removeBroker(away);
        }
        cluster.restart(cluster.nameServerNode());
        cluster.advance(Duration.ofSeconds(5));
        homes(cluster).forEach((queue) -> assertNotEquals(away, queue.getBrokerName()));
    }

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 1)
    void shouldKeepTheKeysOfADrainedBroker(final SimulatedCluster cluster) throws Exception
    {
        final List<MessageQueue> homes = homes(cluster);
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            client.admin(homes.get(0).getBrokerName()).drainBroker();
        }
        cluster.advance(Duration.ofSeconds(1));

        assertOnlyItsKeysFail(cluster, homes, homes.get(0).getBrokerName());
    }

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 1)
    void shouldSendKeysOfAPublisherWithoutABrokerToTheFirstOne(final SimulatedCluster cluster)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[] {'k'});
        final OutgoingMessage keyed = new OutgoingMessage().keys(bytes, 0, 1).body(bytes, 0, 1);
        final MessageBatch batch = new MessageBatch(1024);
        batch.add(keyed);
        final List<Function<Publisher, Long>> offers = List.of((it) -> it.offer(keyed),
            (it) -> it.offerBatch(it.topic(), 0, batch), (it) -> it.offer(new Step().send(it.topic(), keyed)));
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            final String first = client.admin().brokers(Shop.TOPIC).get(0).name();
            final Node node = cluster.leader(first);
            for (final Function<Publisher, Long> offer : offers)
            {
                cluster.advance(Duration.ofSeconds(2));
                cluster.kill(node);
                cluster.restart(cluster.nameServerNode());
                cluster.advance(Duration.ofSeconds(5));
                try (Publisher publisher = client.addIdempotentPublisher(Shop.TOPIC, "", 0))
                {
                    publisher.awaitConnected(TIMEOUT);
                    assertTrue(publisher.offer(bytes, 0, 1) > 0, "a message without a key goes elsewhere");
                    cluster.await(() ->
                    {
                        assertTrue(offer.apply(publisher) < 0);
                        publisher.poll();
                        return ErrorCode.BROKER_AWAY == publisher.fault();
                    });

                    cluster.restart(node);
                    cluster.await(() -> publisher.poll() >= 0 && offer.apply(publisher) > 0);
                    assertTrue(publisher.awaitAnswers(TIMEOUT));
                    assertEquals(first, publisher.broker().name());
                }
            }
        }
    }

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 1)
    void shouldRefuseTheKeyOfARequestAtAnotherBroker(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            client.admin(client.admin().brokers(Shop.TOPIC).get(0).name()).drainBroker();
            cluster.advance(Duration.ofSeconds(1));
            final Requester requester = client.addRequester(Shop.TOPIC, "", TIMEOUT);
            requester.awaitConnected(TIMEOUT);
            final UnsafeBuffer bytes = new UnsafeBuffer(new byte[] {'k'});

            assertEquals(Publisher.KEY_AT_OTHER_BROKER,
                requester.request(new OutgoingMessage().keys(bytes, 0, 1).body(bytes, 0, 1)));
        }
    }

    private static void assertOnlyItsKeysFail(
        final SimulatedCluster cluster, final List<MessageQueue> homes, final String broker) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer()))
        {
            for (int i = 0; i < KEYS; i++)
            {
                final int key = i;
                assertNotEquals(broker, shop.send("without a key").getMessageQueue().getBrokerName());
                if (broker.equals(homes.get(key).getBrokerName()))
                {
                    final String text = assertThrows(Exception.class, () -> send(shop, key)).getMessage();
                    assertTrue(text.contains("cluster remove") || text.contains("cluster resume"), text);
                }
                else
                {
                    assertEquals(homes.get(key), send(shop, key));
                }
            }
        }
    }

    /** The queue of each key, as a new producer chooses it. */
    private static List<MessageQueue> homes(final SimulatedCluster cluster) throws Exception
    {
        final List<MessageQueue> homes = new ArrayList<>();
        try (Shop shop = new Shop(cluster.nameServer()))
        {
            for (int key = 0; key < KEYS; key++)
            {
                homes.add(send(shop, key));
            }
        }
        cluster.advance(Duration.ofSeconds(1));
        return homes;
    }

    private static MessageQueue send(final Shop shop, final int key) throws Exception
    {
        return shop.producer.send(Shop.order(key), new SelectMessageQueueByHash(), key).getMessageQueue();
    }
}
