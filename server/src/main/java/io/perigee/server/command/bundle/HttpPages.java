package io.perigee.server.command.bundle;

import io.perigee.server.access.SecretFile;

import javax.net.ssl.HttpsURLConnection;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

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

    /** @param credentials for the metrics of a secured server; null for none. */
    public static void collect(final SupportBundle bundle, final InetSocketAddress address, final Path credentials)
    {
        bundle.start("health-" + address.getPort() + ".txt", () -> read(address, "/health", null));
        bundle.start("metrics-" + address.getPort() + ".txt", () -> read(address, "/metrics", credentials));
    }

    private static String read(final InetSocketAddress address, final String page, final Path credentials)
        throws IOException, URISyntaxException
    {
        final URI uri = new URI(
            null == credentials ? "http" : "https", null, address.getHostString(), address.getPort(), page, null, null);
        final HttpURLConnection connection = (HttpURLConnection)uri.toURL().openConnection(Proxy.NO_PROXY);
        if (connection instanceof HttpsURLConnection secure)
        {
            // It checks the server's authority and cluster, in the place of a host name.
            secure.setSSLSocketFactory(SecretFile.read(credentials).sslContext().getSocketFactory());
        }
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
