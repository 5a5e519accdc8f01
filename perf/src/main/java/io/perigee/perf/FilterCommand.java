package io.perigee.perf;

import io.perigee.perf.load.BrokerCommand;
import io.perigee.perf.load.FilterLoad;
import io.perigee.perf.process.Workspace;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.Spread;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.RunException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The command {@code perf filter}: how fast a SQL filter examines messages, and what that costs a tail subscriber.
 */
@Command(
    name = "filter",
    mixinStandardHelpOptions = true,
    description = {
        "Measure a SQL filter that passes 1 in 1,000 stored messages, and the latency of a tail subscriber beside it.",
        "Each run has a new broker in async flush, over shared memory. The exit code is 1 outside the bounds."})
final class FilterCommand implements Callable<Integer>
{
    private static final double MIN_EXAMINED_PER_SECOND = 1_000_000;
    private static final double MAX_RATIO = 1.2;
    private static final long MAX_BACKLOG = 100_000_000;
    private static final Duration SPARE_TIME = Duration.ofMinutes(2);

    @Spec
    private CommandSpec spec;

    @Option(
        names = "--rate", paramLabel = "N", defaultValue = "10k", converter = Converters.Count.class,
        description = "messages a second for the tail subscriber (default: ${DEFAULT-VALUE})")
    private long rate;

    @Option(
        names = "--backlog", paramLabel = "N", defaultValue = "1m", converter = Converters.Count.class,
        description = "stored messages that the filter examines again and again (default: ${DEFAULT-VALUE})")
    private long backlog;

    @Option(
        names = "--duration", paramLabel = "TIME", defaultValue = "20s", converter = Converters.Duration.class,
        description = "length of the measurement, half of it beside the filter (default: ${DEFAULT-VALUE})")
    private long durationNs;

    @Option(
        names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Converters.Duration.class,
        description = "length of the load before it (default: ${DEFAULT-VALUE})")
    private long warmUpNs;

    @Option(
        names = "--runs", paramLabel = "N", defaultValue = "5",
        description = "number of runs (default: ${DEFAULT-VALUE})")
    private int runs;

    @Option(
        names = "--jvm-options", paramLabel = "FLAGS", defaultValue = "",
        description = "further flags for each measured JVM")
    private String jvmOptions;

    @Override
    public Integer call()
    {
        if (runs < 1 || rate < 1 || durationNs < 1 || backlog < 1 || backlog > MAX_BACKLOG ||
            0 != backlog % FilterLoad.PERIOD)
        {
            throw new ParameterException(spec.commandLine(), "--runs, --rate and --duration must be more than 0, " +
                "and --backlog a multiple of " + FilterLoad.PERIOD + " up to " + MAX_BACKLOG);
        }

        final List<JsonNode> results = new ArrayList<>();
        for (int run = 1; run <= runs; run++)
        {
            final JsonNode result = measure();
            results.add(result);
            System.err.printf(Locale.ROOT, "filter %d/%d  %,.0f examined/s, p50 alone %.1f us, beside %.1f us%n",
                run, runs, examined(result), micros(result, "alone", "p50"), micros(result, "beside", "p50"));
        }
        return report(results);
    }

    private JsonNode measure()
    {
        final JvmFlags flags = new JvmFlags(jvmOptions);
        final int port = FreePorts.find(BrokerCommand.HOST, BrokerCommand.PORTS);
        try (Workspace workspace = new Workspace())
        {
            final Path logs = workspace.newDirectory(null, "logs");
            final List<String> dev = List.of("dev", "--data", workspace.newDirectory(null, "data").toString(),
                "--port", Integer.toString(port), "--flush", "async",
                "--aeron-dir", workspace.newDriverDirectory().toString());
            try (ChildProcess broker =
                new ChildProcess("the broker", flags.server(false, List.of(), dev), logs.resolve("broker.log")))
            {
                broker.awaitLine("ready ", Rig.READY_TIMEOUT);
                final List<String> arguments =
                    Stream.<Object>of(BrokerCommand.HOST + ":" + port, backlog, rate, warmUpNs, durationNs)
                    .map(String::valueOf).toList();
                return runLoad(flags.command(false, List.of(), FilterLoad.class.getName(), arguments), logs);
            }
        }
    }

    private JsonNode runLoad(final List<String> command, final Path logs)
    {
        try (ChildProcess load = new ChildProcess("the load", command, logs.resolve("load.log")))
        {
            load.awaitExit(SPARE_TIME.plusNanos(3 * (warmUpNs + durationNs)));
            return JsonMapper.builder().build().readTree(
                load.lines().stream().filter((line) -> line.startsWith(FilterLoad.RESULT)).findFirst()
                .orElseThrow(() -> new RunException("the load failed" + load.tail()))
                .substring(FilterLoad.RESULT.length()));
        }
    }

    private int report(final List<JsonNode> results)
    {
        System.out.printf(Locale.ROOT, "filter  backlog %,d  tail %,d/s  ipc  (us, medians of %d runs)%n%-10s",
            backlog, rate, runs, "");
        LatencySummary.NAMES.forEach((name) -> System.out.printf("%10s", name));
        for (final String phase : List.of("alone", "beside"))
        {
            System.out.printf("%n%-10s", phase);
            LatencySummary.NAMES.forEach((name) -> System.out.printf(
                Locale.ROOT, "%10.1f", spread(results, (result) -> micros(result, phase, name)).median()));
        }
        final Spread examined = spread(results, FilterCommand::examined);
        final Spread ratio = spread(results, FilterCommand::ratio);
        final boolean isFast = examined.median() >= MIN_EXAMINED_PER_SECOND;
        final boolean isFair = ratio.median() <= MAX_RATIO;
        System.out.printf(Locale.ROOT,
            "%nexamined a second  %,.0f  (min..max %,.0f..%,.0f; bound %,.0f)  %s%n" +
            "ratio of p50  %.2f  (min..max %.2f..%.2f; bound %.1f)  %s%n",
            examined.median(), examined.min(), examined.max(), MIN_EXAMINED_PER_SECOND, verdict(isFast),
            ratio.median(), ratio.min(), ratio.max(), MAX_RATIO, verdict(isFair));
        return isFast && isFair ? 0 : 1;
    }

    private static String verdict(final boolean isGood)
    {
        return isGood ? "within the bound" : "MISSED";
    }

    private static double examined(final JsonNode result)
    {
        return result.path("examinedPerSecond").asDouble();
    }

    private static Spread spread(final List<JsonNode> results, final ToDoubleFunction<JsonNode> figure)
    {
        return Spread.of(results.stream().mapToDouble(figure).toArray());
    }

    private static double ratio(final JsonNode result)
    {
        return micros(result, "beside", "p50") / micros(result, "alone", "p50");
    }

    private static double micros(final JsonNode result, final String phase, final String percentile)
    {
        return result.path(phase).path(percentile).asDouble();
    }
}
