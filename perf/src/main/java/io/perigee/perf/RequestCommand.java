package io.perigee.perf;

import io.perigee.perf.load.BrokerCommand;
import io.perigee.perf.load.RequestLoad;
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
 * The command {@code perf request}: the round trip of a request, as a multiple of its way to the responder.
 */
@Command(
    name = "request",
    mixinStandardHelpOptions = true,
    description = {
        "Measure the round trip of requests over shared memory, open loop, beside their one-way latency.",
        "Each run has a new broker in async flush. The exit code is 1 above the bound."})
final class RequestCommand implements Callable<Integer>
{
    private static final double MAX_RATIO = 2.5;
    private static final int MAX_SIZE_BYTES = 1024 * 1024;
    private static final Duration SPARE_TIME = Duration.ofMinutes(2);

    @Spec
    private CommandSpec spec;

    @Option(
        names = "--rate", paramLabel = "N", defaultValue = "10k", converter = Converters.Count.class,
        description = "requests a second (default: ${DEFAULT-VALUE})")
    private long rate;

    @Option(
        names = "--size", paramLabel = "BYTES", defaultValue = "100", converter = Converters.Bytes.class,
        description = "length of the body of a request and of a reply (default: ${DEFAULT-VALUE})")
    private long sizeBytes;

    @Option(
        names = "--duration", paramLabel = "TIME", defaultValue = "20s", converter = Converters.Duration.class,
        description = "length of the measurement (default: ${DEFAULT-VALUE})")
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
        if (runs < 1 || rate < 1 || sizeBytes < Long.BYTES || sizeBytes > MAX_SIZE_BYTES)
        {
            throw new ParameterException(spec.commandLine(),
                "--runs and --rate must be at least 1, and --size " + Long.BYTES + " to " + MAX_SIZE_BYTES);
        }

        final List<JsonNode> results = new ArrayList<>();
        for (int run = 1; run <= runs; run++)
        {
            final JsonNode result = measure();
            results.add(result);
            System.err.printf(Locale.ROOT, "request %d/%d  one way %.1f us, round trip %.1f us, ratio %.2f%n",
                run, runs, micros(result, "oneWay", "p50"), micros(result, "roundTrip", "p50"), ratio(result));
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
                    Stream.<Object>of(BrokerCommand.HOST + ":" + port, rate, sizeBytes, warmUpNs, durationNs)
                    .map(String::valueOf).toList();
                return runLoad(flags.command(false, List.of(), RequestLoad.class.getName(), arguments), logs);
            }
        }
    }

    private JsonNode runLoad(final List<String> command, final Path logs)
    {
        try (ChildProcess load = new ChildProcess("the load", command, logs.resolve("load.log")))
        {
            load.awaitExit(SPARE_TIME.plusNanos(3 * (warmUpNs + durationNs)));
            final JsonNode result = JsonMapper.builder().build().readTree(
                load.lines().stream().filter((line) -> line.startsWith(RequestLoad.RESULT)).findFirst()
                .orElseThrow(() -> new RunException("the load failed" + load.tail()))
                .substring(RequestLoad.RESULT.length()));
            if (result.path("replies").asLong() != result.path("requests").asLong() ||
                result.path("failures").asLong() > 0)
            {
                throw new RunException("not every request has had a reply: " + result);
            }
            return result;
        }
    }

    private int report(final List<JsonNode> results)
    {
        System.out.printf(Locale.ROOT, "request  %,d/s x %d B  ipc  flush async  (us, medians of %d runs)%n%-10s",
            rate, sizeBytes, runs, "");
        LatencySummary.NAMES.forEach((name) -> System.out.printf("%10s", name));
        for (final String way : List.of("oneWay", "roundTrip"))
        {
            System.out.printf("%n%-10s", "oneWay".equals(way) ? "one way" : "round trip");
            LatencySummary.NAMES.forEach((name) -> System.out.printf(
                Locale.ROOT, "%10.1f", spread(results, (result) -> micros(result, way, name)).median()));
        }
        final Spread ratio = spread(results, RequestCommand::ratio);
        final boolean isGood = ratio.median() <= MAX_RATIO;
        System.out.printf(Locale.ROOT,
            "%nallocated by requester and responder  %.2f B/request%n" +
            "ratio of p50  %.2f  (min..max %.2f..%.2f; bound %.1f)  %s%n",
            spread(results, (result) -> result.path("allocatedBytesPerRequest").asDouble()).median(),
            ratio.median(), ratio.min(), ratio.max(), MAX_RATIO, isGood ? "within the bound" : "MISSED");
        return isGood ? 0 : 1;
    }

    private static Spread spread(final List<JsonNode> results, final ToDoubleFunction<JsonNode> figure)
    {
        return Spread.of(results.stream().mapToDouble(figure).toArray());
    }

    private static double ratio(final JsonNode result)
    {
        return micros(result, "roundTrip", "p50") / micros(result, "oneWay", "p50");
    }

    private static double micros(final JsonNode result, final String way, final String percentile)
    {
        return result.path(way).path(percentile).asDouble();
    }
}
