package io.perigee.transport.aeron.driver;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.perigee.transport.aeron.path.PathMtu;
import io.perigee.transport.aeron.segmentation.Bundle;
import io.perigee.transport.aeron.segmentation.SegmentSink;
import io.perigee.transport.aeron.segmentation.SegmentSocket;
import io.perigee.transport.aeron.segmentation.Segmenter;
import io.perigee.transport.aeron.segmentation.UdpOptions;
import org.agrona.collections.ArrayListUtil;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.concurrent.TimeUnit;

/**
 * The socket of a broker's shared stream. Each <i>destination</i> has a {@link Bundle}: the multicast group, or with
 * MDC each receiver. Aeron's own list of destinations is not used, because it takes one datagram in a call.
 * <p>
 * Receivers cannot slow the stream: their status messages only show that they exist, and nothing is resent. Only a full
 * socket holds data back. Belongs to Aeron's sender.
 */
final class SharedStreamSocket extends SendChannelEndpoint
{
    /** Further receivers of an MDC stream get nothing. */
    static final int MAX_DESTINATIONS = 1024;

    /** The same as Aeron's for a publication without status messages. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);
    /** Status messages are not urgent, so an empty socket is not read in each step. */
    private static final long READ_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int MTU_LENGTH = PathMtu.ETHERNET_LENGTH;
    /** A receiver with an external media driver accepts no padding. */
    private static final int PADDING_PERCENT = 0;

    private final ArrayList<Destination> destinations = new ArrayList<>();
    private final HeaderFlyweight header = new HeaderFlyweight();
    private final Segmenter segmenter = new Segmenter(this::write);
    private final SegmentSocket segments;
    private final NanoClock clock;
    private final AtomicCounter invalidPackets;
    /** Null until it is registered. */
    private NetworkPublication publication;
    private long emptyNs;
    private boolean hasUnsent;
    private boolean hasReportedFailure;

    SharedStreamSocket(
        final UdpChannel channel,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context,
        final UdpOptions options)
    {
        super(channel, statusIndicator, context);
        segments = new SegmentSocket(options);
        clock = context.senderCachedNanoClock();
        invalidPackets = context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS);
        if (channel.isMulticast())
        {
            final Destination group = new Destination(channel.remoteData());
            group.isConfirmed = true;
            destinations.add(group);
        }
    }

    @Override
    public void registerForSend(final NetworkPublication newPublication)
    {
        super.registerForSend(newPublication);
        publication = newPublication;
        emptyNs = clock.nanoTime();
    }

    @Override
    public void unregisterForSend(final NetworkPublication oldPublication)
    {
        super.unregisterForSend(oldPublication);
        publication = null;
        destinations.clear(); // Their bundles point into its log buffer.
    }

    @Override
    public InetSocketAddress receive(final ByteBuffer buffer)
    {
        final long nowNs = clock.nanoTime();
        if (null == publication || nowNs - emptyNs < READ_INTERVAL_NS)
        {
            return null;
        }

        final InetSocketAddress source = super.receive(buffer);
        if (null == source)
        {
            emptyNs = nowNs;
            removeSilentDestinations(nowNs);
        }
        return source;
    }

    @Override
    public boolean isValidFrame(final UnsafeBuffer buffer, final int length)
    {
        return super.isValidFrame(buffer, length) && WholeFrames.check(buffer, length, invalidPackets) &&
            HeaderFlyweight.HDR_TYPE_SM == FrameDescriptor.frameType(buffer, 0);
    }

    @Override
    public void onStatusMessage(
        final StatusMessageFlyweight message,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress source,
        final DriverConductorProxy conductor)
    {
        final boolean isOwn =
            publication.sessionId() == message.sessionId() && publication.streamId() == message.streamId();
        final boolean isSetupRequest = 0 != (message.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG);
        boolean needsSetup = isOwn && isSetupRequest;
        if (!isMulticast())
        {
            needsSetup |= isUnconfirmedAfter(message, source, isOwn && !isSetupRequest) && isSetupRequest;
        }

        if (needsSetup)
        {
            publication.triggerSendSetupFrame(message, source);
        }
        else if (isOwn)
        {
            publication.onStatusMessage(message, source, conductor);
        }
    }

    @Override
    public int send(final ByteBuffer datagram)
    {
        final int length = datagram.remaining();
        header.wrap(datagram, datagram.position(), length);
        if (HeaderFlyweight.HDR_TYPE_SETUP == header.headerType() || 0 == header.frameLength())
        {
            sendToAll(datagram);
            return length;
        }

        final long nowNs = clock.nanoTime();
        for (int i = 0, size = destinations.size(); i < size; i++)
        {
            if (!destinations.get(i).tryMakeRoom(datagram, nowNs))
            {
                return 0;
            }
        }
        for (int i = 0, size = destinations.size(); i < size; i++)
        {
            destinations.get(i).add(datagram, nowNs);
        }
        hasUnsent = true;
        return length;
    }

    /** The publication has nothing to offer. */
    void onIdle(final long nowNs)
    {
        if (hasUnsent)
        {
            hasUnsent = false;
            for (int i = 0, size = destinations.size(); i < size && !hasUnsent; i++)
            {
                hasUnsent = !destinations.get(i).tryFlush(nowNs);
            }
        }
    }

    /**
     * Note the status message of an MDC receiver, and return whether that is a destination without data. It gets data
     * once it names the stream's session, so a request with a false source address causes no more than setup frames.
     */
    private boolean isUnconfirmedAfter(
        final StatusMessageFlyweight message, final InetSocketAddress source, final boolean namesSession)
    {
        final Destination destination = destination(source);
        if (null == destination)
        {
            return false;
        }

        if (namesSession)
        {
            destination.isConfirmed = 0 == (message.flags() & StatusMessageFlyweight.END_OF_STREAM_FLAG);
        }
        // The socket of a receiver asks for a setup each second, also while it has an image or has lost it.
        if (namesSession || !destination.isConfirmed)
        {
            destination.heardNs = clock.nanoTime();
        }
        return !destination.isConfirmed;
    }

    /** Finds or adds it; null if there are too many. */
    private Destination destination(final InetSocketAddress address)
    {
        for (int i = 0, size = destinations.size(); i < size; i++)
        {
            if (address.equals(destinations.get(i).address))
            {
                return destinations.get(i);
            }
        }
        if (destinations.size() >= MAX_DESTINATIONS)
        {
            return null;
        }

        destinations.add(new Destination(address));
        return destinations.getLast();
    }

    private void removeSilentDestinations(final long nowNs)
    {
        for (int i = destinations.size() - 1; i >= 0 && !isMulticast(); i--)
        {
            if (nowNs - destinations.get(i).heardNs > SILENCE_NS)
            {
                ArrayListUtil.fastUnorderedRemove(destinations, i);
            }
        }
    }

    private void sendToAll(final ByteBuffer datagram)
    {
        final int position = datagram.position();
        for (int i = 0, size = destinations.size(); i < size; i++)
        {
            write(datagram.position(position), SegmentSink.SINGLE, destinations.get(i).address);
        }
    }

    /** A datagram that the kernel rejects counts as sent, so that one destination cannot hold up the others. */
    private int write(final ByteBuffer datagrams, final int segmentLength, final InetSocketAddress address)
    {
        if (SegmentSink.SINGLE != segmentLength)
        {
            return segments.send(sendDatagramChannel, datagrams, segmentLength, address);
        }

        final int length = datagrams.remaining();
        try
        {
            segments.prepareSingle(sendDatagramChannel);
            return sendDatagramChannel.send(datagrams, address);
        }
        catch (final IOException ex)
        {
            if (!hasReportedFailure)
            {
                hasReportedFailure = true;
                onSendError(ex, address, errorHandler);
            }
            return length;
        }
    }

    private final class Destination
    {
        private final InetSocketAddress address;
        private final Bundle bundle = new Bundle(segmenter);
        private long heardNs;
        private boolean isConfirmed;
        /** Whether the socket did not take all of the bundle. */
        private boolean isHeld;

        Destination(final InetSocketAddress address)
        {
            this.address = address;
        }

        boolean tryMakeRoom(final ByteBuffer datagram, final long nowNs)
        {
            return !isHeld && bundle.isContinuedBy(datagram) || tryFlush(nowNs);
        }

        /** Without padding, a short datagram is the last one of a call. */
        void add(final ByteBuffer datagram, final long nowNs)
        {
            if (isConfirmed)
            {
                final boolean mayWait = MTU_LENGTH == datagram.remaining() &&
                    bundle.hasRoomForTwo(MTU_LENGTH, Integer.MAX_VALUE) &&
                    bundle.expectsMore(datagram, MTU_LENGTH, nowNs);
                bundle.add(datagram);
                if (!mayWait)
                {
                    tryFlush(nowNs);
                }
            }
        }

        boolean tryFlush(final long nowNs)
        {
            isHeld = !bundle.isEmpty() && !bundle.tryFlush(address, PADDING_PERCENT, nowNs);
            return !isHeld;
        }
    }
}
