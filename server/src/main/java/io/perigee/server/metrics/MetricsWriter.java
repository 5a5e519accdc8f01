package io.perigee.server.metrics;

import org.agrona.ExpandableArrayBuffer;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Writes the text format of Prometheus. Unlike the Prometheus client it creates no objects for a series: with tens of
 * thousands of them, scrapes would cause the only garbage collections of a broker.
 * <p>
 * A name says the rest: one that ends with {@code _total} is a counter, and the values of one with {@code _seconds} are
 * given in nanoseconds.
 */
public final class MetricsWriter
{
    private static final int CHUNK_LENGTH = 8 * 1024;
    private static final long NS_PER_S = 1_000_000_000;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer(2 * CHUNK_LENGTH);
    private final OutputStream out;
    private String broker;
    private String name;
    private boolean isInBillionths;
    private boolean hasLabels;
    private int length;

    MetricsWriter(final OutputStream out)
    {
        this.out = out;
    }

    /** Give all further series this label; null for none. */
    void broker(final String brokerName)
    {
        broker = brokerName;
    }

    /** Start a counter or gauge. */
    MetricsWriter metric(final String metricName, final String help)
    {
        return begin(metricName, help, metricName.endsWith("_total") ? "counter" : "gauge");
    }

    void histogram(final String metricName, final String help)
    {
        begin(metricName, help, "histogram");
    }

    /** Start a series of the metric, to be followed by labels and a value. */
    MetricsWriter series()
    {
        return series("");
    }

    MetricsWriter series(final String suffix)
    {
        hasLabels = false;
        text(name).text(suffix);
        return null == broker ? this : label("broker", broker);
    }

    MetricsWriter label(final String key, final String value)
    {
        key(key);
        for (int i = 0; i < value.length(); i++)
        {
            final char c = value.charAt(i);
            if ('"' == c || '\\' == c)
            {
                put('\\');
            }
            put(c < ' ' || c > '~' ? '?' : c);
        }

        return put('"');
    }

    MetricsWriter label(final String key, final long value)
    {
        return key(key).number(value).put('"');
    }

    MetricsWriter upperBound(final long boundNs)
    {
        return key("le").seconds(boundNs).put('"');
    }

    /** End the series with a value in the unit of the metric; for seconds and ratios, in billionths of it. */
    void value(final long value)
    {
        end(value, isInBillionths);
    }

    /** End the series with a number of samples. */
    void count(final long count)
    {
        end(count, false);
    }

    void flush()
    {
        try
        {
            out.write(buffer.byteArray(), 0, length);
            length = 0;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private MetricsWriter begin(final String metricName, final String help, final String type)
    {
        name = metricName;
        isInBillionths = name.contains("_seconds") || name.endsWith("_ratio");
        return text("# HELP ").text(name).put(' ').text(help).text("\n# TYPE ").text(name).put(' ').text(type)
            .put('\n');
    }

    private void end(final long value, final boolean isNs)
    {
        text(hasLabels ? "} " : " ");
        (isNs ? seconds(value) : number(value)).put('\n');
        if (length >= CHUNK_LENGTH)
        {
            flush();
        }
    }

    private MetricsWriter key(final String key)
    {
        put(hasLabels ? ',' : '{');
        hasLabels = true;
        return text(key).text("=\"");
    }

    private MetricsWriter seconds(final long ns)
    {
        number(Math.max(0, ns) / NS_PER_S);
        long rest = Math.max(0, ns) % NS_PER_S;
        text(0 == rest ? "" : ".");
        for (long unit = NS_PER_S / 10; rest > 0; unit /= 10)
        {
            put((char)('0' + rest / unit));
            rest %= unit;
        }

        return this;
    }

    private MetricsWriter number(final long value)
    {
        length += buffer.putLongAscii(length, value);
        return this;
    }

    private MetricsWriter text(final String text)
    {
        length += buffer.putStringWithoutLengthAscii(length, text);
        return this;
    }

    private MetricsWriter put(final char c)
    {
        buffer.putByte(length++, (byte)c);
        return this;
    }
}
