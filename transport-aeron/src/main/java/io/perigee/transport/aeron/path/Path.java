package io.perigee.transport.aeron.path;

import io.aeron.logbuffer.FrameDescriptor;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * Sends the data of all streams to one receiving socket, with the probes that its window and its MTU need. A probe
 * names a stream, because a receiver answers only for streams that it knows. Belongs to Aeron's sender.
 */
final class Path
{
    private final InetSocketAddress receiver;
    private final SendPaths socket;
    private final CongestionWindow window;
    private final PathMtu mtu;
    private final Turns turns = new Turns();
    private final PathFigures figures;
    private final UnsafeBuffer frames = new UnsafeBuffer();
    private int streamCount;
    private long probeCount;
    private boolean isReported;

    Path(final InetSocketAddress receiver, final SendPaths socket, final long nowNs)
    {
        this.receiver = receiver;
        this.socket = socket;
        figures = new PathFigures(receiver.getAddress());
        mtu = new PathMtu(!receiver.getAddress().isLoopbackAddress());
        window = new CongestionWindow(nowNs);
    }

    InetSocketAddress receiver()
    {
        return receiver;
    }

    CongestionWindow window()
    {
        return window;
    }

    PathFigures figures()
    {
        return figures;
    }

    void addStream(final int mtuLength)
    {
        streamCount++;
        mtu.onStream(mtuLength);
    }

    /** Returns whether it was the last one. */
    boolean removeStream(final SendStream stream)
    {
        turns.onServed(stream);
        return 0 == --streamCount;
    }

    /** As {@link #trySend}, for data that the stream will offer again until it has left. */
    boolean trySendInTurn(final SendStream stream, final ByteBuffer datagram, final Urgency urgency, final long nowNs)
    {
        if (Urgency.SHORT != urgency && !turns.isTurnOf(stream))
        {
            onRefused(stream, nowNs);
            return false;
        }

        final boolean isSent = trySend(stream, datagram, urgency, nowNs);
        if (isSent)
        {
            turns.onServed(stream);
        }
        else
        {
            turns.onRefused(stream);
        }
        return isSent;
    }

    /** Returns false if the datagram must wait, for the window or for the socket. */
    boolean trySend(final SendStream stream, final ByteBuffer datagram, final Urgency urgency, final long nowNs)
    {
        if (!window.admits(urgency, nowNs))
        {
            onRefused(stream, nowNs);
            return false;
        }

        final int length = datagram.remaining();
        final boolean isSent = length <= mtu.length() ? trySendWhole(datagram) : trySendDivided(datagram);
        if (!isSent)
        {
            return false;
        }

        window.onSent(length, nowNs);
        if (window.isProbeDue(nowNs))
        {
            probe(stream, nowNs);
        }
        if (mtu.trySearch(window.rttNs(), nowNs))
        {
            search(stream);
        }
        return true;
    }

    /**
     * A stream cannot go on before sent bytes have passed. If its last probe got no answer, its receiver may be gone,
     * so the other streams get one cycle in which to repeat the probe.
     */
    void awaitPassing(final SendStream stream, final long nowNs)
    {
        if (window.isProbeMissing(nowNs) && !stream.tryYieldProbe(probeCount))
        {
            probe(stream, nowNs);
        }
    }

    void onAnswer(final long echo, final long backlogNs, final long nowNs)
    {
        if (Probes.isOfSearch(echo))
        {
            mtu.onAnswer(Probes.searchedLength(echo));
            isReported &= mtu.isNarrow();
        }
        else if (Probes.rttNs(echo, nowNs) > 0)
        {
            window.onAnswer(Probes.sentBytes(echo, window.sentBytes()), Probes.rttNs(echo, nowNs), backlogNs, nowNs);
        }
        figures.set((int)(window.rttNs() / 1000), window.length(), window.lossPpm(),
            Math.min(mtu.length(), mtu.wantedLength()), nowNs);
    }

    void onLoss(final int length, final boolean isRepeated, final long nowNs)
    {
        window.onLoss(length);
        mtu.onLoss(nowNs);
        if (isRepeated)
        {
            mtu.onRepeatedLoss();
        }
    }

    private void onRefused(final SendStream stream, final long nowNs)
    {
        if (window.isFull())
        {
            awaitPassing(stream, nowNs);
        }
    }

    private void probe(final SendStream stream, final long nowNs)
    {
        probeCount++;
        stream.onProbe();
        window.onProbe(nowNs);
        socket.send(socket.probes().ofWindow(stream, window.sentBytes(), nowNs, figures), receiver);
    }

    private void search(final SendStream stream)
    {
        for (int length = mtu.wantedLength(); length > mtu.length(); length = PathMtu.usualLengthBelow(length))
        {
            socket.send(socket.probes().ofSearch(stream, length, figures), receiver);
        }
    }

    private boolean trySendWhole(final ByteBuffer datagram)
    {
        final int length = datagram.remaining();
        return length == socket.send(datagram, receiver);
    }

    /** Divides a datagram between its frames. After the first part, a part that the socket refuses is a loss. */
    private boolean trySendDivided(final ByteBuffer datagram)
    {
        final int start = datagram.position();
        final int end = datagram.limit();
        frames.wrap(datagram);
        for (int from = start, to; from < end; from = to)
        {
            to = frameEnd(from, end);
            while (to < end && frameEnd(to, end) - from <= mtu.length())
            {
                to = frameEnd(to, end);
            }

            final boolean isSent = mtu.needsPieces(to - from) ?
                trySendPieces(from, to - from) : trySendWhole(datagram.limit(to).position(from));
            if (!isSent && start == from)
            {
                return false;
            }
        }
        return true;
    }

    /** Only the header of a padding frame is sent. */
    private int frameEnd(final int offset, final int end)
    {
        final int frameLength = FrameDescriptor.frameLength(frames, offset);
        return Math.min(end, offset + BitUtil.align(frameLength, FrameDescriptor.FRAME_ALIGNMENT));
    }

    private boolean trySendPieces(final int offset, final int length)
    {
        if (!isReported && mtu.isSurelyNarrow())
        {
            isReported = true;
            socket.onNarrow(receiver, mtu.carriedLength());
        }

        final int pieceLength = Pieces.pieceLength(length, mtu.length());
        for (int done = 0; done < length; done += pieceLength)
        {
            final int restLength = Math.min(pieceLength, length - done);
            if (!trySendWhole(socket.pieces().piece(frames, offset, length, done, restLength)))
            {
                return false;
            }
        }
        return true;
    }
}
