package io.perigee.server.command.bundle;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Collects the pages of a server's HTTP endpoint.
 */
public final class HttpPages
{
    private static final int TIMEOUT_MS = 5_000;
    private static final int MAX_LENGTH = 16 * 1024 * 1024;

    private HttpPages()
    {
    }

    public static void collect(final SupportBundle bundle, final InetSocketAddress address)
    {
        for (final String page : List.of("health", "metrics"))
        {
            bundle.add(page + "-" + address.getPort() + ".txt", () -> read(address, page));
        }
    }

    private static String read(final InetSocketAddress address, final String page)
        throws IOException, URISyntaxException
    {
        final URI uri = new URI("http", null, address.getHostString(), address.getPort(), "/" + page, null, null);
        final HttpURLConnection connection = (HttpURLConnection)uri.toURL().openConnection(Proxy.NO_PROXY);
        connection.setConnectTimeout(TIMEOUT_MS);
        connection.setReadTimeout(TIMEOUT_MS);
        connection.setInstanceFollowRedirects(false);
        // An unhealthy server gives its reason in the body of an error.
        try (InputStream in = connection.getResponseCode() < HttpURLConnection.HTTP_BAD_REQUEST ?
            connection.getInputStream() : connection.getErrorStream())
        {
            return "# " + uri + " " + connection.getResponseCode() + "\n" +
                (null == in ? "" : new String(in.readNBytes(MAX_LENGTH), StandardCharsets.UTF_8));
        }
    }
}
