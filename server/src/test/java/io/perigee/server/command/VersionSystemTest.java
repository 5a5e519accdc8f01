package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.ChannelPreference;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A client of another protocol version connects to a broker while another client continues.
 */
@Tag("system")
@Timeout(60)
class VersionSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"IPC,PROTOCOL,sessions refused", "UDP,PROTOCOL,sessions refused", "IPC,SCHEMA,invalid frames"})
    void shouldRejectClientOfOtherVersion(
        final ChannelPreference preference, final OtherVersionTransport.Difference difference, final String counter)
    {
        try (PerigeeServer server = Servers.launch(Servers.context(directory).topic("demo", 1)))
        {
            final String nameServer = server.nameServer();
            try (OtherVersionTransport transport = new OtherVersionTransport(
                    AeronClientTransport.launch(new AeronClientContext().set(CHANNEL, preference)), difference);
                PerigeeClient other = PerigeeClient.connect(
                    new ClientContext().nameServers(nameServer).transport(transport));
                Publisher publisher = other.addPublisher("demo", 0);
                Subscriber subscriber = other.addSubscriber(new Subscription().topic("demo"));
                Admin admin = other.admin())
            {
                shouldSayWhy(difference, () -> publisher.awaitConnected(TIMEOUT));
                shouldSayWhy(difference, () -> subscriber.awaitConnected(TIMEOUT));
                shouldSayWhy(difference, () -> admin.describeTopic("demo"));
            }

            assertEquals(ExitCode.OK, Commands.run("pub", "demo", "hello", "--nameserver", nameServer).exitCode());
            final String line = Commands.run("stat", "--interval", "10ms", "--nameserver", nameServer).lines().stream()
                .filter((text) -> text.startsWith(counter)).findFirst().orElseThrow();
            assertTrue(line.matches(counter + " +3 .*"), line);
        }
    }

    @Test
    void shouldUnderstandPeersOfThePreviousSchemaVersion()
    {
        try (PerigeeServer server = Servers.launch(Servers.context(directory).topic("demo", 2)))
        {
            try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(server.nameServer())
                    .transport(new OtherVersionTransport(
                        AeronClientTransport.launch(new AeronClientContext()),
                        OtherVersionTransport.Difference.PREVIOUS_SCHEMA)));
                Publisher publisher = client.addPublisher("demo", 0);
                Subscriber subscriber = client.addSubscriber(new Subscription().topic("demo").group("risk"));
                Admin admin = client.admin())
            {
                publisher.awaitConnected(TIMEOUT);
                assertTrue(publisher.offer(new UnsafeBuffer(new byte[]{1, 2, 3}), 0, 3) > 0);
                assertTrue(publisher.awaitAnswers(TIMEOUT));
                subscriber.awaitConnected(TIMEOUT);
                int received = 0;
                while (0 == received)
                {
                    received = subscriber.poll((message) -> assertEquals(3, message.bodyLength()), 1);
                }
                final TopicInfo topic = admin.describeTopic("demo");
                assertEquals(2, topic.readQueueCount());
                assertEquals(2, topic.writeQueueCount());
                assertEquals(Permission.READ_WRITE, topic.permission());
            }
        }
    }

    private static void shouldSayWhy(final OtherVersionTransport.Difference difference, final Executable wait)
    {
        final PerigeeException ex = assertThrows(PerigeeException.class, wait);
        assertEquals(ErrorCode.VERSION_UNSUPPORTED, ex.code());
        assertTrue(ex.getMessage().startsWith("the protocol version is not supported"), ex.getMessage());
        if (OtherVersionTransport.Difference.PROTOCOL == difference)
        {
            assertTrue(ex.getMessage().contains(
                "the broker speaks " + ProtocolVersion.toString(ProtocolVersion.CURRENT)), ex.getMessage());
        }
    }
}
