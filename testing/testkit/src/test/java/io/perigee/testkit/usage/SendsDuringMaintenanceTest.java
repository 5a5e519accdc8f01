package io.perigee.testkit.usage;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.common.message.MessageQueue;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** No accepted send is lost when a broker is drained, or a leader fails while a program ends. */
class SendsDuringMaintenanceTest
{
    private static final int COUNT = 8;

    @PerigeeSimulation(topics = "orders:2", brokers = 2, replicas = 1)
    void shouldMoveOneWaySendsThatADrainedBrokerRefuses(final SimulatedCluster cluster) throws Exception
    {
        try (Shop shop = new Shop(cluster.nameServer());
            PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            shop.producer.fetchPublishMessageQueues(Shop.TOPIC);
            client.admin("b0").drainBroker();
            for (int i = 0; i < COUNT; i++)
            {
                shop.producer.sendOneway(Shop.order("a"));
            }
            cluster.advance(Duration.ofSeconds(1));

            assertEquals(COUNT, shop.producer.maxOffset(new MessageQueue(Shop.TOPIC, "b1", 0)) +
                shop.producer.maxOffset(new MessageQueue(Shop.TOPIC, "b1", 1)));
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 3)
    void shouldCloseAClientAcrossAFailover(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            final Publisher publisher = client.addIdempotentPublisher(Shop.TOPIC, "", 0);
            publisher.awaitConnected(Duration.ofSeconds(5));
            cluster.kill(cluster.leader());
            for (int i = 0; i < COUNT; i++)
            {
                assertTrue(publisher.offer(new UnsafeBuffer(new byte[1]), 0, 1) > 0);
            }
        }
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()))
        {
            assertEquals(COUNT, client.admin().queueOffsets(Shop.TOPIC, 0).maxOffset());
        }
    }
}
