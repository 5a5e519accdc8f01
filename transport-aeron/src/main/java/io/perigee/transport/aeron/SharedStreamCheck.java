package io.perigee.transport.aeron;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.FrameAction;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingMillisIdleStrategy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;

/**
 * Tries the ends of a shared stream, for an operator.
 */
public final class SharedStreamCheck
{
    private SharedStreamCheck()
    {
    }

    /**
     * Open and close the sockets of a broker's shared stream, as its media driver would. Sends nothing of the stream.
     *
     * @param context with a shared stream, not concluded yet.
     * @return the interface of a group; null for MDC.
     * @throws IllegalArgumentException if a setting is not valid.
     * @throws IOException              if the port is taken, or the group has no route.
     */
    public static NetworkInterface openSockets(final AeronServerContext context) throws IOException
    {
        final SharedStreamChannel channel = context.conclude().sharedStream();
        final InetAddress own = context.sharedStreamAddress();
        if (!channel.isMulticast())
        {
            try (DatagramChannel socket = DatagramChannel.open())
            {
                socket.bind(new InetSocketAddress(own, channel.port()));
                return null;
            }
        }

        final NetworkInterface device = NetworkInterface.getByInetAddress(SharedStreamChannel.interfaceAddress(own));
        try (DatagramChannel socket = DatagramChannel.open(StandardProtocolFamily.INET))
        {
            socket.setOption(StandardSocketOptions.SO_REUSEADDR, true)
                .setOption(StandardSocketOptions.IP_MULTICAST_IF, device)
                .bind(new InetSocketAddress(channel.port()))
                .connect(new InetSocketAddress(channel.group(), channel.port()));
            return device;
        }
    }

    /**
     * Join a broker's stream as a client does, and wait for a datagram. Blocks for up to five seconds.
     *
     * @param context not concluded yet.
     * @return null if one has arrived, otherwise the source's explanation.
     */
    public static String listen(
        final AeronClientContext context, final BrokerAddress broker, final SharedStreamChannel channel)
    {
        final IdleStrategy idleStrategy = new SleepingMillisIdleStrategy(1);
        try (AeronClientTransport transport = AeronClientTransport.launch(context);
            AeronSharedStreamSource source = transport.join(broker, channel))
        {
            while (!source.hasImage() && source.explanation().isEmpty())
            {
                idleStrategy.idle(source.poll((_, _, _, _) -> FrameAction.CONTINUE, 1));
            }
            return source.hasImage() ? null : source.explanation();
        }
    }
}
