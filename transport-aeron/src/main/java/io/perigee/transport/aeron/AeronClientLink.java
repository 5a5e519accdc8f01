package io.perigee.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.aeron.doorbell.Wire;
import io.perigee.transport.aeron.driver.AeronFailures;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

import java.util.List;

/**
 * The client's end of a link. The polling thread performs the steps of the handshake: subscribe to responses, create
 * the request publication with the correlation id of that subscription, and wait until the server has connected to
 * both. If that thread polls rarely, the conductor takes all steps but the last, because the server's timeouts would
 * not allow a poll for each.
 */
final class AeronClientLink extends AeronLink implements ClientLink, BufferUser
{
    private static final long OVERDUE_NS = 100_000_000L;
    /** Connect timeouts that a link may take once the broker has answered it. */
    private static final int TIMEOUTS_WITH_PROGRESS = 3;

    private final AeronConnection connection;
    private final LinkChannels channels;
    /** Null if the broker cannot be rung. */
    private final Wire offeredWire;
    private final ErrorHandler errorHandler;
    private final NanoClock nanoClock;
    private final long connectTimeoutNs;
    private volatile ErrorCode fault = ErrorCode.BROKER_UNREACHABLE;
    private volatile String explanation = "";
    /** Null in a link that failed before its first attempt. */
    private ConnectTurns turns;
    private Runnable openAction = () -> {};
    private boolean needsTurn;
    private boolean hasWaited;
    private long startNs;
    private long lastPollNs;
    private long subscriptionId = AeronConnection.NOT_NOW;
    private long publicationId = AeronConnection.NOT_NOW;
    private Subscription subscription;
    private ExclusivePublication requests;
    private Image responses;
    private LogBufferPreallocator requestMemory;
    private LogBufferPreallocator responseMemory;
    private boolean isReleased;
    private boolean isRungByDriver;
    private volatile Thread owner;
    /** Read by other threads only to find an owner that has been blocked for seconds. */
    private boolean isInPoll;
    /** Read by other threads only to estimate the traffic. */
    private int frameCount;

    AeronClientLink(
        final AeronConnection connection,
        final LinkChannels channels,
        final Wire offeredWire,
        final ErrorHandler errorHandler,
        final NanoClock nanoClock,
        final long connectTimeoutNs)
    {
        this.connection = connection;
        this.channels = channels;
        this.offeredWire = offeredWire;
        this.errorHandler = errorHandler;
        this.nanoClock = nanoClock;
        this.connectTimeoutNs = connectTimeoutNs;
        this.startNs = nanoClock.nanoTime();
    }

    /** Create a link that failed before the first attempt to connect. */
    AeronClientLink(final ErrorCode fault, final String explanation)
    {
        this.fault = fault;
        connection = null;
        channels = null;
        offeredWire = null;
        errorHandler = null;
        nanoClock = null;
        connectTimeoutNs = 0;
        isReleased = true;
        this.explanation = explanation;
        markClosed();
    }

    @Override
    public int poll(final FrameHandler handler, final int frameLimit)
    {
        if (Thread.currentThread() != owner)
        {
            owner = Thread.currentThread();
        }

        final Image image = image();
        if (null == image)
        {
            final int workCount = connect();
            if (null != pacer())
            {
                pacer().onConnecting(workCount > 0);
            }
            return workCount;
        }

        isInPoll = !image.isClosed();
        final int frames = pollImage(image, handler, frameLimit);
        isInPoll = false;
        frameCount += frames;
        if (0 == frames && (image.isClosed() || connection.isLost()) && !super.isClosed())
        {
            onImageClosed();
        }

        return frames;
    }

    /** The stream of responses comes from the broker's acceptor, and not from its media driver alone. */
    @Override
    public synchronized boolean isProgressing()
    {
        if (hasWaited && nanoClock.nanoTime() - startNs <= connectTimeoutNs)
        {
            return !isClosed();
        }

        return !isClosed() && null != subscription && !isSharedMemory() && subscription.isConnected() &&
            (null == requests || requests.isConnected()) &&
            nanoClock.nanoTime() - startNs <= TIMEOUTS_WITH_PROGRESS * connectTimeoutNs;
    }

    @Override
    public String explanation()
    {
        return explanation;
    }

    @Override
    public String target()
    {
        return null == channels ? "" : channels.description();
    }

    @Override
    public ErrorCode fault()
    {
        return fault;
    }

    @Override
    public boolean isClosed()
    {
        return super.isClosed() || connection.isLost();
    }

    @Override
    public boolean isSharedMemory()
    {
        return null != channels && Media.IPC == channels.media();
    }

    @Override
    public void close()
    {
        end("the connection was closed");
    }

    /** Whether a frame or room for one can come without a ring. */
    boolean needsPolling()
    {
        return !isClosed() && (takeRefusal() || null == publication() || !isRungByDriver && !hasOpenWire());
    }

    /** The media driver rings the doorbell for the frames of this link. Call it before the link is polled. */
    void markRungByDriver()
    {
        isRungByDriver = true;
    }

    /** The polling thread runs the action once the broker has answered. Call it before the link is polled. */
    void onOpen(final Runnable action)
    {
        openAction = action;
    }

    /** Connect in turn with the other links to the same broker. Call it before the link is polled. */
    void takeTurnsWith(final List<AeronClientLink> others)
    {
        turns = others.stream()
            .filter((other) -> null != other.turns && other.channels.description().equals(channels.description()))
            .findAny().map((other) -> other.turns).orElseGet(() -> new ConnectTurns(connectTimeoutNs / 2, startNs));
        needsTurn = true;
    }

    /** Frames received so far; wraps around. */
    int frameCount()
    {
        return frameCount;
    }

    @Override
    public boolean isInBuffer()
    {
        return isInPoll || hasClaim() && !super.isClosed();
    }

    @Override
    public boolean isInClosedImage()
    {
        return isInPoll && image().isClosed();
    }

    @Override
    public boolean isOwnedByOtherThread()
    {
        final Thread thread = owner;
        return !super.isClosed() && null != thread && Thread.currentThread() != thread && thread.isAlive();
    }

    @Override
    public boolean isFinished()
    {
        return super.isClosed() && !isInPoll;
    }

    @Override
    void onHandlerFailure(final Throwable failure)
    {
        end("a handler failed: " + failure);
        errorHandler.onError(failure);
    }

    /** Synchronised with {@link #end(String)}, which any thread may call concurrently. */
    private synchronized int connect()
    {
        if (super.isClosed())
        {
            return 0;
        }

        if (connection.isLost())
        {
            end(connection.reason());
            return 0;
        }

        if (!channels.tryResolve(null != connection.paths()))
        {
            onUnresolved();
            return 0;
        }

        lastPollNs = nanoClock.nanoTime();
        takeTurn(lastPollNs);

        final long waitedNs = lastPollNs - startNs;
        if (waitedNs > connectTimeoutNs && !isProgressing())
        {
            onTimeout();
            return 0;
        }

        return needsTurn ? 0 : takeSteps(true, waitedNs > OVERDUE_NS);
    }

    /** For the conductor. Returns whether the link has opened or ended. */
    synchronized boolean prepareBetweenPolls()
    {
        final boolean isFinished = null != image() || super.isClosed();
        if (!isFinished && AeronConnection.NOT_NOW != subscriptionId && nanoClock.nanoTime() - lastPollNs > OVERDUE_NS)
        {
            takeSteps(false, false);
        }
        return isFinished;
    }

    private int takeSteps(final boolean mayOpen, final boolean isOverdue)
    {
        try
        {
            int steps = 0;
            while (null == requests && addStreams(isOverdue) > 0)
            {
                steps++;
            }
            if (null != requests && isPrepared() && mayOpen)
            {
                open();
                steps++;
            }
            return steps;
        }
        catch (final RuntimeException ex)
        {
            if (AeronFailures.isTemporary(ex))
            {
                subscriptionId = null == subscription ? AeronConnection.NOT_NOW : subscriptionId;
                publicationId = AeronConnection.NOT_NOW;
                return 0;
            }

            onRefused(ex);
            errorHandler.onError(ex);
            return 0;
        }
    }

    /** Ends the link before the timeout of its session, which could not name the cause. */
    private void onUnresolved()
    {
        if (channels.isHostUnknown() || nanoClock.nanoTime() - startNs > connectTimeoutNs / 2)
        {
            end(channels.hostFailure());
        }
    }

    /** The timeout of a link that waits starts again with each link that opens before it, and with its own turn. */
    private void takeTurn(final long nowNs)
    {
        final boolean hasTurn = turns.tryTake(this, nowNs);
        if (needsTurn)
        {
            needsTurn = !hasTurn;
            hasWaited |= needsTurn;
            final long progressNs = hasTurn ? nowNs : turns.lastOpenedNs();
            startNs = hasWaited && progressNs - startNs > 0 ? progressNs : startNs;
        }
    }

    /** A broker without memory for its responses cannot report that; they are in the same directory as the requests. */
    private void onTimeout()
    {
        if (connection.hasRoomFor(channels.lengthBytes()))
        {
            end("the broker did not answer at " + channels.description());
        }
        else
        {
            endWithoutMemory();
        }
    }

    private void endWithoutMemory()
    {
        fault = ErrorCode.SHARED_MEMORY_TOO_SMALL;
        end(noMemory(connection.directory()));
    }

    static String noMemory(final String directory)
    {
        return "the media driver has no room for another client in " + directory;
    }

    private void onRefused(final Throwable failure)
    {
        if (ErrorCode.SHARED_MEMORY_TOO_SMALL == AeronFailures.codeOf(failure))
        {
            endWithoutMemory();
        }
        else
        {
            end("the media driver refused a link to " + target() + ": " + AeronFailures.firstLine(failure));
        }
    }

    private int addStreams(final boolean isOverdue)
    {
        if (AeronConnection.NOT_NOW == subscriptionId)
        {
            subscriptionId = connection.tryAddSubscription(channels.responseChannel(), channels.responseStreamId());
            return AeronConnection.NOT_NOW == subscriptionId ? 0 : 1;
        }

        if (null == subscription)
        {
            subscription = connection.tryGetSubscription(subscriptionId, isOverdue);
            return null == subscription ? 0 : 1;
        }

        if (AeronConnection.NOT_NOW == publicationId)
        {
            // The driver connects the two by this correlation id, so the subscription must exist first.
            publicationId = connection.tryAddPublication(
                channels.requestChannel(subscription.registrationId(), offeredWire), channels.requestStreamId());
            return AeronConnection.NOT_NOW == publicationId ? 0 : 1;
        }

        requests = connection.tryGetPublication(publicationId, isOverdue);
        return null == requests ? 0 : 1;
    }

    private boolean isPrepared()
    {
        if (null == requestMemory)
        {
            requestMemory = LogBufferPreallocator.ofPublication(connection, requests.registrationId());
        }

        if (!requestMemory.isDone(connection) || !requests.isConnected())
        {
            return false;
        }

        if (null == responses)
        {
            for (final Image image : subscription.images())
            {
                responses = image;
                responseMemory = LogBufferPreallocator.ofImage(connection, channels.media(), image.correlationId());
            }
        }

        if (null == responses)
        {
            return false;
        }

        if (responses.isClosed())
        {
            if (connection.isSurelyOpen(requests))
            {
                onTimeout(); // The broker had no memory, or its handshake timed out.
            }
            return false;
        }

        return responseMemory.isDone(connection);
    }

    private void open()
    {
        wire(null != offeredWire && offeredWire.tryComplete() ? offeredWire : null);
        maxFrameLengthBytes(channels.lengths().payloadLength());
        image(responses);
        publication(requests);
        turns.onOpened(this, nanoClock.nanoTime());
        openAction.run();
    }

    private void onImageClosed()
    {
        if (connection.isLost())
        {
            end(connection.reason());
        }
        else if (connection.isSurelyOpen(publication()))
        {
            end("the broker ended the connection");
        }
        // Otherwise Aeron may be closing all links and has not reported the reason yet: the next poll checks again.
    }

    private synchronized void end(final String why)
    {
        if (!isReleased)
        {
            isReleased = true;
            explanation = why;
            markClosed();
            cancel(requestMemory);
            cancel(responseMemory);
            turns.onClosed(this);
            try
            {
                connection.remove(publicationId, subscriptionId);
            }
            catch (final RuntimeException ex)
            {
                errorHandler.onError(ex); // The driver has ended, and its streams with it.
            }
        }
    }
}
