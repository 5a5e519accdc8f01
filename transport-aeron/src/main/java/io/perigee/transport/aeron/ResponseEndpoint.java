package io.perigee.transport.aeron;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.perigee.platform.idle.Doorbell;
import io.perigee.transport.aeron.driver.CheckedReceiveEndpoint;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;

/**
 * A client's socket for the responses of a broker. It rings the doorbell for each datagram with frames.
 */
final class ResponseEndpoint extends CheckedReceiveEndpoint
{
    private final Doorbell doorbell;

    ResponseEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context,
        final Doorbell doorbell)
    {
        super(channel, dispatcher, statusIndicator, context);
        this.doorbell = doorbell;
    }

    @Override
    public int onDataPacket(
        final DataHeaderFlyweight header,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress srcAddress,
        final int transportIndex)
    {
        final int insertedLength = super.onDataPacket(header, buffer, length, srcAddress, transportIndex);
        if (0 != header.frameLength()) // not a heartbeat
        {
            doorbell.ring();
        }

        return insertedLength;
    }
}
