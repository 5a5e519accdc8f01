package io.perigee.transport.aeron.driver;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The socket of a publication. Datagrams without whole frames are dropped and counted as {@code Invalid packets}.
 */
final class CheckedSendEndpoint extends SendChannelEndpoint
{
    private final LastDatagrams lastDatagrams = new LastDatagrams();
    private final AtomicCounter invalidPackets;
    /** Null if the socket is read in each step. */
    private SocketSelector.Gate gate;

    CheckedSendEndpoint(
        final UdpChannel channel, final AtomicCounter statusIndicator, final MediaDriver.Context context)
    {
        super(channel, statusIndicator, context);
        invalidPackets = context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS);
    }

    @Override
    public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
    {
        return super.isValidFrame(buffer, length) && WholeFrames.check(buffer, length, invalidPackets);
    }

    @Override
    public InetSocketAddress receive(final ByteBuffer buffer)
    {
        if (null == gate)
        {
            return super.receive(buffer);
        }

        return gate.isOpen() ? gate.onRead(receiveDatagramChannel(), super.receive(buffer)) : null;
    }

    @Override
    public void registerForSend(final NetworkPublication publication)
    {
        super.registerForSend(publication);
        lastDatagrams.open(publication.sessionId(), publication.streamId());
    }

    @Override
    public void unregisterForSend(final NetworkPublication publication)
    {
        super.unregisterForSend(publication);
        lastDatagrams.close(publication.sessionId(), publication.streamId());
    }

    @Override
    public int send(final ByteBuffer datagram)
    {
        lastDatagrams.onSend(datagram);
        return super.send(datagram);
    }

    @Override
    public int send(final ByteBuffer datagram, final InetSocketAddress address)
    {
        lastDatagrams.onSend(datagram);
        return super.send(datagram, address);
    }

    LastDatagrams lastDatagrams()
    {
        return lastDatagrams;
    }

    CheckedSendEndpoint share(final SocketSelector.Gate newGate)
    {
        gate = newGate;
        return this;
    }
}
