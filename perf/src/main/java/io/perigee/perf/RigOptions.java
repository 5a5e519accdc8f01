package io.perigee.perf;

import io.perigee.journal.record.RecordLayout;
import io.perigee.perf.process.PeerJars;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.Quantity;
import io.perigee.perf.scenario.Workload;
import io.perigee.perf.workload.Definition;
import io.perigee.perf.workload.WorkloadKeys;
import io.perigee.perf.workload.WorkloadNotes;
import io.perigee.protocol.AckLevel;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The options of the commands that need no workload file. They add the sides to compare with, and the means of the
 * gate against noise.
 */
final class RigOptions extends RunOptions
{
    static final long ROCKETMQ_WARMUP_NS = TimeUnit.SECONDS.toNanos(60);

    private static final int MAX_SUBSCRIBERS = 64;

    /** The first option of a line excludes the others. The rules of a workload cover those that replace keys. */
    private static final List<String> EXCLUSIONS = List.of(
        "--load --size",
        "--api --load --subscribers --direct --slaves",
        "--rocketmq-lib --peer --limits --secure --replicas --placed --single-jvm --nameserver --retention",
        "--single-jvm --nameserver --secure --placed --slaves --replicas --retention --round-trip --loss --link-rate",
        "--secure --limits --peer --slaves --nameserver --round-trip --loss --link-rate",
        "--peer --nameserver --retention --round-trip --loss --link-rate",
        "--limits --placed --round-trip --loss --link-rate",
        "--slaves --round-trip --loss --link-rate",
        "--nameserver --network",
        "--during --limits --peer --api --slaves --replicas --secure --single-jvm --nameserver --round-trip --loss " +
            "--link-rate");

    /** The options that another one can leave without effect, with their keys. */
    private static final Map<String, String> NOTED_OPTIONS =
        Map.of("--flush", "flush", "--network", "network", "--link-queue", "linkQueue", "--secure", "secure");

    /** The options that a measurement does not take. */
    private static final Map<Workload, String> REFUSALS = Map.of(
        Workload.ACK, "--subscribers --direct --rocketmq-lib",
        Workload.SOAK, "--peer --api --slaves --replicas --round-trip --loss --link-rate",
        Workload.ECHO, "--subscribers --direct --api --secure --placed --slaves --replicas --round-trip --loss " +
            "--link-rate");

    @Option(names = "--load", paramLabel = "uniform|mixed",
        description = "uniform: one queue, bodies of --size; mixed: 16 queues, 40 to 400 bytes, keys and tags, " +
        "idempotent (default: ${DEFAULT-VALUE})")
    private String load = "uniform";

    @Option(names = "--force-bytes", paramLabel = "BYTES", converter = Converters.Bytes.class,
        description = "limits: bytes to append and force (default: a record of --size)")
    private Long forceBytes;

    @Option(names = "--single-jvm", description = "run all in one JVM")
    private boolean isSingleJvm;

    @Option(names = "--scaled", description = "on one core: scale latencies by the current speed of that core")
    private boolean isScaled;

    @Option(names = "--limits",
        description = "also measure the limits of the machine, in turn with Perigee, and print the ratios")
    private boolean isWithLimits;

    @Option(names = "--peer", paramLabel = "archive|cluster",
        description = "also measure Aeron Archive, or with --replicas Aeron Cluster, under the same load, in turn " +
        "with Perigee, and print the ratios")
    private String peer;

    @Option(names = "--api", paramLabel = "classic|classic-polling|rocketmq",
        description = "send and receive through DefaultMQProducer and DefaultMQPushConsumer, in turn with Publisher " +
            "and Subscriber, and print the ratios; classic-polling: callbacks and listeners on the polling thread; " +
        "rocketmq: Apache's client through the gateway, in turn with a RocketMQ broker")
    private String api;

    @Option(names = "--rocketmq-lib", paramLabel = "DIR",
        description = "--api rocketmq: the jars of RocketMQ 5, such as lib of its distribution")
    private String rocketMqLib = "";

    @Option(names = "--secure",
        description = "use TLS, as a user under a policy, in turn with the same load without credentials, and " +
        "print the ratios; the default transport is udp")
    private boolean isSecure;

    /**
     * Check the options and convert them.
     *
     * @return settings without directories and ports.
     */
    LoadSettings toSettings(final Workload workload)
    {
        checkValues();
        checkCombinations(workload);
        final LoadSettings settings = checked(() -> definition(workload).loads(nameserver()).get(0));
        checkSides(workload, settings);
        WorkloadNotes.of(definition(workload), nameserver()).stream()
            .filter((note) -> NOTED_OPTIONS.entrySet().stream()
                .anyMatch((option) -> isGiven(option.getKey()) && note.startsWith(option.getValue() + ":")))
            .forEach((note) -> System.err.println("note: " + note));
        final int recordLength = RecordLayout.recordLength(settings.get(LoadKey.SIZE_BYTES));

        // The mixed load has lengths of its own.
        return settings.with(LoadKey.WORKLOAD, workload)
            .with(LoadKey.SIZES, "")
            .with(LoadKey.MIXED, isUsed("--load"))
            .with(LoadKey.DETAILED, null != outDirectory() || !nameserver().isEmpty())
            .with(LoadKey.FORCE_BYTES, null == forceBytes ? recordLength : forceBytes.intValue())
            .with(LoadKey.SINGLE_JVM, isSingleJvm)
            .with(LoadKey.SCALED, isScaled)
            .with(LoadKey.ROCKETMQ_LIB, rocketMqLib);
    }

    /** A Raft group is compared with the limits, unless it has another side or an impaired network. */
    boolean isWithLimits()
    {
        return isWithLimits ||
            isUsed("--replicas") &&
            Stream.of("--peer", "--secure", "--round-trip", "--loss", "--link-rate").noneMatch(this::isUsed);
    }

    /** What to compare with; null for nothing. */
    Peer peer()
    {
        if (null != peer)
        {
            return Peer.valueOf(peer.toUpperCase(Locale.ROOT));
        }
        if (isSecure)
        {
            return Peer.PLAIN;
        }
        if (null != api)
        {
            return isRocketMq() ? Peer.ROCKETMQ : Peer.PUBLISHER;
        }
        return isUsed("--slaves") ? Peer.ALONE : null;
    }

    private Definition definition(final Workload workload)
    {
        Definition defaults = withDefaults(new Definition(Path.of(workload.label())))
            .with("producerRate=50k,transport=" + (isSecure ? "udp" : "ipc"));
        if (null != api)
        {
            defaults = defaults.with(!isRocketMq() ? "target=" + api :
                "target=gateway,producerRate=1k,partitionsPerTopic=4,allocation=false,warmup=60s");
        }
        if (isUsed("--load"))
        {
            defaults = defaults.with("partitionsPerTopic=16,keys=unique,tags=8");
        }
        if (isUsed("--replicas"))
        {
            defaults = defaults.with("level=durable");
        }
        if (1 == Quantity.count(withOptions(defaults).text("window", "")))
        {
            // A window of one message cannot follow a schedule.
            defaults = defaults.with("producerRate=max");
        }
        return withOptions(isQuick() ? defaults.with(QUICK) : defaults);
    }

    private boolean isRocketMq()
    {
        return Peer.ROCKETMQ.label().equalsIgnoreCase(api);
    }

    private void checkValues()
    {
        checkReport();
        checkRange("--force-bytes", null == forceBytes ? 1 : forceBytes, 1, WorkloadKeys.MAX_SIZE_BYTES);
        checkName("--load", load, "uniform", "mixed");
        checkName("--peer", peer, Peer.ARCHIVE.label(), Peer.CLUSTER.label());
        checkName("--api", api, "classic", "classic-polling", "rocketmq");
        require(isRocketMq() != rocketMqLib.isEmpty(),
            "--api rocketmq and --rocketmq-lib DIR go together; see docs/reference/perf.md");
        checked(() -> PeerJars.check("--rocketmq-lib", rocketMqLib, PeerJars.ROCKETMQ));
    }

    private void checkCombinations(final Workload workload)
    {
        for (final String line : EXCLUSIONS)
        {
            final List<String> names = List.of(line.split(" "));
            names.stream().skip(1).filter(this::isUsed).forEach((other) ->
                require(!isUsed(names.get(0)), names.get(0) + " and " + other + " exclude each other"));
        }
        Stream.of(REFUSALS.getOrDefault(workload, "").split(" ")).forEach((name) -> require(!isUsed(name),
            name + " is not an option of " + (Workload.ECHO == workload ? "limits or a control" : workload.label())));

        require(!isScaled || isSingleJvm, "--scaled needs --single-jvm, because it measures the core of one process");
        require(null == api || isSecure || !isUsed("--transport"),
            "--api and --transport exclude each other: a classic client chooses its transport itself");
    }

    private void checkSides(final Workload workload, final LoadSettings settings)
    {
        checkRange("--subscribers", settings.subscriptions(), 1, MAX_SUBSCRIBERS);
        require(Peer.ARCHIVE != peer() || 0 == settings.get(LoadKey.REPLICAS),
            "--peer archive and --replicas exclude each other");
        require(Peer.CLUSTER != peer() || Workload.ACK == workload && settings.get(LoadKey.REPLICAS) > 0 &&
            Carrier.UDP == settings.get(LoadKey.CARRIER) && AckLevel.LEADER != settings.get(LoadKey.LEVEL),
            "--peer cluster needs run ack with --replicas, --transport udp, and the level durable or replicated");
        require(null == peer || !isUsed("--placed") || !"dedicated".equals(settings.get(LoadKey.THREADING)),
            "--placed cannot be combined with a dedicated --peer");
    }
}
