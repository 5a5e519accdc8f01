package io.perigee.transport.aeron.driver;

import io.aeron.CommonContext;
import io.aeron.driver.Configuration;
import io.aeron.driver.FlowControl;
import io.aeron.driver.FlowControlSupplier;
import io.aeron.driver.MaxMulticastFlowControl;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.SendChannelEndpointSupplier;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.StatusMessageFlyweight;
import io.perigee.transport.aeron.segmentation.UdpOptions;

import java.net.InetSocketAddress;

/**
 * The flow control of a broker's shared stream, which has no limit. Aeron's {@code max} would wait for the fastest
 * receiver, and so for a frozen one that is alone.
 */
public final class SharedStreamFlow implements FlowControlSupplier
{
    /** Marks the channels of shared streams. */
    public static final String ALIAS = "perigee-shared-stream";

    /** Aeron holds the distance to the limit in an int. */
    private static final int WINDOW_LENGTH = 1 << 30;

    private final FlowControlSupplier others;
    /** Of the conductor, which opens it just before the stream's publication. */
    private SharedStreamSocket socket;

    private SharedStreamFlow(final FlowControlSupplier others)
    {
        this.others = others;
    }

    public static boolean isShared(final UdpChannel channel)
    {
        return ALIAS.equals(channel.channelUri().get(CommonContext.ALIAS_PARAM_NAME));
    }

    /** Add the socket and the flow control to the context of a driver that has its other endpoints already. */
    static void addTo(final MediaDriver.Context driver, final UdpOptions options)
    {
        final SharedStreamFlow flow = new SharedStreamFlow(Configuration.multicastFlowControlSupplier());
        final SendChannelEndpointSupplier endpoints = driver.sendChannelEndpointSupplier();
        driver.multicastFlowControlSupplier(flow).sendChannelEndpointSupplier((channel, status, context) ->
        {
            if (!isShared(channel))
            {
                return endpoints.newInstance(channel, status, context);
            }
            flow.socket = new SharedStreamSocket(channel, status, context, options);
            return flow.socket;
        });
    }

    @Override
    public FlowControl newInstance(final UdpChannel channel, final int streamId, final long registrationId)
    {
        return isShared(channel) ? new Unlimited(socket) : others.newInstance(channel, streamId, registrationId);
    }

    private static final class Unlimited extends MaxMulticastFlowControl
    {
        private final SharedStreamSocket socket;

        Unlimited(final SharedStreamSocket socket)
        {
            this.socket = socket;
        }

        @Override
        public long onStatusMessage(
            final StatusMessageFlyweight status,
            final InetSocketAddress source,
            final long senderLimit,
            final int initialTermId,
            final int positionBitsToShift,
            final long nowNs)
        {
            return senderLimit;
        }

        @Override
        public long onIdle(final long nowNs, final long senderLimit, final long senderPosition, final boolean isEos)
        {
            socket.onIdle(nowNs);
            return senderPosition + WINDOW_LENGTH;
        }
    }
}
