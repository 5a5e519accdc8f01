package io.perigee.transport.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.ControlledFragmentHandler;
import io.aeron.logbuffer.Header;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.SharedStreamSource;
import io.perigee.transport.aeron.driver.AeronFailures;
import io.perigee.transport.aeron.driver.Pacer;
import org.agrona.DirectBuffer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The subscription of a client to a shared stream. The polling thread takes the steps of an <i>attempt</i> to join:
 * find the interface, subscribe, and wait for an image. A failed attempt has an explanation, and another one follows.
 * Only those steps allocate or lock.
 */
final class AeronSharedStreamSource implements SharedStreamSource, ControlledFragmentHandler, BufferUser
{
    /**
     * The media driver that carries UDP.
     *
     * @param connection of this transport to it.
     * @param pacer      null unless polls serve its sockets.
     * @param isRinging  whether it rings the doorbell for datagrams.
     */
    record Carrier(AeronConnection connection, Pacer pacer, boolean isRinging)
    {
    }

    /** An attempt fails after so long without an image. A broker sends ten heartbeats in a second. */
    static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);
    /** Shared memory that stays free for links. */
    private static final long RESERVE_BYTES = 8 * 1024 * 1024;
    private static final long MIB = 1024 * 1024;

    private final AeronClientContext context;
    /** Null if the broker's text is not valid. */
    private final SharedStreamChannel channel;
    /** The broker's host as this client reaches it, with the stream's port there. */
    private final InetSocketAddress broker;
    private final Supplier<Carrier> carriers;
    private volatile String explanation = "";
    private volatile boolean isClosed;
    /** Null between attempts. */
    private volatile Carrier carrier;
    private volatile Subscription subscription;
    private volatile Thread owner;
    private String uri;
    private long subscriptionId = AeronConnection.NOT_NOW;
    /** Of the next attempt, or of the end of the current one. */
    private long dueNs;
    private boolean hadImage;
    private FrameHandler frameHandler;
    /** Read by other threads only to find an owner that has been blocked for seconds. */
    private boolean isInPoll;
    private Image lastImage;
    /** Read by other threads only to estimate the traffic. */
    private int frameCount;

    AeronSharedStreamSource(
        final AeronClientContext context,
        final SharedStreamChannel channel,
        final InetSocketAddress broker,
        final Supplier<Carrier> carriers)
    {
        this.context = context;
        this.channel = channel;
        this.broker = broker;
        this.carriers = carriers;
        dueNs = context.nanoClock().nanoTime();
        if (null == channel)
        {
            explanation = "the broker has named a shared stream that is not valid";
            isClosed = true;
        }
    }

    @Override
    public int poll(final FrameHandler handler, final int frameLimit)
    {
        if (Thread.currentThread() != owner)
        {
            owner = Thread.currentThread();
        }
        if (isClosed)
        {
            return 0;
        }

        final Subscription current = subscription;
        if (null == current)
        {
            subscribe();
            return 0;
        }

        frameHandler = handler;
        final Carrier driver = carrier;
        int frames = pollImages(current, frameLimit);
        if (0 == frames && null != driver.pacer && driver.pacer.onEmptyPoll())
        {
            frames = pollImages(current, frameLimit);
        }
        if (0 == frames || !hadImage)
        {
            checkImages(current);
        }
        frameCount += frames;
        return frames;
    }

    @Override
    public Action onFragment(final DirectBuffer buffer, final int offset, final int length, final Header header)
    {
        lastImage = (Image)header.context();
        return switch (frameHandler.onFrame(null, buffer, offset, length))
        {
            case CONTINUE -> isClosed ? Action.BREAK : Action.CONTINUE;
            case BREAK -> Action.BREAK;
            case ABORT -> Action.ABORT;
        };
    }

    @Override
    public String explanation()
    {
        return explanation;
    }

    /** Any thread. */
    @Override
    public synchronized void close()
    {
        isClosed = true;
        unsubscribe();
    }

    @Override
    public boolean isInBuffer()
    {
        return isInPoll;
    }

    @Override
    public boolean isInClosedImage()
    {
        final Image image = lastImage;
        return isInPoll && null != image && image.isClosed();
    }

    @Override
    public boolean isOwnedByOtherThread()
    {
        final Thread thread = owner;
        return !isClosed && null != thread && Thread.currentThread() != thread && thread.isAlive();
    }

    @Override
    public boolean isFinished()
    {
        return isClosed && !isInPoll;
    }

    /** Whether datagrams of the stream arrive. */
    boolean hasImage()
    {
        final Subscription current = subscription;
        return null != current && current.imageCount() > 0;
    }

    /** Whether a frame or a step of an attempt can come without a ring. Any thread. */
    boolean needsPolling()
    {
        final Carrier driver = carrier;
        if (isClosed || null == driver)
        {
            return !isClosed && explanation.isEmpty();
        }
        return null == subscription || !driver.isRinging;
    }

    /** Frames received so far; wraps around. */
    int frameCount()
    {
        return frameCount;
    }

    private int pollImages(final Subscription current, final int frameLimit)
    {
        isInPoll = true;
        final int frames = current.controlledPoll(this, frameLimit);
        final Pacer pacer = carrier.pacer;
        if (null != lastImage && null != pacer)
        {
            pacer.onFrames(lastImage.correlationId(), lastImage.position());
        }
        isInPoll = false;
        lastImage = null;
        return frames;
    }

    private void checkImages(final Subscription current)
    {
        final boolean hasImage = current.imageCount() > 0;
        if (carrier.connection.isLost())
        {
            fail(carrier.connection.reason(), RETRY_NS);
        }
        else if (hasImage != hadImage)
        {
            hadImage = hasImage;
            explanation = "";
            dueNs = context.nanoClock().nanoTime() + SILENCE_NS;
        }
        else if (!hasImage && context.nanoClock().nanoTime() - dueNs >= 0)
        {
            // Aeron does not try again by itself if it had no memory for the image.
            fail(silence(), 0);
        }
    }

    private String silence()
    {
        return channel.isMulticast() ?
            "no datagram of the group arrives: let multicast pass the switches and firewalls, or use MDC" :
            "no datagram arrives from " + HostPort.text(broker.getHostString(), broker.getPort()) +
            ": let UDP pass to that port";
    }

    private void subscribe()
    {
        try
        {
            if (null != carrier || context.nanoClock().nanoTime() - dueNs >= 0 && tryStart())
            {
                final Pacer pacer = carrier.pacer;
                final boolean hasProgress = takeStep();
                if (null != pacer)
                {
                    pacer.onConnecting(hasProgress);
                }
            }
        }
        catch (final IOException | RuntimeException | LinkageError failure)
        {
            fail(ErrorCode.ADDRESS_IN_USE == AeronFailures.codeOf(failure) ?
                "another program uses UDP port " + channel.port() : AeronFailures.firstLine(failure), RETRY_NS);
        }
    }

    /** It takes the transport's lock, so it must not hold that of this source. */
    private boolean tryStart() throws IOException
    {
        final InetSocketAddress found = context.hostNames().resolve(broker.getHostString(), broker.getPort());
        if (null == found)
        {
            throw new IOException("the host " + broker.getHostString() + " is not known");
        }
        if (found.isUnresolved())
        {
            return false;
        }

        final InetAddress own = SharedStreamChannel.localAddressTo(found.getAddress(), found.getPort());
        final String obstacle = channel.isMulticast() ? SharedStreamChannel.multicastObstacle(own) : null;
        if (null != obstacle)
        {
            throw new IOException(obstacle);
        }

        final Carrier driver = carriers.get();
        final long neededBytes = SharedStreamChannel.LENGTH_BYTES + RESERVE_BYTES;
        if (!driver.connection.hasRoomFor(neededBytes))
        {
            throw new IOException("it needs " + neededBytes / MIB + " MiB free in " + driver.connection.directory());
        }

        uri = channel.subscription(own, found.getAddress());
        driver.connection.register(this);
        carrier = driver;
        return true;
    }

    private synchronized boolean takeStep() throws IOException
    {
        final AeronConnection connection = carrier.connection;
        if (isClosed || connection.isLost())
        {
            throw new IOException(connection.reason());
        }

        if (AeronConnection.NOT_NOW == subscriptionId)
        {
            subscriptionId = connection.tryAddSubscription(uri, channel.streamId());
            return AeronConnection.NOT_NOW != subscriptionId;
        }

        subscription = connection.tryGetSubscription(subscriptionId, false);
        dueNs = context.nanoClock().nanoTime() + SILENCE_NS;
        return null != subscription;
    }

    private synchronized void fail(final String reason, final long pauseNs)
    {
        if (!isClosed)
        {
            explanation = "the shared stream " + channel.name() + " cannot be joined: " + reason;
        }
        unsubscribe();
        subscription = null;
        carrier = null;
        hadImage = false;
        dueNs = context.nanoClock().nanoTime() + pauseNs;
    }

    private void unsubscribe()
    {
        final long id = subscriptionId;
        subscriptionId = AeronConnection.NOT_NOW;
        try
        {
            if (AeronConnection.NOT_NOW != id)
            {
                carrier.connection.remove(AeronConnection.NOT_NOW, id);
            }
        }
        catch (final RuntimeException ex)
        {
            context.errorHandler().onError(ex); // The driver has ended, and its streams with it.
        }
    }
}
