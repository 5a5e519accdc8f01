package io.perigee.perf;

import io.perigee.perf.compare.Row;
import io.perigee.perf.compare.Rows;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.Peer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.List;
import java.util.concurrent.Callable;

/**
 * The command {@code perf steps}: the cost of processing each message exactly once.
 */
@Command(
    name = "steps",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = "Compare steps, log order and services with plain clients, Kafka and Aeron Cluster.",
    footer = {"", "All rows take over an hour with the defaults."})
final class StepsCommand implements Callable<Integer>
{
    @Option(names = "--rows", paramLabel = "NAME", split = ",",
        description = "rows to measure: steps, steps-throughput, steps-sync, kafka, log-order, service, " +
        "service-local (default: all)")
    private List<String> names;

    @Option(names = "--kafka-lib", paramLabel = "DIR",
        description = "the jars of Kafka 4, such as libs of its distribution; for the row kafka")
    private String kafkaLib = "";

    @Option(names = "--kafka-warmup", paramLabel = "TIME", defaultValue = "120s", converter = Converters.Duration.class,
        description = "replaces --warmup for Kafka, whose code is compiled late (default: ${DEFAULT-VALUE})")
    private long kafkaWarmupNs;

    @Mixin
    private PairedRuns runs;

    @Override
    public Integer call()
    {
        runs.check();
        runs.checkTime("--kafka-warmup", kafkaWarmupNs, 1);
        runs.checkJar("--kafka-lib", kafkaLib, "kafka_2.13-4");
        final List<Row> table = Rows.read("steps", (side) -> Peer.KAFKA == side.get(LoadKey.PEER) ?
            PairedRuns.withJars(side.with(LoadKey.WARMUP_NS, kafkaWarmupNs), kafkaLib) : side);
        return runs.print(table, runs.named(table, names), this::needs, "steps.md", null);
    }

    private String needs(final Row row)
    {
        return "kafka".equals(row.name()) && kafkaLib.isEmpty() && null == names ? "--rows kafka, or --kafka-lib" : "";
    }
}
