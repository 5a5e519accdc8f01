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
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.aeron.UdpThreading;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class SharedLinksSystemTest
{
    private static final int COUNT = 10;
    /** They exceed the window of a branch. */
    private static final int MESSAGES = 300;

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

    @PerigeeTest(topics = "orders")
    void shouldShareUdpLinksByDefaultAndPassAStoppedSubscriber(final EmbeddedBroker broker) throws Exception
    {
        // The broker has one publication itself, one for the publisher, and three for each lane of the subscribers.
        assertEquals(8, fanOut(broker, LinkSharing.AUTO, ChannelPreference.UDP, UdpThreading.SHARED));
    }

    @Tag("long")
    @PerigeeTest(topics = "orders")
    void shouldShareUdpLinksWithoutBackgroundThreads(final EmbeddedBroker broker) throws Exception
    {
        assertEquals(8, fanOut(broker, LinkSharing.AUTO, ChannelPreference.UDP, UdpThreading.INVOKER));
    }

    @Tag("long")
    @PerigeeTest(topics = "orders")
    void shouldKeepOwnUdpLinksOnRequest(final EmbeddedBroker broker) throws Exception
    {
        assertEquals(12, fanOut(broker, LinkSharing.OWN, ChannelPreference.UDP, UdpThreading.SHARED));
    }

    @Tag("long")
    @PerigeeTest(topics = "orders")
    void shouldKeepOwnLinksInSharedMemory(final EmbeddedBroker broker) throws Exception
    {
        assertEquals(23, fanOut(broker, LinkSharing.AUTO, ChannelPreference.IPC, UdpThreading.SHARED));
    }

    /** Two threads read beside three stopped subscribers. Returns the number of the broker's publications. */
    private static int fanOut(
        final EmbeddedBroker broker, final LinkSharing links, final ChannelPreference channel, final UdpThreading mode)
        throws Exception
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer())
            .set(ClientContext.LINKS, links).set(ClientContext.SESSION_TIMEOUT, Duration.ofSeconds(30).toNanos())
            .aeronContext(new AeronClientContext()
            .set(AeronClientContext.CHANNEL, channel).set(AeronClientContext.UDP_THREADING, mode))))
        {
            final List<Subscriber> subscribers = Stream.generate(
                () -> client.addSubscriber(new Subscription().topic("orders").fromEarliest())).limit(5).toList();
            subscribers.forEach((subscriber) -> subscriber.awaitConnected(Duration.ofSeconds(20)));
            final Publisher publisher = client.addPublisher("orders", 0);
            publisher.awaitConnected(Duration.ofSeconds(20));
            final int publications = broker.directory().resolve("aeron/publications").toFile().list().length;
            final UnsafeBuffer body = new UnsafeBuffer(new byte[4096]);
            for (int sent = 0; sent < MESSAGES && !Thread.currentThread().isInterrupted(); publisher.poll())
            {
                body.putInt(0, sent);
                sent += publisher.offer(body, 0, body.capacity()) > 0 ? 1 : 0;
            }

            final CompletableFuture<Void> other = CompletableFuture.runAsync(() -> readAll(subscribers.get(4)));
            readAll(subscribers.get(3));
            other.get();
            readAll(subscribers.get(2));
            return publications;
        }
    }

    private static void readAll(final Subscriber subscriber)
    {
        final List<Integer> received = new ArrayList<>();
        while (received.size() < MESSAGES && subscriber.isConnected() && !Thread.currentThread().isInterrupted())
        {
            subscriber.poll((message) -> received.add(message.buffer().getInt(message.bodyOffset())), 64);
            Thread.yield();
        }
        assertEquals(IntStream.range(0, MESSAGES).boxed().toList(), received);
    }
}
