package io.perigee.transport.aeron;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.path.PathEcho;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

/** Real Aeron behind a router that drops long datagrams. */
@Tag("system")
@Timeout(60)
class NarrowPathSystemTest
{
    private static final InetAddress HOST = InetAddress.getLoopbackAddress();

    private final TransportPair pair = new TransportPair(ChannelPreference.UDP);
    private final List<DatagramSocket> routers = new ArrayList<>();
    private volatile int carriedLength = Integer.MAX_VALUE;
    private volatile boolean sendsStrayNaks;
    private int echoCount;

    @AfterEach
    void after()
    {
        pair.close();
        CloseHelper.closeAll(routers);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCarryFullFramesBothWaysAfterTheMtuHasShrunk(final boolean isSecure, @TempDir final Path directory)
        throws IOException
    {
        final ClientLink link = connect(isSecure ? pair.secure(directory) : pair);
        echo(link);
        carriedLength = 1252;

        pair.await("the report", () ->
        {
            echo(link);
            return !pair.serverErrors.isEmpty();
        });
        assertEquals(ErrorCode.PATH_MTU_SMALL, ((TransportException)pair.serverErrors.get(0)).code());
        final Link atServer = pair.recorder.opened.get(0);
        pair.await("the figures", () ->
        {
            echo(link);
            return 1216 == atServer.sendPath().datagramLength() && 1216 == atServer.receivePath().datagramLength();
        });
    }

    @Test
    void shouldIgnoreNaksThatNameTheInsideOfAFrame() throws IOException
    {
        final ClientLink link = connect(pair);
        sendsStrayNaks = true;
        for (int i = 0; i < 20; i++)
        {
            echo(link);
        }

        assertEquals(List.of(), pair.serverErrors);
    }

    @Test
    void shouldFindTheLongestDatagramThatComesBack() throws IOException
    {
        final int serverPort = pair.launch().server.address().requestPort();
        final InetSocketAddress router = new InetSocketAddress(HOST, route(serverPort));

        assertEquals(1408, PathEcho.longest(router, 1408, Duration.ofSeconds(5)));
        carriedLength = 1392;
        pair.await("the echo", () -> 1376 == longestEcho(router));
        carriedLength = 0;
        assertEquals(0, longestEcho(router));
    }

    private static int longestEcho(final InetSocketAddress router)
    {
        try
        {
            return PathEcho.longest(router, 1408, Duration.ofMillis(100));
        }
        catch (final IOException ex)
        {
            throw new AssertionError(ex);
        }
    }

    private ClientLink connect(final TransportPair ends) throws IOException
    {
        final BrokerAddress server = ends.launch().server.address();
        final ClientLink link = pair.client.connect(new BrokerAddress(
            0, 0, "", server.host(), route(server.requestPort()), route(server.controlPort())), Lane.REQUEST);
        pair.recorder.isEcho = true;
        pair.await("connected", () ->
        {
            pair.pollServer();
            link.poll(TransportPair.IGNORE, 1);
            assertFalse(link.isClosed(), link.explanation());
            return link.isConnected() && !pair.recorder.opened.isEmpty();
        });
        return link;
    }

    private void echo(final ClientLink link)
    {
        final byte[] bytes = new byte[link.maxFrameLengthBytes()];
        final UnsafeBuffer frame = new UnsafeBuffer(bytes);
        echoCount++;
        for (int offset = 0; offset < bytes.length - Integer.BYTES; offset += Integer.BYTES)
        {
            frame.putInt(offset, 32 + echoCount % 64); // Looks like the length of a frame.
        }
        pair.await("room", () -> link.offer(frame, 0, bytes.length, frame, 0, 0) > 0);
        pair.await("the echo", () ->
        {
            pair.pollServer();
            assertFalse(link.isClosed(), link.explanation());
            return link.poll((from, buffer, offset, length) ->
            {
                assertEquals(0, frame.compareTo(new UnsafeBuffer(buffer, offset, length)));
                return FrameAction.CONTINUE;
            }, 1) > 0;
        });
    }

    /** Returns the router's port for one of the server's. */
    private int route(final int serverPort) throws IOException
    {
        final DatagramSocket router = new DatagramSocket(0, HOST);
        routers.add(router);
        new Thread(() -> forward(router, new InetSocketAddress(HOST, serverPort)), "router").start();
        return router.getLocalPort();
    }

    private void forward(final DatagramSocket router, final SocketAddress server)
    {
        final byte[] bytes = new byte[65_536];
        SocketAddress client = null;
        try
        {
            while (true)
            {
                final DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
                router.receive(packet);
                final boolean isOfServer = server.equals(packet.getSocketAddress());
                client = isOfServer ? client : packet.getSocketAddress();
                if (packet.getLength() <= carriedLength)
                {
                    router.send(new DatagramPacket(bytes, packet.getLength(), isOfServer ? client : server));
                }
                if (sendsStrayNaks && isOfServer && packet.getLength() > 4096)
                {
                    router.send(new DatagramPacket(nakInside(bytes), NakFlyweight.HEADER_LENGTH, server));
                }
            }
        }
        catch (final IOException ignore)
        {
            // The test has closed the router.
        }
    }

    private static byte[] nakInside(final byte[] datagram)
    {
        final DataHeaderFlyweight data = new DataHeaderFlyweight(ByteBuffer.wrap(datagram));
        final byte[] nak = new byte[NakFlyweight.HEADER_LENGTH];
        new NakFlyweight(ByteBuffer.wrap(nak)).sessionId(data.sessionId()).streamId(data.streamId())
            .termId(data.termId()).termOffset(data.termOffset() + 64).length(Integer.MAX_VALUE)
            .headerType(HeaderFlyweight.HDR_TYPE_NAK).frameLength(nak.length);
        return nak;
    }
}
