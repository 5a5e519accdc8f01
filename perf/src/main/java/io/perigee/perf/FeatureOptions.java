package io.perigee.perf;

import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.UseCase;
import io.perigee.perf.scenario.Workload;
import io.perigee.process.RunException;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.Locale;
import java.util.function.UnaryOperator;

/**
 * Options of the commands that measure one feature: a new broker in async flush, and a load that reaches
 * it over shared memory.
 */
final class FeatureOptions
{
    @Option(
        names = "--duration", paramLabel = "TIME", defaultValue = "20s", converter = Converters.Duration.class,
        description = "length of the measurement (default: ${DEFAULT-VALUE})")
    private long durationNs;

    @Option(
        names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Converters.Duration.class,
        description = "length of the load before it (default: ${DEFAULT-VALUE})")
    private long warmUpNs;

    @Option(
        names = "--jvm-options", paramLabel = "FLAGS", defaultValue = "",
        description = "further flags for each measured JVM")
    private String jvmOptions;

    static String verdict(final boolean isGood)
    {
        return isGood ? "within the bound" : "MISSED";
    }

    long durationNs()
    {
        return durationNs;
    }

    /** Do some runs, each against a new broker. */
    RunSeries measure(final UseCase useCase, final int runs, final UnaryOperator<LoadSettings> load)
    {
        try (Rig rig = new Rig(new JvmFlags(jvmOptions), null, null))
        {
            final RunSeries series = new RunSeries(load.apply(new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E)
                .with(LoadKey.CARRIER, Carrier.IPC).with(LoadKey.FLUSH, "async").with(LoadKey.THREADING, "shared")
                .with(LoadKey.IDLE, "yield").with(LoadKey.USE_CASE, useCase)
                .with(LoadKey.WARMUP_NS, warmUpNs).with(LoadKey.DURATION_NS, durationNs)), useCase.label());
            rig.fill(List.of(series), runs);
            if (series.isFailed())
            {
                throw new RunException(series.results().get(series.results().size() - 1).failure());
            }
            return series;
        }
    }

    /** @param latencies names of a {@link LatencySummary} in the results. */
    static void printLatencies(final String title, final RunSeries series, final String... latencies)
    {
        System.out.printf(Locale.ROOT, "%s  (us, medians of %d runs)%n%-10s", title, series.passed().size(), "");
        LatencySummary.NAMES.forEach((name) -> System.out.printf("%10s", name));
        for (final String latency : latencies)
        {
            System.out.printf("%n%-10s", latency.replaceAll("(?=[A-Z])", " ").toLowerCase(Locale.ROOT));
            LatencySummary.NAMES.forEach((name) -> System.out.printf(Locale.ROOT, "%10.1f",
                series.spread("/" + latency + "/" + name).median()));
        }
        System.out.println();
    }
}
