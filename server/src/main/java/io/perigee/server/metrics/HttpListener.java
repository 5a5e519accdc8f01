package io.perigee.server.metrics;

import com.sun.net.httpserver.Headers;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.tcp.TcpListener;
import io.perigee.transport.tls.LinkSecurity;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * What the HTTP servers of metrics and console have in common.
 */
public final class HttpListener
{
    private static final Pattern DIRECT_NAME = Pattern.compile("localhost|\\d{1,3}(\\.\\d{1,3}){3}|\\[[0-9a-f:.]+]");
    private static final Pattern PORT = Pattern.compile(":\\d+$");

    private HttpListener()
    {
    }

    /**
     * Create a listener that accepts no connections yet.
     *
     * @param security null for no TLS.
     * @param failure  start of the sentence if that fails, up to the address.
     * @param hint     how to choose another address.
     */
    public static TcpListener listen(
        final InetSocketAddress address, final LinkSecurity security, final String failure, final String hint)
    {
        return listen(address, security, true, failure, hint);
    }

    /** @param requestsCertificates whether TLS requests those of clients. */
    public static TcpListener listen(
        final InetSocketAddress address,
        final LinkSecurity security,
        final boolean requestsCertificates,
        final String failure,
        final String hint)
    {
        try
        {
            return new TcpListener(address, security, requestsCertificates);
        }
        catch (final IOException ex)
        {
            throw bindFailure(address, failure, hint, ex);
        }
    }

    private static CommandException bindFailure(
        final InetSocketAddress address, final String failure, final String hint, final IOException ex)
    {
        final boolean isInUse = String.valueOf(ex.getMessage()).contains("in use");
        return new CommandException(isInUse ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIGURATION_INVALID,
            failure + " " + HostPort.text(address.getHostString(), address.getPort()) + ": " + ex.getMessage(),
            hint, ex);
    }

    /** The host that a request is addressed to, in lower case; empty if it names none. */
    public static String hostName(final Headers request)
    {
        final String host = request.getFirst("Host");
        return null == host ? "" : PORT.matcher(host.toLowerCase(Locale.ROOT)).replaceFirst("");
    }

    /**
     * Whether a name needs no DNS. A web site that points its own name at this host can read the answers in the
     * operator's browser, but its requests carry that name.
     */
    public static boolean isDirect(final String hostName)
    {
        return DIRECT_NAME.matcher(hostName).matches();
    }
}
