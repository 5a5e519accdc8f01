package io.perigee.gateway.cluster;

import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeException;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.List;

/**
 * The ports of the gateway: one as NameServer, and two for each broker, because a request names its broker only by
 * the port. The second is RocketMQ's VIP channel, which some clients expect two below the first.
 */
public final class Ports
{
    private static final int BROKER_DISTANCE = 4;
    private static final int VIP_DISTANCE = 2;
    private static final int BACKLOG = 4096;
    private static final int FREE_PORT_ATTEMPTS = 100;

    private final InetAddress host;
    private final InetAddress advertised;
    private final int firstBrokerPort;
    private final PortIndexes indexes;

    /**
     * Create without binding.
     *
     * @param firstBrokerPort 0 for free ports.
     * @param indexes         are not used with free ports.
     */
    public Ports(
        final InetAddress host, final InetAddress advertised, final int firstBrokerPort, final PortIndexes indexes)
    {
        this.host = host;
        this.advertised = advertised;
        this.firstBrokerPort = firstBrokerPort;
        this.indexes = indexes;
    }

    public ServerSocketChannel bind(final int port)
    {
        ServerSocketChannel socket = null;
        try
        {
            socket = ServerSocketChannel.open();
            return socket.bind(new InetSocketAddress(host, port), BACKLOG);
        }
        catch (final IOException | IllegalArgumentException ex)
        {
            CloseHelper.quietClose(socket);
            throw new PerigeeException(ErrorCode.ADDRESS_IN_USE,
                "the gateway cannot listen on TCP " + HostPort.text(host.getHostAddress(), port) +
                " (" + ex.getMessage() + ")", ex);
        }
    }

    /**
     * The address at which clients reach a socket.
     */
    public InetSocketAddress addressOf(final ServerSocketChannel socket)
    {
        return new InetSocketAddress(advertised, socket.socket().getLocalPort());
    }

    /**
     * See {@link PortIndexes#assign}.
     */
    void assign(final List<BrokerInfo> brokers, final Runnable onDone)
    {
        if (0 == firstBrokerPort)
        {
            onDone.run();
        }
        else
        {
            indexes.assign(brokers, onDone);
        }
    }

    boolean isAssigned(final String name)
    {
        return 0 == firstBrokerPort || PortIndexes.NONE != indexes.indexOf(name);
    }

    /**
     * Bind the port of a broker, and its VIP channel.
     */
    List<ServerSocketChannel> bindBroker(final String name)
    {
        final int port = 0 == firstBrokerPort ? 0 : firstBrokerPort + BROKER_DISTANCE * indexes.indexOf(name);
        for (int attempt = 1; ; attempt++)
        {
            final ServerSocketChannel socket = bind(port);
            try
            {
                return List.of(socket, bind(socket.socket().getLocalPort() - VIP_DISTANCE));
            }
            catch (final PerigeeException ex)
            {
                CloseHelper.quietClose(socket);
                if (0 != port || FREE_PORT_ATTEMPTS == attempt)
                {
                    throw ex;
                }
            }
        }
    }
}
