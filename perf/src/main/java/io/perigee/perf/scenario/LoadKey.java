package io.perigee.perf.scenario;

import io.perigee.protocol.AckLevel;

import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A setting of a run, with its type and its default. The name is that of a property, which the gate also hands to the
 * load processes of released versions, so it must not change.
 *
 * @param <T> of the value.
 */
public final class LoadKey<T>
{
    /** As the number of {@link #KEYS}: each message has a key of its own. */
    public static final int UNIQUE = Integer.MAX_VALUE;

    // The task of the load process.
    public static final LoadKey<Workload> WORKLOAD = choice("workload", Workload.class, null);
    public static final LoadKey<UseCase> USE_CASE = choice("use-case", UseCase.class, UseCase.PUB_SUB);
    /** The system that takes the load for comparison; null if this load is the one to compare. */
    public static final LoadKey<Peer> PEER = choice("peer", Peer.class, null);
    /** Work of the broker during the measurement; null without any. */
    public static final LoadKey<Disturbance> DURING = choice("during", Disturbance.class, null);

    // Messages and clients.
    public static final LoadKey<Integer> SIZE_BYTES = count("size", 0);
    /** The lengths of the bodies, as {@link Sizes} reads them. */
    public static final LoadKey<String> SIZES = text("SIZES");
    /** Messages differ in queue, length, key and tag, and the publisher is idempotent. */
    public static final LoadKey<Boolean> MIXED = flag("MIXED");
    public static final LoadKey<String> PAYLOAD_FILE = text("PAYLOAD_FILE");
    /** Different bodies. */
    public static final LoadKey<Integer> PAYLOADS = count("PAYLOADS", 1);
    /** The part of a body that has random bytes. */
    public static final LoadKey<Integer> RANDOM_PERCENT = count("RANDOM_PERCENT", 0);
    public static final LoadKey<Integer> TOPICS = count("TOPICS", 1);
    /** Queues of each topic. */
    public static final LoadKey<Integer> QUEUES = count("QUEUES", 1);
    /** Different keys of each topic: 0 for none, or {@link #UNIQUE}. */
    public static final LoadKey<Integer> KEYS = count("KEYS", 0);
    /** Keys on the watch lists of a subscription; 0 if it reads all messages. */
    public static final LoadKey<Integer> WATCHED_KEYS = count("WATCHED_KEYS", 0);
    public static final LoadKey<Integer> TAGS = count("TAGS", 0);
    /** Producers on each publisher host. Each of them sends to all topics. */
    public static final LoadKey<Integer> PRODUCERS = count("PRODUCERS", 1);
    /** Threads that share the producers. */
    public static final LoadKey<Integer> THREADS = count("THREADS", 1);
    /** Subscriptions that each receive every message; at least 1. */
    public static final LoadKey<Integer> SUBSCRIBERS = count("subscribers", 1);
    /** Consumers that divide a topic within one subscription. */
    public static final LoadKey<Integer> CONSUMERS = count("CONSUMERS", 1);
    /** Subscriptions that start with the measurement, and read from the first message. */
    public static final LoadKey<Integer> LATE_SUBSCRIBERS = count("LATE_SUBSCRIBERS", 0);
    public static final LoadKey<Integer> CONFLATED_KEYS = count("conflated-keys", 0);
    /** Values that the subscriber of the conflated keys takes in a second. */
    public static final LoadKey<Long> TAKE_RATE = number("take-rate");
    public static final LoadKey<Integer> FORCE_BYTES = count("force-bytes", 0);
    /** Length of the log that a reader replays. */
    public static final LoadKey<Long> REPLAY_BYTES = number("replay-bytes");

    // Rate and time.
    /** Messages per second, or {@link LoadSettings#MAX_RATE}. */
    public static final LoadKey<Long> RATE = number("rate");
    /** Messages that are due at the same time. */
    public static final LoadKey<Integer> BURST_SIZE = count("BURST_SIZE", 1);
    public static final LoadKey<Integer> WINDOW = count("window", 0);
    /** Each producer waits for the acknowledgement of a message before it sends the next one. */
    public static final LoadKey<Boolean> SYNCHRONOUS = flag("SYNCHRONOUS");
    /** Messages that live subscriptions may lag at full load; 0 for 8 MiB of bodies, or the window. */
    public static final LoadKey<Integer> MAX_LAG = count("MAX_LAG", 0);
    /** Messages that are stored for the late subscriptions after the warm-up. */
    public static final LoadKey<Integer> BACKLOG = count("BACKLOG", 0);
    /** How often other subscriptions read the backlog before the measurement. */
    public static final LoadKey<Integer> WARMUP_REPLAYS = count("WARMUP_REPLAYS", 0);
    public static final LoadKey<Long> DURATION_NS = number("duration");
    /** Number of measured messages; 0 if the duration decides. */
    public static final LoadKey<Long> MESSAGES = number("messages");
    public static final LoadKey<Long> WARMUP_NS = number("warmup");
    /** The warm-up ends when the load is steady, and its time is only a limit. */
    public static final LoadKey<Boolean> AUTO_WARMUP = flag("AUTO_WARMUP");
    /** The run alternates with that of another side. */
    public static final LoadKey<Boolean> TURNS = flag("TURNS");
    /** The title of a side that takes turns. */
    public static final LoadKey<String> SIDE = text("SIDE");
    /** The measurement is the first load after the servers are ready. */
    public static final LoadKey<Boolean> COLD = flag("COLD");
    /** Perigee's servers and clients warm themselves up before the first load, as the manual shows. */
    public static final LoadKey<Boolean> READY = flag("READY");
    /** Messages that are sent at once in the middle of a measurement at a rate. */
    public static final LoadKey<Integer> MIDDLE_BURST = count("MIDDLE_BURST", 0);
    /** The warm-up is a light load. */
    public static final LoadKey<Boolean> BURST = flag("BURST");
    /** The warm-up is at full load, and a tenth of it at the rate follows. */
    public static final LoadKey<Boolean> FULL_WARMUP = flag("FULL_WARMUP");
    /** Time without messages after the warm-up. With one, only a single message is measured, at a rate. */
    public static final LoadKey<Long> SILENCE_NS = number("silence");
    /** Time that the publisher spins before it offers a message: the planted delay of a calibration. */
    public static final LoadKey<Long> DELAY_NS = number("delay");
    /** The steps after the first, as {@link LoadStep} writes them. */
    public static final LoadKey<String> FURTHER_STEPS = text("further-steps");
    /** The search that chooses the steps, as {@link RateSearch} writes it. */
    public static final LoadKey<String> RATE_SEARCH = text("rate-search");

    // The clients.
    public static final LoadKey<Carrier> CARRIER = choice("carrier", Carrier.class, null);
    /** The client chooses its transport. */
    public static final LoadKey<Boolean> ANY_CARRIER = flag("ANY_CARRIER");
    /** Idle strategy of the threads of the load. */
    public static final LoadKey<String> IDLE = text("idle");
    /** Broker and client take that idle strategy too, instead of their defaults. */
    public static final LoadKey<Boolean> IDLE_CHOSEN = flag("idle-chosen");
    /** The load uses Perigee's classic API. */
    public static final LoadKey<Boolean> CLASSIC = flag("classic");
    /** The classic API runs callbacks and listeners on its polling thread. */
    public static final LoadKey<Boolean> POLLING = flag("POLLING");
    /** The low-latency publishers repeat sends whose outcome is unknown. */
    public static final LoadKey<Boolean> IDEMPOTENT = flag("IDEMPOTENT");
    /** Each low-latency publisher is a feed whose positions rise by so much; 0 for none. */
    public static final LoadKey<Integer> FEED_STEP = count("FEED_STEP", 0);
    /** Subscribers read the broker's log directly. */
    public static final LoadKey<Boolean> DIRECT = flag("DIRECT");
    /** The idle subscribers share their links, as the classic consumers of a process do. */
    public static final LoadKey<Boolean> SHARED_LINKS = flag("SHARED_LINKS");
    /** Directory of Apache's jars; empty for another client. */
    public static final LoadKey<String> ROCKETMQ_LIB = text("rocketmq-lib");
    /** Apache's client keeps its default headers, timeouts, retries, threads and batch sizes. */
    public static final LoadKey<Boolean> CLIENT_DEFAULTS = flag("CLIENT_DEFAULTS");
    /** Time for which a producer of Kafka or of Apache's client collects a batch; 0 for the rig's usual batches. */
    public static final LoadKey<Long> LINGER_NS = number("LINGER");
    /** Directory with the jars of Kafka or of the client of NATS. */
    public static final LoadKey<String> PEER_LIB = text("peer-lib");
    /** Settings of the {@linkplain PeerPart parts of the peer}, one {@code key=value} in each line. */
    public static final LoadKey<String> PEER_SETTINGS = text("PEER_SETTINGS");
    /** The Archive's subscribers read the stream that it records, instead of replays. */
    public static final LoadKey<Boolean> LIVE = flag("LIVE");

    // The servers.
    public static final LoadKey<String> FLUSH = text("flush");
    public static final LoadKey<String> THREADING = text("threading");
    /** Longest log of the broker; 0 for no bound. */
    public static final LoadKey<Long> RETENTION_BYTES = number("retention-bytes");
    /** Slaves of the broker, each in its own JVM. */
    public static final LoadKey<Integer> SLAVES = count("slaves", 0);
    /** Slaves that must have a message before it is acknowledged. */
    public static final LoadKey<Integer> REQUIRED_SLAVES = count("required-slaves", 0);
    /** Members of the broker's Raft group, each in its own JVM; 0 without one. */
    public static final LoadKey<Integer> REPLICAS = count("replicas", 0);
    /** The level of that Raft group. */
    public static final LoadKey<AckLevel> LEVEL =
        new LoadKey<>("level", null, (text) -> AckLevel.of(Integer.parseInt(text)), AckLevel::ordinal);
    /** The load only fills the log, and the throughput is that of a mirror which copies it, in bytes. */
    public static final LoadKey<Boolean> MIRRORED = flag("MIRRORED");
    /** One thread runs each member of Aeron Cluster, which then survives no election. */
    public static final LoadKey<Boolean> MERGED = flag("MERGED");
    /** The servers require TLS, and the load is a user under a policy. */
    public static final LoadKey<Boolean> SECURE = flag("SECURE");
    /** UDP and TCP meet an MTU of 1,500, also without an impairment. */
    public static final LoadKey<Boolean> ETHERNET = flag("ETHERNET");
    /** Bits per second of the link to each host; 0 for no limit. */
    public static final LoadKey<Long> LINK_RATE = number("LINK_RATE");
    /** Bytes that can wait for a link with a rate. */
    public static final LoadKey<Long> LINK_QUEUE_BYTES = number("LINK_QUEUE_BYTES");
    /** Round trip between any two hosts of the run. */
    public static final LoadKey<Long> ROUND_TRIP_NS = number("round-trip");
    /** Lost packets in each direction. */
    public static final LoadKey<Double> LOSS_PERCENT = new LoadKey<>("loss", 0.0, Double::valueOf, String::valueOf);

    // Processes and hosts.
    /** Further flags of the measured JVMs, one in each line. */
    public static final LoadKey<String> JVM_FLAGS = text("JVM_FLAGS");
    /** The broker runs without a garbage collector. */
    public static final LoadKey<Boolean> EPSILON = flag("epsilon");
    /** The broker, or the echo, runs inside the load process. */
    public static final LoadKey<Boolean> SINGLE_JVM = flag("single-jvm");
    /** The threads that carry messages have the hot cores, in both processes. */
    public static final LoadKey<Boolean> PLACED = flag("PLACED");
    public static final LoadKey<Integer> PUBLISHER_HOSTS = count("PUBLISHER_HOSTS", 1);
    /** Hosts that divide the subscriptions; 0 if these run beside the first publisher. */
    public static final LoadKey<Integer> SUBSCRIBER_HOSTS = count("SUBSCRIBER_HOSTS", 0);
    /** The same within the load process, where a host is a client with its own media driver and sockets. */
    public static final LoadKey<Integer> SIMULATED_HOSTS = count("SIMULATED_HOSTS", 0);
    /** The part of this host in a run with several hosts: publisher or subscriber; empty on the first host. */
    public static final LoadKey<String> ROLE = text("ROLE");
    /** The topic at which the hosts of a run meet. */
    public static final LoadKey<String> MEETING_TOPIC = text("MEETING_TOPIC");
    /** The start of the names of the run's topics and groups; empty for a name that no other run has. */
    public static final LoadKey<String> TOPIC = text("TOPIC");

    // The result.
    /** Latencies and the planted delay are those of a core with a nominal speed. */
    public static final LoadKey<Boolean> SCALED = flag("scaled");
    /** A run that only misses its rate has not failed. */
    public static final LoadKey<Boolean> LATE_COUNTS = flag("LATE_COUNTS");
    /** The result also has what the page of a report shows: acknowledgements, stages, and figures over time. */
    public static final LoadKey<Boolean> DETAILED = flag("DETAILED");
    /** A short load after each measurement counts the system calls, where that is possible. */
    public static final LoadKey<Boolean> SYSTEM_CALLS = flag("SYSTEM_CALLS");
    /** The run does not wait for the broker to publish its allocations, and reports none. */
    public static final LoadKey<Boolean> WITHOUT_ALLOCATION = flag("WITHOUT_ALLOCATION");

    // The places that the rig chooses for each run.
    public static final LoadKey<Path> RESULT_DIRECTORY = path("result-directory");
    /** Directory for the files of a broker or a force measurement. */
    public static final LoadKey<Path> DATA_DIRECTORY = path("data-directory");
    /** Directory of the media driver of the broker or the echo; empty if it is unknown. */
    public static final LoadKey<String> AERON_DIRECTORY = text("aeron-directory");
    /** The socket at which the command gives out the {@link #TURNS}. */
    public static final LoadKey<Path> TURN_SOCKET = path("TURN_SOCKET");
    /** File of the load's user, if the run is {@link #SECURE}. */
    public static final LoadKey<Path> CREDENTIALS = path("credentials");
    public static final LoadKey<String> NAMESERVER = text("nameserver");
    /** Port that an echo receives at. */
    public static final LoadKey<Integer> PING_PORT = count("ping-port", 0);
    /** Port that an echo sends to. */
    public static final LoadKey<Integer> PONG_PORT = count("pong-port", 0);
    /** The member of an Aeron Cluster that a server process is, from 0 on. */
    public static final LoadKey<Integer> MEMBER = count("member", 0);
    /** Processes of the broker, the group or the peer, as far as they are known. */
    public static final LoadKey<List<Long>> SERVER_PIDS = new LoadKey<>("server-pids", List.of(),
        (text) -> Stream.of(text.split(",")).map(Long::valueOf).toList(),
        (pids) -> pids.stream().map(String::valueOf).collect(Collectors.joining(",")));

    private final String name;
    private final T defaultValue;
    private final Function<String, T> parser;
    private final Function<T, Object> formatter;

    private LoadKey(
        final String name, final T defaultValue, final Function<String, T> parser, final Function<T, Object> formatter)
    {
        this.name = name;
        this.defaultValue = defaultValue;
        this.parser = parser;
        this.formatter = formatter;
    }

    String name()
    {
        return name;
    }

    T defaultValue()
    {
        return defaultValue;
    }

    T read(final Properties properties)
    {
        final String text = properties.getProperty(name, "");
        return text.isEmpty() ? defaultValue : parser.apply(text);
    }

    void write(final Properties properties, final T value)
    {
        properties.setProperty(name, formatter.apply(value).toString());
    }

    private static LoadKey<Boolean> flag(final String name)
    {
        return new LoadKey<>(name, false, Boolean::valueOf, String::valueOf);
    }

    private static LoadKey<Integer> count(final String name, final int defaultValue)
    {
        return new LoadKey<>(name, defaultValue, Integer::valueOf, String::valueOf);
    }

    private static LoadKey<Long> number(final String name)
    {
        return new LoadKey<>(name, 0L, Long::valueOf, String::valueOf);
    }

    private static LoadKey<String> text(final String name)
    {
        return new LoadKey<>(name, "", String::valueOf, String::valueOf);
    }

    private static LoadKey<Path> path(final String name)
    {
        return new LoadKey<>(name, Path.of(""), Path::of, String::valueOf);
    }

    private static <E extends Enum<E>> LoadKey<E> choice(final String name, final Class<E> type, final E defaultValue)
    {
        return new LoadKey<>(name, defaultValue, (text) -> Enum.valueOf(type, text), Enum::name);
    }
}
