package io.perigee.transport.aeron;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.perigee.platform.address.HostNames;
import io.perigee.process.Shell;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import io.perigee.transport.PortProbe;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.transport.aeron.AeronClientContext.CONNECT_TIMEOUT;
import static io.perigee.transport.aeron.AeronServerContext.CONTROL_PORT;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Frames of Aeron that no client of ours would send.
 */
@Tag("system")
@Timeout(60)
class StrangerSystemTest
{
    private static final int TERM_LENGTH = 1024 * 1024;
    private static final int FLOOD = 2_000;

    private final UnsafeBuffer empty = new UnsafeBuffer(new byte[0]);
    private DatagramSocket socket;
    private TransportPair pair;

    @BeforeEach
    void before() throws IOException
    {
        socket = new DatagramSocket();
    }

    @AfterEach
    void after()
    {
        socket.close();
        pair.close();
    }

    @Test
    void shouldTakeNothingForATermThatIsTooLong() throws IOException
    {
        pair = new TransportPair(ChannelPreference.UDP).launch();
        send(setup(1, 256 * TERM_LENGTH), pair.serverContext.get(REQUEST_PORT));
        pair.await("refused", () -> 1 == refused());
        pair.connect(Lane.REQUEST);

        assertEquals(1, pair.logs("images"));
        assertEquals(List.of(), pair.serverErrors.stream().limit(1).toList());
    }

    @Test
    void shouldIgnoreAProbeUntilItHasEnded()
    {
        pair = new TransportPair(ChannelPreference.UDP).launch();
        try (PortProbe probe = AeronPortProbe.open(pair.server.address(), HostNames.SYSTEM))
        {
            assertFalse(probe.isRefused());
            pair.connect(Lane.REQUEST);
            assertFalse(probe.isRefused());
            assertEquals(0, refused());
            assertEquals(List.of(), pair.serverErrors);

            pair.server.close();
            pair.await("a refusal", probe::isRefused);
        }
    }

    @Test
    void shouldTakeLittleForAStreamWhoseSenderReadsNoAnswers() throws Exception
    {
        pair = new TransportPair(ChannelPreference.UDP);
        // With more links, the length of the driver's counters would depend on the size of /dev/shm.
        pair.serverContext.set(AeronServerContext.MAX_LINKS, 512);
        pair.launch();
        send(setup(1, 16 * TERM_LENGTH), pair.serverContext.get(REQUEST_PORT));
        pair.await("answered", () ->
        {
            pair.pollServer();
            return 2 == pair.logs("publications");
        });
        final long kib = usedKib(); // With what a driver needs for itself.
        pair.connect(Lane.REQUEST);
        pair.connect(Lane.DELIVERY);

        assertEquals(3, pair.logs("images"));
        assertTrue(kib < 20 * 1024, kib + " KiB");
        assertTrue(usedKib() - kib < 12 * 1024, usedKib() + " KiB after " + kib);
    }

    @Test
    void shouldOpenLinksDuringAFloodOfNewStreams() throws IOException
    {
        pair = new TransportPair(ChannelPreference.UDP);
        pair.clientContext.set(CONNECT_TIMEOUT, TimeUnit.SECONDS.toNanos(10));
        pair.launch();
        final ClientLink before = pair.connect(Lane.REQUEST);
        for (int i = 0; i < FLOOD; i++)
        {
            send(setup(i, TERM_LENGTH), pair.serverContext.get(REQUEST_PORT));
            pair.pollServer();
        }
        assertTrue(pair.logs("images") <= 1 + ClientStreams.MAX_UNOPENED, pair.logs("images") + " images");

        pair.connect(Lane.REQUEST);
        assertTrue(before.isConnected());
        pair.await("freed", () ->
        {
            pair.pollServer();
            return 2 == pair.logs("images");
        });
        assertEquals(List.of(), pair.serverErrors.stream().limit(1).toList());
    }

    /** Aeron would read the rest of it from the last datagram, which is the client's. */
    @Test
    void shouldNotTakeAShortDatagramForTheOneBeforeIt() throws IOException
    {
        pair = new TransportPair(ChannelPreference.UDP).launch();
        final ClientLink link = pair.connect(Lane.REQUEST);
        final UnsafeBuffer frame = TransportPair.bytes("hello");
        pair.await("sent", () -> link.offer(frame, 0, frame.capacity(), empty, 0, 0) > 0);
        pair.awaitFrames();
        final UnsafeBuffer farewell = new UnsafeBuffer(new byte[HeaderFlyweight.MIN_HEADER_LENGTH]);
        new StatusMessageFlyweight(farewell)
            .flags(StatusMessageFlyweight.END_OF_STREAM_FLAG)
            .headerType(HeaderFlyweight.HDR_TYPE_SM);
        send(farewell, pair.serverContext.get(CONTROL_PORT));
        pair.await("dropped", () -> counter("Invalid packets") > 0);

        assertTrue(pair.recorder.opened.get(0).isConnected());
    }

    private UnsafeBuffer setup(final int sessionId, final int termLength)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[SetupFlyweight.HEADER_LENGTH]);
        new SetupFlyweight(buffer)
            .sessionId(sessionId)
            .streamId(Channels.requestStreamId(Media.UDP, Lane.REQUEST, pair.serverContext.get(REQUEST_PORT)))
            .termLength(termLength)
            .mtuLength(1408)
            .flags(SetupFlyweight.SEND_RESPONSE_SETUP_FLAG)
            .headerType(HeaderFlyweight.HDR_TYPE_SETUP)
            .frameLength(SetupFlyweight.HEADER_LENGTH);
        return buffer;
    }

    private void send(final UnsafeBuffer frame, final int port) throws IOException
    {
        socket.send(new DatagramPacket(frame.byteArray(), frame.capacity(), InetAddress.getLoopbackAddress(), port));
    }

    private long refused()
    {
        return counter("datagrams refused");
    }

    private long counter(final String name)
    {
        final long[] found = {0};
        AeronCounters.forEach(pair.server.driverDirectory(), (typeId, label, value) ->
            found[0] += label.startsWith(name) ? value : 0);
        return found[0];
    }

    private long usedKib()
    {
        final String output = Shell.run(List.of("du", "-sk", pair.server.driverDirectory()));
        return Long.parseLong(output.split("\\s")[0]);
    }
}
