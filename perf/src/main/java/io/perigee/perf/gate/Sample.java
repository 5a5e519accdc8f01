package io.perigee.perf.gate;

import io.perigee.process.RunException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The figures of one run.
 */
public final class Sample
{
    /** The figures of JMH come last, in the order of its file. */
    private static final Comparator<Metric> USUAL_ORDER = Comparator.comparingInt(
        (metric) -> Metric.KINDS.indexOf(Metric.Origin.RUN == metric.origin() ? metric.kind() : Metric.JMH));

    private final Map<Metric, Double> values = new LinkedHashMap<>();

    static Sample of(final JsonNode node)
    {
        return new Sample().with(node);
    }

    /** Add a figure, unless it is unfit for a ratio: not finite, negative, or 0 without a floor. */
    public Sample with(final Metric metric, final double value)
    {
        if (Double.isFinite(value) && value >= 0 && Math.max(value, metric.floor()) > 0)
        {
            values.put(metric, Math.max(value, metric.floor()));
        }
        return this;
    }

    /** Add the figures that an object has under the keys of the standard metrics. */
    Sample with(final JsonNode node)
    {
        Metric.STANDARD.forEach((metric) -> with(metric, node.path(metric.key()).asDouble(Double.NaN)));
        return this;
    }

    /**
     * One figure.
     *
     * @throws RunException if the run has not measured it.
     */
    public double value(final Metric metric)
    {
        if (!has(metric))
        {
            throw missing(metric.label());
        }
        return values.get(metric);
    }

    boolean has(final Metric metric)
    {
        return values.containsKey(metric);
    }

    /** Whether both have exactly the same metrics. */
    boolean hasMetricsOf(final Sample other)
    {
        return values.keySet().equals(other.values.keySet());
    }

    /**
     * The metrics of some kinds.
     *
     * @throws RunException if the run has none of one kind.
     */
    List<Metric> metrics(final List<String> kinds)
    {
        for (final String kind : kinds)
        {
            if (values.keySet().stream().noneMatch((metric) -> kind.equals(metric.kind()) && metric.isJudged(kinds)))
            {
                throw missing(kind);
            }
        }
        return values.keySet().stream().filter((metric) -> metric.isJudged(kinds)).sorted(USUAL_ORDER).toList();
    }

    /** Remove the figures with these keys. */
    Sample without(final List<String> keys)
    {
        values.keySet().removeIf((metric) -> keys.contains(metric.key()));
        return this;
    }

    /** These figures, with those of JMH in the units that another run has for them. */
    Sample inUnitsOf(final Sample other)
    {
        final Map<String, Metric> byKey = new HashMap<>();
        other.values.keySet().forEach((metric) -> byKey.put(metric.key(), metric));
        final Sample sample = new Sample();
        values.forEach((metric, value) ->
        {
            final Metric same = byKey.getOrDefault(metric.key(), metric);
            final double factor =
                same.unit().equals(metric.unit()) ? 1 : JmhUnit.factor(metric.unit().strip(), same.unit().strip());
            sample.values.put(Double.isNaN(factor) ? metric : same, Double.isNaN(factor) ? value : value * factor);
        });
        return sample;
    }

    List<String> kinds()
    {
        return values.keySet().stream().map(Metric::kind).distinct().toList();
    }

    /** The figures of a core with the nominal speed, if those so far are of one with this speed. */
    Sample scaled(final double speed, final Predicate<Metric> isMeant)
    {
        values.replaceAll((metric, value) ->
            isMeant.test(metric) ? value * Math.pow(speed, metric.isHigherBetter() ? -1 : 1) : value);
        return this;
    }

    void addTo(final ObjectNode node)
    {
        values.forEach((metric, value) -> node.put(metric.key(), value));
    }

    String format(final List<String> kinds)
    {
        return metrics(kinds).stream().filter((metric) -> metric.isRequired(kinds))
            .map((metric) -> metric.label() + " " + metric.format(value(metric))).collect(Collectors.joining(", "));
    }

    private RunException missing(final String name)
    {
        if (kinds().contains(Metric.JMH) && !kinds().contains(Metric.THROUGHPUT.kind()))
        {
            return new RunException("a run has not measured " + name + ", but has a result of JMH: set metrics = " +
                "[jmh], and add allocated only with '-prof gc', and percentiles only with '-bm sample'");
        }
        return new RunException("a run has not measured " + name + ": change the metrics of the scenario, or see in " +
            "docs/reference/perf.md where each comes from");
    }
}
