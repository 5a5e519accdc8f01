package io.perigee.transport.aeron.path;

import io.aeron.logbuffer.FrameDescriptor;
import io.perigee.transport.aeron.segmentation.Bundle;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Sends the data of all streams to one receiving socket, with the probes that its window and its MTU need. A probe
 * names a stream, because a receiver answers only for streams that it knows. Belongs to Aeron's sender.
 */
final class Path
{
    /** The most padding, as a share of the frames. With the first limit, a bundle takes one call. */
    private static final int PADDING_PERCENT = 100;
    private static final int SCARCE_PADDING_PERCENT = 5;

    private final InetSocketAddress receiver;
    private final SendPaths socket;
    private final CongestionWindow window;
    private final PathMtu mtu;
    private final Turns turns = new Turns();
    private final PathFigures figures;
    private final UnsafeBuffer frames = new UnsafeBuffer();
    private final List<SendStream> streams = new ArrayList<>();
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

    void addStream(final SendStream stream)
    {
        streams.add(stream);
        mtu.onStream(stream.mtuLength());
    }

    /** Returns whether it was the last one. */
    boolean removeStream(final SendStream stream)
    {
        turns.stopWaiting(stream);
        streams.remove(stream);
        return streams.isEmpty();
    }

    /** A stream has nothing that could leave, so the others need not wait for the rest of its turn. */
    void endTurn(final SendStream stream)
    {
        turns.stopWaiting(stream);
    }

    /** As {@link #trySend}, for new data, which the stream will offer again until it is accepted. */
    boolean trySendInTurn(final SendStream stream, final ByteBuffer datagram, final Urgency urgency, final long nowNs)
    {
        if (Urgency.SHORT != urgency && !turns.isTurnOf(stream))
        {
            turns.onRefused(stream);
            onRefused(stream, nowNs);
            return false;
        }

        final int length = datagram.remaining();
        final boolean isSent = admits(stream, urgency, nowNs) && tryBundle(stream, datagram, urgency, nowNs);
        if (isSent)
        {
            onSent(stream, length, nowNs);
            turns.onSent(stream, length, window.bundleLength() / streams.size());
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
        final int length = datagram.remaining();
        final boolean isSent = admits(stream, urgency, nowNs) && tryWrite(datagram);
        if (isSent)
        {
            onSent(stream, length, nowNs);
        }
        return isSent;
    }

    /** On a fast path a probe waits for the end of a bundle, which it would otherwise divide. */
    void probeIfDue(final SendStream stream, final long nowNs)
    {
        if (window.isProbeDue(nowNs) && (stream.bundle().isEmpty() || !window.isFast()))
        {
            probe(stream, nowNs);
        }
    }

    /** Returns false if datagrams stay in the bundle of the stream, because the socket has no room. */
    boolean tryFlush(final SendStream stream, final long nowNs)
    {
        if (stream.bundle().isEmpty())
        {
            return true;
        }
        final int paddingPercent = window.areBytesScarce() ? SCARCE_PADDING_PERCENT : PADDING_PERCENT;
        final boolean isFlushed = stream.bundle().tryFlush(receiver, stream.mayPad() ? paddingPercent : 0, nowNs);
        if (stream.bundle().isRefused(nowNs))
        {
            mtu.onDoubt(nowNs);
        }
        return isFlushed;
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
        figures.set((int)(window.rttNs() / 1000), (int)(window.baseNs() / 1000), window.length(), window.lossPpm(),
            Math.min(mtu.length(), mtu.wantedLength()), nowNs);
    }

    void onLoss(final int length, final boolean isRepeated, final long nowNs)
    {
        window.onLoss(length);
        mtu.onDoubt(nowNs);
        if (isRepeated)
        {
            mtu.onRepeatedLoss();
        }
    }

    private boolean admits(final SendStream stream, final Urgency urgency, final long nowNs)
    {
        final boolean isAdmitted = window.admits(urgency, nowNs);
        if (!isAdmitted)
        {
            onRefused(stream, nowNs);
        }
        return isAdmitted;
    }

    /** Adds a datagram to the bundle of its stream, or sends it after that bundle. A short one starts no bundle. */
    private boolean tryBundle(
        final SendStream stream, final ByteBuffer datagram, final Urgency urgency, final long nowNs)
    {
        final Bundle bundle = stream.bundle();
        final boolean fits = datagram.remaining() <= mtu.length();
        if (!(fits && bundle.isContinuedBy(datagram)) && !tryFlush(stream, nowNs))
        {
            return false;
        }

        final boolean mayWait = fits && bundle.expectsMore(datagram, stream.mtuLength(), nowNs) &&
            bundle.hasRoomForTwo(stream.mtuLength(), window.bundleLength());
        if (bundle.isEmpty() && (!mayWait || Urgency.SHORT == urgency))
        {
            return tryWrite(datagram);
        }

        bundle.add(datagram);
        if (mayWait || tryFlush(stream, nowNs))
        {
            return true;
        }
        bundle.removeLast();
        return false;
    }

    private void onSent(final SendStream stream, final int length, final long nowNs)
    {
        window.onSent(length, nowNs);
        probeIfDue(stream, nowNs);
        if (mtu.trySearch(window.rttNs(), nowNs))
        {
            search(stream);
        }
    }

    private void onRefused(final SendStream stream, final long nowNs)
    {
        if (window.isFull())
        {
            awaitPassing(stream, nowNs);
        }
    }

    /** A probe must follow all bytes that the window has counted. */
    private void probe(final SendStream stream, final long nowNs)
    {
        for (int i = 0; i < streams.size(); i++)
        {
            tryFlush(streams.get(i), nowNs);
        }

        probeCount++;
        stream.onProbe();
        window.onProbe(nowNs);
        socket.send(socket.probes().ofWindow(stream, window.sentBytes(), nowNs, figures), receiver);
    }

    /** A segment is never fragmented. A short one shows whether the path takes segments at all, as IPsec does not. */
    private void search(final SendStream stream)
    {
        final boolean usesSegments = mtu.risksFragments(mtu.wantedLength()) &&
            socket.trySendAsSegment(socket.probes().ofSearch(stream, PathMtu.MIN_LENGTH, figures), receiver);
        for (int length = mtu.wantedLength(); length > mtu.length(); length = PathMtu.usualLengthBelow(length))
        {
            final ByteBuffer probe = socket.probes().ofSearch(stream, length, figures);
            if (usesSegments && mtu.risksFragments(length))
            {
                socket.trySendAsSegment(probe, receiver);
            }
            else
            {
                socket.send(probe, receiver);
            }
        }
    }

    private boolean tryWrite(final ByteBuffer datagram)
    {
        return datagram.remaining() <= mtu.length() ? trySendWhole(datagram) : trySendDivided(datagram);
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
