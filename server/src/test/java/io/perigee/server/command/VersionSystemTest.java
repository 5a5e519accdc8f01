package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.ChannelPreference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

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
    @EnumSource(names = {"IPC", "UDP"})
    void shouldRejectClientOfOtherVersion(final ChannelPreference preference)
    {
        try (PerigeeServer server = Servers.launch(Servers.context(directory).topic("demo", 1)))
        {
            final String nameServer = server.nameServer();
            try (OtherVersionTransport transport = new OtherVersionTransport(
                    AeronClientTransport.launch(new AeronClientContext().set(CHANNEL, preference)));
                PerigeeClient other = PerigeeClient.connect(
                    new ClientContext().nameServers(nameServer).transport(transport));
                Publisher publisher = other.addPublisher("demo", 0);
                Subscriber subscriber = other.addSubscriber(new Subscription().topic("demo"));
                Admin admin = other.admin())
            {
                shouldSayWhy(() -> publisher.awaitConnected(TIMEOUT));
                shouldSayWhy(() -> subscriber.awaitConnected(TIMEOUT));
                shouldSayWhy(() -> admin.describeTopic("demo"));
            }

            assertEquals(ExitCode.OK, Commands.run("pub", "demo", "hello", "--nameserver", nameServer).exitCode());
            final String line = Commands.run("stat", "--interval", "10ms", "--nameserver", nameServer).lines().stream()
                .filter((text) -> text.startsWith("sessions refused")).findFirst().orElseThrow();
            assertTrue(line.matches("sessions refused +3 .*"), line);
        }
    }

    private static void shouldSayWhy(final Executable wait)
    {
        final PerigeeException ex = assertThrows(PerigeeException.class, wait);
        assertEquals(ErrorCode.VERSION_UNSUPPORTED, ex.code());
        assertTrue(ex.getMessage().startsWith("the protocol version is not supported"), ex.getMessage());
        assertTrue(ex.getMessage().contains("protocol 1 (Perigee 0.6 or older) and broker b0 speaks protocol 2"));
    }
}
