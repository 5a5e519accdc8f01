package io.perigee.transport.aeron.driver;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import org.agrona.collections.Hashing;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The socket of a publication. Datagrams without whole frames are dropped and counted as {@code Invalid packets}.
 */
final class CheckedSendEndpoint extends SendChannelEndpoint
{
    private static final int MANY_STREAMS = 32;

    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final DataHeaderFlyweight data = new DataHeaderFlyweight();
    private final LongHashSet abandoned = new LongHashSet();
    private final LastDatagrams lastDatagrams = new LastDatagrams();
    private final AtomicCounter invalidPackets;
    /** Null if the socket is read in each step. */
    private SocketSelector.Gate gate;
    /** Null until the first status message. */
    private DriverConductorProxy conductor;
    private QuietStreams quiet = new QuietStreams(() -> 0);
    private int streamCount;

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
    public void onStatusMessage(
        final StatusMessageFlyweight message,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress source,
        final DriverConductorProxy conductorProxy)
    {
        conductor = conductorProxy;
        super.onStatusMessage(message, buffer, length, source, conductorProxy);
    }

    /**
     * A step of Aeron's sender takes at most one datagram and visits all streams. With many streams, their status
     * messages share a step.
     */
    @Override
    public InetSocketAddress receive(final ByteBuffer buffer)
    {
        InetSocketAddress source = read(buffer);
        for (int i = 0; streamCount >= MANY_STREAMS && i < DriverSockets.MAX_STEPS && tryDispatch(buffer, source); i++)
        {
            source = read(buffer);
        }
        return source;
    }

    /** Returns false unless the datagram is a status message. */
    private boolean tryDispatch(final ByteBuffer buffer, final InetSocketAddress source)
    {
        status.wrap(buffer);
        if (null == source || null == conductor || HeaderFlyweight.HDR_TYPE_SM != status.headerType())
        {
            return false;
        }
        if (isValidFrame(status, buffer.position()))
        {
            onStatusMessage(status, status, buffer.position(), source, conductor);
        }
        return true;
    }

    private InetSocketAddress read(final ByteBuffer buffer)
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
        streamCount++;
        lastDatagrams.open(publication.sessionId(), publication.streamId());
    }

    @Override
    public void unregisterForSend(final NetworkPublication publication)
    {
        super.unregisterForSend(publication);
        streamCount--;
        abandoned.remove(Hashing.compoundKey(publication.sessionId(), publication.streamId()));
        lastDatagrams.close(publication.sessionId(), publication.streamId());
    }

    @Override
    public int send(final ByteBuffer datagram)
    {
        if (!abandoned.isEmpty() && isAbandonedSetup(datagram) || isSpareHeartbeat(datagram))
        {
            return datagram.remaining();
        }
        lastDatagrams.onSend(datagram);
        return super.send(datagram);
    }

    @Override
    public int send(final ByteBuffer datagram, final InetSocketAddress address)
    {
        if (isSpareHeartbeat(datagram))
        {
            return datagram.remaining();
        }

        lastDatagrams.onSend(datagram);
        return super.send(datagram, address);
    }

    /**
     * A stream was closed before it had a receiver. Aeron repeats its setup for seconds, and each such stream would
     * take one of the few places that a broker has for new links.
     */
    void onAbandoned(final int sessionId, final int streamId)
    {
        abandoned.add(Hashing.compoundKey(sessionId, streamId));
    }

    private boolean isAbandonedSetup(final ByteBuffer datagram)
    {
        setup.wrap(datagram, datagram.position(), datagram.remaining());
        return HeaderFlyweight.HDR_TYPE_SETUP == setup.headerType() &&
            abandoned.contains(Hashing.compoundKey(setup.sessionId(), setup.streamId()));
    }

    private boolean isSpareHeartbeat(final ByteBuffer datagram)
    {
        if (DataHeaderFlyweight.HEADER_LENGTH != datagram.remaining())
        {
            return false;
        }

        data.wrap(datagram, datagram.position(), datagram.remaining());
        return HeaderFlyweight.HDR_TYPE_DATA == data.headerType() && 0 == data.frameLength() &&
            DataHeaderFlyweight.BEGIN_AND_END_FLAGS == data.flags() &&
            !quiet.isDue(data.sessionId(), data.streamId(), data.termId(), data.termOffset(), 0);
    }

    LastDatagrams lastDatagrams()
    {
        return lastDatagrams;
    }

    CheckedSendEndpoint share(final SocketSelector.Gate newGate, final QuietStreams newQuiet)
    {
        quiet = newQuiet;
        gate = newGate;
        return this;
    }
}
