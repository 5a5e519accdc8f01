package io.perigee.server;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.protocol.BrokerRegisterEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.udp.UdpDatagramTransport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import static io.perigee.server.PerigeeServerContext.BROKER_PORT;
import static io.perigee.server.PerigeeServerContext.NAMESERVERS;
import static io.perigee.server.PerigeeServerContext.PORT;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Registrations that fail.
 */
@Tag("system")
@Timeout(60)
class RegistrationSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int ATTACKS = 20;

    @TempDir
    private Path directory;

    @Test
    void shouldKeepNameOfRunningBroker()
    {
        try (PerigeeServer server = Servers.launch(context("only")))
        {
            final InetSocketAddress nameServer =
                new InetSocketAddress(AeronServerContext.BIND_HOST.defaultText(), server.context().get(PORT));
            try (DatagramPort stranger = new UdpDatagramTransport().connect(nameServer))
            {
                for (int i = 0; i < ATTACKS; i++)
                {
                    claimName(stranger, nameServer);
                    try (PerigeeClient client =
                        PerigeeClient.connect(new ClientContext().nameServers(server.nameServer()));
                        Publisher publisher = client.addPublisher("demo", 0))
                    {
                        publisher.awaitConnected(TIMEOUT);
                    }
                }
            }
        }
    }

    @Test
    void shouldWarnWhenClientsCannotFindTheBroker() throws InterruptedException
    {
        final BlockingQueue<String> warnings = new LinkedBlockingQueue<>();
        try (PerigeeServer first = Servers.launch(context("first")))
        {
            // The check of the name at the start queries the first NameServer only.
            try (PerigeeServer second = PerigeeServer.launch(context("second")
                .set(NAMESERVERS, "127.0.0.1:1," + first.nameServer()).warningHandler(warnings::add)))
            {
                assertTrue(second.awaitReady(TIMEOUT));
                String all = "";
                while (!all.contains("PG-1001: NameServer 127.0.0.1:1 does not answer") ||
                    !all.contains("PG-1015: NameServer " + first.nameServer() + " rejects the broker"))
                {
                    all += warnings.take();
                }
            }
        }
    }

    private PerigeeServerContext context(final String name)
    {
        return Servers.context(directory.resolve(name)).set(BROKER_PORT, 0).topic("demo", 1);
    }

    private static void claimName(final DatagramPort stranger, final InetSocketAddress nameServer)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[DatagramPort.MAX_DATAGRAM_LENGTH]);
        final BrokerRegisterEncoder register = new BrokerRegisterEncoder();
        register.wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder())
            .correlationId(1)
            .incarnation(Long.MAX_VALUE)
            .bootIdHigh(0)
            .bootIdLow(0)
            .term(Long.MAX_VALUE)
            .topicsVersion(1)
            .brokerId(0)
            .requestPort(1)
            .controlPort(2)
            .topicCount(1)
            .logId(0);
        register.topicsCount(1).next()
            .topicId(1).readQueueCount(1).writeQueueCount(1).permission(6).topicName("demo");
        register.brokerName("b0").host("127.0.0.1").driverDirectory("").putPlacements(new byte[0], 0, 0);
        assertTrue(stranger.send(
            nameServer, buffer, 0, MessageHeaderEncoder.ENCODED_LENGTH + register.encodedLength()));
    }
}
