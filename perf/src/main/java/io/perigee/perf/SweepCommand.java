package io.perigee.perf;

import io.perigee.perf.compare.Comparison;
import io.perigee.perf.compare.Row;
import io.perigee.perf.compare.Rows;
import io.perigee.perf.compare.SweepReport;
import io.perigee.perf.process.TextFiles;
import picocli.CommandLine.Command;
import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

/**
 * The command {@code perf sweep}: a comparison whose runs search for the highest rate within a p99.
 */
@Command(
    name = "sweep",
    mixinStandardHelpOptions = true,
    defaultValueProvider = SweepCommand.Defaults.class,
    description = "Find the highest rate within a p99, beside Aeron.",
    footer = {"", "A row takes about 15 minutes with the defaults. With --out it also gets a plot."})
final class SweepCommand implements Callable<Integer>
{
    private static final long MAX_RATE = 100_000_000;

    @Option(names = "--rows", paramLabel = "NAME", split = ",", defaultValue = "sync-placed,raft-durable",
        description = "rows to measure: sync, sync-placed, async, async-placed against Archive; raft, raft-durable " +
        "against Cluster (default: ${DEFAULT-VALUE})")
    private List<String> names;

    @Option(names = "--p99", paramLabel = "TIME", converter = Converters.Duration.class,
        description = "limit of the p99 (default: 2ms against Archive, 25ms against Cluster)")
    private Long limitNs;

    @Option(names = "--min-rate", paramLabel = "N", defaultValue = "5k", converter = Converters.Count.class,
        description = "first rate, in messages per second (default: ${DEFAULT-VALUE})")
    private long minRate;

    @Option(names = "--max-rate", paramLabel = "N", defaultValue = "20m", converter = Converters.Count.class,
        description = "highest rate to try (default: ${DEFAULT-VALUE})")
    private long maxRate;

    @Option(names = {"-o", "--output"}, paramLabel = "table|json", defaultValue = "table",
        description = "format of the report (default: ${DEFAULT-VALUE})")
    private String output;

    @Mixin
    private PairedRuns runs;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        check();
        final List<Row> table = Rows.sweeps(limitNs, minRate, maxRate);
        final Comparison comparison = runs.measure(table, runs.named(table, names), "sweep.md", null);
        final SweepReport report = new SweepReport(comparison);
        final String json = report.json().set("environment", runs.environment()).toPrettyString();
        List<Path> plots = List.of();
        if (null != runs.outDirectory())
        {
            TextFiles.replace(runs.outDirectory().resolve("sweep.json"), json + "\n");
            plots = report.writePlots(runs.outDirectory());
        }

        final PrintWriter out = spec.commandLine().getOut();
        if ("json".equalsIgnoreCase(output))
        {
            out.println(json);
        }
        else
        {
            out.println(comparison.markdown());
            report.notes().forEach(out::println);
            out.println(runs.machine());
            plots.forEach((plot) -> out.println("Plot: " + plot));
        }
        out.flush();
        return comparison.isFailed() ? 1 : 0;
    }

    private void check()
    {
        runs.check();
        if (null != limitNs && (limitNs < TimeUnit.MICROSECONDS.toNanos(1) || limitNs > TimeUnit.SECONDS.toNanos(1)))
        {
            throw runs.invalid("--p99 must be 1us to 1s, with a unit, such as 2ms");
        }
        if (minRate < 1 || minRate > maxRate || maxRate > MAX_RATE)
        {
            throw runs.invalid("--min-rate and --max-rate must be 1 to 100m and in this order, not " + minRate +
                " and " + maxRate);
        }
        if (!output.matches("(?i)table|json"))
        {
            throw runs.invalid("--output must be table or json, not '" + output + "'");
        }
    }

    /** Less than those of a comparison, because a run has some 25 measurements. */
    static final class Defaults implements IDefaultValueProvider
    {
        private static final Map<String, String> VALUES = Map.of("--pairs", "5", "--warmup", "10s", "--duration", "2s");

        @Override
        public String defaultValue(final ArgSpec argument)
        {
            return argument instanceof OptionSpec option ? VALUES.get(option.longestName()) : null;
        }
    }
}
