package io.perigee.transport.aeron.driver;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The socket of a subscription. Datagrams without whole frames are dropped and counted as {@code Invalid packets}.
 */
public class CheckedReceiveEndpoint extends ReceiveChannelEndpoint
{
    private final AtomicCounter invalidPackets;
    /** Null if the socket is read in each step. */
    private SocketSelector.Gate gate;
    /** Null if the conductor never sleeps while datagrams arrive. */
    private GapWatch gaps;

    public CheckedReceiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context)
    {
        super(channel, dispatcher, statusIndicator, context);
        invalidPackets = context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS);
    }

    @Override
    public final boolean isValidFrame(final UnsafeBuffer buffer, final int length)
    {
        return super.isValidFrame(buffer, length) && WholeFrames.check(buffer, length, invalidPackets);
    }

    @Override
    public final InetSocketAddress receive(final ByteBuffer buffer)
    {
        if (null == gate)
        {
            return super.receive(buffer);
        }

        return gate.isOpen() ? gate.onRead(receiveDatagramChannel(), super.receive(buffer)) : null;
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
        if (null != gaps)
        {
            gaps.onDatagram(header, length);
        }

        return insertedLength;
    }

    CheckedReceiveEndpoint share(final SocketSelector.Gate newGate, final GapWatch newGaps)
    {
        gate = newGate;
        gaps = newGaps;
        return this;
    }
}
