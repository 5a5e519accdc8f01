package io.perigee.transport.aeron.driver;

import io.aeron.driver.FlowControl;
import io.aeron.driver.FlowControlSupplier;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.UnicastFlowControl;
import io.aeron.driver.media.SendChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import io.perigee.transport.aeron.path.SendStream;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.concurrent.status.CountersManager;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Repeats the last datagram of a stream after a short pause, or follows a long one with an early heartbeat. A receiver
 * finds a gap only when something later arrives, and Aeron's own heartbeat comes after 100 ms. A repeat also saves the
 * round trip of the NAK. Receivers of every version understand both.
 * <p>
 * Aeron's sender calls the flow control of a stream in each cycle in which that has nothing to send, so each probe is
 * part of one. That call also lets the {@link SendStream} flush its bundle and resend lost data, and shows that a
 * stream was abandoned.
 */
final class TailProbes implements FlowControlSupplier
{
    /** Streams with shorter pauses send no probes. */
    static final long DELAY_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** A stream that sends so many bytes at a time probably continues after a pause like its last ones. */
    static final int BULK_LENGTH = 16 * 1024;
    /** After a longer pause, a stream is not expected to continue. */
    static final long MAX_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);

    /** By canonical form; of the conductor. */
    private final Map<String, SendChannelEndpoint> endpoints = new HashMap<>();
    /** Of the sender. */
    private final ByteBuffer datagram =
        BufferUtil.allocateDirectAligned(DataHeaderFlyweight.HEADER_LENGTH, BitUtil.CACHE_LINE_LENGTH);
    private final DataHeaderFlyweight heartbeat = new DataHeaderFlyweight(datagram);

    private TailProbes()
    {
        heartbeat.version(HeaderFlyweight.CURRENT_VERSION)
            .flags(DataHeaderFlyweight.BEGIN_AND_END_FLAGS)
            .headerType(HeaderFlyweight.HDR_TYPE_DATA);
    }

    /** Add the probes to the context of a driver that is not launched yet. */
    static MediaDriver.Context addTo(final MediaDriver.Context driver)
    {
        final TailProbes probes = new TailProbes();
        final SendChannelEndpointSupplier supplier = null == driver.sendChannelEndpointSupplier() ?
            SendChannelEndpoint::new : driver.sendChannelEndpointSupplier();

        return driver.unicastFlowControlSupplier(probes).sendChannelEndpointSupplier(
            (channel, status, context) -> probes.remember(supplier.newInstance(channel, status, context)));
    }

    @Override
    public FlowControl newInstance(final UdpChannel channel, final int streamId, final long registrationId)
    {
        final SendChannelEndpoint endpoint = endpoints.get(channel.canonicalForm());

        return null == endpoint ? new UnicastFlowControl() : new Probe(endpoint, channel.isResponseControlMode());
    }

    private SendChannelEndpoint remember(final SendChannelEndpoint endpoint)
    {
        endpoints.values().removeIf(
            (other) -> null != other.receiveDatagramChannel() && !other.receiveDatagramChannel().isOpen());
        endpoints.put(endpoint.udpChannel().canonicalForm(), endpoint);
        return endpoint;
    }

    /** A stream that sends in bulk waits for twice its recent pauses, because its next data shows a gap too. */
    static final class Pauses
    {
        private long sentNs;
        private long longestNs;

        /** Returns the time after which the tail of so many new bytes is repeated. */
        long onSent(final long length, final long nowNs)
        {
            final long pauseNs = nowNs - sentNs;
            sentNs = nowNs;
            longestNs = pauseNs < 0 || pauseNs > MAX_PAUSE_NS ? 0 : Math.max(pauseNs, longestNs - longestNs / 8);
            return length < BULK_LENGTH ? DELAY_NS : Math.max(DELAY_NS, 2 * longestNs);
        }
    }

    private final class Probe extends UnicastFlowControl
    {
        private final SendChannelEndpoint endpoint;
        private final boolean isResponse;
        private final Pauses pauses = new Pauses();
        /** Null until the first status message. */
        private InetSocketAddress receiver;
        /** Null until the first idle cycle, and for the endpoints of tests. */
        private SendStream stream;
        private int sessionId;
        private int streamId;
        private int initialTermId;
        private int termBits;
        private long lastPosition;
        private long dueNs;
        private boolean isDue;

        Probe(final SendChannelEndpoint endpoint, final boolean isResponse)
        {
            this.endpoint = endpoint;
            this.isResponse = isResponse;
        }

        @Override
        public void initialize(
            final MediaDriver.Context context,
            final CountersManager counters,
            final UdpChannel channel,
            final int newStreamId,
            final int newSessionId,
            final long registrationId,
            final int firstTermId,
            final int termLength)
        {
            super.initialize(
                context, counters, channel, newStreamId, newSessionId, registrationId, firstTermId, termLength);
            sessionId = newSessionId;
            streamId = newStreamId;
            initialTermId = firstTermId;
        }

        @Override
        public long onStatusMessage(
            final StatusMessageFlyweight status,
            final InetSocketAddress source,
            final long senderLimit,
            final int firstTermId,
            final int positionBitsToShift,
            final long nowNs)
        {
            receiver = source;
            termBits = positionBitsToShift;

            return super.onStatusMessage(status, source, senderLimit, firstTermId, positionBitsToShift, nowNs);
        }

        @Override
        public long onIdle(final long nowNs, final long senderLimit, final long senderPosition, final boolean isEos)
        {
            if (null != stream)
            {
                stream.onIdle();
            }
            else if (endpoint instanceof CheckedSendEndpoint checked)
            {
                stream = checked.stream(sessionId, streamId);
            }

            if (senderPosition != lastPosition)
            {
                dueNs = nowNs + pauses.onSent(senderPosition - lastPosition, nowNs);
                lastPosition = senderPosition;
                isDue = null != receiver;
            }
            else if (isDue && nowNs - dueNs >= 0)
            {
                isDue = false;
                probe();
            }
            else if (isEos && null == receiver && null != stream)
            {
                stream.abandon();
            }
            return super.onIdle(nowNs, senderLimit, senderPosition, isEos);
        }

        private void probe()
        {
            if (null != stream && stream.isHeld())
            {
                return; // More data follows.
            }

            final int termOffset = (int)lastPosition & (1 << termBits) - 1;
            if (null != stream && stream.tryRepeat(termOffset))
            {
                return;
            }
            if (isResponse)
            {
                endpoint.send(heartbeatAt(termOffset), receiver);
            }
            else
            {
                endpoint.send(heartbeatAt(termOffset));
            }
        }

        private ByteBuffer heartbeatAt(final int termOffset)
        {
            heartbeat.sessionId(sessionId)
                .streamId(streamId)
                .termId(LogBufferDescriptor.computeTermIdFromPosition(lastPosition, termBits, initialTermId))
                .termOffset(termOffset);
            return datagram.clear();
        }
    }
}
