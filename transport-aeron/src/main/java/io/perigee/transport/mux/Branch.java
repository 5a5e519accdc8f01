package io.perigee.transport.mux;

import io.perigee.protocol.PathStatus;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

import static io.perigee.transport.mux.TrunkLayout.HEADER_LENGTH;

/**
 * The common part of both ends of a link in a trunk: writing, and the windows of both directions.
 */
abstract class Branch implements Link
{
    /** Negative, so that they differ from those of the transport's own links. */
    private static final AtomicLong NEXT_ID = new AtomicLong();

    final Backlog backlog;
    /** In the line of the {@link TrunkWriter}. */
    Branch before;

    private final long id = NEXT_ID.decrementAndGet();
    private final int branchId;
    private final TrunkWriter writer;
    private final Link trunk;
    private final AtomicBoolean isInLine = new AtomicBoolean();
    /** Holds the one frame that may wait for the trunk. */
    private final UnsafeBuffer waiting = new UnsafeBuffer(new byte[0]);
    private volatile int waitingLength;
    private volatile boolean isOpened;
    private volatile boolean isClosed;
    private volatile boolean isClosedByPeer;
    private volatile long sendLimit = TrunkLayout.FIRST_LIMIT;
    private volatile long receiveLimit = TrunkLayout.FIRST_LIMIT;
    private volatile long writtenReceiveLimit = TrunkLayout.FIRST_LIMIT;
    private volatile boolean isCloseWritten;
    private long sent;
    private long received;
    private long consumed;
    private int claimedLength;
    /** The thread whose claim is in the trunk itself, which it holds until then; otherwise null. */
    private Thread claimer;
    private Object attachment;

    /**
     * @param isOpened false if the other end has to be told of the branch.
     */
    Branch(final TrunkWriter writer, final int branchId, final Backlog backlog, final boolean isOpened)
    {
        this.writer = writer;
        this.trunk = writer.link();
        this.branchId = branchId;
        this.backlog = backlog;
        this.isOpened = isOpened;
    }

    @Override
    public final long id()
    {
        return id;
    }

    @Override
    public final boolean isConnected()
    {
        return isOpened && !isClosed && trunk.isConnected();
    }

    @Override
    public final boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public final boolean isLocal()
    {
        return trunk.isLocal();
    }

    @Override
    public final boolean isSharedMemory()
    {
        return trunk.isSharedMemory();
    }

    @Override
    public final Identity identity()
    {
        return trunk.identity();
    }

    @Override
    public final String source()
    {
        return trunk.source();
    }

    @Override
    public final PathStatus sendPath()
    {
        return trunk.sendPath();
    }

    @Override
    public final PathStatus receivePath()
    {
        return trunk.receivePath();
    }

    @Override
    public final Object attachment()
    {
        return attachment;
    }

    @Override
    public final void attachment(final Object attachment)
    {
        this.attachment = attachment;
    }

    @Override
    public final int maxFrameLengthBytes()
    {
        return Math.max(0, trunk.maxFrameLengthBytes() - HEADER_LENGTH);
    }

    @Override
    public final long tryClaim(final int lengthBytes)
    {
        return tryClaim(lengthBytes, true);
    }

    /**
     * Claims in the branch's own buffer. An open claim in the trunk would stop the other branches, and its memory is
     * released if another thread ends the trunk.
     */
    @Override
    public final long tryLongClaim(final int lengthBytes)
    {
        return tryClaim(lengthBytes, false);
    }

    private long tryClaim(final int lengthBytes, final boolean mayTakeTrunk)
    {
        abortOwnClaim();
        if (isClosed || isClosedByPeer)
        {
            return isClosed || !isEndUnread() ? TransportResult.CLOSED : TransportResult.BACK_PRESSURED;
        }
        if (!isOpened)
        {
            return TransportResult.NOT_CONNECTED;
        }
        if (lengthBytes < 1 || lengthBytes > maxFrameLengthBytes())
        {
            throw new IllegalArgumentException("frame is empty or longer than maxFrameLengthBytes");
        }
        if (0 != waitingLength)
        {
            writer.flush();
        }
        if (0 != waitingLength || sent >= sendLimit)
        {
            return TransportResult.BACK_PRESSURED;
        }

        claimedLength = lengthBytes;
        if (mayTakeTrunk && writer.tryTakeAndClaim(branchId, HEADER_LENGTH + lengthBytes))
        {
            claimer = Thread.currentThread();
        }
        else if (waiting.capacity() < lengthBytes)
        {
            waiting.wrap(new byte[Math.min(2 * lengthBytes, maxFrameLengthBytes())]);
        }
        return sent + TrunkLayout.cost(lengthBytes);
    }

    @Override
    public final MutableDirectBuffer claimedBuffer()
    {
        return null == claimer ? waiting : trunk.claimedBuffer();
    }

    @Override
    public final int claimedOffset()
    {
        return null == claimer ? 0 : trunk.claimedOffset() + HEADER_LENGTH;
    }

    @Override
    public final void commit()
    {
        sent += TrunkLayout.cost(claimedLength);
        if (null != claimer)
        {
            claimer = null;
            trunk.commit();
            writer.release();
            writer.flush();
        }
        else
        {
            waitingLength = claimedLength;
            getInLine();
        }
    }

    @Override
    public final void abort()
    {
        if (null != claimer)
        {
            claimer = null;
            trunk.abort();
            writer.release();
            writer.flush();
        }
    }

    @Override
    public final void close()
    {
        abortOwnClaim();
        if (!isClosed)
        {
            isClosed = true;
            getInLine();
            onClosed();
        }
    }

    /** Bytes that the other end may send ahead of the consumed frames. */
    abstract int windowLength();

    /** Whether a write must not report the peer's close yet, because the owner would drop the frames before it. */
    boolean isEndUnread()
    {
        return false;
    }

    /** Called by the thread that has closed the branch. */
    abstract void onClosed();

    /** The handler has thrown; the branch is closed after this. */
    abstract void onHandlerFailure(Throwable failure);

    final int branchId()
    {
        return branchId;
    }

    /** The other end has closed the branch, or the trunk has ended. The backlog may still be read. */
    final void onClosedByPeer()
    {
        isClosedByPeer = true;
    }

    final boolean isClosedByPeer()
    {
        return isClosedByPeer;
    }

    final void onCredit(final long limit)
    {
        sendLimit = Math.max(sendLimit, limit);
    }

    /** Count a frame that was read from the trunk. Returns false if the other end had no credit for it. */
    final boolean tryReceive(final int length)
    {
        final boolean hasCredit = received < receiveLimit;
        received += TrunkLayout.cost(length);
        return hasCredit;
    }

    final boolean hasReceived()
    {
        return received > 0;
    }

    /** Give a frame to the handler, and return its credit unless the handler leaves it. */
    final FrameAction deliver(final FrameHandler handler, final DirectBuffer buffer, final int offset, final int length)
    {
        final FrameAction action;
        try
        {
            action = handler.onFrame(this, buffer, offset, length);
        }
        catch (final Throwable failure)
        {
            onHandlerFailure(failure);
            close();
            return FrameAction.BREAK;
        }
        if (FrameAction.ABORT != action)
        {
            consumed += TrunkLayout.cost(length);
            final int windowLength = windowLength();
            if (consumed + windowLength - receiveLimit >= windowLength / 4)
            {
                receiveLimit = consumed + windowLength;
                getInLine();
            }
        }
        return action;
    }

    /** Deliver frames of the backlog. Returns how many were consumed. */
    final int deliverBacklog(final FrameHandler handler, final int frameLimit)
    {
        int count = 0;
        FrameAction action = FrameAction.CONTINUE;
        while (FrameAction.CONTINUE == action && count < frameLimit && backlog.hasNext() && !isClosed)
        {
            action = deliver(handler, backlog.buffer(), backlog.offset(), backlog.length());
            if (FrameAction.ABORT != action)
            {
                backlog.next();
                count++;
            }
        }
        return count;
    }

    final void getInLine()
    {
        if (isInLine.compareAndSet(false, true))
        {
            writer.enqueue(this);
        }
        writer.flush();
    }

    /** Write what waits, in the thread that has taken the trunk. Returns false if the trunk is full. */
    final boolean writeWaiting()
    {
        // Read first: a frame that was committed before the close is written before it.
        final boolean isClosing = isClosed;
        if (isClosedByPeer || isCloseWritten)
        {
            return true;
        }
        if (!isOpened)
        {
            isOpened = writer.tryWrite(branchId, TrunkLayout.OPEN);
        }
        if (!isOpened || !writeCredit() || !writeFrame())
        {
            return false;
        }
        if (isClosing)
        {
            isCloseWritten = writer.tryWrite(branchId, TrunkLayout.CLOSE);
        }
        return !isClosing || isCloseWritten;
    }

    /** What came up while the branch was still in line has not put it there again. */
    final void onLeftLine()
    {
        isInLine.set(false);
        final boolean hasMore = !isClosedByPeer && !isCloseWritten &&
            (isClosed || 0 != waitingLength || receiveLimit != writtenReceiveLimit);
        if (hasMore)
        {
            getInLine();
        }
    }

    private boolean writeCredit()
    {
        final long limit = receiveLimit;
        if (limit != writtenReceiveLimit)
        {
            if (!writer.tryClaim(branchId, TrunkLayout.CREDIT, TrunkLayout.CREDIT_LENGTH))
            {
                return false;
            }
            TrunkLayout.putLimit(trunk.claimedBuffer(), trunk.claimedOffset(), limit);
            trunk.commit();
            writtenReceiveLimit = limit;
        }
        return true;
    }

    private boolean writeFrame()
    {
        final int length = waitingLength;
        if (0 != length)
        {
            if (!writer.tryWriteData(branchId, waiting, length))
            {
                return false;
            }
            waitingLength = 0;
        }
        return true;
    }

    /** A claim that an exception has left open would hold the trunk for ever. */
    private void abortOwnClaim()
    {
        if (Thread.currentThread() == claimer)
        {
            abort();
        }
    }
}
