package io.perigee.perf.workload;

import io.perigee.broker.config.BrokerContext;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.Quantity;
import io.perigee.perf.scenario.Sizes;
import io.perigee.perf.scenario.UseCase;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.scenario.Workload;
import io.perigee.protocol.AckLevel;
import io.perigee.raft.Members;
import io.perigee.server.terminal.SimilarNames;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The keys of a workload, each with its effect on the settings of a run. They apply in the order of this table, so a
 * key can use the earlier ones. Those of the OpenMessaging Benchmark keep their names.
 */
public final class WorkloadKeys
{
    public static final int MAX_SIZE_BYTES = 4 << 20;
    /** That of a peer. {@link WorkloadRules} has the limit of Perigee. */
    public static final int MAX_WINDOW = 1 << 20;

    /** A key with this start is a setting of Perigee's broker or client. */
    static final String SETTING_PREFIX = "perigee.";

    private static final int MAX_CLIENTS = 1_000;
    private static final int MAX_TOPICS = 10_000;
    private static final int MAX_QUEUES = 32_768;
    private static final int MAX_HOSTS = 32;
    private static final int MAX_SIMULATED_HOSTS = 100;
    private static final long MIN_LINK_RATE = 100_000;
    private static final long MAX_LINK_RATE = 10_000_000_000L;
    private static final long DEFAULT_LINK_QUEUE_BYTES = 128 << 10;
    private static final long MIN_LINK_QUEUE_BYTES = 4 << 10;
    private static final long MAX_LINK_QUEUE_BYTES = 16 << 20;
    /** The key distributor of the OpenMessaging Benchmark has so many. */
    private static final int ROUND_ROBIN_KEYS = 10_000;
    private static final int MAX_WARMUP_REPLAYS = 100;
    /** Keys that say the same in two ways. */
    private static final Map<String, String> TWINS = Map.of("testDurationMinutes", "duration",
        "warmupDurationMinutes", "warmup", "keyDistributor", "keys", "consumerBacklogSizeGB", "backlog");
    private static final Map<String, BiConsumer<LoadSettings, String>> TABLE = new LinkedHashMap<>();

    static
    {
        addShape();
        addTiming();
        addNetwork();
        addSetUp();
    }

    private WorkloadKeys()
    {
    }

    public static List<String> names()
    {
        return List.copyOf(TABLE.keySet());
    }

    /** The key in its own spelling. */
    static String find(final String key, final String place)
    {
        if (key.matches("(perigee|peer)(\\.\\w+)+"))
        {
            return key;
        }
        return TABLE.keySet().stream().filter(key::equalsIgnoreCase).findFirst().orElseThrow(() ->
        {
            final String similar = SimilarNames.closest(key, names());
            final String fix = "driverClass".equals(key) ?
                ": this is the file of a driver; name a workload, and choose the broker with --target" :
                ": see the keys in docs/reference/workloads.md";
            return new IllegalArgumentException(place + ": the key '" + key + "' is unknown" +
                (null == similar ? fix : ".  Did you mean '" + similar + "'?"));
        });
    }

    /** The same for keys that replace each other. */
    static String meaning(final String key)
    {
        return TWINS.getOrDefault(key, key);
    }

    /** @throws IllegalArgumentException with a sentence that follows the name of the key. */
    static void apply(final String key, final String text, final LoadSettings settings)
    {
        TABLE.get(key).accept(settings, text);
    }

    /** Entries such as {@code 10k}, {@code max} or {@code max/256}. */
    static List<LoadStep> steps(final String text, final int window)
    {
        return Stream.of(text.split(";", -1)).map((entry) -> entry.replaceFirst(" */ *s$", "").split("/", 2))
            .map((parts) -> new LoadStep(
                "max".equalsIgnoreCase(parts[0].strip()) ? LoadSettings.MAX_RATE : count(parts[0], 0, 100_000_000),
                1 == parts.length ? window : count(parts[1], 1, MAX_WINDOW))).toList();
    }

    private static void addShape()
    {
        // The reports, the comparisons and the payload read these themselves.
        Stream.of("name", "description", "figures", "payloadFile").forEach((key) -> add(key, (settings, text) -> {}));
        add("baseline", (settings, text) -> isTrue(text));
        addCount("topics", LoadKey.TOPICS, 1, MAX_TOPICS);
        addCount("partitionsPerTopic", LoadKey.QUEUES, 1, MAX_QUEUES);
        addCount("producersPerTopic", LoadKey.PRODUCERS, 1, MAX_CLIENTS);
        add("subscriptionsPerTopic", (settings, text) -> settings
            .with(LoadKey.SUBSCRIBERS, Math.max(1, count(text, 0, MAX_CLIENTS)))
            .with(LoadKey.WORKLOAD, 0 == count(text, 0, MAX_CLIENTS) ? Workload.ACK : Workload.E2E));
        add("consumerPerSubscription", (settings, text) -> settings.with(LoadKey.CONSUMERS,
            Math.max(1, count(text, settings.subscriptions() > 0 ? 1 : 0, MAX_CLIENTS))));
        add("messageSize", (settings, text) -> sizes(text).applyTo(settings));
        add("randomBytesRatio", (settings, text) ->
            settings.with(LoadKey.RANDOM_PERCENT, (int)Math.round(100 * decimal(text, 1))));
        add("randomizedPayloadPoolSize", (settings, text) ->
            settings.with(LoadKey.PAYLOADS, Math.max(1, count(text, 0, 1_000_000))));
        add("useRandomizedPayloads", (settings, text) -> isTrue(text));
        add("keyDistributor", (settings, text) -> settings.with(LoadKey.KEYS, choice(text, Map.of(
            "no_key", 0, "key_round_robin", ROUND_ROBIN_KEYS, "random_nano", LoadKey.UNIQUE))));
        add("keys", (settings, text) -> settings.with(LoadKey.KEYS,
            "unique".equalsIgnoreCase(text) ? LoadKey.UNIQUE : count(text, 0, 100_000_000)));
        addCount("watchedKeys", LoadKey.WATCHED_KEYS, 0, 200_000);
        addCount("tags", LoadKey.TAGS, 0, 1_000);
        add("useCase", (settings, text) -> settings.with(LoadKey.USE_CASE, choice(text, Stream.of(UseCase.values())
            .collect(Collectors.toMap(UseCase::label, Function.identity())))));
        addCount("publisherHosts", LoadKey.PUBLISHER_HOSTS, 1, MAX_HOSTS);
        // Other machines cannot reach the servers that the rig starts.
        add("subscriberHosts", (settings, text) ->
        {
            final boolean isSimulated = settings.get(LoadKey.NAMESERVER).isEmpty();
            settings.with(isSimulated ? LoadKey.SIMULATED_HOSTS : LoadKey.SUBSCRIBER_HOSTS,
                count(text, 0, isSimulated ? MAX_SIMULATED_HOSTS : MAX_HOSTS));
        });
    }

    private static void addTiming()
    {
        addCount("window", LoadKey.WINDOW, 1, MAX_WINDOW);
        add("producerRate", (settings, text) -> steps(text, 1));
        addCount("burstSize", LoadKey.BURST_SIZE, 1, 1_000_000);
        addFlag("synchronous", LoadKey.SYNCHRONOUS);
        addCount("publisherThreads", LoadKey.THREADS, 1, MAX_CLIENTS);
        addCount("maxLag", LoadKey.MAX_LAG, 1, Integer.MAX_VALUE);
        add("consumerBacklogSizeGB", (settings, text) -> settings.with(LoadKey.BACKLOG,
            (int)Math.min(Integer.MAX_VALUE, decimal(text, 1e6) * (1L << 30) / settings.get(LoadKey.SIZE_BYTES))));
        addCount("backlog", LoadKey.BACKLOG, 0, Integer.MAX_VALUE);
        addCount("warmupReplays", LoadKey.WARMUP_REPLAYS, 0, MAX_WARMUP_REPLAYS);
        // Every message is checked, so a run always reads the whole backlog.
        add("backlogDrainRatio", (settings, text) -> decimal(text, 1));
        addCount("lateSubscriptions", LoadKey.LATE_SUBSCRIBERS, 0, MAX_CLIENTS);
        add("testDurationMinutes", (settings, text) -> duration(settings, minutesNs(text)));
        add("duration", (settings, text) -> duration(settings, timeNs(text)));
        add("warmupDurationMinutes", (settings, text) ->
            warmUp(settings, new WarmUpTime(minutesNs(text), false)));
        add("warmup", (settings, text) -> warmUp(settings, WarmUpTime.parse(text)));
        addFlag("lightWarmup", LoadKey.BURST);
        addFlag("ready", LoadKey.READY);
        addCount("middleBurst", LoadKey.MIDDLE_BURST, 0, Integer.MAX_VALUE);
        add("messages", (settings, text) -> settings.with(LoadKey.MESSAGES, number(text, 0, 1L << 40)));
        add("silence", (settings, text) -> settings.with(LoadKey.SILENCE_NS, timeNs(text)));
    }

    private static void addNetwork()
    {
        // The network of a running broker is given.
        add("network", (settings, text) -> settings.with(LoadKey.ETHERNET,
            "ethernet".equals(word(text, "loopback", "ethernet")) && settings.get(LoadKey.NAMESERVER).isEmpty()));
        add("roundTrip", (settings, text) -> settings.with(LoadKey.ROUND_TRIP_NS, timeNs(text)));
        add("loss", (settings, text) -> settings.with(LoadKey.LOSS_PERCENT, decimal(text.replace("%", ""), 20)));
        add("linkRate", (settings, text) -> settings.with(LoadKey.LINK_RATE, bitsPerSecond(text))
            .with(LoadKey.LINK_QUEUE_BYTES, DEFAULT_LINK_QUEUE_BYTES));
        add("linkQueue", (settings, text) ->
        {
            final long bytes = Quantity.bytes(text);
            require(MIN_LINK_QUEUE_BYTES <= bytes && bytes <= MAX_LINK_QUEUE_BYTES,
                "it must be 4KiB to 16MiB, not " + text);
            settings.with(LoadKey.LINK_QUEUE_BYTES, bytes);
        });
    }

    /** As in {@code 100m}, {@code 1Gbit/s} or {@code 20 Mbps}. */
    private static long bitsPerSecond(final String text)
    {
        final String count = text.replaceFirst(" *((?i:bit(/s)?)|bps|b/s)$", "");
        final long rate = count.matches("[0-9][0-9.,_]* *[kKmMgG]?") ? Quantity.count(count) : -1;
        require(0 == rate || MIN_LINK_RATE <= rate && rate <= MAX_LINK_RATE,
            "it must be 100k to 10g bits per second, such as 20m, or 0 for no limit, not '" + text + "'");
        return rate;
    }

    private static void addSetUp()
    {
        add("flush", (settings, text) -> settings.with(LoadKey.FLUSH, word(text, "sync", "async")));
        add("secure", (settings, text) ->
        {
            if (isTrue(text))
            {
                settings.with(LoadKey.SECURE, true).with(LoadKey.CARRIER, Carrier.UDP);
            }
        });
        add("transport", (settings, text) -> settings.with(LoadKey.ANY_CARRIER, false)
            .with(LoadKey.CARRIER, Carrier.valueOf(word(text, "ipc", "udp").toUpperCase(Locale.ROOT))));
        add("threading", (settings, text) -> settings.with(LoadKey.THREADING, word(text, "shared", "dedicated")));
        add("idle", (settings, text) -> settings.with(LoadKey.IDLE_CHOSEN, true)
            .with(LoadKey.IDLE, word(text, IdleStrategies.NAMES.toArray(String[]::new))));
        add("retention", (settings, text) -> settings.with(LoadKey.RETENTION_BYTES, Quantity.bytes(text)));
        addCount("slaves", LoadKey.SLAVES, 0, BrokerContext.MAX_SLAVES);
        add("replicas", (settings, text) -> settings.with(LoadKey.REPLICAS, count(text, 0, Members.MAX_COUNT))
            .with(LoadKey.LEVEL, "sync".equals(settings.get(LoadKey.FLUSH)) ? AckLevel.DURABLE : AckLevel.REPLICATED));
        add("level", WorkloadKeys::level);
        add("target", (settings, text) -> choice(text, Stream.of(Target.values())
            .collect(Collectors.toMap(Target::label, Function.identity()))).applyTo(settings));
        addFlag("idempotent", LoadKey.IDEMPOTENT);
        addCount("feedStep", LoadKey.FEED_STEP, 0, 1_000_000);
        addFlag("direct", LoadKey.DIRECT);
        addFlag("placed", LoadKey.PLACED);
        addFlag("sharedLinks", LoadKey.SHARED_LINKS);
        addFlag("mirrored", LoadKey.MIRRORED);
        addFlag("live", LoadKey.LIVE);
        addFlag("merged", LoadKey.MERGED);
        addFlag("clientDefaults", LoadKey.CLIENT_DEFAULTS);
        add("linger", (settings, text) -> settings.with(LoadKey.LINGER_NS, timeNs(text)));
        add("allocation", (settings, text) -> settings.with(LoadKey.WITHOUT_ALLOCATION, !isTrue(text)));
    }

    private static void add(final String key, final BiConsumer<LoadSettings, String> setter)
    {
        TABLE.put(key, setter);
    }

    private static void addCount(final String key, final LoadKey<Integer> count, final int min, final int max)
    {
        add(key, (settings, text) -> settings.with(count, count(text, min, max)));
    }

    private static void addFlag(final String key, final LoadKey<Boolean> flag)
    {
        add(key, (settings, text) -> settings.with(flag, isTrue(text)));
    }

    private static void duration(final LoadSettings settings, final long timeNs)
    {
        require(timeNs > 0, "it must be more than 0");
        settings.with(LoadKey.DURATION_NS, timeNs);
    }

    private static void warmUp(final LoadSettings settings, final WarmUpTime time)
    {
        require(time.timeNs() <= TimeUnit.DAYS.toNanos(1), "it must be at most a day");
        time.applyTo(settings).with(LoadKey.COLD, 0 == time.timeNs());
    }

    private static void level(final LoadSettings settings, final String text)
    {
        require(settings.get(LoadKey.REPLICAS) + settings.get(LoadKey.SLAVES) > 0 || "master".equalsIgnoreCase(text),
            "it needs replicas or slaves");
        if (settings.get(LoadKey.REPLICAS) > 0)
        {
            final String level = word(text, "durable", "replicated", "leader");
            settings.with(LoadKey.LEVEL, BrokerContext.LEVEL.parse(level))
                .with(LoadKey.FLUSH, "durable".equals(level) ? "sync" : "async");
        }
        else
        {
            final boolean areRequired = "replicated".equals(word(text, "master", "replicated"));
            settings.with(LoadKey.REQUIRED_SLAVES, areRequired ? settings.get(LoadKey.SLAVES) : 0);
        }
    }

    /** Entries such as {@code 100}, {@code 40-400} or {@code 4k:5}. */
    private static Sizes sizes(final String text)
    {
        return new Sizes(Stream.of(text.split(";", -1)).map((entry) ->
        {
            final String[] weighted = entry.split(":", 2);
            final String[] ends = weighted[0].split("(?<=\\w) *[-\\u2013] *", 2);
            final long min = Quantity.bytes(ends[0]);
            final long max = Quantity.bytes(ends[ends.length - 1]);
            require(LoadSettings.MIN_SIZE_BYTES <= min && min <= max && max <= MAX_SIZE_BYTES, "'" + weighted[0] +
                "' is not a size, or a range such as 40-400, from " + LoadSettings.MIN_SIZE_BYTES + " bytes to 4MiB");
            return new Sizes.Range((int)min, (int)max,
                1 == weighted.length ? 1 : count(weighted[1].replace("%", ""), 1, 1_000_000));
        }).toList());
    }

    static boolean isTrue(final String text)
    {
        return List.of("true", "yes", "on").contains(word(text, "true", "false", "yes", "no", "on", "off"));
    }

    private static int count(final String text, final int min, final int max)
    {
        return (int)number(text, min, max);
    }

    private static long number(final String text, final long min, final long max)
    {
        require(!text.strip().matches("[1-9][0-9]{0,2}\\.000"),
            "'" + text.strip() + "' can mean a thousand times more or less: write it without the dot");
        final long value = Quantity.count(text);
        require(min <= value && value <= max,
            String.format(Locale.ROOT, "it must be %,d to %,d, not %s", min, max, text.strip()));
        return value;
    }

    private static double decimal(final String text, final double max)
    {
        require(text.strip().matches("[0-9]{0,9}\\.?[0-9]{1,9}") && Double.parseDouble(text) <= max,
            String.format(Locale.ROOT, "'%s' is not a number from 0 to %,.0f, such as 0.5", text, max));
        return Double.parseDouble(text);
    }

    private static long minutesNs(final String text)
    {
        return (long)(decimal(text, TimeUnit.DAYS.toMinutes(1)) * TimeUnit.MINUTES.toNanos(1));
    }

    private static long timeNs(final String text)
    {
        final long timeNs = Quantity.durationNs(text);
        require(timeNs <= TimeUnit.DAYS.toNanos(1), "it must be at most a day");
        return timeNs;
    }

    private static String word(final String text, final String... words)
    {
        return choice(text, Stream.of(words).collect(Collectors.toMap(Function.identity(), Function.identity())));
    }

    private static <T> T choice(final String text, final Map<String, T> choices)
    {
        final T chosen = choices.get(text.toLowerCase(Locale.ROOT));
        require(null != chosen,
            "it must be one of " + String.join(", ", new TreeSet<>(choices.keySet())) + ", not '" + text + "'");
        return chosen;
    }

    static void require(final boolean isValid, final String sentence)
    {
        if (!isValid)
        {
            throw new IllegalArgumentException(sentence);
        }
    }
}
