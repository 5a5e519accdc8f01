package io.perigee.perf;

import io.perigee.perf.compare.Row;
import io.perigee.perf.compare.Rows;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.process.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The command {@code perf compare}: Perigee beside its peers, in pairs of runs.
 */
@Command(
    name = "compare",
    mixinStandardHelpOptions = true,
    description = "Measure a table of loads beside other brokers or a release.",
    footer = {"", "All rows take about seven hours with the defaults, and those of --peers five."})
final class CompareCommand implements Callable<Integer>
{
    @Option(names = "--rows", paramLabel = "NAME", split = ",",
        description = "rows to measure, in this order: throughput, large, forces, forces-256, ack, subscribers, " +
        "live, mixed, mixed-sync, mixed-lasting, placed, tail, latency, sync-placed, classic-placed, cold, " +
        "cold-archive, classic-cold, warm, warm-placed, warm-throughput, classic, polling, idle, idle-baseline, " +
        "sync, classic-async, classic-sync, raft, raft-throughput, raft-large, raft-durable, raft-cold, raft-burst, " +
        "raft-merged, slave, loss, mirror (default: all of these); also gateway, gateway-sync")
    private List<String> names;

    @Option(names = "--peers",
        description = "measure the same loads beside Aeron, Kafka, RocketMQ and NATS instead; --rows then takes " +
        "sync-latency, async-latency, durable, topics, fan-out and replay, each also with -udp; " +
        "placed-latency, durable-2k-udp, durable-lasting, replay-warm, sync-latency-classic, durable-classic, " +
        "topics-classic, fan-out-process-udp, fan-out-shared-udp, fan-out-mdc-udp, fan-out-latency-udp, " +
        "fan-out-classic, raft and cold. NATS needs nats-server 2.10.")
    private boolean isPeers;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "distribution or built checkout of the last release")
    private Path baseline;

    @Option(names = "--against", paramLabel = "NAME", split = ",",
        description = "measure only beside these: archive, cluster, kafka, rocketmq, nats, or baseline, which runs " +
        "the load of any row on the build of --baseline (default: the row's own)")
    private List<String> against;

    @Option(names = "--rocketmq-lib", paramLabel = "DIR",
        description = "the jars of RocketMQ 5; the defaults are then the rows of the gateway")
    private String rocketMqLib = "";

    @Option(names = "--silence", paramLabel = "TIME", defaultValue = "60s", converter = Converters.Duration.class,
        description = "time without messages in the row idle (default: ${DEFAULT-VALUE})")
    private long silenceNs;

    @Mixin
    private PairedRuns runs;

    @Override
    public Integer call()
    {
        runs.check();
        runs.checkJar("--rocketmq-lib", rocketMqLib, PeerJars.ROCKETMQ);
        runs.checkTime("--silence", silenceNs, TimeUnit.SECONDS.toMillis(1));

        final String file = isPeers ? "peers" : "compare";
        final UnaryOperator<LoadSettings> options = (side) -> PairedRuns.withJars(
            side.get(LoadKey.SILENCE_NS) > 0 ? side.with(LoadKey.SILENCE_NS, silenceNs) : side, rocketMqLib);
        final List<Row> own = Rows.read(file, options);
        final List<Row> table = Stream.concat(own.stream(), Rows.againstBaseline(file, options).stream()).toList();
        final List<Row> offered = null == against ? own : table;
        final List<Row> chosen = null != names || isPeers ? runs.named(offered, names) :
            offered.stream().filter((row) -> row.subject().settings().isRocketMq() != rocketMqLib.isEmpty()).toList();
        return runs.print(table, null == against ? chosen : beside(chosen), this::needs,
            isPeers ? "peers.md" : "table.md", baseline);
    }

    private List<Row> beside(final List<Row> rows)
    {
        final List<String> known = rows.stream().map(Row::against).filter((it) -> !it.isEmpty()).distinct().toList();
        if (against.isEmpty() || !known.containsAll(against))
        {
            throw runs.invalid("--against must be some of " + String.join(", ", known) + " for these rows, not '" +
                String.join(",", against) + "'");
        }
        if (against.contains("baseline") && null == baseline)
        {
            throw runs.invalid("--against baseline needs --baseline DIR, a distribution or built checkout");
        }
        return rows.stream().filter((row) -> against.contains(row.against())).toList();
    }

    /** A row for root that the user has named is tried, and fails with the reason. */
    private String needs(final Row row)
    {
        if (null != row.reference() && Peer.NATS == row.reference().settings().get(LoadKey.PEER))
        {
            return PeerRig.hasSyncingNats() ? "" : PeerRig.NATS_SERVER + " 2.10 or later on the PATH for NATS";
        }
        if (isPeers && null == names && row.isPlaced() && Runtime.getRuntime().availableProcessors() < 2)
        {
            return "two cores";
        }
        return null == names && row.subject().settings().isImpaired() && !Shell.isRoot() ? "root" : "";
    }
}
