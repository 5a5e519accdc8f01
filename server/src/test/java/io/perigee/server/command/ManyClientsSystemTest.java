package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.client.LinkSharing;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntSupplier;

import static java.util.concurrent.TimeUnit.NANOSECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Lists 1,000 clients with a publisher and a subscriber each, and prints how long that takes. */
@Tag("system")
@Tag("long")
@Timeout(300)
class ManyClientsSystemTest
{
    private static final int COUNT = 1_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final List<PerigeeClient> clients = new ArrayList<>();

    @Test
    void shouldListThemAndPrintTheTimes(@TempDir final Path directory)
    {
        try (PerigeeServer server = Servers.launch(Servers.context(directory).topic("orders", 1)
            .set(BrokerContext.MAX_SESSIONS, 3 * COUNT).set(BrokerContext.SESSION_TIMEOUT, TIMEOUT.toNanos())))
        {
            try
            {
                final List<IntSupplier> duties = new ArrayList<>();
                for (int i = 0; i < COUNT; i++)
                {
                    duties.add(connect(server, "application-" + i));
                    if (0 == i % 20)
                    {
                        duties.forEach(IntSupplier::getAsInt);
                    }
                }

                final List<Long> timesMs = new ArrayList<>();
                for (int i = 0; i < 5; i++)
                {
                    duties.forEach(IntSupplier::getAsInt);
                    final long startNs = System.nanoTime();
                    final List<String> lines = Commands.runAt(server.nameServer(), "clients").expect(0).lines();
                    timesMs.add(NANOSECONDS.toMillis(System.nanoTime() - startNs));
                    assertEquals(COUNT, lines.stream().filter((line) -> line.matches(".* orders +orders .*")).count());
                }
                System.out.println("perigee clients took " + timesMs + " ms");
            }
            finally
            {
                CloseHelper.closeAll(clients);
            }
        }
    }

    /** Returns the poll of the client. */
    private IntSupplier connect(final PerigeeServer server, final String name)
    {
        final PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer())
            .clientId(name).maxInFlight(16).set(ClientContext.LINKS, LinkSharing.SHARED)
            .set(ClientContext.SESSION_TIMEOUT, TIMEOUT.toNanos()));
        clients.add(client);
        final Publisher publisher = client.addPublisher("orders", 0);
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders").tags("none"));
        publisher.awaitConnected(TIMEOUT);
        subscriber.awaitConnected(TIMEOUT);
        assertTrue(publisher.offer(new UnsafeBuffer(new byte[1]), 0, 1) > 0 && publisher.awaitAnswers(TIMEOUT));
        return () -> publisher.poll() + subscriber.poll((message) -> {}, 100);
    }
}
