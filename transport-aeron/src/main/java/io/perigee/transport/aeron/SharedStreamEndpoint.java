package io.perigee.transport.aeron;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.perigee.platform.idle.Doorbell;
import io.perigee.transport.aeron.driver.CheckedReceiveEndpoint;
import org.agrona.collections.Hashing;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

import static io.perigee.transport.aeron.SharedStreamChannel.TERM_LENGTH;

/**
 * A client's socket for shared streams. It sends only status messages, and few of them.
 * <p>
 * An image takes no packet past its <i>limit</i>, which is half a term after its last status message. The sender does
 * not wait, so Aeron would never catch up after such an overrun, and would replace the image after its timeout. Here
 * the image continues:
 * <ol>
 * <li>A packet past the limit becomes a heartbeat at the limit, and Aeron fills the gap before it with padding.</li>
 * <li>The reader passes the padding, and the next status message moves the limit.</li>
 * <li>Whole terms are left out by lowering the term id of all later packets, so two such steps reach the stream.</li>
 * </ol>
 * Belongs to Aeron's receiver.
 */
final class SharedStreamEndpoint extends CheckedReceiveEndpoint
{
    /** The sender has no flow control, and forgets a receiver after five seconds. */
    private static final long STATUS_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(400);

    private final Long2ObjectHashMap<Window> windows = new Long2ObjectHashMap<>();
    private final StatusMessageFlyweight status = new StatusMessageFlyweight();
    private final DataHeaderFlyweight heartbeat =
        new DataHeaderFlyweight(ByteBuffer.allocateDirect(DataHeaderFlyweight.HEADER_LENGTH));
    private final Doorbell doorbell;
    private final NanoClock clock;

    SharedStreamEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter statusIndicator,
        final MediaDriver.Context context,
        final Doorbell doorbell)
    {
        super(channel, dispatcher, statusIndicator, context);
        this.doorbell = doorbell;
        clock = context.receiverCachedNanoClock();
        heartbeat.version(HeaderFlyweight.CURRENT_VERSION)
            .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
            .headerType(HeaderFlyweight.HDR_TYPE_DATA);
    }

    @Override
    public int onDataPacket(
        final DataHeaderFlyweight header,
        final UnsafeBuffer buffer,
        final int length,
        final InetSocketAddress source,
        final int transportIndex)
    {
        final Window window = windows.get(Hashing.compoundKey(header.streamId(), header.sessionId()));
        if (null == window)
        {
            return insert(header, buffer, length, source);
        }

        final long position = window.position(header.termId() - window.leftOutTerms, header.termOffset());
        if (position < window.skippedPosition)
        {
            return 0; // The padding may end inside one of its frames.
        }
        if (position + (0 == header.frameLength() ? 0 : length) > window.limit)
        {
            window.skip(position);
            heartbeat.sessionId(header.sessionId()).streamId(header.streamId())
                .termId(window.firstTermId + (int)(window.limit / TERM_LENGTH))
                .termOffset((int)(window.limit % TERM_LENGTH));
            if (insert(heartbeat, heartbeat, DataHeaderFlyweight.HEADER_LENGTH, source) > 0)
            {
                doorbell.ring();
            }
            return 0;
        }

        header.termId(header.termId() - window.leftOutTerms);
        return insert(header, buffer, length, source);
    }

    @Override
    public int sendTo(final ByteBuffer datagram, final InetSocketAddress address)
    {
        status.wrap(datagram);
        final boolean isSent = HeaderFlyweight.HDR_TYPE_SM == status.headerType() && onStatusMessage();
        return isSent ? super.sendTo(datagram, address) : datagram.remaining();
    }

    private int insert(
        final DataHeaderFlyweight header, final UnsafeBuffer buffer, final int length, final InetSocketAddress source)
    {
        final int insertedLength = super.onDataPacket(header, buffer, length, source, 0);
        if (insertedLength > 0 && 0 != header.frameLength())
        {
            doorbell.ring();
        }
        return insertedLength;
    }

    /** Moves the limit, and returns whether the message must leave. */
    private boolean onStatusMessage()
    {
        if (0 != (status.flags() & StatusMessageFlyweight.SEND_SETUP_FLAG))
        {
            return true;
        }
        final long key = Hashing.compoundKey(status.streamId(), status.sessionId());
        if (0 != (status.flags() & StatusMessageFlyweight.END_OF_STREAM_FLAG))
        {
            windows.remove(key);
            return true;
        }

        final long nowNs = clock.nanoTime();
        final int termId = status.consumptionTermId();
        final int termOffset = status.consumptionTermOffset();
        Window window = windows.get(key);
        // A new image of the same session starts at the sender's own term id.
        if (null == window || window.position(termId, termOffset) > window.limit + Hosts.NETWORK_MTU_LENGTH)
        {
            window = new Window(termId, nowNs);
            windows.put(key, window);
        }
        window.limit = window.position(termId, termOffset) + TERM_LENGTH / 2;

        final boolean isDue = nowNs - window.statusDueNs >= 0;
        window.statusDueNs = isDue ? nowNs + STATUS_INTERVAL_NS : window.statusDueNs;
        return isDue;
    }

    /** Of one image. Its positions count from the term of the first status message. */
    private static final class Window
    {
        private final int firstTermId;
        private int leftOutTerms;
        private long limit;
        private long skippedPosition;
        private long statusDueNs;

        Window(final int firstTermId, final long nowNs)
        {
            this.firstTermId = firstTermId;
            statusDueNs = nowNs;
        }

        long position(final int termId, final int termOffset)
        {
            return (long)(termId - firstTermId) * TERM_LENGTH + termOffset;
        }

        void skip(final long senderPosition)
        {
            leftOutTerms += (int)((senderPosition - limit) / TERM_LENGTH);
            skippedPosition = limit;
        }
    }
}
