package io.perigee.transport.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.protocol.DataHeaderFlyweight;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

import static org.junit.jupiter.api.Assertions.assertFalse;

/** The clock of the driver that loses a datagram stops before Aeron's own heartbeat is due. */
@Tag("system")
@Timeout(60)
class TailLossSystemTest
{
    private static final long BEFORE_HEARTBEAT_NS = TimeUnit.MILLISECONDS.toNanos(90);

    private final UnsafeBuffer frame = TransportPair.bytes("frame");
    private final AtomicBoolean losesNext = new AtomicBoolean();
    private volatile long lossNs;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepairTheLastDatagramBeforeAHeartbeat(final boolean isResponse)
    {
        echoAfterLoss(isResponse, this::losing);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldRepairAShortLastDatagramWithoutANak(final boolean isRequest)
    {
        echoAfterLoss(isRequest, this::deaf);
    }

    private void echoAfterLoss(final boolean isAtServer, final Supplier<MediaDriver.Context> driver)
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP))
        {
            (isAtServer ? pair.serverContext.driver() : pair.clientContext.driver()).mediaDriverContext(driver);
            final ClientLink link = pair.launch().connect(Lane.REQUEST);
            pair.recorder.isEcho = true;

            losesNext.set(true);
            pair.await("room", () -> link.offer(frame, 0, frame.capacity(), frame, 0, 0) > 0);
            pair.await("the echo", () ->
            {
                pair.pollServer();
                return link.poll((from, buffer, offset, length) -> FrameAction.CONTINUE, 1) > 0;
            });

            assertFalse(losesNext.get());
            lossNs = 0;
        }
    }

    /** A driver that misses a datagram, and whose NAKs are never due. */
    private MediaDriver.Context deaf()
    {
        return new MediaDriver.Context().nakUnicastDelayNs(TimeUnit.HOURS.toNanos(1)).receiveChannelEndpointSupplier(
            (channel, dispatcher, status, context) -> new ReceiveChannelEndpoint(channel, dispatcher, status, context)
            {
                @Override
                public int onDataPacket(
                    final DataHeaderFlyweight header,
                    final UnsafeBuffer buffer,
                    final int length,
                    final InetSocketAddress source,
                    final int transportIndex)
                {
                    final boolean isLost = isOfFrame(buffer, length) && losesNext.getAndSet(false);
                    return isLost ? length : super.onDataPacket(header, buffer, length, source, transportIndex);
                }
            });
    }

    private static boolean isOfFrame(final UnsafeBuffer datagram, final int length)
    {
        return datagram.getStringWithoutLengthAscii(0, length).contains("frame");
    }

    private long nanoTime()
    {
        final long stopNs = lossNs;
        return 0 == stopNs ? System.nanoTime() : Math.min(System.nanoTime(), stopNs + BEFORE_HEARTBEAT_NS);
    }

    private MediaDriver.Context losing()
    {
        return new MediaDriver.Context().nanoClock(this::nanoTime)
            .receiveChannelEndpointSupplier(ReceiveChannelEndpoint::new)
            .sendChannelEndpointSupplier((channel, status, context) -> new SendChannelEndpoint(channel, status, context)
            {
                @Override
                public int send(final ByteBuffer datagram)
                {
                    return isLost(datagram) ? datagram.remaining() : super.send(datagram);
                }

                @Override
                public int send(final ByteBuffer datagram, final InetSocketAddress address)
                {
                    return isLost(datagram) ? datagram.remaining() : super.send(datagram, address);
                }
            });
    }

    private boolean isLost(final ByteBuffer datagram)
    {
        final DataHeaderFlyweight header = new DataHeaderFlyweight(datagram.slice());
        final boolean isLost = DataHeaderFlyweight.HDR_TYPE_DATA == header.headerType() && header.frameLength() > 0 &&
            losesNext.getAndSet(false);
        if (isLost)
        {
            lossNs = System.nanoTime();
        }

        return isLost;
    }
}
