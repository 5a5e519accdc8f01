package io.perigee.testkit.usage;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.testkit.EmbeddedBroker;
import io.perigee.testkit.PerigeeTest;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(90)
class UnreachableBrokerSystemTest
{
    private static final Duration WAIT = Duration.ofSeconds(2);

    @PerigeeTest(topics = "orders")
    void shouldNameTheAddressAndTheFix(final EmbeddedBroker broker) throws IOException
    {
        final String advertised;
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer()));
            Admin admin = client.admin())
        {
            advertised = "127.0.0.1:" + admin.brokers().get(0).address().requestPort();
        }
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            final String published = "127.0.0.1:" + silent.getLocalPort();
            final String control = "127.0.0.1:" + (Integer.parseInt(advertised.split(":")[1]) + 1);
            final String map = advertised + "=" + published + "," + control + "=" + published;

            assertAllFail(broker, new AeronClientContext().set(AeronClientContext.ADDRESS_MAP, map),
                "at " + published, "(mapped from " + advertised + ")", "open for UDP", "PG-1002");
        }
    }

    @PerigeeTest(topics = "orders")
    void shouldNotBlameTheBrokerForItsOwnDirectory(final EmbeddedBroker broker) throws IOException
    {
        final String directory = Files.createFile(broker.directory().resolve("file")).resolve("a/driver").toString();
        final AeronClientContext aeron = new AeronClientContext();
        aeron.driver().set(MediaDriverContext.DIRECTORY, directory);

        assertAllFail(broker, aeron, directory, "perigee.driver.directory", "PG-4004");
    }

    private static void assertAllFail(
        final EmbeddedBroker broker, final AeronClientContext aeron, final String... expected)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer())
            .aeronContext(aeron.set(AeronClientContext.CHANNEL, ChannelPreference.UDP))))
        {
            for (final Executable call : List.<Executable>of(
                () -> client.addPublisher("orders", 0).awaitConnected(WAIT),
                () -> client.addSubscriber(new Subscription().topic("orders")).awaitConnected(WAIT),
                () -> client.admin().timeout(WAIT).listTopics()))
            {
                final String text = assertThrows(PerigeeException.class, call).toString();
                List.of(expected).forEach((part) -> assertTrue(text.contains(part), text));
            }
        }
    }
}
