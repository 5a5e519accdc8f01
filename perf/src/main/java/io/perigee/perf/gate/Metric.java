package io.perigee.perf.gate;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A figure of a run that the gate compares.
 */
public enum Metric
{
    /** Median latency in microseconds. */
    P50("p50Us"),
    /** In microseconds. Its floor is the scheduler of the host, so only a gross change counts. */
    P99("p99Us"),
    /** Messages a second. */
    THROUGHPUT("throughput"),
    /** Processor time for each message in microseconds. */
    CPU("cpuUs");

    static final List<String> LABELS = Arrays.stream(values()).map(Metric::label).toList();

    private static final double GROSS_CHANGE = 0.5;

    private final String key;

    Metric(final String key)
    {
        this.key = key;
    }

    /** The metrics of these labels, each once. */
    static List<Metric> of(final List<String> labels)
    {
        if (!LABELS.containsAll(labels) || labels.stream().allMatch(P99.label()::equals))
        {
            throw new IllegalArgumentException(
                "metrics must be one or more of p50, throughput and cpu, with or without p99, not " + labels);
        }
        return Arrays.stream(values()).filter((metric) -> labels.contains(metric.label())).toList();
    }

    String label()
    {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Name in JSON. */
    String key()
    {
        return key;
    }

    /** The ratio of candidate to baseline at which a budget, such as 0.1, is used up. */
    double limit(final double budget)
    {
        return THROUGHPUT == this ? 1 - budget : 1 + (P99 == this ? Math.max(budget, GROSS_CHANGE) : budget);
    }

    /** Logarithm of a ratio of candidate to baseline, with the sign that makes a worse candidate positive. */
    double loss(final double ratio)
    {
        return THROUGHPUT == this ? -Math.log(ratio) : Math.log(ratio);
    }

    String format(final double value)
    {
        return String.format(Locale.ROOT, THROUGHPUT == this ? "%,.0f/s" : "%,.2f us", value);
    }
}
