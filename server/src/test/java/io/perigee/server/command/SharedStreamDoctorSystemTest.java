package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.command.machine.Finding;
import io.perigee.server.command.machine.SharedStreamChecks;
import io.perigee.server.terminal.Failures;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.List;

import static io.perigee.transport.aeron.AeronServerContext.SHARED_STREAM;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** All brokers are on loopback, where multicast has a TTL of 0. */
@Tag("system")
@Timeout(60)
class SharedStreamDoctorSystemTest
{
    @ParameterizedTest
    @ValueSource(strings = {"239.192.0.1", "mdc"})
    void shouldReportThatTheStreamOfABrokerArrives(final String kind, @TempDir final Path directory) throws IOException
    {
        final String stream = kind + ":" + unusedPort();
        assertEquals(Finding.Result.OK, check(stream).result());

        try (PerigeeServer server = Servers.launch(broker(directory, stream, "prices")))
        {
            final String out =
                Commands.runAt(server.nameServer(), "doctor", "--data", directory.resolve("new").toString()).out();

            assertTrue(out.contains("datagrams of " + stream + " arrive"), out);
        }
    }

    @Test
    void shouldWarnOfASharedTopicThatDoesNotExist(@TempDir final Path directory) throws IOException
    {
        final String out = doctor(directory, "prices, trdes:unencrypted,fx");

        assertTrue(out.contains("topic 'trdes' does not exist.  Did you mean 'trades'?"), out);
        assertTrue(out.contains("fix: correct perigee.broker.shared.topics"), out);
        assertTrue(out.contains("topic 'fx' does not exist"), out);
        assertFalse(out.contains("topic 'prices'"), out);
    }

    @Test
    void shouldNotCheckTheNameAtWhichALongListIsCut(@TempDir final Path directory) throws IOException
    {
        final String out = doctor(directory, "prices,".repeat(30) + "trades");

        assertFalse(out.contains("topic '"), out);
        assertTrue(out.contains("only the first 21 names"), out);
    }

    @Test
    void shouldCheckNothingWithoutAStream()
    {
        assertEquals(List.of(), SharedStreamChecks.sender(new PerigeeServerContext()));
    }

    @Test
    void shouldFailAtAGroupThatIsNotValid()
    {
        final Finding finding = check("239.192.0.2:40123");

        assertEquals(Finding.Result.FAILED, finding.result());
        assertTrue(finding.text().contains("last number is odd"), finding::text);
    }

    @Test
    void shouldWarnOfAPortThatIsTaken() throws IOException
    {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            assertEquals(Finding.Result.WARNING, check("mdc:" + taken.getLocalPort()).result());
            assertEquals(Finding.Result.WARNING, check("239.192.0.1:" + taken.getLocalPort()).result());
        }
    }

    @Test
    void shouldNameTheSettingWhenABrokerFindsThePortTaken(@TempDir final Path directory) throws IOException
    {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            final PerigeeServerContext context = broker(directory, "mdc:" + taken.getLocalPort(), "prices");

            final RuntimeException failure = assertThrows(RuntimeException.class, () -> Servers.launch(context));

            assertEquals("Stop what uses it, or choose another port in perigee.broker.shared.stream.",
                Failures.translate(failure).hint());
        }
    }

    private static String doctor(final Path directory, final String sharedTopics) throws IOException
    {
        try (PerigeeServer server = Servers.launch(
            broker(directory, "mdc:" + unusedPort(), sharedTopics).topic("prices", 1).topic("trades", 1)))
        {
            return Commands.runAt(server.nameServer(), "doctor", "--data", directory.resolve("new").toString()).out();
        }
    }

    private static PerigeeServerContext broker(final Path directory, final String stream, final String sharedTopics)
    {
        return new PerigeeServerContext()
            .set(JournalContext.DIRECTORY, directory.resolve("broker"))
            .set(PerigeeServerContext.PORT, 0)
            .set(BrokerContext.SHARED_TOPICS, sharedTopics)
            .set(SHARED_STREAM, stream);
    }

    private static Finding check(final String stream)
    {
        return SharedStreamChecks.sender(new PerigeeServerContext().set(SHARED_STREAM, stream)).getFirst();
    }

    private static int unusedPort() throws IOException
    {
        try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress()))
        {
            return socket.getLocalPort();
        }
    }
}
