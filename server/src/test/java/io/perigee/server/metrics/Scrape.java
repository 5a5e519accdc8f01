package io.perigee.server.metrics;

import javax.net.ssl.SSLContext;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.DoubleUnaryOperator;

import static org.junit.jupiter.api.Assertions.assertFalse;

/**
 * The series that Prometheus stores after one scrape of some targets.
 *
 * @param values by the name and labels of a series, with the labels {@code job} and {@code instance}.
 */
public record Scrape(Map<String, Double> values)
{
    public static final Scrape NO_TARGETS = new Scrape(Map.of());

    /**
     * Read the metrics of a process. A target that is down or starting has only the series {@code up}.
     *
     * @param tls null for plain HTTP.
     */
    public static Scrape of(final String instance, final String address, final SSLContext tls) throws IOException
    {
        final String labels = "{job=\"perigee\",instance=\"" + instance + "\"";
        final Map<String, Double> values = new TreeMap<>(Map.of("up" + labels + "}", 1.0));
        final Scrape down = new Scrape(Map.of("up" + labels + "}", 0.0));
        try
        {
            final HttpAnswer answer = HttpAnswer.get(address, "/metrics", tls);
            if (HttpURLConnection.HTTP_OK != answer.status())
            {
                return down;
            }
            answer.text().lines().filter((line) -> !line.startsWith("#")).forEach((line) ->
            {
                final String series = line.substring(0, line.lastIndexOf(' '));
                values.put(series.contains("{") ? series.replace("{", labels + ",") : series + labels + "}",
                    Double.valueOf(line.substring(series.length())));
            });
        }
        catch (final ConnectException ignore)
        {
            return down;
        }
        return new Scrape(values);
    }

    public Scrape and(final Scrape other)
    {
        final Map<String, Double> both = new TreeMap<>(values);
        both.putAll(other.values);
        return new Scrape(both);
    }

    /** The highest value of a metric; NaN if it has no series. */
    public double max(final String metric)
    {
        return seriesOf(metric).stream().mapToDouble(values::get).max().orElse(Double.NaN);
    }

    /** The same state after more time, for a metric that is an age. An age of 0 means that nothing waits, and stays. */
    public Scrape aged(final String metric, final Duration time)
    {
        return with(metric, (age) -> 0 == age ? 0 : age + time.toSeconds());
    }

    /** Change the values of a metric, which must have series. */
    public Scrape with(final String metric, final DoubleUnaryOperator change)
    {
        assertFalse(seriesOf(metric).isEmpty(), metric + " has no series");
        final Map<String, Double> changed = new TreeMap<>(values);
        seriesOf(metric).forEach((series) -> changed.put(series, change.applyAsDouble(values.get(series))));
        return new Scrape(changed);
    }

    public Scrape without(final String metric)
    {
        assertFalse(seriesOf(metric).isEmpty(), metric + " has no series");
        final Map<String, Double> rest = new TreeMap<>(values);
        seriesOf(metric).forEach(rest::remove);
        return new Scrape(rest);
    }

    private List<String> seriesOf(final String metric)
    {
        return values.keySet().stream().filter((series) -> series.startsWith(metric + "{")).toList();
    }
}
