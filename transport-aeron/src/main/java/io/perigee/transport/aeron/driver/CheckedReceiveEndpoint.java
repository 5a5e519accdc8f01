package io.perigee.transport.aeron.driver;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.perigee.transport.aeron.path.GapWatch;
import io.perigee.transport.aeron.path.PathEcho;
import io.perigee.transport.aeron.path.PathMtu;
import io.perigee.transport.aeron.path.PathTable;
import io.perigee.transport.aeron.path.PieceAssembler;
import io.perigee.transport.aeron.segmentation.JoinedDatagrams;
import io.perigee.transport.aeron.segmentation.UdpOptions;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The socket of a subscription. It divides each read into the packets of {@link JoinedDatagrams}, and passes those to
 * Aeron itself. It also joins pieces and returns echoes, which Aeron does not see. From the first invalid byte on, a
 * read is dropped and counted in {@code Invalid packets}.
 */
public class CheckedReceiveEndpoint extends ReceiveChannelEndpoint
{
    /** Datagrams in a row from which the socket has a backlog. */
    private static final int BACKLOG = 16;
    /** Of a datagram with a keep-alive. */
    private static final int SHORT_LENGTH = 128;

    private final SocketWait wait = new SocketWait();
    private final UnsafeBuffer bytes = new UnsafeBuffer();
    private final DataHeaderFlyweight data = new DataHeaderFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final RttMeasurementFlyweight probe = new RttMeasurementFlyweight();
    private final ByteBuffer answerDatagram = ByteBuffer.allocateDirect(RttMeasurementFlyweight.HEADER_LENGTH);
    private final RttMeasurementFlyweight answer = new RttMeasurementFlyweight(answerDatagram);
    private final HeaderFlyweight extension = new HeaderFlyweight();
    private final PieceAssembler pieces = new PieceAssembler();
    private final GapWatch gaps;
    private final NanoClock clock;
    private final AtomicCounter bytesReceived;
    private final AtomicCounter invalidPackets;
    private final AtomicCounter naksSent;
    /** Null until an extension arrives. */
    private ByteBuffer extensionDatagram;
    private UdpOptions options = UdpOptions.OFF;
    private int streak;
    /** Null if the socket is read in each step. */
    private SocketSelector.Gate gate;
    /** Null if the figures of senders are not kept. */
    private PathTable paths;
    private QuietStreams quiet = new QuietStreams(() -> 0);

    @SuppressWarnings("this-escape") // Gaps are watched only after the first datagram.
    public CheckedReceiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context)
    {
        super(channel, dispatcher, statusIndicator, context);
        invalidPackets = context.systemCounters().get(SystemCounterDescriptor.INVALID_PACKETS);
        bytesReceived = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
        clock = context.receiverCachedNanoClock();
        naksSent = context.systemCounters().get(SystemCounterDescriptor.NAK_MESSAGES_SENT);
        gaps = new GapWatch((nak, source) ->
        {
            naksSent.incrementOrdered();
            return sendTo(nak, source);
        });
    }

    @Override
    public final void openDatagramChannel(final AtomicCounter statusIndicator)
    {
        super.openDatagramChannel(statusIndicator);
        options.tryJoin(receiveDatagramChannel());
    }

    /** Aeron must not dispatch again what {@link #receive} has dispatched. It only counts the bytes. */
    @Override
    public final boolean isValidFrame(final UnsafeBuffer buffer, final int length)
    {
        return false;
    }

    /**
     * A step of Aeron's receiver takes one read and visits all streams. With hundreds of streams, their heartbeats and
     * setups would fill the socket, ahead of the frames of Raft. So those of a backlog get no step of their own.
     */
    @Override
    public final InetSocketAddress receive(final ByteBuffer buffer)
    {
        final InetSocketAddress source = read(buffer);
        if (null != source)
        {
            final int length = buffer.position();
            for (int i = 0; i < DriverSockets.MAX_STEPS && isShortInBacklog(buffer) && null != read(buffer); i++)
            {
                bytesReceived.getAndAddOrdered(buffer.position());
            }
            buffer.position(length);
        }
        return source;
    }

    private boolean isShortInBacklog(final ByteBuffer buffer)
    {
        return BACKLOG == streak && buffer.position() <= SHORT_LENGTH;
    }

    /** Reads once and dispatches the packets. Returns null if the socket is empty. */
    private InetSocketAddress read(final ByteBuffer buffer)
    {
        final InetSocketAddress source = readSocket(buffer);
        wait.onRead(null == source, gate, clock);
        if (null == source)
        {
            streak = 0;
            return null;
        }

        final int limit = buffer.position();
        streak = Math.min(BACKLOG, streak + Math.max(1, limit / PathMtu.ETHERNET_LENGTH));
        bytes.wrap(buffer);
        int offset = 0;
        int count = 0;
        do
        {
            final int length = JoinedDatagrams.packetLength(bytes, offset, limit);
            if (0 == length || ++count > JoinedDatagrams.MAX_PACKETS)
            {
                invalidPackets.increment();
                break;
            }
            dispatch(offset, length, source);
            offset = JoinedDatagrams.skipPadding(bytes, offset + length, limit);
        }
        while (offset < limit);
        return source;
    }

    private void dispatch(final int offset, final int length, final InetSocketAddress source)
    {
        switch (FrameDescriptor.frameType(bytes, offset))
        {
            case HeaderFlyweight.HDR_TYPE_SETUP ->
            {
                setup.wrap(bytes, offset, length);
                onSetupMessage(setup, setup, length, source, 0);
            }
            case HeaderFlyweight.HDR_TYPE_RTTM ->
            {
                probe.wrap(bytes, offset, length);
                onRttMeasurement(probe, probe, length, source, 0);
            }
            case HeaderFlyweight.HDR_TYPE_EXT -> dispatchExtension(offset, length, source);
            default -> dispatchData(bytes, offset, length, source);
        }
    }

    /** Aeron drops a whole packet if it has the first frame already, so such a packet goes frame by frame. */
    private void dispatchData(
        final UnsafeBuffer frames, final int start, final int length, final InetSocketAddress source)
    {
        data.wrap(frames, start, length);
        if (length == JoinedDatagrams.sentLength(frames, start) || !gaps.mayStartWithKnownFrame(data, length))
        {
            onDataPacket(data, data, length, source, 0);
            return;
        }

        for (int offset = start, frameLength; offset < start + length; offset += frameLength)
        {
            frameLength = JoinedDatagrams.sentLength(frames, offset);
            data.wrap(frames, offset, frameLength);
            onDataPacket(data, data, frameLength, source, 0);
        }
    }

    private void dispatchExtension(final int offset, final int length, final InetSocketAddress source)
    {
        if (null == extensionDatagram)
        {
            extensionDatagram = ByteBuffer.allocateDirect(Limits.MAX_MTU_LENGTH);
            extension.wrap(extensionDatagram);
        }
        extension.putBytes(0, bytes, offset, length);
        extensionDatagram.clear().position(length);

        if (PathEcho.tryAnswer(extension, length))
        {
            // One datagram must not cause many answers.
            if (0 == offset)
            {
                sendTo(extensionDatagram.flip(), source);
            }
        }
        else if (!pieces.isPiece(extensionDatagram))
        {
            invalidPackets.increment();
        }
        else if (pieces.tryComplete(extensionDatagram, source))
        {
            final int total = extensionDatagram.position();
            if (total == JoinedDatagrams.packetLength(extension, 0, total) && JoinedDatagrams.isData(extension, 0))
            {
                dispatchData(extension, 0, total, source);
            }
            else
            {
                invalidPackets.increment();
            }
        }
    }

    private InetSocketAddress readSocket(final ByteBuffer buffer)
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
        if (insertedLength > 0)
        {
            gaps.onDatagram(header, length, srcAddress, clock.nanoTime());
        }

        return insertedLength;
    }

    @Override
    public final void onRttMeasurement(
        final RttMeasurementFlyweight header,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress srcAddress,
        final int transportIndex)
    {
        super.onRttMeasurement(header, buffer, length, srcAddress, transportIndex);
        if (null != paths && gaps.hasStream(header.sessionId(), header.streamId()))
        {
            paths.onProbe(header, length, srcAddress, clock.nanoTime());
            gaps.onProbe(header, length, srcAddress);
        }
    }

    @Override
    public final void sendNakMessage(
        final ImageConnection[] sources,
        final int sessionId,
        final int streamId,
        final int termId,
        final int termOffset,
        final int length)
    {
        if (gaps.mayRequest(sessionId, streamId, termId, termOffset, clock.nanoTime()))
        {
            super.sendNakMessage(sources, sessionId, streamId, termId, termOffset, length);
        }
        else
        {
            naksSent.decrementOrdered(); // Aeron counts each call.
        }
    }

    /**
     * An answer says how long its probe can have waited in the socket, which is no queue of the network, and whether
     * the sender may pad its datagrams.
     */
    @Override
    public final void sendRttMeasurement(
        final int transportIndex,
        final InetSocketAddress sender,
        final int sessionId,
        final int streamId,
        final long echo,
        final long receptionDelta,
        final boolean isReplyRequested)
    {
        if (isReplyRequested)
        {
            super.sendRttMeasurement(transportIndex, sender, sessionId, streamId, echo, receptionDelta, true);
            return;
        }

        answer.sessionId(sessionId).streamId(streamId).echoTimestampNs(echo)
            .receptionDelta(wait.longestNs(clock))
            .version(HeaderFlyweight.CURRENT_VERSION)
            .flags(options.isOn() ? JoinedDatagrams.PADDING_FLAG : 0)
            .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
            .frameLength(RttMeasurementFlyweight.HEADER_LENGTH);
        sendTo(answerDatagram.clear(), sender);
    }

    @Override
    public final void sendStatusMessage(
        final ImageConnection[] sources,
        final int sessionId,
        final int streamId,
        final int termId,
        final int termOffset,
        final int windowLength,
        final short flags)
    {
        if (0 != flags || quiet.isDue(sessionId, streamId, termId, termOffset, windowLength))
        {
            super.sendStatusMessage(sources, sessionId, streamId, termId, termOffset, windowLength, flags);
        }
    }

    /** Call it before the socket is opened. */
    CheckedReceiveEndpoint use(final PathTable table, final UdpOptions newOptions)
    {
        paths = table;
        options = newOptions;
        return this;
    }

    CheckedReceiveEndpoint share(final SocketSelector.Gate newGate, final Runnable onGap, final QuietStreams newQuiet)
    {
        quiet = newQuiet;
        gate = newGate;
        gaps.onGap(onGap);
        return this;
    }
}
