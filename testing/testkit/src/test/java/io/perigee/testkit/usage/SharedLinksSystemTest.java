package io.perigee.testkit.usage;

import io.perigee.client.ClientContext;
import io.perigee.client.LinkSharing;
import io.perigee.client.MessageClaim;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.testkit.EmbeddedBroker;
import io.perigee.testkit.PerigeeTest;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class SharedLinksSystemTest
{
    private static final int COUNT = 10;

    @PerigeeTest(topics = "orders:" + COUNT)
    void shouldGiveAllClientsOfAProcessTwoLinks(final EmbeddedBroker broker)
    {
        final List<PerigeeClient> clients = new ArrayList<>();
        final List<Integer> received = new ArrayList<>();
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Integer.BYTES]);
        try
        {
            for (int queue = 0; queue < COUNT; queue++)
            {
                final PerigeeClient client = PerigeeClient.connect(
                    new ClientContext().nameServers(broker.nameServer()).set(ClientContext.LINKS, LinkSharing.SHARED));
                clients.add(client);
                final Publisher publisher = client.addPublisher("orders", queue);
                final Subscriber subscriber =
                    client.addSubscriber(new Subscription().topic("orders").queue(queue).fromEarliest());
                publisher.awaitConnected(Duration.ofSeconds(20));
                buffer.putInt(0, queue);
                assertTrue(publisher.offer(buffer, 0, Integer.BYTES) >= 0);
                while (received.size() == queue)
                {
                    publisher.poll();
                    subscriber.poll((message) -> received.add(message.buffer().getInt(message.bodyOffset())), 1);
                }
            }

            assertEquals(IntStream.range(0, COUNT).boxed().toList(), received);
            // Two for each link, and one of the broker itself.
            assertEquals(5, broker.directory().resolve("aeron/publications").toFile().list().length);
        }
        finally
        {
            CloseHelper.closeAll(clients);
        }
    }

    @PerigeeTest(topics = "orders")
    void shouldSendWhileAnotherPublisherHasAnOpenClaim(final EmbeddedBroker broker)
    {
        try (PerigeeClient client = PerigeeClient.connect(
            new ClientContext().nameServers(broker.nameServer()).set(ClientContext.LINKS, LinkSharing.SHARED)))
        {
            final Publisher slow = client.addPublisher("orders", 0);
            final Publisher other = client.addPublisher("orders", 0);
            final MessageClaim claim = new MessageClaim();
            slow.awaitConnected(Duration.ofSeconds(20));
            assertTrue(slow.tryClaim(Integer.BYTES, claim) > 0);

            other.awaitConnected(Duration.ofSeconds(20));
            assertTrue(other.offer(new UnsafeBuffer(new byte[1]), 0, 1) > 0);

            assertTrue(other.awaitAnswers(Duration.ofSeconds(20)));
            claim.abort();
        }
    }
}
