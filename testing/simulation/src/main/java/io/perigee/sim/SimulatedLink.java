package io.perigee.sim;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.Objects;

/**
 * One end of a link. A client polls its own end, a {@link SimulatedAcceptor} polls that of a server.
 */
public final class SimulatedLink implements ClientLink
{
    private final SimulatedNetwork network;
    private final SimulatedHost host;
    private final long id;
    private SimulatedLink peer;
    private SimulatedStream outbound;
    private SimulatedStream inbound;
    private SimulatedAcceptor acceptor;
    private SimulatedStream.Frame claim;
    private Object attachment;
    private Identity identity;
    private boolean isSharedMemory;
    private String explanation = "";
    private boolean isRemote;
    private boolean isConnected;
    private boolean hasPolled;
    private boolean isClosed;
    private boolean wasAdminAction;
    private boolean isExhausted;
    private String unseenEnd;
    private int writesBeforeRefusal;
    private int refusalsLeft;
    private long refusal;

    private SimulatedLink(final SimulatedNetwork network, final SimulatedHost host)
    {
        this.network = network;
        this.host = host;
        id = network.nextLinkId();
    }

    /** Create the client end of a new link. */
    static SimulatedLink connecting(final SimulatedNetwork network, final SimulatedHost host)
    {
        final SimulatedLink link = new SimulatedLink(network, host);
        network.trace().record(TraceKind.LINK_CONNECT, link.actorId(), link.id);
        return link;
    }

    /** Create the server end when the connect has arrived. */
    static SimulatedLink accepted(final SimulatedLink clientEnd, final SimulatedAcceptor acceptor)
    {
        final SimulatedNetwork network = clientEnd.network;
        final SimulatedLink serverEnd = new SimulatedLink(network, acceptor.host());
        serverEnd.acceptor = acceptor;
        serverEnd.peer = clientEnd;
        clientEnd.peer = serverEnd;
        serverEnd.isSharedMemory = network.isSharedMemory(clientEnd.address());
        clientEnd.isSharedMemory = serverEnd.isSharedMemory;
        serverEnd.identity = network.identity(clientEnd.address());
        clientEnd.identity = null == serverEnd.identity ? null : network.identity(serverEnd.address());
        serverEnd.outbound = new SimulatedStream(network, serverEnd, clientEnd);
        serverEnd.inbound = new SimulatedStream(network, clientEnd, serverEnd);
        clientEnd.outbound = serverEnd.inbound;
        clientEnd.inbound = serverEnd.outbound;
        network.trace().record(TraceKind.LINK_OPENED, serverEnd.actorId(), clientEnd.id, serverEnd.id);
        network.added(clientEnd);
        return serverEnd;
    }

    /** The other end; null before the connect has arrived. */
    public SimulatedLink peer()
    {
        return peer;
    }

    /** Limit the number of unread frames at the other end. */
    public void room(final int frames)
    {
        outbound.room(frames);
    }

    /**
     * Refuse writes at this end.
     *
     * @param result of the refused writes.
     * @param writes that succeed before.
     * @param times  number of refusals.
     */
    public void refuse(final long result, final int writes, final int times)
    {
        refusal = result;
        writesBeforeRefusal = writes;
        refusalsLeft = times;
    }

    /**
     * End the link for this end.
     *
     * @param reason for {@link #explanation()}.
     */
    public void cut(final String reason)
    {
        if (!isClosed)
        {
            end(reason);
        }
    }

    /** Let this end take the other one for a process of another host. */
    public void remote()
    {
        isRemote = true;
    }

    @Override
    public boolean isLocal()
    {
        return !isRemote && !network.isRemote(peer.address());
    }

    @Override
    public boolean isSharedMemory()
    {
        return isSharedMemory;
    }

    @Override
    public Identity identity()
    {
        return identity;
    }

    @Override
    public boolean isOutdated()
    {
        return null != peer && !Objects.equals(peer.identity, network.identity(address()));
    }

    @Override
    public String source()
    {
        return peer.address();
    }

    public void connected(final boolean isNowConnected)
    {
        isConnected = isNowConnected;
    }

    int actorId()
    {
        return host.actorId();
    }

    String address()
    {
        return host.address();
    }

    void wake()
    {
        host.wake();
    }

    void connected()
    {
        if (!isClosed)
        {
            isConnected = true;
            network.trace().record(TraceKind.LINK_CONNECTED, actorId(), id);
            wake();
        }
    }

    void connectFailed(final String reason)
    {
        if (!isClosed)
        {
            isClosed = true;
            explanation = reason;
            host.removed(this);
            network.trace().record(TraceKind.LINK_CONNECT_FAILED, actorId(), id);
            wake();
        }
    }

    /** Lose the link: frames on the way may be lost, and each end notices at its own time. */
    void lose(final long seenMaxNs)
    {
        final SimulatedNetwork net = network;
        net.trace().record(TraceKind.LINK_LOST, actorId(), id);
        net.ended(this);
        net.ended(peer);
        cut(inbound);
        cut(outbound);
        net.after(1 + net.random().nextLong(seenMaxNs), () -> endSeen("the connection was lost"));
        net.after(1 + net.random().nextLong(seenMaxNs), () -> peer.endSeen("the connection was lost"));
    }

    /** The process at this end dies. */
    void crash(final long seenMaxNs)
    {
        if (isClosed)
        {
            return;
        }

        isClosed = true;
        if (null != peer && !peer.isClosed)
        {
            lose(seenMaxNs);
        }
    }

    /** Delay only the frames that this end writes. */
    void clogOutbound(final long durationNs)
    {
        outbound.clog(durationNs);
    }

    void clog(final long durationNs)
    {
        inbound.clog(durationNs);
        outbound.clog(durationNs);
    }

    @Override
    public int poll(final FrameHandler handler, final int frameLimit)
    {
        int count = 0;
        while (count < frameLimit && !isClosed && null != inbound && inbound.hasArrived())
        {
            hasPolled = true;
            final SimulatedStream.Frame frame = inbound.next();
            final FrameAction action =
                handler.onFrame(this, frame.buffer, SimulatedStream.FRAME_OFFSET, frame.lengthBytes);
            if (FrameAction.ABORT == action)
            {
                network.trace().record(TraceKind.FRAME_ABORTED, actorId(), id);
                break;
            }

            count++;
            // The handler may have closed the link and dropped its frames.
            if (!isClosed)
            {
                inbound.consumed(frame);
            }

            if (FrameAction.BREAK == action)
            {
                break;
            }
        }

        if (null != unseenEnd)
        {
            endSeen(unseenEnd);
        }

        return count;
    }

    @Override
    public String explanation()
    {
        return explanation;
    }

    @Override
    public long id()
    {
        return id;
    }

    @Override
    public boolean isConnected()
    {
        return isWritable() && !isClosed;
    }

    @Override
    public boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public boolean hasUnread()
    {
        return !isClosed && null != inbound && inbound.hasArrived();
    }

    @Override
    public Object attachment()
    {
        return attachment;
    }

    @Override
    public void attachment(final Object attachment)
    {
        this.attachment = attachment;
    }

    @Override
    public void close()
    {
        if (isClosed)
        {
            return;
        }

        network.trace().record(TraceKind.LINK_CLOSED, actorId(), id);
        end("closed");
        if (null != peer && !peer.isClosed)
        {
            network.ended(this);
            network.ended(peer);
            if (network.settings().isInstant())
            {
                peer.endSeen("the other side closed");
                return;
            }

            // Earlier frames may arrive before the end, or be overtaken by it.
            final long delayNs = network.delayNs();
            final long endNs = network.simulation().nowNs() + delayNs;
            final long drainedNs = network.random().nextBoolean() ? Math.max(endNs, outbound.lastArrivalNs()) : endNs;
            outbound.cutAt(drainedNs);
            network.simulation().queue().scheduleAt(drainedNs, () -> peer.endSeen("the other side closed"));
        }
    }

    @Override
    public int maxFrameLengthBytes()
    {
        return network.settings().maxFrameLengthBytes();
    }

    @Override
    public long tryClaim(final int lengthBytes)
    {
        if (null != claim)
        {
            throw new IllegalStateException("the last claim of link " + id + " is still open");
        }

        final long result = check(lengthBytes);
        if (result >= 0)
        {
            claim = outbound.newFrame(lengthBytes);
        }

        return result;
    }

    @Override
    public MutableDirectBuffer claimedBuffer()
    {
        return claim.buffer;
    }

    @Override
    public int claimedOffset()
    {
        return SimulatedStream.FRAME_OFFSET;
    }

    @Override
    public void commit()
    {
        final SimulatedStream.Frame frame = claim;
        claim = null;
        outbound.send(frame);
    }

    @Override
    public void abort()
    {
        claim = null;
    }

    @Override
    public long offer(
        final DirectBuffer header,
        final int headerOffset,
        final int headerLength,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength)
    {
        final long result = tryClaim(headerLength + bodyLength);
        if (result >= 0)
        {
            claim.putBytes(0, header, headerOffset, headerLength);
            if (bodyLength > 0)
            {
                claim.putBytes(headerLength, body, bodyOffset, bodyLength);
            }

            commit();
        }

        return result;
    }

    private long check(final int lengthBytes)
    {
        if (lengthBytes < 1 || lengthBytes > maxFrameLengthBytes())
        {
            throw new IllegalArgumentException("frame of " + lengthBytes + " bytes; max " + maxFrameLengthBytes());
        }

        if (isClosed)
        {
            return TransportResult.CLOSED;
        }

        if (!isWritable())
        {
            return TransportResult.NOT_CONNECTED;
        }

        if (writesBeforeRefusal > 0)
        {
            writesBeforeRefusal--;
        }
        else if (refusalsLeft > 0)
        {
            refusalsLeft--;
            return refusal;
        }

        if (!wasAdminAction && network.happens(network.settings().adminActionProbability()))
        {
            wasAdminAction = true;
            network.trace().record(TraceKind.ADMIN_ACTION, actorId(), id);
            return TransportResult.ADMIN_ACTION;
        }

        wasAdminAction = false;
        if (!outbound.hasRoom(lengthBytes))
        {
            network.trace().record(TraceKind.BACK_PRESSURED, actorId(), id);
            return TransportResult.BACK_PRESSURED;
        }

        if (isExhausted || outbound.positionAfter(lengthBytes) > network.settings().maxStreamPosition())
        {
            if (!isExhausted)
            {
                isExhausted = true;
                network.trace().record(TraceKind.STREAM_EXHAUSTED, actorId(), id);
            }
            return TransportResult.MAX_POSITION_EXCEEDED;
        }

        return outbound.positionAfter(lengthBytes);
    }

    /** A server can write after the first frame of the client. */
    private boolean isWritable()
    {
        return isConnected && (null == acceptor || hasPolled);
    }

    /** Lose the frames on the way from a random one on, or none. */
    private void cut(final SimulatedStream stream)
    {
        if (network.random().nextBoolean())
        {
            stream.cutAt(stream.lastArrivalNs());
            return;
        }

        final long nowNs = network.simulation().nowNs();
        final long underWayNs = Math.max(1, stream.lastArrivalNs() - nowNs);
        stream.cutAt(nowNs + network.random().nextLong(underWayNs + 1));
    }

    private void endSeen(final String reason)
    {
        if (network.settings().isInstant() && hasUnread())
        {
            // An instant network delivers all frames before the end.
            unseenEnd = reason;
        }
        else if (!isClosed)
        {
            final int unread = inbound.dropUnread();
            network.trace().record(TraceKind.LINK_END_SEEN, actorId(), id, unread);
            end(reason);
            wake();
        }
    }

    private void end(final String reason)
    {
        isClosed = true;
        explanation = reason;
        host.removed(this);
        if (null != inbound)
        {
            inbound.dropUnread();
        }

        if (null != acceptor)
        {
            acceptor.ended(this);
        }
    }
}
