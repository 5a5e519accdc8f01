package io.perigee.example.micrometer;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ClientMetersTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int WINDOW = 8;

    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[8]);

    @PerigeeSimulation(topics = "orders:1")
    void shouldShowEachCounterAsAMeter(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().maxInFlight(WINDOW)))
        {
            new ClientMeters("risk", client.counters()).bindTo(registry);
            final Publisher publisher = client.addPublisher("orders", 0);
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < WINDOW + 2; i++)
            {
                publisher.offer(body, 0, 8);
            }
            assertEquals(Publisher.QUEUE_NOT_FOUND, publisher.offer(7, body, 0, 8));
            assertEquals(WINDOW, value("in.flight"));
            assertEquals(2, value("back.pressured"));
            assertEquals(1, value("refusals"));

            // Both subscribers stay connected, and handle no message.
            final Subscriber byQueue = client.addSubscriber(new Subscription().topic("orders").fromEarliest());
            final Subscriber inLogOrder = client.addSubscriber(new Subscription().topic("orders").inLogOrder());
            cluster.poll(client, () -> publisher.poll() + byQueue.poll((order) -> {}, 0) +
                inLogOrder.poll((order) -> {}, 0));
            cluster.await(TIMEOUT, () -> WINDOW == value("lag") && value("lag.bytes") > 0);
            assertEquals(0, value("in.flight"));

            assertEquals(0, value("reconnects"));
            cluster.kill(cluster.leader());
            cluster.await(TIMEOUT, () -> value("reconnects") >= 3);

            assertEquals(0, value("stale.subscribers"));
            cluster.isolate(cluster.node(client));
            cluster.await(Duration.ofSeconds(3), () -> 2 == value("stale.subscribers"));
        }
    }

    private double value(final String name)
    {
        return registry.get("perigee.client." + name).tag("client", "risk").meter().measure().iterator().next()
            .getValue();
    }
}
