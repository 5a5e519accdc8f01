package io.perigee.transport.aeron.path;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.perigee.platform.invariant.Invariant;
import io.perigee.transport.aeron.segmentation.Bundle;
import org.agrona.concurrent.NanoClock;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;

/**
 * Passes the data of one publication to its path, and resends what the receiver reports as lost. Lost data leaves
 * before new data. Aeron offers a datagram that was refused again in its next cycle. New data that was accepted may
 * wait in the stream's {@link Bundle} until the stream has nothing more that can leave. Belongs to Aeron's sender.
 */
public final class SendStream
{
    /** A datagram up to this length is {@link Urgency#SHORT}. */
    static final int SHORT_LENGTH = 256;

    /** The term buffers of the publication. */
    @FunctionalInterface
    public interface Terms
    {
        /** Pass the datagrams of a range to {@link SendStream#sendAgain}, until that refuses one. */
        void resend(int termId, int termOffset, int length);
    }

    /** These three belong to {@link Turns}. */
    boolean isOwedTurn;
    long servedRound;
    int turnBytes;

    private final int sessionId;
    private final int streamId;
    private final Terms terms;
    private final Bundle bundle;
    private final SendPaths socket;
    private final NanoClock clock;
    private final Gaps gaps = new Gaps();
    private int initialTermId;
    /** Zero until the stream has sent its setup frame. */
    private int termLength;
    private int mtuLength;
    /** Of the last setup frame or new datagram. Aeron's sender is at most one datagram and its padding past it. */
    private long senderPosition;
    /** Null until the stream has data. */
    private Path path;
    private boolean isAbandoned;
    private boolean isHeld;
    private boolean mayPad;
    private boolean isUnanswered;
    private long yieldedCount;
    /** Of the datagram that ended a resend; -1 for none. */
    private int refusedOffset;
    private ByteBuffer lastTerm;
    private int lastOffset;
    private int lastEndOffset;

    SendStream(
        final int sessionId,
        final int streamId,
        final Terms terms,
        final Bundle bundle,
        final SendPaths socket,
        final NanoClock clock)
    {
        this.sessionId = sessionId;
        this.streamId = streamId;
        this.terms = terms;
        this.bundle = bundle;
        this.socket = socket;
        this.clock = clock;
    }

    public void onSetup(final int newInitialTermId, final int newTermLength, final int newMtuLength)
    {
        initialTermId = newInitialTermId;
        termLength = newTermLength;
        mtuLength = newMtuLength;
    }

    /** Aeron's sender offers a setup frame or new data at this place. */
    public void onPosition(final int termId, final int termOffset)
    {
        senderPosition = positionOf(termId, termOffset);
    }

    /**
     * Whether a receiver can report this place and window. It needs the setup frame first, and flow control keeps it
     * within half a term of the sender.
     */
    public boolean isPossibleStatus(final int termId, final int termOffset, final int windowLength)
    {
        return 0 != termLength && windowLength >= 0 && windowLength <= termLength &&
            Math.abs(positionOf(termId, termOffset) - senderPosition) <= termLength / 2;
    }

    /**
     * Send a datagram of data, if the path has room for it.
     *
     * @param datagram a term buffer, with its position and limit at the borders of frames.
     * @return the length of the datagram, or 0 if it must wait.
     */
    public int send(final ByteBuffer datagram, final InetSocketAddress receiver)
    {
        if (null == path || receiver != path.receiver() && !receiver.equals(path.receiver()))
        {
            leavePath();
            path = socket.join(this, receiver);
        }

        final int offset = datagram.position();
        final int length = datagram.remaining();
        isHeld = gaps.hasUnsent() || !path.trySendInTurn(this, datagram, urgencyOf(length), clock.nanoTime());
        if (isHeld)
        {
            flush();
            return 0;
        }
        lastTerm = datagram;
        lastOffset = offset;
        lastEndOffset = offset + length;
        return length;
    }

    /** As {@link #send}, for lost data. */
    public int sendAgain(final ByteBuffer datagram, final int termOffset)
    {
        final int length = datagram.remaining();
        final boolean isSent = path.trySend(this, socket.resent().mark(datagram), Urgency.LOST, clock.nanoTime());
        refusedOffset = isSent ? -1 : termOffset;
        return isSent ? length : 0;
    }

    /** The receiver lacks a range. It repeats that report until the range arrives. */
    public void onNak(final int termId, final int termOffset, final int length)
    {
        if (null == path || termOffset < 0 || termOffset >= termLength || length <= 0 ||
            0 != termOffset % FrameDescriptor.FRAME_ALIGNMENT)
        {
            return;
        }

        final long position = positionOf(termId, termOffset);
        final int lostLength = gaps.add(
            position, Math.min(length, termLength - termOffset), path.window().settledBytes(clock.nanoTime()));
        if (0 == lostLength)
        {
            path.awaitPassing(this, clock.nanoTime());
        }
        else
        {
            path.onLoss(lostLength, gaps.takeRepeatedLoss(), clock.nanoTime());
        }
        resend();
    }

    /**
     * A probe of this stream was answered.
     *
     * @param backlogNs the longest time that it can have waited in the receiver's socket.
     */
    public void onAnswer(final long echo, final long backlogNs)
    {
        isUnanswered = false;
        if (null != path)
        {
            path.onAnswer(echo, backlogNs, clock.nanoTime());
            resend();
        }
    }

    /** Whether the receiver accepts padding. A path does not keep that, because its port can change its program. */
    public void mayPad(final boolean isAccepted)
    {
        mayPad = isAccepted;
    }

    /** Aeron has sent no data of the stream in this step. */
    public void onIdle()
    {
        resend();
        flush();
        if (isOwedTurn && !isHeld)
        {
            path.endTurn(this);
        }
    }

    /** Whether the stream has data that waits for its path. */
    public boolean isHeld()
    {
        return isHeld || !bundle.isEmpty();
    }

    /**
     * Send the last new datagram again. Such a repeat goes beyond the receiver's window, so it is at most one packet of
     * Ethernet.
     *
     * @return false if it is longer, does not end at this offset of its term, or finds no room.
     */
    public boolean tryRepeat(final int endOffset)
    {
        final int length = endOffset - lastOffset;
        return null != path && endOffset == lastEndOffset && length <= PathMtu.ETHERNET_LENGTH && null != lastTerm &&
            path.trySend(this, lastTerm.limit(endOffset).position(lastOffset), urgencyOf(length), clock.nanoTime());
    }

    /** The stream was closed before it had a receiver. */
    public void abandon()
    {
        isAbandoned = true;
    }

    public boolean isAbandoned()
    {
        return isAbandoned;
    }

    int sessionId()
    {
        return sessionId;
    }

    int streamId()
    {
        return streamId;
    }

    int mtuLength()
    {
        return mtuLength;
    }

    Bundle bundle()
    {
        return bundle;
    }

    boolean mayPad()
    {
        return mayPad;
    }

    void onProbe()
    {
        isUnanswered = true;
    }

    /** True once for each probe of the path, if the stream's own last probe has no answer. */
    boolean tryYieldProbe(final long probeCount)
    {
        final boolean isYielding = isUnanswered && probeCount != yieldedCount;
        yieldedCount = probeCount;
        return isYielding;
    }

    void leavePath()
    {
        if (null != path)
        {
            socket.leave(this, path);
            path = null;
            gaps.clear();
            bundle.clear();
            mayPad = false;
        }
    }

    private static Urgency urgencyOf(final int length)
    {
        return length <= SHORT_LENGTH ? Urgency.SHORT : Urgency.NEW;
    }

    private boolean tryResend(final Gaps.Gap gap)
    {
        Invariant.check(0 != termLength, "a stream has gaps only after its setup frame");
        final long position = gap.unsentPosition();
        final int termOffset = (int)position & termLength - 1;
        refusedOffset = -1;
        socket.resending(this);
        try
        {
            terms.resend(LogBufferDescriptor.computeTermIdFromPosition(position, termBits(), initialTermId),
                termOffset, gap.unsentLength());
        }
        finally
        {
            socket.resending(null);
            gaps.onResent(
                gap, refusedOffset < 0 ? gap.unsentLength() : refusedOffset - termOffset, path.window().sentBytes());
        }
        return refusedOffset < 0;
    }

    /** Resend lost data, from the oldest on, as far as the path has room. */
    private void resend()
    {
        boolean hasRoom = true;
        while (hasRoom && gaps.hasUnsent())
        {
            hasRoom = tryResend(gaps.firstUnsent());
        }
    }

    private void flush()
    {
        if (!bundle.isEmpty())
        {
            path.tryFlush(this, clock.nanoTime());
            path.probeIfDue(this, clock.nanoTime());
        }
    }

    private long positionOf(final int termId, final int termOffset)
    {
        return LogBufferDescriptor.computePosition(termId, termOffset, termBits(), initialTermId);
    }

    private int termBits()
    {
        return Integer.numberOfTrailingZeros(termLength);
    }
}
