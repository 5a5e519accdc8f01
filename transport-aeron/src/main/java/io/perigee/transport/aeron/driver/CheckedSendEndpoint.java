package io.perigee.transport.aeron.driver;

import io.aeron.driver.DriverConductorProxy;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.perigee.transport.aeron.path.PathTable;
import io.perigee.transport.aeron.path.SendPaths;
import io.perigee.transport.aeron.path.SendStream;
import io.perigee.transport.aeron.segmentation.JoinedDatagrams;
import io.perigee.transport.aeron.segmentation.SegmentSink;
import io.perigee.transport.aeron.segmentation.SegmentSocket;
import io.perigee.transport.aeron.segmentation.Segmenter;
import io.perigee.transport.aeron.segmentation.UdpOptions;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The socket of publications. Their data, NAKs and answered probes go to their {@link SendStream}s. Datagrams without
 * whole frames, and status messages that cannot come from the stream's receiver, are dropped and counted as
 * {@code Invalid packets}.
 */
final class CheckedSendEndpoint extends SendChannelEndpoint
{
    private static final int MANY_STREAMS = 32;

    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final DataHeaderFlyweight data = new DataHeaderFlyweight();
    private final SocketWait wait = new SocketWait();
    private final NanoClock clock;
    private final SegmentSocket segments;
    private final SendPaths paths;
    private final AtomicCounter invalidPackets;
    /** Null if the socket is read in each step. */
    private SocketSelector.Gate gate;
    /** Null until the first status message. */
    private DriverConductorProxy conductor;
    /** Keeps the sleep of the driver's thread short while data waits for its path. */
    private Runnable onHeld = () -> {};
    private QuietStreams quiet = new QuietStreams(() -> 0);

    CheckedSendEndpoint(
        final UdpChannel channel,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context,
        final PathTable table,
        final UdpOptions options)
    {
        super(channel, statusIndicator, context);
        clock = context.senderCachedNanoClock();
        segments = new SegmentSocket(options);
        final Segmenter segmenter = options.isOn() ? new Segmenter(this::writeSegments) : null;
        paths = new SendPaths(this::write, segmenter, clock, table);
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
        if (!isPossible(message))
        {
            invalidPackets.increment();
            return;
        }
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
        final boolean hasMany = paths.streamCount() >= MANY_STREAMS;
        for (int i = 0; hasMany && i < DriverSockets.MAX_STEPS && tryDispatch(buffer, source); i++)
        {
            source = read(buffer);
        }
        return source;
    }

    /**
     * Aeron never lowers a sender's limit, so one wrong position or window would end the stream's flow control. The
     * data of a channel with several destinations does not pass this endpoint, so its position is not known.
     */
    private boolean isPossible(final StatusMessageFlyweight message)
    {
        final SendStream stream = paths.stream(message.sessionId(), message.streamId());
        return null == stream || 0 != (message.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG) ||
            udpChannel().isMultiDestination() || stream.isPossibleStatus(
            message.consumptionTermId(), message.consumptionTermOffset(), message.receiverWindowLength());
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
        InetSocketAddress source = null;
        if (null == gate)
        {
            source = super.receive(buffer);
        }
        else if (gate.isOpen())
        {
            source = gate.onRead(receiveDatagramChannel(), super.receive(buffer));
        }
        wait.onRead(null == source, gate, clock);
        return source;
    }

    @Override
    public void registerForSend(final NetworkPublication publication)
    {
        super.registerForSend(publication);
        paths.open(publication.sessionId(), publication.streamId(), publication::resend);
    }

    @Override
    public void unregisterForSend(final NetworkPublication publication)
    {
        super.unregisterForSend(publication);
        paths.close(publication.sessionId(), publication.streamId());
    }

    @Override
    public void onNakMessage(
        final NakFlyweight nak, final UnsafeBuffer buffer, final int length, final InetSocketAddress source)
    {
        final SendStream stream = paths.stream(nak.sessionId(), nak.streamId());
        if (null != stream)
        {
            stream.onNak(nak.termId(), nak.termOffset(), nak.length());
            super.onNakMessage(nak.length(0), buffer, length, source); // Aeron only counts an empty NAK.
        }
    }

    @Override
    public void onRttMeasurement(
        final RttMeasurementFlyweight frame,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress source)
    {
        final SendStream stream = paths.stream(frame.sessionId(), frame.streamId());
        if (null != stream && 0 == (frame.flags() & RttMeasurementFlyweight.REPLY_FLAG))
        {
            stream.mayPad(0 != (frame.flags() & JoinedDatagrams.PADDING_FLAG));
            stream.onAnswer(frame.echoTimestampNs(), frame.receptionDelta() + wait.longestNs(clock));
        }
        else
        {
            super.onRttMeasurement(frame, buffer, length, source);
        }
    }

    @Override
    public int send(final ByteBuffer datagram)
    {
        return null == connectAddress ? super.send(datagram) : send(datagram, connectAddress);
    }

    @Override
    public int send(final ByteBuffer datagram, final InetSocketAddress address)
    {
        data.wrap(datagram, datagram.position(), datagram.remaining());
        if (null != paths.resending())
        {
            // A NAK can name the inside of a frame.
            final int termOffset = datagram.position();
            return termOffset == data.termOffset() ? paths.resending().sendAgain(datagram, termOffset) : 0;
        }

        final int type = data.headerType();
        if (HeaderFlyweight.HDR_TYPE_PAD == type || HeaderFlyweight.HDR_TYPE_DATA == type && data.frameLength() > 0)
        {
            final SendStream stream = paths.stream(data.sessionId(), data.streamId());
            stream.onPosition(data.termId(), data.termOffset());
            final int sentLength = stream.send(datagram, address);
            if (0 == sentLength)
            {
                onHeld.run();
            }
            return sentLength;
        }

        final boolean isSpare = HeaderFlyweight.HDR_TYPE_SETUP == type ? !onSetup(datagram) : isSpareHeartbeat();
        return isSpare ? datagram.remaining() : write(datagram, address);
    }

    /** Null if the publication is not registered. */
    SendStream stream(final int sessionId, final int streamId)
    {
        return paths.stream(sessionId, streamId);
    }

    private int write(final ByteBuffer datagram, final InetSocketAddress address)
    {
        final int result = segments.sendAfterCall(sendDatagramChannel, datagram, address);
        if (SegmentSink.REFUSED != result)
        {
            return result;
        }
        segments.prepareSingle(sendDatagramChannel);
        return null == connectAddress ? super.send(datagram, address) : super.send(datagram);
    }

    private int writeSegments(final ByteBuffer datagrams, final int segmentLength, final InetSocketAddress address)
    {
        return SegmentSink.SINGLE == segmentLength ?
            write(datagrams, address) : segments.send(sendDatagramChannel, datagrams, segmentLength, address);
    }

    /**
     * Returns whether the setup frame is needed. Aeron repeats that of an abandoned stream for seconds, and each such
     * stream would take one of the few places that a broker has for new links.
     */
    private boolean onSetup(final ByteBuffer datagram)
    {
        setup.wrap(datagram, datagram.position(), datagram.remaining());
        final SendStream stream = paths.stream(setup.sessionId(), setup.streamId());
        stream.onSetup(setup.initialTermId(), setup.termLength(), setup.mtuLength());
        stream.onPosition(setup.activeTermId(), setup.termOffset());
        return !stream.isAbandoned();
    }

    private boolean isSpareHeartbeat()
    {
        return HeaderFlyweight.HDR_TYPE_DATA == data.headerType() &&
            DataHeaderFlyweight.BEGIN_AND_END_FLAGS == data.flags() &&
            !quiet.isDue(data.sessionId(), data.streamId(), data.termId(), data.termOffset(), 0);
    }

    CheckedSendEndpoint share(final SocketSelector.Gate newGate, final Runnable wakeSoon, final QuietStreams newQuiet)
    {
        onHeld = wakeSoon;
        quiet = newQuiet;
        gate = newGate;
        return this;
    }
}
