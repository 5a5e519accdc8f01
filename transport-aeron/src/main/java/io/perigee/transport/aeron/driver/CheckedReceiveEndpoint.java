package io.perigee.transport.aeron.driver;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ImageConnection;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.driver.status.SystemCounterDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.SetupFlyweight;
import io.perigee.transport.aeron.path.GapWatch;
import io.perigee.transport.aeron.path.PathEcho;
import io.perigee.transport.aeron.path.PathTable;
import io.perigee.transport.aeron.path.PieceAssembler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * The socket of a subscription. It joins pieces and returns echoes, which Aeron does not see. Datagrams without whole
 * frames are dropped and counted as {@code Invalid packets}.
 */
public class CheckedReceiveEndpoint extends ReceiveChannelEndpoint
{
    /** Datagrams in a row from which the socket has a backlog. */
    private static final int BACKLOG = 16;
    /** More than the pieces of the longest frame. */
    private static final int MAX_EXTENSIONS = 256;
    /** Of a datagram with a keep-alive. */
    private static final int SHORT_LENGTH = 128;

    private final DataHeaderFlyweight data = new DataHeaderFlyweight();
    private final SetupFlyweight setup = new SetupFlyweight();
    private final PieceAssembler pieces = new PieceAssembler();
    private final GapWatch gaps;
    private final NanoClock clock;
    private final AtomicCounter bytesReceived;
    private final AtomicCounter invalidPackets;
    private int streak;
    /** When the socket was last found empty. */
    private long emptyNs;
    /** Null if the socket is read in each step. */
    private SocketSelector.Gate gate;
    /** Null if the figures of senders are not kept. */
    private PathTable paths;
    private QuietStreams quiet = new QuietStreams(() -> 0);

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
        final AtomicCounter naksSent = context.systemCounters().get(SystemCounterDescriptor.NAK_MESSAGES_SENT);
        gaps = new GapWatch((nak, source) ->
        {
            naksSent.incrementOrdered();
            return sendTo(nak, source);
        });
    }

    @Override
    public final boolean isValidFrame(final UnsafeBuffer buffer, final int length)
    {
        return super.isValidFrame(buffer, length) && WholeFrames.check(buffer, length, invalidPackets);
    }

    /**
     * A step of Aeron's receiver takes one datagram and visits all streams. With hundreds of streams, their heartbeats
     * and setups would fill the socket, ahead of the frames of Raft. So those of a backlog get no step of their own.
     */
    @Override
    public final InetSocketAddress receive(final ByteBuffer buffer)
    {
        InetSocketAddress source = read(buffer);
        for (int i = 0; BACKLOG == streak && i < DriverSockets.MAX_STEPS && tryDispatch(buffer, source); i++)
        {
            source = read(buffer);
        }
        streak = null == source ? 0 : Math.min(BACKLOG, streak + 1);
        emptyNs = null == source ? clock.nanoTime() : emptyNs;
        return source;
    }

    /** Returns false unless the datagram is a setup, a heartbeat or short data. */
    private boolean tryDispatch(final ByteBuffer buffer, final InetSocketAddress source)
    {
        final int length = buffer.position();
        if (null == source || length < DataHeaderFlyweight.HEADER_LENGTH || length > SHORT_LENGTH)
        {
            return false;
        }

        data.wrap(buffer);
        setup.wrap(buffer);
        final boolean isSetup = HeaderFlyweight.HDR_TYPE_SETUP == setup.headerType();
        if (!isSetup && HeaderFlyweight.HDR_TYPE_DATA != data.headerType())
        {
            return false;
        }
        bytesReceived.getAndAddOrdered(length);
        if (isSetup && isValidFrame(setup, length))
        {
            onSetupMessage(setup, setup, length, source, 0);
        }
        else if (!isSetup && isValidFrame(data, length))
        {
            onDataPacket(data, data, length, source, 0);
        }
        return true;
    }

    /** Reads until a datagram is for Aeron. One that is not is left over only after a flood, and Aeron drops it. */
    private InetSocketAddress read(final ByteBuffer buffer)
    {
        InetSocketAddress source = readSocket(buffer);
        for (int i = 0; null != source && i < MAX_EXTENSIONS && tryTakeExtension(buffer, source); i++)
        {
            source = readSocket(buffer);
        }
        return source;
    }

    private boolean tryTakeExtension(final ByteBuffer buffer, final InetSocketAddress source)
    {
        data.wrap(buffer);
        if (HeaderFlyweight.HDR_TYPE_EXT != data.headerType())
        {
            return false;
        }
        if (PathEcho.tryAnswer(data, buffer.position()))
        {
            sendTo(buffer.flip(), source);
            return true;
        }
        return pieces.isPiece(buffer) && !pieces.tryComplete(buffer, source);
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
            gaps.onDatagram(header, length, srcAddress);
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
        }
    }

    /** An answer says how long its probe can have waited in a backlog, which is no queue of the network. */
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
        super.sendRttMeasurement(transportIndex, sender, sessionId, streamId, echo,
            BACKLOG == streak ? clock.nanoTime() - emptyNs : receptionDelta, isReplyRequested);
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

    CheckedReceiveEndpoint reportTo(final PathTable table)
    {
        paths = table;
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
