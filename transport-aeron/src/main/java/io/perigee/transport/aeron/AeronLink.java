package io.perigee.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import io.perigee.transport.aeron.doorbell.Wire;
import io.perigee.transport.aeron.driver.Pacer;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.concurrent.atomic.AtomicLong;

/**
 * The common part of both ends of a link: a publication and an image. A link is the fragment handler of its image, so
 * frames need no look-up.
 */
abstract class AeronLink implements Link, ControlledFragmentHandler
{
    private static final AtomicLong NEXT_ID = new AtomicLong();

    private final long id = NEXT_ID.incrementAndGet();
    private final BufferClaim claim = new BufferClaim();
    private final UnreadProbe unreadProbe = new UnreadProbe();
    private volatile ExclusivePublication publication;
    private volatile boolean isClosed;
    private Image image;
    private FrameHandler frameHandler;
    private Object attachment;
    /** Read by other threads only to find an owner that has been blocked for seconds. */
    private boolean hasClaim;
    /** Null unless the other end rings and is rung. Set before the publication. */
    private Wire wire;
    private int ringCount;
    private int maxFrameLengthBytes;
    /** Null unless the calls of this link serve the sockets of its driver. Set before the first poll. */
    private Pacer pacer;
    /** Null unless the link wakes the media driver for its limits. Set before the first poll. */
    private WindowMeter readMeter;
    private WindowMeter writeMeter;
    /** The other end does not ring when it makes room. */
    private volatile boolean wasRefused;

    @Override
    public final long id()
    {
        return id;
    }

    @Override
    public boolean isConnected()
    {
        final ExclusivePublication publication = this.publication;
        return null != publication && !isClosed && publication.isConnected();
    }

    @Override
    public boolean isClosed()
    {
        return isClosed;
    }

    @Override
    public final boolean hasUnread()
    {
        final Image image = this.image;
        if (null == image)
        {
            return false;
        }

        unreadProbe.isUnread = false;
        image.controlledPoll(unreadProbe, 1);
        return unreadProbe.isUnread;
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
        return null == publication ? 0 : maxFrameLengthBytes;
    }

    @Override
    public final long tryClaim(final int lengthBytes)
    {
        final ExclusivePublication publication = this.publication;
        if (isClosed)
        {
            return TransportResult.CLOSED;
        }

        final long result =
            null == publication ? TransportResult.NOT_CONNECTED : publication.tryClaim(lengthBytes, claim);
        hasClaim = result > 0;
        return hasClaim ? metered(result) : refused(result);
    }

    @Override
    public final MutableDirectBuffer claimedBuffer()
    {
        return claim.buffer();
    }

    @Override
    public final int claimedOffset()
    {
        return claim.offset();
    }

    @Override
    public final void commit()
    {
        claim.commit();
        hasClaim = false;
        onWritten(claim.length());
    }

    @Override
    public final void abort()
    {
        claim.abort();
        hasClaim = false;
    }

    @Override
    public final long offer(
        final DirectBuffer header,
        final int headerOffset,
        final int headerLength,
        final DirectBuffer body,
        final int bodyOffset,
        final int bodyLength)
    {
        final ExclusivePublication publication = this.publication;
        if (isClosed)
        {
            return TransportResult.CLOSED;
        }

        if (null == publication)
        {
            return TransportResult.NOT_CONNECTED;
        }

        if (headerLength + bodyLength > maxFrameLengthBytes)
        {
            throw new IllegalArgumentException("frame is longer than maxFrameLengthBytes");
        }

        final long result = publication.offer(header, headerOffset, headerLength, body, bodyOffset, bodyLength, null);
        if (result < 0)
        {
            return refused(result);
        }

        onWritten(headerLength + bodyLength);
        return metered(result);
    }

    @Override
    public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        try
        {
            final FrameAction action = frameHandler.onFrame(this, buffer, offset, length);
            if (FrameAction.ABORT == action)
            {
                return Action.ABORT;
            }

            return FrameAction.BREAK == action || isClosed ? Action.BREAK : Action.CONTINUE;
        }
        catch (final Throwable failure)
        {
            onHandlerFailure(failure);
            return Action.BREAK;
        }
    }

    /**
     * Called when the handler has thrown an exception; must end the link.
     *
     * @param failure that the handler threw.
     */
    abstract void onHandlerFailure(Throwable failure);

    final int pollImage(final Image image, final FrameHandler handler, final int frameLimit)
    {
        if (handler != frameHandler)
        {
            frameHandler = handler;
        }

        final int frames = image.controlledPoll(this, frameLimit);
        if (frames > 0 && null != readMeter)
        {
            readMeter.onPosition(image.position());
        }

        return null == pacer || isClosed ? frames : pace(image, frames, frameLimit);
    }

    /** Call it before the publication is set. */
    final void maxFrameLengthBytes(final int lengthBytes)
    {
        maxFrameLengthBytes = lengthBytes;
    }

    final void pacer(final Pacer newPacer)
    {
        pacer = newPacer;
    }

    final Pacer pacer()
    {
        return pacer;
    }

    final void meters(final WindowMeter ofReads, final WindowMeter ofWrites)
    {
        readMeter = ofReads;
        writeMeter = ofWrites;
    }

    final void wire(final Wire wire)
    {
        this.wire = wire;
    }

    /** Whether a write was refused since the last call. For the thread of the doorbell. */
    final boolean takeRefusal()
    {
        final boolean isRefusal = wasRefused;
        if (isRefusal)
        {
            wasRefused = false;
        }

        return isRefusal;
    }

    final boolean hasOpenWire()
    {
        return null != wire && wire.isOpen();
    }

    final boolean hasClaim()
    {
        return hasClaim;
    }

    final Image image()
    {
        return image;
    }

    final void image(final Image image)
    {
        this.image = image;
    }

    final ExclusivePublication publication()
    {
        return publication;
    }

    final void publication(final ExclusivePublication publication)
    {
        this.publication = publication;
    }

    static void cancel(final LogBufferPreallocator allocation)
    {
        if (null != allocation)
        {
            allocation.cancel();
        }
    }

    final void markClosed()
    {
        isClosed = true;
    }

    private int pace(final Image image, final int polledFrames, final int frameLimit)
    {
        final int frames =
            0 == polledFrames && pacer.onEmptyPoll() ? image.controlledPoll(this, frameLimit) : polledFrames;
        if (frames > 0)
        {
            pacer.onFrames(image.correlationId(), image.position());
        }

        return frames;
    }

    private void onWritten(final int length)
    {
        if (null != wire)
        {
            wire.ring(++ringCount);
        }
        else if (null != pacer)
        {
            pacer.onFrame(length);
        }
    }

    private long metered(final long position)
    {
        if (null != writeMeter)
        {
            writeMeter.onPosition(position);
        }

        return position;
    }

    private long refused(final long result)
    {
        if (!wasRefused)
        {
            wasRefused = true;
        }
        if (null != pacer)
        {
            pacer.onRefusal();
        }
        if (null != writeMeter && TransportResult.BACK_PRESSURED == result)
        {
            writeMeter.onFull();
        }

        return result;
    }

    /** Checks for an unread frame, and aborts the poll so that the frame is not consumed. */
    private static final class UnreadProbe implements ControlledFragmentHandler
    {
        private boolean isUnread;

        @Override
        public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
        {
            isUnread = true;
            return Action.ABORT;
        }
    }
}
