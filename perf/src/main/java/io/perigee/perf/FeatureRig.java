package io.perigee.perf;

import io.perigee.perf.load.BrokerCommand;
import io.perigee.perf.load.LoadResult;
import io.perigee.perf.process.Workspace;
import io.perigee.server.FreePorts;
import io.perigee.testkit.process.ChildProcess;
import io.perigee.testkit.process.RunException;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Options and processes of the commands that measure one feature: a new broker in async flush, and a load that reaches
 * it over shared memory.
 */
final class FeatureRig
{
    private static final Duration SPARE_TIME = Duration.ofMinutes(2);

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

    /** Run a load, whose arguments are the NameServer, the numbers, and warm-up and duration in nanoseconds. */
    JsonNode measure(final Class<?> load, final Long... numbers)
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
                    Stream.of(List.of(BrokerCommand.HOST + ":" + port), List.of(numbers), List.of(warmUpNs, durationNs))
                    .flatMap(List::stream).map(Object::toString).toList();
                return runLoad(flags.command(false, List.of(), load.getName(), arguments), logs);
            }
        }
    }

    private JsonNode runLoad(final List<String> command, final Path logs)
    {
        try (ChildProcess load = new ChildProcess("the load", command, logs.resolve("load.log")))
        {
            load.awaitExit(SPARE_TIME.plusNanos(3 * (warmUpNs + durationNs)));
            return LoadResult.find(load.lines()).orElseThrow(() -> new RunException("the load failed" + load.tail()));
        }
    }
}
