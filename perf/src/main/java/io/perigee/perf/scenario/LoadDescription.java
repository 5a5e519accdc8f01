package io.perigee.perf.scenario;

import io.perigee.broker.config.BrokerContext;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of a run as a report shows them.
 */
public final class LoadDescription
{
    /** Counts that a description has only if they differ from their defaults. */
    private static final List<LoadKey<Integer>> COUNTS = List.of(LoadKey.TOPICS, LoadKey.QUEUES, LoadKey.PRODUCERS,
        LoadKey.THREADS, LoadKey.CONSUMERS, LoadKey.KEYS, LoadKey.WATCHED_KEYS, LoadKey.TAGS, LoadKey.BURST_SIZE,
        LoadKey.PAYLOADS, LoadKey.RANDOM_PERCENT, LoadKey.LATE_SUBSCRIBERS, LoadKey.BACKLOG, LoadKey.MAX_LAG,
        LoadKey.WARMUP_REPLAYS, LoadKey.PUBLISHER_HOSTS, LoadKey.SUBSCRIBER_HOSTS, LoadKey.SIMULATED_HOSTS,
        LoadKey.MIDDLE_BURST, LoadKey.FEED_STEP);

    /** The keys that describe the messages and clients. The others describe the set-up and the length of a run. */
    public static final List<String> LOAD_KEYS = Stream.concat(
        Stream.of("size", "sizes", "load", "subscribers", "useCase", "synchronous"),
        COUNTS.stream().map(LoadDescription::key)).toList();
    private static final double NANOS_PER_SECOND = 1e9;

    private LoadDescription()
    {
    }

    /** Settings in the form {@code name=value}, with the values of tokens and passwords hidden. */
    public static String withoutSecrets(final String setting)
    {
        return setting.replaceAll("(?im)^([^=\\n]*(token|password|secret)[^=\\n]*=).*", "$1(hidden)");
    }

    /** The peer's own settings in one line; empty without any. */
    public static String peerSettings(final LoadSettings settings)
    {
        return withoutSecrets(settings.get(LoadKey.PEER_SETTINGS)).replace('\n', ' ');
    }

    static ObjectNode toJson(final LoadSettings settings)
    {
        final ObjectNode node = JsonNodeFactory.instance.objectNode();
        if (null != settings.get(LoadKey.PEER))
        {
            node.put("peer", settings.get(LoadKey.PEER).label());
        }
        if (settings.get(LoadKey.REPLICAS) > 0)
        {
            node.put("replicas", settings.get(LoadKey.REPLICAS))
                .put("level", BrokerContext.LEVEL.format(settings.get(LoadKey.LEVEL)));
        }
        addNetwork(settings, node);
        if (settings.get(LoadKey.SLAVES) > 0)
        {
            node.put("slaves", settings.get(LoadKey.SLAVES))
                .put("requiredSlaves", settings.get(LoadKey.REQUIRED_SLAVES));
        }
        if (settings.has(LoadKey.SECURE))
        {
            node.put("secure", true);
        }
        if (settings.get(LoadKey.RETENTION_BYTES) > 0)
        {
            node.put("retentionBytes", settings.get(LoadKey.RETENTION_BYTES));
        }
        addApi(settings, node);
        addShape(settings, node);
        node.put("transport", settings.transportLabel());
        node.put("size", settings.get(LoadKey.SIZE_BYTES));
        node.put("load", settings.has(LoadKey.MIXED) ? "mixed" : "uniform");
        node.put("subscribers", settings.get(LoadKey.SUBSCRIBERS));
        node.put("direct", settings.has(LoadKey.DIRECT));
        node.put("placed", settings.has(LoadKey.PLACED));
        node.put("window", settings.get(LoadKey.WINDOW));
        if (settings.isOpenLoop())
        {
            node.put("rate", settings.get(LoadKey.RATE));
        }
        if (0 < settings.get(LoadKey.MESSAGES))
        {
            node.put("messages", settings.get(LoadKey.MESSAGES));
        }
        else
        {
            node.put("durationSeconds", settings.get(LoadKey.DURATION_NS) / NANOS_PER_SECOND);
        }
        addMethod(settings, node);
        node.put("idle", settings.get(LoadKey.IDLE));
        node.put("singleJvm", settings.has(LoadKey.SINGLE_JVM));
        node.put("scaled", settings.has(LoadKey.SCALED));
        if (!settings.get(LoadKey.NAMESERVER).isEmpty())
        {
            node.put("nameserver", settings.get(LoadKey.NAMESERVER));
        }
        else if (!settings.get(LoadKey.WORKLOAD).isEcho())
        {
            node.put("flush", settings.get(LoadKey.FLUSH));
            if (null != settings.get(LoadKey.DURING))
            {
                node.put("during", settings.get(LoadKey.DURING).label());
            }
            node.put("threading", settings.get(LoadKey.THREADING));
            node.put("brokerGc", collector(settings));
        }
        return node;
    }

    private static void addNetwork(final LoadSettings settings, final ObjectNode node)
    {
        if (settings.isImpaired())
        {
            node.put("roundTripUs", TimeUnit.NANOSECONDS.toMicros(settings.get(LoadKey.ROUND_TRIP_NS)))
                .put("lossPercent", settings.get(LoadKey.LOSS_PERCENT));
        }
        else if (settings.isOnEthernet())
        {
            node.put("network", "ethernet");
        }
        if (settings.get(LoadKey.LINK_RATE) > 0)
        {
            node.put("linkBitsPerSecond", settings.get(LoadKey.LINK_RATE))
                .put("linkQueueBytes", settings.get(LoadKey.LINK_QUEUE_BYTES));
        }
    }

    private static void addMethod(final LoadSettings settings, final ObjectNode node)
    {
        final double warmupSeconds = settings.get(LoadKey.WARMUP_NS) / NANOS_PER_SECOND;
        if (settings.has(LoadKey.AUTO_WARMUP))
        {
            node.put("warmup", "auto").put("warmupLimitSeconds", warmupSeconds);
        }
        else
        {
            node.put("warmupSeconds", warmupSeconds);
        }
        if (settings.has(LoadKey.TURNS))
        {
            node.put("method", "turns");
        }
    }

    private static String collector(final LoadSettings settings)
    {
        if (Peer.ROCKETMQ == settings.get(LoadKey.PEER) || Peer.KAFKA == settings.get(LoadKey.PEER))
        {
            return "g1";
        }
        final String jvm = settings.has(LoadKey.EPSILON) ? "epsilon" : "serial";
        return Peer.NATS == settings.get(LoadKey.PEER) ? "go" : jvm;
    }

    /** Defaults and the shape of the mixed load are left out, so that results of earlier versions can be compared. */
    private static void addShape(final LoadSettings settings, final ObjectNode node)
    {
        COUNTS.stream()
            .filter((count) -> !settings.has(LoadKey.MIXED) && !settings.get(count).equals(count.defaultValue()))
            .forEach((count) -> node.put(key(count), settings.get(count)));
        final Sizes sizes = Sizes.of(settings);
        if (sizes.min() != sizes.max() && !settings.has(LoadKey.MIXED))
        {
            node.put("sizes", settings.get(LoadKey.SIZES));
        }
        if (UseCase.PUB_SUB != settings.get(LoadKey.USE_CASE))
        {
            node.put("useCase", settings.get(LoadKey.USE_CASE).label());
        }
        Stream.of(LoadKey.SYNCHRONOUS, LoadKey.IDEMPOTENT, LoadKey.CLIENT_DEFAULTS, LoadKey.LIVE, LoadKey.MERGED,
            LoadKey.BURST, LoadKey.READY, LoadKey.SHARED_LINKS)
            .filter(settings::has).forEach((flag) -> node.put(key(flag), true));
        if (settings.get(LoadKey.LINGER_NS) > 0)
        {
            node.put("lingerSeconds", settings.get(LoadKey.LINGER_NS) / NANOS_PER_SECOND);
        }
        if (settings.get(LoadKey.SILENCE_NS) > 0)
        {
            node.put("silenceSeconds", settings.get(LoadKey.SILENCE_NS) / NANOS_PER_SECOND);
        }
        if (!settings.get(LoadKey.PAYLOAD_FILE).isEmpty())
        {
            node.put("payloadFile", Path.of(settings.get(LoadKey.PAYLOAD_FILE)).getFileName().toString());
        }
        if (!peerSettings(settings).isEmpty())
        {
            node.put("peerSettings", peerSettings(settings));
        }
        if (!settings.get(LoadKey.JVM_FLAGS).isEmpty())
        {
            node.put("flags", withoutSecrets(settings.get(LoadKey.JVM_FLAGS)).replace('\n', ' '));
        }
    }

    private static String key(final LoadKey<?> setting)
    {
        return Pattern.compile("_(.)").matcher(setting.name().toLowerCase(Locale.ROOT))
            .replaceAll((letter) -> letter.group(1).toUpperCase(Locale.ROOT));
    }

    private static void addApi(final LoadSettings settings, final ObjectNode node)
    {
        if (settings.isRocketMq())
        {
            node.put("api", Peer.ROCKETMQ.label());
        }
        else if (settings.has(LoadKey.CLASSIC))
        {
            node.put("api", settings.has(LoadKey.POLLING) ? "classic-polling" : "classic");
        }
    }
}
