package io.perigee.perf.gate;

import io.perigee.testkit.process.RunException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The figures of one run.
 */
public final class Sample
{
    private final Map<Metric, Double> values = new EnumMap<>(Metric.class);

    static Sample of(final JsonNode node)
    {
        final Sample sample = new Sample();
        for (final Metric metric : Metric.values())
        {
            sample.with(metric, node.path(metric.key()).asDouble(0));
        }
        return sample;
    }

    /** Add a figure, unless it is unfit for a ratio: zero, negative or not finite. */
    public Sample with(final Metric metric, final double value)
    {
        if (value > 0 && Double.isFinite(value))
        {
            values.put(metric, value);
        }
        return this;
    }

    /**
     * One figure.
     *
     * @throws RunException if the run has not measured it.
     */
    public double value(final Metric metric)
    {
        final Double value = values.get(metric);
        if (null == value)
        {
            throw new RunException("a run has no " + metric.label() + " above 0: change the metrics of the scenario");
        }
        return value;
    }

    void addTo(final ObjectNode node)
    {
        values.forEach((metric, value) -> node.put(metric.key(), value));
    }

    String format(final List<Metric> metrics)
    {
        return metrics.stream().map((metric) -> metric.label() + " " + metric.format(value(metric)))
            .collect(Collectors.joining(", "));
    }
}
