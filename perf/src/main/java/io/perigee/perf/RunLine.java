package io.perigee.perf;

import io.perigee.perf.compare.ComparisonTable;
import io.perigee.perf.compare.Figure;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadResult;
import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Formats one run as a line of text.
 */
final class RunLine
{
    private static final double MICROS_PER_MILLI = 1_000;
    private static final double MICROS_PER_SECOND = 1_000_000;

    private RunLine()
    {
    }

    static String of(final LoadResult result)
    {
        final JsonNode json = result.json();
        final StringBuilder line = new StringBuilder();
        if (json.has("achievedRate"))
        {
            line.append(number(json.path("achievedRate").asDouble())).append("/s  ");
        }
        if (json.has("throughput"))
        {
            line.append(number(json.path("throughput").asDouble())).append(" msg/s  ");
        }
        if (json.has("latencyUs"))
        {
            line.append(percentiles(json.path("latencyUs")));
        }
        if (json.has("lost"))
        {
            line.append("lost ").append(json.path("lost").asLong()).append("  ");
        }
        if (json.has("directShare"))
        {
            line.append(String.format(Locale.ROOT, "direct %.0f %%  ", 100 * json.path("directShare").asDouble()));
        }
        line.append(processorTimes(result));
        if (json.has("diskWrittenBytesPerMessage"))
        {
            line.append(String.format(Locale.ROOT, "disk/msg written %.1fB read %.1fB  ",
                json.path("diskWrittenBytesPerMessage").asDouble(), json.path("diskReadBytesPerMessage").asDouble()));
        }
        line.append(perThousand("calls", result, "SystemCalls")).append(perThousand("wake-ups", result, "WakeUps"));
        if (json.has("udpSendsPerMessage"))
        {
            line.append("udp/1k ").append(ComparisonTable.number(Figure.UDP_SENDS.of(result))).append("  ");
        }
        if (json.has("warmup"))
        {
            line.append(String.format(Locale.ROOT, "%s after %.0fs  ", result.isUnsteady() ? "NOT steady" : "steady",
                result.number("/warmup/seconds")));
        }
        if (json.has("hostPauseUs"))
        {
            line.append("host p99.9 ").append(micros(json.path("hostPauseUs").path("p999").asDouble())).append("  ");
        }
        line.append(withheld(List.of(result)));
        if (result.isFailed())
        {
            line.append(result.isOnlyLate() ? "late: " : "FAILED: ").append(result.failure());
        }
        return line.toString().stripTrailing();
    }

    /** The line of a run that has searched for its highest rate. */
    static String ofSearch(final LoadResult result)
    {
        return result.isBroken() ? "FAILED: " + result.failure() :
            String.format(Locale.ROOT, "highest rate %,d/s  %d probes  %s",
            result.highestRate(), result.steps().size(), withheld(result.steps())).stripTrailing();
    }

    /** @param latencies as a {@link LatencySummary} writes them. */
    static String percentiles(final JsonNode latencies)
    {
        return LatencySummary.NAMES.stream()
            .map((name) -> label(name) + " " + micros(latencies.path(name).asDouble()) + "  ")
            .collect(Collectors.joining());
    }

    /** The name of a percentile for people. */
    static String label(final String name)
    {
        return name.replaceFirst("p99(?=9)", "p99.");
    }

    private static String processorTimes(final LoadResult result)
    {
        final JsonNode json = result.json();
        final StringBuilder text = new StringBuilder();
        if (json.has("loadCpuUs"))
        {
            text.append(String.format(Locale.ROOT, "cpu/msg %sload %.3fus  ", !json.has("serverCpuUs") ? "" :
                String.format(Locale.ROOT, "server %.3fus ", json.path("serverCpuUs").asDouble()),
                json.path("loadCpuUs").asDouble()));
        }
        if (json.has("serverCpuNsPerDelivery"))
        {
            text.append(String.format(Locale.ROOT, "cpu/delivery server %.1fns  ", Figure.DELIVERY_CPU.of(result)));
        }
        return text.toString();
    }

    /** A count for 1,000 messages of the servers and of the load; empty if the run has neither. */
    private static String perThousand(final String label, final LoadResult result, final String count)
    {
        final String parts = Stream.of("server", "load")
            .filter((side) -> result.json().has(side + count + "PerMessage"))
            .map((side) -> side + " " + ComparisonTable.number(1e3 * result.number("/" + side + count + "PerMessage")))
            .collect(Collectors.joining(" "));
        return parts.isEmpty() ? "" : label + "/1k " + parts + "  ";
    }

    /** A time with a suitable unit. */
    private static String micros(final double micros)
    {
        if (micros < MICROS_PER_MILLI)
        {
            return String.format(Locale.ROOT, micros < 100 ? "%.1fus" : "%.0fus", micros);
        }
        return micros < MICROS_PER_SECOND ?
            String.format(Locale.ROOT, "%.2fms", micros / MICROS_PER_MILLI) :
            String.format(Locale.ROOT, "%.2fs", micros / MICROS_PER_SECOND);
    }

    /** A count with separators. */
    private static String number(final double value)
    {
        return String.format(Locale.ROOT, value < 1_000_000 ? "%,.1f" : "%,.0f", value);
    }

    /** The mean of stolen and of throttled time, where the system reports them. */
    private static String withheld(final List<LoadResult> steps)
    {
        final StringBuilder text = new StringBuilder();
        for (final String kind : List.of("stolen", "throttled"))
        {
            steps.stream().map((step) -> step.json().path(kind + "Cores")).filter(JsonNode::isNumber)
                .mapToDouble(JsonNode::asDouble).average()
                .ifPresent((cores) -> text.append(String.format(Locale.ROOT, "%s %.2f cores  ", kind, cores)));
        }
        return text.toString();
    }
}
