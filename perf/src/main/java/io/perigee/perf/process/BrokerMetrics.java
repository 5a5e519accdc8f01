package io.perigee.perf.process;

import io.perigee.process.RunException;

import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;

/**
 * The metrics of a broker that runs as {@code dev}, which has the port after that of its NameServer.
 *
 * @param text in the format of Prometheus.
 */
public record BrokerMetrics(String text)
{
    public static BrokerMetrics read(final String nameServer)
    {
        final URI address = URI.create("http://" + nameServer);
        final URI metrics = URI.create("http://" + address.getHost() + ":" + (address.getPort() + 1) + "/metrics");
        try (InputStream in = metrics.toURL().openConnection(Proxy.NO_PROXY).getInputStream())
        {
            return new BrokerMetrics(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
        catch (final IOException ex)
        {
            throw new RunException("cannot read " + metrics + ": " + ex.getMessage(), ex);
        }
    }

    /** The sum of a counter's series whose labels contain a text. */
    public long sum(final String name, final String label)
    {
        return text.lines().filter((line) -> line.startsWith(name) && line.contains(label))
            .mapToLong((line) -> Long.parseLong(line.substring(line.lastIndexOf(' ') + 1))).sum();
    }
}
