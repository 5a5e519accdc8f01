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

    private final class Probe extends UnicastFlowControl
    {
        private final SendChannelEndpoint endpoint;
        private final boolean isResponse;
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
                lastPosition = senderPosition;
                dueNs = nowNs + DELAY_NS;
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
