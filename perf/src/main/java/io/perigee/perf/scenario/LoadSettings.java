package io.perigee.perf.scenario;

import io.perigee.protocol.AckLevel;
import tools.jackson.databind.node.ObjectNode;

import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings of one run. The command writes them to a properties file for the load process.
 */
public final class LoadSettings
{
    /** A message contains its intended send time and its number. */
    public static final int MIN_SIZE_BYTES = 16;

    /** As fast as the window allows. */
    public static final long MAX_RATE = 0;

    private final Properties properties = new Properties();

    public static LoadSettings read(final Path file)
    {
        final LoadSettings settings = new LoadSettings();
        try (Reader reader = Files.newBufferedReader(file))
        {
            settings.properties.load(reader);
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException("cannot read the settings of this run", exception);
        }
        return settings;
    }

    public void write(final Path file)
    {
        try (Writer writer = Files.newBufferedWriter(file))
        {
            properties.store(writer, null);
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException("cannot write the settings of a run", exception);
        }
    }

    public LoadSettings copy()
    {
        final LoadSettings settings = new LoadSettings();
        settings.properties.putAll(properties);
        return settings;
    }

    public Workload workload()
    {
        return Workload.valueOf(text("workload"));
    }

    public LoadSettings workload(final Workload workload)
    {
        return set("workload", workload.name());
    }

    public Carrier carrier()
    {
        return Carrier.valueOf(text("carrier"));
    }

    public LoadSettings carrier(final Carrier carrier)
    {
        return set("carrier", carrier.name());
    }

    /** The transport of the load's clients, as reports name it. */
    public String transportLabel()
    {
        if (isRocketMq() || Peer.KAFKA == peer() || Peer.NATS == peer())
        {
            return "tcp";
        }
        return has(LoadFlag.ANY_CARRIER) ? "auto" : carrier().name().toLowerCase(Locale.ROOT);
    }

    public long rate()
    {
        return number("rate");
    }

    public LoadSettings rate(final long perSecond)
    {
        return set("rate", perSecond);
    }

    /** Whether messages follow a schedule; otherwise they follow the window. */
    public boolean isOpenLoop()
    {
        return workload().isTimed() && MAX_RATE != rate();
    }

    public int sizeBytes()
    {
        return (int)number("size");
    }

    public LoadSettings sizeBytes(final int sizeBytes)
    {
        return set("size", sizeBytes);
    }

    public boolean has(final LoadFlag flag)
    {
        return Boolean.parseBoolean(text(flag.name()));
    }

    public LoadSettings with(final LoadFlag flag, final boolean isSet)
    {
        return set(flag.name(), isSet);
    }

    public int get(final LoadCount count)
    {
        return text(count.name()).isEmpty() ? count.defaultValue(has(LoadFlag.MIXED)) : (int)number(count.name());
    }

    public LoadSettings with(final LoadCount count, final long value)
    {
        return set(count.name(), value);
    }

    public String get(final LoadText key)
    {
        return text(key.name());
    }

    public LoadSettings with(final LoadText key, final String value)
    {
        return set(key.name(), value);
    }

    /** Consumers of all topics and subscriptions. */
    public long consumers()
    {
        return workload().isReceiving() ?
            (long)get(LoadCount.TOPICS) * subscribers() * get(LoadCount.CONSUMERS) : 0;
    }

    public boolean hasSeveralHosts()
    {
        return get(LoadCount.PUBLISHER_HOSTS) + get(LoadCount.SUBSCRIBER_HOSTS) > 1;
    }

    /** Each of them receives every message. */
    public int subscribers()
    {
        return (int)Math.max(1, number("subscribers"));
    }

    public LoadSettings subscribers(final int count)
    {
        return set("subscribers", count);
    }

    public int window()
    {
        return (int)number("window");
    }

    public LoadSettings window(final int messages)
    {
        return set("window", messages);
    }

    public long durationNs()
    {
        return number("duration");
    }

    public LoadSettings durationNs(final long durationNs)
    {
        return set("duration", durationNs);
    }

    public long warmupNs()
    {
        return number("warmup");
    }

    public LoadSettings warmupNs(final long warmupNs)
    {
        return set("warmup", warmupNs);
    }

    /** Time without messages after the warm-up. With one, only a single message is measured, at a rate. */
    public long silenceNs()
    {
        return number("silence");
    }

    public LoadSettings silenceNs(final long silenceNs)
    {
        return set("silence", silenceNs);
    }

    /** Number of measured messages; 0 if the duration decides. */
    public long messages()
    {
        return number("messages");
    }

    public LoadSettings messages(final long messages)
    {
        return set("messages", messages);
    }

    /** Time that the publisher spins before it offers a message: the planted delay of a calibration. */
    public long delayNs()
    {
        return number("delay");
    }

    public LoadSettings delayNs(final long delayNs)
    {
        return set("delay", delayNs);
    }

    /** Idle strategy of the threads of the load. */
    public String idle()
    {
        return text("idle");
    }

    /** Whether broker and client take that strategy too, instead of their defaults. */
    public boolean isIdleChosen()
    {
        return Boolean.parseBoolean(text("idle-chosen"));
    }

    /** Choose the strategy of all threads; null for the defaults. */
    public LoadSettings idle(final String name)
    {
        return set("idle", null == name ? "yield" : name.toLowerCase(Locale.ROOT)).set("idle-chosen", null != name);
    }

    /** Longest log of the broker; 0 for no bound. */
    public long retentionBytes()
    {
        return number("retention-bytes");
    }

    public LoadSettings retentionBytes(final long bytes)
    {
        return set("retention-bytes", bytes);
    }

    public int forceBytes()
    {
        return (int)number("force-bytes");
    }

    public LoadSettings forceBytes(final int bytes)
    {
        return set("force-bytes", bytes);
    }

    /** Directory of the result files. */
    public Path resultDirectory()
    {
        return Path.of(text("result-directory"));
    }

    public LoadSettings resultDirectory(final Path directory)
    {
        return set("result-directory", directory.toString());
    }

    /** Directory for the files of a broker or a force measurement. */
    public Path dataDirectory()
    {
        return Path.of(text("data-directory"));
    }

    public LoadSettings dataDirectory(final Path directory)
    {
        return set("data-directory", directory.toString());
    }

    /** Directory of the media driver of the broker or the echo; empty if it is unknown. */
    public String aeronDirectory()
    {
        return text("aeron-directory");
    }

    public LoadSettings aeronDirectory(final String directory)
    {
        return set("aeron-directory", directory);
    }

    /** Port that an echo receives at. */
    public int pingPort()
    {
        return (int)number("ping-port");
    }

    /** Port that an echo sends to. */
    public int pongPort()
    {
        return (int)number("pong-port");
    }

    public LoadSettings echoPorts(final int pingPort, final int pongPort)
    {
        return set("ping-port", pingPort).set("pong-port", pongPort);
    }

    public String nameserver()
    {
        return text("nameserver");
    }

    public LoadSettings nameserver(final String hostAndPort)
    {
        return set("nameserver", hostAndPort);
    }

    /** File of the load's user; empty without {@link LoadFlag#SECURE}. */
    public String credentials()
    {
        return text("credentials");
    }

    public LoadSettings credentials(final Path file)
    {
        return set("credentials", file);
    }

    /** Flush mode of the broker. */
    public String flush()
    {
        return text("flush");
    }

    public LoadSettings flush(final String flush)
    {
        return set("flush", flush);
    }

    /** Threading mode of the broker. */
    public String threading()
    {
        return text("threading");
    }

    public LoadSettings threading(final String threading)
    {
        return set("threading", threading);
    }

    /** Whether the broker runs without a garbage collector. */
    public boolean isEpsilon()
    {
        return Boolean.parseBoolean(text("epsilon"));
    }

    public LoadSettings isEpsilon(final boolean isEpsilon)
    {
        return set("epsilon", isEpsilon);
    }

    /** Whether the broker, or the echo, runs inside the load process. */
    public boolean isSingleJvm()
    {
        return Boolean.parseBoolean(text("single-jvm"));
    }

    public LoadSettings isSingleJvm(final boolean isSingleJvm)
    {
        return set("single-jvm", isSingleJvm);
    }

    /** Whether latencies and the planted delay are those of a core with a nominal speed. */
    public boolean isScaled()
    {
        return Boolean.parseBoolean(text("scaled"));
    }

    public LoadSettings isScaled(final boolean isScaled)
    {
        return set("scaled", isScaled);
    }

    /** Whether the load uses RocketMQ's API. */
    public boolean isClassic()
    {
        return Boolean.parseBoolean(text("classic"));
    }

    public LoadSettings isClassic(final boolean isClassic)
    {
        return set("classic", isClassic);
    }

    /** Whether the load uses Apache's client. */
    public boolean isRocketMq()
    {
        return !rocketMqLib().isEmpty();
    }

    /** Directory of Apache's jars; empty for another client. */
    public String rocketMqLib()
    {
        return text("rocketmq-lib");
    }

    public LoadSettings rocketMqLib(final String directory)
    {
        return set("rocketmq-lib", directory);
    }

    /** Slaves of the broker, each in its own JVM. */
    public int slaves()
    {
        return (int)number("slaves");
    }

    /** How many of them must have a message before it is acknowledged. */
    public int requiredSlaves()
    {
        return (int)number("required-slaves");
    }

    public LoadSettings slaves(final int count, final int requiredCount)
    {
        return set("slaves", count).set("required-slaves", requiredCount);
    }

    /** Members of the broker's Raft group, each in its own JVM; 0 without one. */
    public int replicas()
    {
        return (int)number("replicas");
    }

    /** Of that group. */
    public AckLevel level()
    {
        return AckLevel.of((int)number("level"));
    }

    public LoadSettings replicas(final int count, final AckLevel level)
    {
        return set("replicas", count).set("level", level.ordinal());
    }

    /** Between any two hosts of the run. */
    public long roundTripNs()
    {
        return number("round-trip");
    }

    /** Of the packets in each direction. */
    public double lossPercent()
    {
        return Double.parseDouble(properties.getProperty("loss", "0"));
    }

    /** Whether the hosts are network namespaces, with a delay or a loss between them. */
    public boolean isImpaired()
    {
        return roundTripNs() > 0 || lossPercent() > 0;
    }

    public LoadSettings network(final long roundTripNs, final double lossPercent)
    {
        return set("round-trip", roundTripNs).set("loss", lossPercent);
    }

    /** Which member of an Aeron Cluster a server process is, from 0 on. */
    public int member()
    {
        return (int)number("member");
    }

    public LoadSettings member(final int id)
    {
        return set("member", id);
    }

    /** Processes of the broker, the group or the peer, as far as they are known. */
    public List<Long> serverPids()
    {
        return Stream.of(text("server-pids").split(",")).filter((pid) -> !pid.isEmpty()).map(Long::valueOf).toList();
    }

    public LoadSettings serverPids(final List<Long> pids)
    {
        return set("server-pids", pids.stream().map(String::valueOf).collect(Collectors.joining(",")));
    }

    /** Takes the load for comparison; null if this load is the one to compare. */
    public Peer peer()
    {
        return text("peer").isEmpty() ? null : Peer.valueOf(text("peer"));
    }

    public LoadSettings peer(final Peer peer)
    {
        return set("peer", peer.name());
    }

    /** Directory with the jars of Kafka or of the client of NATS. */
    public String peerLib()
    {
        return text("peer-lib");
    }

    public LoadSettings peerLib(final String directory)
    {
        return set("peer-lib", directory);
    }

    public UseCase useCase()
    {
        return text("use-case").isEmpty() ? UseCase.PUB_SUB : UseCase.valueOf(text("use-case"));
    }

    public LoadSettings useCase(final UseCase useCase)
    {
        return set("use-case", useCase.name());
    }

    public int conflatedKeys()
    {
        return (int)number("conflated-keys");
    }

    /** Values that the subscriber of those keys takes in a second. */
    public long takeRate()
    {
        return number("take-rate");
    }

    public LoadSettings conflation(final long keys, final long takeRate)
    {
        return set("conflated-keys", keys).set("take-rate", takeRate);
    }

    /** Work of the broker during the measurement. */
    public Disturbance during()
    {
        return text("during").isEmpty() ? null : Disturbance.valueOf(text("during"));
    }

    public LoadSettings during(final Disturbance disturbance)
    {
        return set("during", disturbance.name());
    }

    /** Length of the log that a reader replays. */
    public long replayBytes()
    {
        return number("replay-bytes");
    }

    public LoadSettings replayBytes(final long bytes)
    {
        return set("replay-bytes", bytes);
    }

    LoadSettings set(final String name, final Object value)
    {
        properties.setProperty(name, String.valueOf(value));
        return this;
    }

    String text(final String name)
    {
        return properties.getProperty(name, "");
    }

    private long number(final String name)
    {
        return Long.parseLong(properties.getProperty(name, "0"));
    }

    /** The settings in a report. */
    public ObjectNode toJson()
    {
        return LoadDescription.toJson(this);
    }
}
