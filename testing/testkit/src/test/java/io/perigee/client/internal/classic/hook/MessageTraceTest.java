package io.perigee.client.internal.classic.hook;

import io.perigee.client.ClientConfig;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

import static org.junit.jupiter.api.Assertions.assertEquals;

class MessageTraceTest
{
    @PerigeeSimulation(topics = "trace:1", replicas = 1)
    void shouldDropRecordsBeyondItsLimitWhileTheBrokerIsAway(final SimulatedCluster cluster)
    {
        final ClientConfig settings = new ClientConfig();
        settings.setEnableTrace(true);
        settings.setTraceTopic("trace");
        final TraceRecord record = new TraceRecord("x".repeat(1024), List.of("key"));
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Subscriber subscriber = client.addSubscriber(new Subscription().topic("trace")))
        {
            final MessageTrace trace = MessageTrace.start(settings, client);
            final Node broker = cluster.leader();
            cluster.kill(broker);
            for (int i = 0; i < 5_000; i++)
            {
                trace.add(record);
                cluster.advance(Duration.ofMillis(3));
            }
            cluster.restart(broker);

            final AtomicLong length = new AtomicLong();
            cluster.poll(client, () -> subscriber.poll((message) -> length.addAndGet(message.bodyLength()), 10));
            cluster.advance(Duration.ofSeconds(20));
            trace.close();
            assertEquals(4 * 1024 * 1024, length.get());
        }
    }
}
