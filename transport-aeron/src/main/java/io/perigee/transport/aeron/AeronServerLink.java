package io.perigee.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.logbuffer.Header;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.perigee.protocol.PathStatus;
import io.perigee.transport.AcceptorHandler;
import io.perigee.transport.aeron.doorbell.WireListener;
import io.perigee.transport.aeron.driver.AeronFailures;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;

import static io.perigee.transport.aeron.AeronServerContext.HANDSHAKE_TIMEOUT;

/**
 * The server's end of a link. Its acceptor creates it for the image of a client, adds a response publication, and
 * reports the link when the client has connected to that publication.
 * <p>
 * Both ends preallocate both logs before frames are written to them. The server preallocates the log of the client's
 * image, and then adds its publication. The client preallocates its logs, waits for that publication, and sends the
 * first frame. The server writes nothing before it. Over IPC both ends share the logs: the client preallocates the
 * response log, because it can report a lack of memory best, and the server only checks it at the first frame.
 * <p>
 * Over UDP any host can open a stream with one datagram. So the server allocates memory for the first frames only,
 * until the client has connected to the response publication; {@link ClientStreams} drops further frames until then.
 */
final class AeronServerLink extends AeronLink
{
    /** Time after which a response publication is fetched under Aeron's lock instead of awaited. */
    private static final long OVERDUE_NS = 100_000_000L;
    private static final int DISCARD_LIMIT = 64;

    private final AeronConnection connection;
    private final ErrorHandler errorHandler;
    private final ClientStreams streams;
    private final Media media;
    private final String responseChannel;
    private final int responseStreamId;
    private final long startNs;
    private final long handshakeTimeoutNs;
    private final LogBufferPreallocator firstMemory;
    private final Runnable onClosed;
    private LogBufferPreallocator requestMemory;
    private LogBufferPreallocator responseMemory;
    private ExclusivePublication responses;
    private long publicationId = AeronConnection.NOT_NOW;
    private boolean isReadable;
    /** Of the last frame. */
    private long termAddress;
    private int termId;

    AeronServerLink(
        final AeronConnection connection,
        final AeronServerContext context,
        final ClientStreams streams,
        final Media media,
        final Image image,
        final String responseChannel,
        final int responseStreamId,
        final Runnable onClosed)
    {
        this.onClosed = onClosed;
        this.connection = connection;
        this.errorHandler = context.errorHandler();
        this.streams = streams;
        this.media = media;
        this.responseChannel = responseChannel;
        this.responseStreamId = responseStreamId;
        this.startNs = context.nanoClock().nanoTime();
        this.handshakeTimeoutNs = context.get(HANDSHAKE_TIMEOUT);
        this.firstMemory = LogBufferPreallocator.ofImage(connection, media, image.correlationId());
        if (isGuarded())
        {
            firstMemory.firstFrames();
        }
        image(image);
    }

    /** Over IPC the client has the memory of this host's driver. */
    @Override
    public boolean isLocal()
    {
        return Media.IPC == media || Hosts.isLocal(image().sourceIdentity());
    }

    @Override
    public boolean isSharedMemory()
    {
        return Media.IPC == media;
    }

    @Override
    public PathStatus sendPath()
    {
        final ExclusivePublication publication = publication();
        return Media.IPC == media || null == publication || null == connection.paths() ?
            null : connection.paths().ofStream(publication.sessionId(), publication.streamId());
    }

    @Override
    public PathStatus receivePath()
    {
        return Media.IPC == media || null == connection.paths() ?
            null : connection.paths().ofSource(Hosts.socketOf(source()));
    }

    @Override
    public String source()
    {
        return image().sourceIdentity();
    }

    /** Only marks the link as closed: the acceptor releases its Aeron resources at the next poll. */
    @Override
    public void close()
    {
        markClosed();
        firstMemory.cancel();
        cancel(requestMemory);
        cancel(responseMemory);
        onClosed.run();
    }

    @Override
    void onHandlerFailure(final Throwable failure)
    {
        close();
        errorHandler.onError(failure);
    }

    int poll(final AcceptorHandler handler, final int frameLimit)
    {
        if (null == publication() && !canAnswer())
        {
            return 0;
        }

        return pollImage(image(), handler, frameLimit);
    }

    /**
     * The address of the length of the next frame, which is 0 until that frame has arrived. Valid until the next poll,
     * while the image is open.
     *
     * @return 0 if the link has had no frame in the term of its next one.
     */
    long nextFrameAddress()
    {
        final Image image = image();
        final long position = image.position();
        final int nextTermId = LogBufferDescriptor.computeTermIdFromPosition(
            position, image.positionBitsToShift(), image.initialTermId());

        return 0 == termAddress || termId != nextTermId ? 0 : termAddress + (position & image.termBufferLength() - 1);
    }

    @Override
    public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        termAddress = buffer.addressOffset();
        termId = header.termId();
        return super.onFragment(buffer, offset, length, header);
    }

    /**
     * Let the driver free the stream of a closed link, which it would keep as long as there are unread frames.
     *
     * @return false once the stream has ended.
     */
    boolean discard()
    {
        if (image().isClosed())
        {
            if (isGuarded())
            {
                streams.onStreamEnded(image().subscription().streamId(), image().sessionId());
            }

            return false;
        }

        if (isReadable)
        {
            image().controlledPoll((buffer, offset, length, header) -> Action.CONTINUE, DISCARD_LIMIT);
        }

        return true;
    }

    void findWire(final WireListener wires)
    {
        wire(Media.IPC == media && null != wires ? wires.find(image().initialTermId()) : null);
    }

    /** Whether a frame or room for one can come without a ring. Over UDP, the embedded media driver rings. */
    boolean needsPolling()
    {
        return takeRefusal() || null == publication() || (Media.IPC == media ? !hasOpenWire() : !streams.isInUse());
    }

    long publicationId()
    {
        return publicationId;
    }

    /**
     * Perform the next step of the handshake; closes the link if it fails.
     *
     * @param nowNs of this duty cycle.
     * @return true once the client has connected to its responses.
     */
    boolean handshake(final long nowNs)
    {
        if (image().isClosed() || isClosed() || nowNs - startNs > handshakeTimeoutNs && !isClientConnected())
        {
            close();
            return false;
        }

        try
        {
            return isReady(nowNs - startNs > OVERDUE_NS);
        }
        catch (final RuntimeException ex)
        {
            if (AeronFailures.isTemporary(ex))
            {
                publicationId = AeronConnection.NOT_NOW;
            }
            else if (AeronFailures.isClientGone(ex))
            {
                close();
            }
            else
            {
                onHandlerFailure(ex);
            }

            return false;
        }
    }

    /** Whether the client has connected to its responses. The rest of the handshake waits only for this server. */
    boolean isClientConnected()
    {
        return null != responses && responses.isConnected();
    }

    private boolean isReady(final boolean isOverdue)
    {
        if (!firstMemory.isDone(connection))
        {
            return false;
        }

        isReadable = true;
        if (AeronConnection.NOT_NOW == publicationId)
        {
            publicationId = connection.tryAddPublication(responseChannel, responseStreamId);
            return false;
        }

        if (null == responses)
        {
            responses = connection.tryGetPublication(publicationId, isOverdue);
            return false;
        }

        if (!responses.isConnected())
        {
            return false;
        }

        if (null == responseMemory)
        {
            final LogBufferPreallocator memory =
                LogBufferPreallocator.ofPublication(connection, responses.registrationId());
            responseMemory = Media.IPC == media ? memory.withoutReserve() : memory;
        }

        return Media.IPC == media || responseMemory.isDone(connection) && (!isGuarded() || hasRequestMemory());
    }

    private boolean hasRequestMemory()
    {
        if (null == requestMemory)
        {
            requestMemory =
                LogBufferPreallocator.ofImage(connection, media, image().correlationId()).afterFirstFrames();
        }

        if (!requestMemory.isDone(connection))
        {
            return false;
        }

        streams.onLinkOpened(
            image().subscription().streamId(), image().sessionId(), image().termBufferLength());
        return true;
    }

    private boolean isGuarded()
    {
        return Media.UDP == media && streams.isInUse();
    }

    /** Whether the first frame has arrived and the response log is allocated; the frame is not delivered before. */
    private boolean canAnswer()
    {
        if (!hasUnread())
        {
            return false;
        }

        try
        {
            if (responseMemory.isDone(connection))
            {
                publication(responses);
                return true;
            }
        }
        catch (final RuntimeException ex)
        {
            onHandlerFailure(ex);
        }

        return false;
    }
}
