package io.perigee.example.aeron;

import io.perigee.client.ClientContext;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.testkit.EmbeddedBroker;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.aeron.UdpThreading;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** The application runs with aeron-all in place of Aeron's parts, and the server in another process. */
@Tag("system")
@Timeout(60)
class BridgeSystemTest
{
    private static final long SUM = 50_005_000;

    private static ChildProcess server;
    private static String nameServer;

    @BeforeAll
    static void launch(@TempDir final Path directory)
    {
        server = new ChildProcess("server", JavaCommand.of(System.getProperty("java.class.path"),
            List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Dperigee.broker.warm.up=0"),
            "io.perigee.server.command.PerigeeCommand",
            List.of("dev", "--port", "0", "--http", "off", "--flush", "async", "--data", directory + "/data")),
            directory.resolve("server.out"));
        final Pattern address = Pattern.compile("--nameserver (\\S+:\\d+) ");
        server.await(() ->
        {
            server.checkAlive();
            address.matcher(server.lines() + server.errors()).results().forEach((found) -> nameServer = found.group(1));
            return null != nameServer;
        }, Duration.ofSeconds(40));
    }

    @AfterAll
    static void close()
    {
        CloseHelper.close(server);
    }

    @ParameterizedTest
    @CsvSource({"IPC, SHARED", "UDP, SHARED", "UDP, INVOKER"})
    void shouldForwardAllTicks(final ChannelPreference channel, final UdpThreading threading)
    {
        assertEquals(SUM, Bridge.run(new ClientContext().nameServers(nameServer).aeronContext(new AeronClientContext()
            .set(AeronClientContext.CHANNEL, channel).set(AeronClientContext.UDP_THREADING, threading))));
    }

    @Test
    void shouldRunTheTestKitWithTheAeronOfTheApplication()
    {
        try (EmbeddedBroker broker = EmbeddedBroker.start())
        {
            assertEquals(SUM, Bridge.run(new ClientContext().nameServers(broker.nameServer())));
        }
    }
}
