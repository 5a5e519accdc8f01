package io.perigee.transport.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.driver.UdpSegmentation;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

import static io.perigee.transport.aeron.driver.MediaDriverContext.SEGMENTATION;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Frames of many lengths go to a server and back, over real sockets with Ethernet's datagrams. */
@Tag("system")
@Timeout(60)
@EnabledOnOs(OS.LINUX)
class SegmentationSystemTest
{
    private static final int MTU_LENGTH = 1408;
    private static final int FRAMES = 4000;
    private static final int FRAMES_AT_ONCE = 200;

    private final TransportPair pair = new TransportPair(ChannelPreference.UDP);
    private final byte[] pattern = new byte[2 * MTU_LENGTH];
    private final UnsafeBuffer bytes = new UnsafeBuffer(pattern);
    private final SplittableRandom random = new SplittableRandom(1);
    /** Null if the client reaches the server directly. */
    private DatagramRelay requests;
    private DatagramRelay responses;
    private int lossPercent;
    private int paddedCount;
    private int sentCount;
    private int echoCount;

    @BeforeEach
    void before()
    {
        random.nextBytes(pattern);
        pair.serverContext.set(AeronServerContext.UDP_MTU_LENGTH, MTU_LENGTH);
        pair.clientContext.set(AeronClientContext.UDP_MTU_LENGTH, MTU_LENGTH);
        pair.recorder.delegate = (link, buffer, offset, length) ->
            link.offer(buffer, offset, length, buffer, 0, 0) > 0 ? FrameAction.CONTINUE : FrameAction.ABORT;
    }

    @AfterEach
    void after()
    {
        CloseHelper.closeAll(pair, requests, responses);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldCarryJoinedDatagramsWithoutARetransmission(final boolean isSecure, @TempDir final Path directory)
    {
        echo((isSecure ? pair.secure(directory) : pair).launch().connect(Lane.REQUEST));

        assertEquals(0, counter("Invalid packets"));
        assertEquals(0, counter("Retransmits sent"));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void shouldCarryPaddedDatagramsThatArriveSingly(final int newLossPercent) throws IOException
    {
        final ClientLink link = connectThroughRelays();
        lossPercent = newLossPercent;
        echo(link);

        assertTrue(paddedCount > 0);
        assertEquals(0, counter("Invalid packets"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNeverPadIfOneEndHasItOff(final boolean isServer) throws IOException
    {
        (isServer ? pair.serverContext.driver() : pair.clientContext.driver()).set(SEGMENTATION, UdpSegmentation.OFF);
        echo(connectThroughRelays());

        assertEquals(0, paddedCount);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldNeverPadForPlainAeron(final boolean isServer) throws IOException
    {
        (isServer ? pair.serverContext.driver() : pair.clientContext.driver()).mediaDriverContext(
            () -> new MediaDriver.Context().receiveChannelEndpointSupplier(ReceiveChannelEndpoint::new));
        echo(connectThroughRelays());

        assertEquals(0, paddedCount);
    }

    @Test
    void shouldCheckThePathForTheDoctor() throws IOException
    {
        final BrokerAddress server = pair.launch().server.address();
        assertEquals(DatagramCheck.Segments.CARRIED, DatagramCheck.run(new AeronClientContext(), server).segments());

        final AeronClientContext off = new AeronClientContext();
        off.driver().set(SEGMENTATION, UdpSegmentation.OFF);
        assertEquals(DatagramCheck.Segments.NOT_TRIED, DatagramCheck.run(off, server).segments());
    }

    /** The sockets of the relays do not join, so they show each datagram of the wire. */
    private ClientLink connectThroughRelays() throws IOException
    {
        final BrokerAddress server = pair.launch().server.address();
        requests = new DatagramRelay(server.requestPort());
        responses = new DatagramRelay(server.controlPort());
        return pair.client.connect(
            new BrokerAddress(0, 0, "", server.host(), requests.port(), responses.port()), Lane.REQUEST);
    }

    private void echo(final ClientLink link)
    {
        pair.await("the echoes", () ->
        {
            while (sentCount < Math.min(FRAMES, echoCount + FRAMES_AT_ONCE) && link.isConnected() &&
                link.offer(bytes, offsetOf(sentCount), lengthOf(sentCount), bytes, 0, 0) > 0)
            {
                sentCount++;
            }
            if (null != requests)
            {
                requests.poll(this::onDatagram);
                responses.poll(this::onDatagram);
            }
            for (int i = 0; i < FRAMES_AT_ONCE; i += 16)
            {
                pair.pollServer();
            }
            link.poll((from, buffer, offset, length) -> onEcho(buffer, offset, length), FRAMES_AT_ONCE);
            assertFalse(link.isClosed(), link.explanation());
            return FRAMES == echoCount;
        });
        assertEquals(List.of(), pair.serverErrors);
    }

    private FrameAction onEcho(final DirectBuffer buffer, final int offset, final int length)
    {
        final UnsafeBuffer expected = new UnsafeBuffer(pattern, offsetOf(echoCount), lengthOf(echoCount));
        assertEquals(0, expected.compareTo(new UnsafeBuffer(buffer, offset, length)), "frame " + echoCount);
        echoCount++;
        return FrameAction.CONTINUE;
    }

    private List<byte[]> onDatagram(final byte[] datagram)
    {
        assertTrue(datagram.length <= MTU_LENGTH, datagram.length + " bytes");
        final DataHeaderFlyweight header = new DataHeaderFlyweight();
        for (int offset = 0; offset + DataHeaderFlyweight.HEADER_LENGTH <= datagram.length;)
        {
            header.wrap(datagram, offset, DataHeaderFlyweight.HEADER_LENGTH);
            paddedCount += 0 == header.getLong(0) ? 1 : 0;
            if (HeaderFlyweight.HDR_TYPE_DATA != header.headerType() || 0 == header.frameLength())
            {
                break;
            }
            offset += BitUtil.align(header.frameLength(), DataHeaderFlyweight.HEADER_LENGTH);
        }
        return random.nextInt(100) < lossPercent ? List.of() : List.of(datagram);
    }

    private static int offsetOf(final int number)
    {
        return number % MTU_LENGTH;
    }

    private static int lengthOf(final int number)
    {
        return 1 + number * 7919 % 1300;
    }

    private long counter(final String name)
    {
        final long[] found = {0};
        AeronCounters.forEach(pair.server.driverDirectory(), (typeId, label, value) ->
            found[0] += label.startsWith(name) ? value : 0);
        return found[0];
    }
}
