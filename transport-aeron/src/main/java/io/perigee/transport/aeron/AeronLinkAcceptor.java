package io.perigee.transport.aeron;

import io.aeron.Image;
import io.aeron.Subscription;
import io.perigee.platform.idle.Doorbell;
import io.perigee.transport.AcceptorHandler;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.aeron.doorbell.WireListener;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.UnsafeApi;
import org.agrona.collections.LongArrayList;
import org.agrona.collections.LongHashSet;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntConsumer;

import static io.perigee.transport.aeron.AeronServerContext.ACK_TERM_LENGTH;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;
import static io.perigee.transport.aeron.AeronServerContext.CONTROL_PORT;
import static io.perigee.transport.aeron.AeronServerContext.DELIVERY_TERM_LENGTH;
import static io.perigee.transport.aeron.AeronServerContext.MAX_LINKS;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;

/**
 * Listens on one lane, over IPC and UDP. It polls the image of each link separately, starting with another link in each
 * cycle. Of many silent links a cycle checks only some, in turn, unless the thread has slept or armed its doorbell.
 * <p>
 * Aeron's conductor thread only sets a flag when images have changed; the polling agent compares them. So there is no
 * queue between the two that could overflow.
 */
final class AeronLinkAcceptor implements LinkAcceptor
{
    static final int SILENT_LINKS_PER_CYCLE = 32;
    /** Without a frame, after which a link is silent. */
    static final int SILENT_CYCLES = 32;

    private final AeronConnection connection;
    private final AeronServerContext context;
    private final ClientStreams streams;
    private final ErrorHandler errorHandler;
    private final NanoClock nanoClock;
    private final Lane lane;
    private final Doorbell doorbell;
    /** Null if clients cannot ring. */
    private final WireListener wires;
    /** Gets the eighths of their windows that links in shared memory have used. */
    private final IntConsumer onSharedMemory;
    private final AtomicBoolean isChanged = new AtomicBoolean();
    private final Subscription ipcSubscription;
    private final Subscription udpSubscription;
    private final ArrayList<AeronServerLink> links = new ArrayList<>();
    private final ArrayList<AeronServerLink> handshakes = new ArrayList<>();
    /** Closed links whose streams are still open in the driver. */
    private final ArrayList<AeronServerLink> ending = new ArrayList<>();
    private final LongArrayList removals = new LongArrayList();
    /** Images by correlation id that have a link, or had one that ended before them. */
    private LongHashSet knownImages = new LongHashSet();
    /** By the index of a link: its {@link AeronServerLink#nextFrameAddress}, so that a silent one costs one read. */
    private long[] nextFrames = {};
    /** By the index of a link: the cycle from which it is silent. */
    private long[] silentCycles = {};
    private long cycle;
    private volatile boolean isAnyClosed;
    private int nextLink;
    private boolean isClosed;

    AeronLinkAcceptor(
        final AeronConnection connection,
        final AeronServerContext context,
        final ClientStreams streams,
        final Lane lane,
        final Doorbell doorbell,
        final WireListener wires,
        final IntConsumer onSharedMemory)
    {
        this.onSharedMemory = onSharedMemory;
        this.doorbell = doorbell;
        this.wires = wires;
        this.connection = connection;
        this.streams = streams;
        this.context = context;
        this.errorHandler = context.errorHandler();
        this.nanoClock = context.nanoClock();
        this.lane = lane;
        udpSubscription = subscribe(Media.UDP);
        ipcSubscription = subscribe(Media.IPC);
    }

    @Override
    public int poll(final AcceptorHandler handler, final int frameLimit)
    {
        int workCount = 0;
        if (isChanged.get())
        {
            isChanged.set(false);
            workCount += onImagesChanged();
        }

        if (!handshakes.isEmpty())
        {
            workCount += advanceHandshakes(handler);
        }

        if (!removals.isEmpty())
        {
            workCount += removePublications();
        }

        if (!ending.isEmpty())
        {
            ending.removeIf((link) -> !link.discard());
        }

        // First, because the memory of a closed image goes away.
        workCount += isAnyClosed ? removeClosed(handler) : 0;
        workCount += pollLinks(handler, frameLimit);

        return isAnyClosed ? workCount + removeClosed(handler) : workCount;
    }

    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            links.forEach(AeronServerLink::close);
            CloseHelper.closeAll(errorHandler, ipcSubscription, udpSubscription);
            for (final AeronServerLink link : links)
            {
                connection.remove(link.publicationId(), AeronConnection.NOT_NOW);
            }

            for (final AeronServerLink link : handshakes)
            {
                connection.remove(link.publicationId(), AeronConnection.NOT_NOW);
            }
        }
    }

    boolean hasLinks()
    {
        return !links.isEmpty();
    }

    /** Whether work can come without a ring of the doorbell. */
    boolean needsPolling()
    {
        boolean needsPolling = !handshakes.isEmpty() || !removals.isEmpty();
        for (int i = 0, size = links.size(); i < size; i++)
        {
            needsPolling |= links.get(i).needsPolling();
        }

        return needsPolling && !isClosed;
    }

    /** Whether work can come without a datagram, and without a ring by a thread of this process. */
    boolean hasWorkBesideSockets()
    {
        return !isClosed && (!ipcSubscription.hasNoImages() || !handshakes.isEmpty() || !removals.isEmpty());
    }

    private Subscription subscribe(final Media media)
    {
        final String channel = Channels.serverRequests(
            media, context.get(BIND_HOST), context.get(REQUEST_PORT), context.get(CONTROL_PORT));
        return connection.listen(
            channel,
            Channels.requestStreamId(media, lane, context.get(REQUEST_PORT)),
            (image) -> onImage(Media.IPC == media),
            (image) -> onImage(false));
    }

    /** Called by Aeron's conductor, which also has to take a later step of the link's handshake. */
    private void onImage(final boolean mayHaveWire)
    {
        if (mayHaveWire && null != wires)
        {
            wires.accept();
        }
        isChanged.set(true);
        doorbell.ring();
    }

    private int onImagesChanged()
    {
        int workCount = 0;
        for (int i = 0, size = links.size(); i < size; i++)
        {
            final AeronServerLink link = links.get(i);
            if (link.image().isClosed())
            {
                link.close();
                workCount++;
            }
        }

        final LongHashSet images = new LongHashSet();
        workCount += accept(Media.IPC, ipcSubscription, images);
        workCount += accept(Media.UDP, udpSubscription, images);
        knownImages = images;
        return workCount;
    }

    private int accept(final Media media, final Subscription subscription, final LongHashSet images)
    {
        int workCount = 0;
        for (final Image image : subscription.images())
        {
            if (knownImages.contains(image.correlationId()))
            {
                images.add(image.correlationId());
            }
            else if (links.size() + handshakes.size() < context.get(MAX_LINKS))
            {
                images.add(image.correlationId());
                handshakes.add(newLink(media, image));
                workCount++;
            }
            // Images beyond the limit are ignored until another link has ended.
        }

        return workCount;
    }

    private AeronServerLink newLink(final Media media, final Image image)
    {
        final int termLength = Lane.REQUEST == lane ? context.get(ACK_TERM_LENGTH) : context.get(DELIVERY_TERM_LENGTH);
        final LinkLengths lengths = Media.IPC == media ? LinkLengths.IPC : context.udpLengths(image.mtuLength());
        final String channel = Channels.serverResponses(media, context.get(BIND_HOST), context.get(CONTROL_PORT))
            .responseCorrelationId(image.correlationId())
            .termLength(termLength)
            .mtu((null == connection.paths() ? lengths.unprobed() : lengths).mtuLength())
            .build();

        final AeronServerLink link = new AeronServerLink(
            connection,
            context,
            streams,
            media,
            image,
            channel,
            Channels.responseStreamId(media, lane, context.get(REQUEST_PORT)),
            () -> isAnyClosed = true);
        link.maxFrameLengthBytes(lengths.payloadLength());
        if (Media.IPC == media)
        {
            link.meters(
                new WindowMeter(image.termBufferLength(), onSharedMemory), new WindowMeter(termLength, onSharedMemory));
        }
        return link;
    }

    private int advanceHandshakes(final AcceptorHandler handler)
    {
        final long nowNs = nanoClock.nanoTime();
        int workCount = 0;
        for (int i = handshakes.size() - 1; i >= 0; i--)
        {
            final AeronServerLink link = handshakes.get(i);
            if (link.handshake(nowNs))
            {
                handshakes.remove(i);
                link.findWire(wires);
                links.add(link);
                nextFrames = Arrays.copyOf(nextFrames, links.size());
                silentCycles = Arrays.copyOf(silentCycles, links.size());
                opened(handler, link);
                workCount++;
            }
            else if (link.isClosed())
            {
                handshakes.remove(i);
                release(link);
                workCount++;
            }
        }

        return workCount;
    }

    private int pollLinks(final AcceptorHandler handler, final int frameLimit)
    {
        final int size = links.size();
        int index = nextLink < size ? nextLink : 0;
        nextLink = index + 1;
        final int turnMask = turnMask();
        cycle++;
        int frames = 0;
        for (int i = 0; i < size && frames < frameLimit; i++)
        {
            // The first link always has its turn, because the others could take the whole limit in each of its turns.
            if ((0 == (index + cycle & turnMask) || cycle < silentCycles[index] || 0 == i) && mayHaveFrame(index))
            {
                frames += pollLink(index, handler, frameLimit - frames);
            }

            index = ++index < size ? index : 0;
        }

        return frames;
    }

    /** A silent link is checked in one of this many cycles plus one. Without IPC the thread can sleep at any time. */
    private int turnMask()
    {
        return links.size() <= SILENT_LINKS_PER_CYCLE || !doorbell.isAwake() || ipcSubscription.hasNoImages() ?
            0 : BitUtil.findNextPositivePowerOfTwo(1 + (links.size() - 1) / SILENT_LINKS_PER_CYCLE) - 1;
    }

    private boolean mayHaveFrame(final int index)
    {
        // A handler may have taken so long that the memory of a closed image is gone.
        return 0 == nextFrames[index] || isChanged.get() || 0 != UnsafeApi.getIntVolatile(null, nextFrames[index]);
    }

    private int pollLink(final int index, final AcceptorHandler handler, final int frameLimit)
    {
        final AeronServerLink link = links.get(index);
        final int frames = link.isClosed() ? 0 : link.poll(handler, frameLimit);
        if (frames > 0 || 0 != nextFrames[index])
        {
            silentCycles[index] = cycle + SILENT_CYCLES;
        }
        nextFrames[index] = link.nextFrameAddress();

        return frames;
    }

    private int removeClosed(final AcceptorHandler handler)
    {
        isAnyClosed = false;
        int workCount = 0;
        for (int i = links.size() - 1; i >= 0; i--)
        {
            final AeronServerLink link = links.get(i);
            if (link.isClosed())
            {
                links.remove(i);
                release(link);
                closed(handler, link);
                workCount++;
            }
        }

        nextFrames = new long[links.size()];
        silentCycles = new long[links.size()];
        isChanged.set(true); // An image beyond the limit may be accepted now.
        return workCount;
    }

    private void release(final AeronServerLink link)
    {
        ending.add(link);
        if (AeronConnection.NOT_NOW != link.publicationId())
        {
            removals.addLong(link.publicationId());
        }
    }

    private int removePublications()
    {
        int workCount = 0;
        for (int i = removals.size() - 1; i >= 0 && connection.tryRemovePublication(removals.getLong(i)); i--)
        {
            removals.removeAt(i);
            workCount++;
        }

        return workCount;
    }

    private void opened(final AcceptorHandler handler, final AeronServerLink link)
    {
        try
        {
            handler.onLinkOpened(link);
        }
        catch (final Throwable failure)
        {
            link.onHandlerFailure(failure);
        }
    }

    private void closed(final AcceptorHandler handler, final AeronServerLink link)
    {
        try
        {
            handler.onLinkClosed(link);
        }
        catch (final Throwable failure)
        {
            errorHandler.onError(failure);
        }
    }
}
