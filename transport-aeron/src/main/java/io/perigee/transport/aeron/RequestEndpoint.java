package io.perigee.transport.aeron;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.perigee.platform.idle.Doorbell;
import io.perigee.transport.aeron.driver.CheckedReceiveEndpoint;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;

/**
 * The socket for the requests of clients. It drops the datagrams that {@link ClientStreams} rejects, before the driver
 * allocates memory for them, and rings the doorbell for the others.
 */
final class RequestEndpoint extends CheckedReceiveEndpoint
{
    private final ClientStreams streams;
    private final Doorbell doorbell;
    private final CachedNanoClock clock;
    private final UnsafeBuffer endBuffer = new UnsafeBuffer(new byte[DataHeaderFlyweight.HEADER_LENGTH]);
    private final DataHeaderFlyweight end = new DataHeaderFlyweight(endBuffer);

    RequestEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context,
        final ClientStreams streams,
        final Doorbell doorbell)
    {
        super(channel, dispatcher, statusIndicator, context);
        this.streams = streams;
        this.doorbell = doorbell;
        clock = context.receiverCachedNanoClock();
        streams.use();
    }

    @Override
    public void onSetupMessage(
        final SetupFlyweight header,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress srcAddress,
        final int transportIndex)
    {
        final long nowNs = clock.nanoTime();
        final ClientStreams.Unopened overdue = streams.pollOverdue(nowNs);
        if (null != overdue)
        {
            end(overdue, transportIndex);
        }

        if (streams.admit(header, srcAddress, nowNs))
        {
            super.onSetupMessage(header, buffer, length, srcAddress, transportIndex);
        }
    }

    @Override
    public int onDataPacket(
        final DataHeaderFlyweight header,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress srcAddress,
        final int transportIndex)
    {
        if (!streams.admit(header, buffer, length))
        {
            return 0;
        }

        final int insertedLength = super.onDataPacket(header, buffer, length, srcAddress, transportIndex);
        if (0 != header.frameLength()) // not a heartbeat
        {
            doorbell.ring();
        }
        return insertedLength;
    }

    /** Let the driver free a stream at once, as if its publication had been revoked. */
    private void end(final ClientStreams.Unopened stream, final int transportIndex)
    {
        end.sessionId(stream.sessionId)
            .streamId(stream.streamId)
            .termId(stream.initialTermId)
            .version(HeaderFlyweight.CURRENT_VERSION)
            .flags(DataHeaderFlyweight.BEGIN_END_EOS_AND_REVOKED_FLAGS)
            .headerType(HeaderFlyweight.HDR_TYPE_DATA);
        super.onDataPacket(end, endBuffer, endBuffer.capacity(), stream.source, transportIndex);
    }
}
