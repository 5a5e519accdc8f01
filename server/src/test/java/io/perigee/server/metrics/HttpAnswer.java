package io.perigee.server.metrics;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * The answer to a GET request.
 */
public record HttpAnswer(int status, String text)
{
    public static HttpAnswer get(final String address, final String path) throws IOException
    {
        final HttpURLConnection connection =
            (HttpURLConnection)URI.create("http://" + address + path).toURL().openConnection();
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
