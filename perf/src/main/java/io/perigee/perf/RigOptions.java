package io.perigee.perf;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LoadCount;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.Workload;
import io.perigee.protocol.AckLevel;
import io.perigee.raft.Members;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Options of all commands.
 */
final class RigOptions
{
    static final long ROCKETMQ_WARMUP_NS = TimeUnit.SECONDS.toNanos(60);

    private static final long MAX_SIZE_BYTES = 4L << 20;
    private static final long DEFAULT_RATE = 50_000;
    private static final long DEFAULT_ROCKETMQ_RATE = 1_000;
    private static final int ROCKETMQ_QUEUES = 4;
    private static final long MAX_WINDOW = 1L << 16;
    private static final long MAX_SUBSCRIBERS = 64;
    private static final long MAX_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int MAX_LOSS_PERCENT = 20;
    private static final long QUICK_DURATION_NS = TimeUnit.SECONDS.toNanos(3);
    private static final long QUICK_WARMUP_NS = TimeUnit.SECONDS.toNanos(2);

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--rate", paramLabel = "N", converter = Converters.Rate.class,
        description = "messages per second; max: as fast as the window allows (default: 50k; max with a window of 1)")
    private Long rate;

    @Option(names = "--size", paramLabel = "BYTES", defaultValue = "100", converter = Converters.Bytes.class,
        description = "length of a message's body (default: ${DEFAULT-VALUE})")
    private long sizeBytes;

    @Option(names = "--load", paramLabel = "uniform|mixed", defaultValue = "uniform",
        description = "uniform: one queue, bodies of --size; mixed: 16 queues, 40 to 400 bytes, keys and tags, " +
        "idempotent (default: ${DEFAULT-VALUE})")
    private String load;

    @Option(names = "--subscribers", paramLabel = "N", defaultValue = "1",
        description = "subscribers that each receive every message (default: ${DEFAULT-VALUE})")
    private int subscribers;

    @Option(names = "--direct", description = "subscribers of Perigee read the log directly")
    private boolean isDirect;

    @Option(names = "--placed",
        description = "give the threads that carry messages the hot cores, as --cores auto does, on both sides")
    private boolean isPlaced;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "20s", converter = Converters.Duration.class,
        description = "length of the measurement (default: ${DEFAULT-VALUE})")
    private long durationNs;

    @Option(names = "--warmup", paramLabel = "TIME", defaultValue = "10s", converter = Converters.Duration.class,
        description = "load before the measurement (default: ${DEFAULT-VALUE}; 60s with --api rocketmq)")
    private long warmupNs;

    @Option(names = "--window", paramLabel = "N", defaultValue = "4096", converter = Converters.Count.class,
        description = "maximum number of unacknowledged messages (default: ${DEFAULT-VALUE})")
    private long window;

    @Option(names = "--transport", paramLabel = "ipc|udp",
        description = "transport of the messages (default: ipc; limits: both)")
    private String transport;

    @Option(names = "--flush", paramLabel = "async|sync", defaultValue = "async",
        description = "whether an acknowledgement waits for the disk (default: ${DEFAULT-VALUE})")
    private String flush;

    @Option(names = "--threading", paramLabel = "shared|dedicated", defaultValue = "shared",
        description = "threads of the broker (default: ${DEFAULT-VALUE})")
    private String threading;

    @Option(names = "--idle", paramLabel = "spin|yield|backoff",
        description = "idle strategy of all threads, in all processes (default: Perigee's own; the load yields)")
    private String idle;

    @Option(names = "--runs", paramLabel = "N",
        description = "number of runs, each in new JVMs (default: 5; limits: 1)")
    private Integer runs;

    @Option(names = "--force-bytes", paramLabel = "BYTES", converter = Converters.Bytes.class,
        description = "limits: bytes to append and force (default: a record of --size)")
    private Long forceBytes;

    @Option(names = "--retention", paramLabel = "BYTES", converter = Converters.Bytes.class,
        description = "longest log of the broker, so that a long run also deletes segments (default: no bound)")
    private long retentionBytes;

    @Option(names = "--data", paramLabel = "DIR",
        description = "parent of the data directory (default: a temporary directory)")
    private Path dataDirectory;

    @Option(names = "--nameserver", paramLabel = "HOST:PORT",
        description = "measure a running broker")
    private String nameserver = "";

    @Option(names = "--single-jvm", description = "run all in one JVM")
    private boolean isSingleJvm;

    @Option(names = "--scaled", description = "on one core: scale latencies by the current speed of that core")
    private boolean isScaled;

    @Option(names = "--jvm-options", paramLabel = "FLAGS", defaultValue = "",
        description = "additional flags of every measured JVM")
    private String jvmOptions;

    @Option(names = "--quick", description = "one run of 3 s after 2 s of warm-up, as a functional check")
    private boolean isQuick;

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

    @Option(names = "--slaves", paramLabel = "N",
        description = "attach slaves over UDP, in turn with a standalone broker, and print the ratios")
    private int slaves;

    @Option(names = "--replicas", paramLabel = "N", description = "measure a Raft group of so many members")
    private int replicas;

    @Option(names = "--level", paramLabel = "LEVEL",
        description = "what an acknowledgement waits for: master (default) or replicated with --slaves; durable " +
        "(default), replicated or leader with --replicas")
    private String level;

    @Option(names = "--round-trip", paramLabel = "TIME", converter = Converters.Duration.class,
        description = "run brokers and clients in network namespaces, with this round trip between them; needs root")
    private long roundTripNs;

    @Option(names = "--loss", paramLabel = "PERCENT", converter = Converters.Percent.class,
        description = "the same, and lose this part of all packets")
    private double lossPercent;

    @Option(names = "--out", paramLabel = "DIR", description = "directory for result.json, .hlog and .hgrm files")
    private Path outDirectory;

    @Option(names = {"-o", "--output"}, paramLabel = "table|json", defaultValue = "table",
        description = "format of the report (default: ${DEFAULT-VALUE})")
    private String output;

    /**
     * Check the options and convert them.
     *
     * @return settings without directories and ports.
     */
    LoadSettings toSettings(final Workload workload)
    {
        check();
        checkRocketMq(workload);
        checkSecure(workload);
        checkNetwork(workload);
        checkSlaves(workload);
        checkLoad(workload);
        checkRetention();
        checkPlaced(workload);
        if (Workload.SOAK == workload && null != peer)
        {
            throw invalid("--peer is an option of run, throughput and limits");
        }
        if (null != api && (Workload.SOAK == workload || Workload.ECHO == workload))
        {
            throw invalid("--api is an option of run and throughput");
        }
        return newSettings()
            .workload(workload)
            .carrier(carrierOr(isSecure ? Carrier.UDP : Carrier.IPC))
            .rate(rate())
            .sizeBytes((int)sizeBytes)
            .with(LoadFlag.MIXED, isMixed())
            .with(LoadFlag.DIRECT, isDirect)
            .with(LoadFlag.PLACED, isPlaced)
            .with(LoadFlag.SECURE, isSecure)
            .with(LoadFlag.POLLING, "classic-polling".equalsIgnoreCase(api))
            .subscribers(subscribers)
            .durationNs(isQuick ? QUICK_DURATION_NS : durationNs)
            .warmupNs(isQuick ? QUICK_WARMUP_NS : warmupNs())
            .window((int)window)
            .retentionBytes(retentionBytes)
            .idle(idle)
            .forceBytes((int)(null == forceBytes ? RecordLayout.recordLength((int)sizeBytes) : forceBytes))
            .nameserver(nameserver)
            .isSingleJvm(isSingleJvm)
            .isScaled(isScaled)
            .slaves(slaves, "replicated".equalsIgnoreCase(level) ? slaves : 0)
            .replicas(replicas, replicas > 0 ? BrokerContext.LEVEL.parse(level) : AckLevel.DURABLE)
            .network(roundTripNs, lossPercent)
            .isClassic(null != api && !isRocketMq())
            .rocketMqLib(rocketMqLib)
            .with(LoadFlag.WITHOUT_ALLOCATION, isRocketMq())
            .flush(0 == replicas ? flush.toLowerCase(Locale.ROOT) : "durable".equals(level) ? "sync" : "async")
            .threading(threading.toLowerCase(Locale.ROOT));
    }

    private LoadSettings newSettings()
    {
        final LoadSettings settings =
            new LoadSettings().with(LoadFlag.DETAILED, null != outDirectory || !nameserver.isEmpty());
        return isRocketMq() ? settings.with(LoadCount.QUEUES, ROCKETMQ_QUEUES) : settings;
    }

    /** A window of one message cannot follow a schedule. */
    private long rate()
    {
        return null != rate ? rate : 1 == window ? LoadSettings.MAX_RATE :
            isRocketMq() ? DEFAULT_ROCKETMQ_RATE : DEFAULT_RATE;
    }

    private long warmupNs()
    {
        final boolean isChosen = spec.commandLine().getParseResult().hasMatchedOption("--warmup");
        return isRocketMq() && !isChosen ? ROCKETMQ_WARMUP_NS : warmupNs;
    }

    /** Whether one transport was chosen. */
    boolean hasTransport()
    {
        return null != transport;
    }

    Carrier carrierOr(final Carrier carrier)
    {
        return hasTransport() ? Carrier.valueOf(transport.toUpperCase(Locale.ROOT)) : carrier;
    }

    int runsOr(final int defaultRuns)
    {
        return isQuick ? 1 : null == runs ? defaultRuns : runs;
    }

    boolean isQuick()
    {
        return isQuick;
    }

    boolean isWithLimits()
    {
        return isWithLimits;
    }

    /** What to compare with; null for nothing. */
    Peer peer()
    {
        return null != peer ? Peer.valueOf(peer.toUpperCase(Locale.ROOT)) :
            isSecure ? Peer.PLAIN : isRocketMq() ? Peer.ROCKETMQ :
            null != api ? Peer.PUBLISHER : slaves > 0 ? Peer.ALONE : null;
    }

    boolean isJson()
    {
        return "json".equals(output);
    }

    /** Check the options that all commands use in the same way. */
    void checkReport()
    {
        checkRange("--runs", runsOr(1), 1, 1000);
        checkName("-o", output, List.of("table", "json"));
    }

    String nameserver()
    {
        return nameserver;
    }

    String jvmOptions()
    {
        return jvmOptions;
    }

    Path outDirectory()
    {
        return outDirectory;
    }

    Path dataDirectory()
    {
        return dataDirectory;
    }

    private void check()
    {
        checkRange("--rate", rate(), LoadSettings.MAX_RATE, 100_000_000);
        checkRange("--size", sizeBytes, LoadSettings.MIN_SIZE_BYTES, MAX_SIZE_BYTES);
        checkRange("--window", window, 1, MAX_WINDOW);
        checkRange("--force-bytes", null == forceBytes ? 1 : forceBytes, 1, MAX_SIZE_BYTES);
        checkRange("--duration", durationNs, 1, TimeUnit.DAYS.toNanos(1));
        checkRange("--warmup", warmupNs(), 0, TimeUnit.DAYS.toNanos(1));
        checkName("--transport", hasTransport() ? transport : "ipc", List.of("ipc", "udp"));
        checkName("--flush", flush, List.of("async", "sync"));
        checkName("--threading", threading, List.of("shared", "dedicated"));
        checkName("--idle", null == idle ? "yield" : idle, IdleStrategies.NAMES);
        checkName("--peer", null == peer ? Peer.ARCHIVE.label() : peer,
            List.of(Peer.ARCHIVE.label(), Peer.CLUSTER.label()));
        checkName("--api", null == api ? "classic" : api, List.of("classic", "classic-polling", "rocketmq"));
        checkReport();
        if (isSingleJvm && !nameserver.isEmpty())
        {
            throw invalid("--single-jvm and --nameserver exclude each other");
        }
        if (isScaled && !isSingleJvm)
        {
            throw invalid("--scaled needs --single-jvm, because it measures the core of one process");
        }
        if (null != api && hasTransport() && !isSecure)
        {
            throw invalid("--api and --transport exclude each other: a classic client chooses its transport itself");
        }
        if (null != peer && !nameserver.isEmpty())
        {
            throw invalid("--peer and --nameserver exclude each other");
        }
    }

    private boolean isMixed()
    {
        return "mixed".equalsIgnoreCase(load);
    }

    private void checkLoad(final Workload workload)
    {
        checkName("--load", load, List.of("uniform", "mixed"));
        checkRange("--subscribers", subscribers, 1, MAX_SUBSCRIBERS);
        if (isMixed() && spec.commandLine().getParseResult().hasMatchedOption("--size"))
        {
            throw invalid("--load mixed and --size exclude each other: the mixed load has 40 to 400 bytes");
        }
        if (null != api && (isMixed() || subscribers > 1 || isDirect))
        {
            throw invalid("--api cannot be combined with --load mixed, --subscribers or --direct");
        }
        if ((subscribers > 1 || isDirect) && (!workload.isReceiving() || Workload.ECHO == workload))
        {
            throw invalid("--subscribers and --direct are options of 'run e2e', throughput and soak");
        }
    }

    private void checkRetention()
    {
        if (retentionBytes > 0 && (isSingleJvm || !nameserver.isEmpty() || null != peer || isRocketMq() ||
            replicas + slaves > 0 || roundTripNs > 0 || lossPercent > 0))
        {
            throw invalid("--retention is for one broker that perf starts in its own process, without a peer or " +
                "an impaired network: otherwise set perigee.journal.retention.length with --jvm-options");
        }
    }

    private boolean isRocketMq()
    {
        return Peer.ROCKETMQ.label().equalsIgnoreCase(api);
    }

    private void checkRocketMq(final Workload workload)
    {
        if (isRocketMq() == rocketMqLib.isEmpty())
        {
            throw invalid("--api rocketmq and --rocketmq-lib DIR go together; see docs/reference/perf.md");
        }
        if (!isRocketMq())
        {
            return;
        }
        final List<String> excluded =
            List.of("--peer", "--limits", "--secure", "--replicas", "--placed", "--single-jvm", "--nameserver");
        if (Workload.ACK == workload ||
            excluded.stream().anyMatch(spec.commandLine().getParseResult()::hasMatchedOption))
        {
            throw invalid("--api rocketmq needs 'run e2e' or throughput, without " + String.join(", ", excluded));
        }
        checkRocketMqLib(spec, rocketMqLib);
    }

    static void checkRocketMqLib(final CommandSpec spec, final String rocketMqLib)
    {
        final String[] jars = new File(rocketMqLib).list((directory, name) -> name.startsWith("rocketmq-broker-5"));
        if (null == jars || 0 == jars.length)
        {
            throw new ParameterException(spec.commandLine(),
                "--rocketmq-lib " + rocketMqLib + " has no rocketmq-broker-5*.jar; see docs/reference/perf.md");
        }
    }

    private void checkSecure(final Workload workload)
    {
        if (isSecure && (isWithLimits || Workload.ECHO == workload || null != peer || slaves > 0))
        {
            throw invalid("--secure cannot be combined with the limits of the machine, --peer or --slaves");
        }
        if (isSecure && (isSingleJvm || !nameserver.isEmpty() || roundTripNs > 0 || lossPercent > 0))
        {
            throw invalid("--secure cannot be combined with --single-jvm, --nameserver, --round-trip or --loss");
        }
    }

    private void checkPlaced(final Workload workload)
    {
        if (isPlaced && (isWithLimits || Workload.ECHO == workload))
        {
            throw invalid("--placed cannot be combined with the limits of the machine or --replicas");
        }
        if (isPlaced && (isSingleJvm || slaves > 0 || null != peer && "dedicated".equalsIgnoreCase(threading)))
        {
            throw invalid("--placed cannot be combined with --single-jvm, --slaves or a dedicated --peer");
        }
    }

    private void checkSlaves(final Workload workload)
    {
        checkRange("--replicas", replicas, 0, Members.MAX_COUNT);
        level = null != level ? level.toLowerCase(Locale.ROOT) : replicas > 0 ? "durable" : "master";
        if (Peer.CLUSTER.label().equalsIgnoreCase(peer))
        {
            checkCluster(workload);
        }
        if (replicas > 0)
        {
            checkReplicas(workload);
            return;
        }
        checkName("--level", level, List.of("master", "replicated"));
        checkRange("--slaves", slaves, "master".equalsIgnoreCase(level) ? 0 : 1, BrokerContext.MAX_SLAVES);
        if (slaves > 0 && (Workload.SOAK == workload || Workload.ECHO == workload))
        {
            throw invalid("--slaves is an option of run and throughput");
        }
        if (slaves > 0 && (isSingleJvm || !nameserver.isEmpty() || null != api))
        {
            throw invalid("--slaves cannot be combined with --single-jvm, --nameserver or --api");
        }
    }

    private void checkReplicas(final Workload workload)
    {
        checkName("--level", level, List.of("durable", "replicated", "leader"));
        if (Workload.SOAK == workload || Workload.ECHO == workload)
        {
            throw invalid("--replicas is an option of run and throughput");
        }
        if (slaves > 0 || isSingleJvm || !nameserver.isEmpty() || Peer.ARCHIVE.label().equalsIgnoreCase(peer))
        {
            throw invalid("--replicas cannot be combined with --slaves, --single-jvm, --nameserver or --peer archive");
        }
        isWithLimits |= null == peer && !isSecure && 0 == roundTripNs && 0 == lossPercent;
    }

    private void checkNetwork(final Workload workload)
    {
        if (roundTripNs > MAX_ROUND_TRIP_NS || lossPercent > MAX_LOSS_PERCENT)
        {
            throw invalid("--round-trip must be at most 500ms, such as 1ms, and --loss at most " +
                MAX_LOSS_PERCENT + "%");
        }
        final boolean isPlain = null == peer && 0 == slaves && !isWithLimits && !isSingleJvm && nameserver.isEmpty() &&
            Workload.SOAK != workload && Workload.ECHO != workload &&
            !spec.commandLine().getParseResult().hasMatchedOption("--during");
        if ((roundTripNs > 0 || lossPercent > 0) && !(isPlain && "udp".equalsIgnoreCase(transport)))
        {
            throw invalid("--round-trip and --loss need run or throughput with --transport udp, and no comparison, " +
                "--single-jvm or --nameserver");
        }
    }

    private void checkCluster(final Workload workload)
    {
        if (Workload.ACK != workload || 0 == replicas || !"udp".equalsIgnoreCase(transport))
        {
            throw invalid("--peer cluster needs run ack with --replicas and --transport udp");
        }
        if ("leader".equals(level) || isPlaced)
        {
            throw invalid("--peer cluster cannot be combined with --level leader or --placed");
        }
    }

    private void checkRange(final String option, final long value, final long min, final long max)
    {
        if (value < min || value > max)
        {
            throw invalid(option + " must be " + min + " to " + max + ", not " + value);
        }
    }

    private void checkName(final String option, final String value, final List<String> names)
    {
        if (!names.contains(value.toLowerCase(Locale.ROOT)))
        {
            throw invalid(option + " must be one of " + String.join(", ", names) + ", not '" + value + "'");
        }
    }

    private ParameterException invalid(final String message)
    {
        return new ParameterException(spec.commandLine(), message);
    }
}
