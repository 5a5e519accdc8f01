package io.perigee.server;

import io.perigee.nameserver.NameServerContext;
import io.perigee.server.metrics.HttpEndpoint;
import io.perigee.server.metrics.HttpListener;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.tcp.TcpListener;
import io.perigee.transport.tcp.TlsServerPort;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

import java.net.InetSocketAddress;
import java.util.function.Consumer;

import static io.perigee.server.PerigeeServerContext.PORT;

/**
 * The TCP ports of a server: for HTTP, and for the registrations of a NameServer with credentials. Both use one
 * listener where their addresses overlap, as they do by default.
 */
final class TcpPorts implements AutoCloseable
{
    private final PerigeeServerContext context;
    private final ServerSecurity security;
    private final InetSocketAddress httpAddress;
    private TcpListener registrations;
    private TcpListener http;

    /** @param udpPort whose number HTTP has by default. */
    TcpPorts(final PerigeeServerContext context, final ServerSecurity security, final int udpPort)
    {
        this.context = context;
        this.security = security;
        httpAddress = context.httpAddress(udpPort);
    }

    /** The address of one listener for two; null if each can have its own. */
    static InetSocketAddress shared(final InetSocketAddress first, final InetSocketAddress second)
    {
        if (null == second || first.getPort() != second.getPort())
        {
            return null;
        }
        return first.equals(second) || first.getAddress().isAnyLocalAddress() ? first :
            second.getAddress().isAnyLocalAddress() ? second : null;
    }

    /** Add TLS to the port of a NameServer, if it has credentials. Call it before {@link #startHttp}. */
    DatagramPort secure(final DatagramPort udp, final Runnable wakeUp)
    {
        if (security.isOff())
        {
            return udp;
        }
        final InetSocketAddress address = new InetSocketAddress(context.bindAddress(), context.get(PORT));
        final InetSocketAddress shared = shared(address, httpAddress);
        registrations = HttpListener.listen(null == shared ? address : shared, security.links(),
            "the NameServer cannot accept registrations on TCP", "Stop what uses it, or choose another with --port.");
        http = null == shared ? null : registrations;
        return new TlsServerPort(udp, security.links().credentials(), security::isRevoked,
            context.get(NameServerContext.MAX_BROKERS), wakeUp).listen(registrations);
    }

    /** Returns null without an endpoint. A default port that another program uses must not prevent the start. */
    HttpEndpoint startHttp(final ErrorHandler errorHandler, final Consumer<String> warnings)
    {
        if (null == httpAddress)
        {
            return null;
        }
        try
        {
            http = null == http ? HttpEndpoint.listen(httpAddress, security.links()) : http;
            return HttpEndpoint.start(http, httpAddress, security, errorHandler);
        }
        catch (final CommandException ex)
        {
            if (!context.get(PerigeeServerContext.HTTP_ADDRESS).isEmpty())
            {
                throw ex;
            }
            warnings.accept(ex.getMessage() + ". " + ex.hint());
            return null;
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(http, registrations);
    }
}
