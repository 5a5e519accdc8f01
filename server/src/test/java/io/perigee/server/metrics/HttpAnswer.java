package io.perigee.server.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;

/**
 * The answer to a GET request.
 */
public record HttpAnswer(int status, String text)
{
    public static HttpAnswer get(final String address, final String path) throws IOException
    {
        return get(address, path, null);
    }

    /** @param tls null for plain HTTP. */
    public static HttpAnswer get(final String address, final String path, final SSLContext tls) throws IOException
    {
        return read(open(address, path, tls));
    }

    public static HttpURLConnection open(final String address, final String path, final SSLContext tls)
        throws IOException
    {
        final HttpURLConnection connection = (HttpURLConnection)URI
            .create((null == tls ? "http://" : "https://") + address + path).toURL().openConnection();
        if (connection instanceof HttpsURLConnection https)
        {
            https.setSSLSocketFactory(tls.getSocketFactory());
        }
        return connection;
    }

    public static HttpAnswer read(final HttpURLConnection connection) throws IOException
    {
        final int status = connection.getResponseCode();
        try (InputStream in = status < 400 ? connection.getInputStream() : connection.getErrorStream())
        {
            return new HttpAnswer(status, new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    /** The value of a series, given with all its labels; NaN if there is none. */
    public double value(final String series)
    {
        return text.lines().filter((line) -> line.startsWith(series + " "))
            .mapToDouble((line) -> Double.parseDouble(line.substring(series.length()))).findAny().orElse(Double.NaN);
    }
}
