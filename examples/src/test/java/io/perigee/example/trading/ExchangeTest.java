package io.perigee.example.trading;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

import java.time.Duration;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ExchangeTest
{
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Map<String, Long> PRICES = Map.of("ACME", 100L);

    private final DefaultMQProducer producer = new DefaultMQProducer("traders");
    private Exchange exchange;

    @BeforeEach
    void start(final SimulatedCluster cluster) throws Exception
    {
        producer.setNamesrvAddr(cluster.nameServer());
        producer.start();
        exchange = new Exchange(producer, PRICES);
    }

    @AfterEach
    void stop()
    {
        exchange.close();
        producer.shutdown();
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldStopAtOrderWithoutPrice(final SimulatedCluster cluster) throws Exception
    {
        exchange.buy("A", "NONE", 100);
        cluster.advance(MINUTE);

        assertStopped("order A is for NONE");
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldStopWhenTimeOutIsRefused(final SimulatedCluster cluster) throws Exception
    {
        exchange.close(); // the order must wait until the limit is set
        exchange.buy("A", "ACME", 90);
        producer.setMaxMessageSize(1);
        exchange = new Exchange(producer, PRICES);
        cluster.advance(MINUTE);

        assertStopped("MQClientException");
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldTryAgainWhenBrokerIsBack(final SimulatedCluster cluster) throws Exception
    {
        exchange.buy("A", "ACME", 90);
        cluster.partition(cluster.node(producer), cluster.leader());
        cluster.schedule(Duration.ofSeconds(20), cluster::heal);
        cluster.advance(MINUTE);

        exchange.awaitOutcomes(1);
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1)
    void shouldTryAgainWhenBrokerIsResumed(final SimulatedCluster cluster) throws Exception
    {
        exchange.close();
        exchange.buy("A", "ACME", 90);
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext()); Admin admin = client.admin())
        {
            admin.drainBroker();
            exchange = new Exchange(producer, PRICES);
            cluster.advance(Duration.ofSeconds(10));
            admin.resumeBroker();
        }
        cluster.advance(MINUTE);

        exchange.awaitOutcomes(1);
    }

    private void assertStopped(final String cause)
    {
        final String message = assertThrows(IllegalStateException.class, () -> exchange.awaitOutcomes(1)).getMessage();
        assertTrue(message.contains(cause), message);
    }
}
