package io.perigee.perf.scenario;

import tools.jackson.databind.JsonNode;

import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * What a run has measured, in sentences for a reader who does not know its workload. A fact that the result lacks is
 * empty.
 *
 * @param run of this or an earlier version.
 */
public record RunFacts(LoadResult run)
{
    public static final String SCALED =
        "Latencies are scaled by the speed of the core, so they compare two sides and are not wall-clock times.";

    private static final Pattern LENGTHS = Pattern.compile("(\\d{1,9})-(\\d{1,9})");

    /** The measured system and its client. */
    public String system()
    {
        final String name = Stream.of(Peer.values()).filter((peer) -> peer.label().equals(text("peer")))
            .filter((peer) -> Peer.PUBLISHER != peer && Peer.ALONE != peer && Peer.PLAIN != peer)
            .map(Peer::title).findFirst().orElse("Perigee");
        final String client = switch (text("api"))
        {
            case "" -> "Perigee".equals(name) ? " with its low-latency API" : "";
            case "rocketmq" -> "Perigee".equals(name) ? " with its gateway and RocketMQ's client" : "";
            default -> " with its classic API";
        };
        return (name + " " + run.json().path("peerVersion").asString("")).strip() + client +
            (count("replicas", 0) > 0 ? ", as a group of " + counted("replicas", 0, "replica") : "") +
            (count("slaves", 0) > 0 ? ", with " + counted("slaves", 0, "slave") : "") +
            (settings().has("nameserver") ? ", at a broker that was already running." : ".");
    }

    public String messages()
    {
        if (!settings().has("size"))
        {
            return "";
        }
        if ("mixed".equals(text("load")))
        {
            return "Messages of mixed sizes, with keys and tags.";
        }
        final LongSummaryStatistics lengths = LENGTHS.matcher(text("sizes")).results()
            .flatMap((range) -> Stream.of(range.group(1), range.group(2))).mapToLong(Long::parseLong)
            .summaryStatistics();
        return "Messages of " + (0 == lengths.getCount() ? counted("size", 0, "byte") : String.format(Locale.ROOT,
            "%,d to %,d bytes, %,d on average", lengths.getMin(), lengths.getMax(), count("size", 0))) + ".";
    }

    public String clients()
    {
        if (!settings().has("size") || "mixed".equals(text("load")))
        {
            return "";
        }
        return counted("producers", 1, "producer") + " and " +
            (hasSubscribers() ? counted("subscribers", 1, "subscription") : "no subscription") +
            (settings().has("simulatedHosts") ? " on " + counted("simulatedHosts", 1, "simulated host") : "") + "; " +
            counted("topics", 1, "topic") + " with " + counted("queues", 1, "queue") +
            (count("topics", 1) > 1 ? " each." : ".") + selection();
    }

    /** Whether some messages are due at no subscription. */
    public boolean isPartlyRead()
    {
        return hasSubscribers() && settings().has("watchedKeys") && count("watchedKeys", 0) < count("keys", 0);
    }

    public boolean hasSubscribers()
    {
        return !Workload.ACK.label().equals(run.json().path("scenario").asString(""));
    }

    /** The flush mode, {@code sync} or {@code async}; a running broker has its own. */
    public String flush()
    {
        return run.json().path("brokerFlush").asString(text("flush"));
    }

    /** What an acknowledgement waits for. */
    public String storage()
    {
        final String slaves = count("requiredSlaves", 0) > 0 ?
            " It waits for " + counted("requiredSlaves", 0, "slave") + "." : "";
        return switch (settings().has("level") ? text("level") : flush())
        {
            case "sync" -> "Each acknowledgement waits for an fsync (sync flush)." + slaves;
            case "async" -> "No acknowledgement waits for an fsync (async flush)." + slaves;
            case "durable" -> "Each acknowledgement waits for an fsync on a majority of the replicas.";
            case "replicated" -> "Each acknowledgement waits for a majority of the replicas, but for no fsync.";
            case "leader" -> "The leader acknowledges alone, and waits for no fsync.";
            default -> settings().has("nameserver") ? "The broker did not report whether it waits for an fsync." : "";
        };
    }

    public String network()
    {
        final String link = !settings().has("roundTripUs") ? "" : ", with an added round trip of " +
            Quantity.plain(settings().path("roundTripUs").asDouble(0) / 1_000) + " ms and " +
            Quantity.plain(settings().path("lossPercent").asDouble(0)) + " % of the packets lost";
        final String protocol = text("transport").matches("udp|tcp") ? text("transport").toUpperCase(Locale.ROOT) : "";
        final String network = run.json().at("/network/text").asString("");
        final boolean hasCopies = count("replicas", 0) + count("slaves", 0) > 0;
        final boolean hasTls = settings().has("secure") && (hasCopies || !"ipc".equals(text("transport")));
        final String way;
        if ("ipc".equals(text("transport")))
        {
            way = "Shared memory on one machine" + (hasCopies && !network.isEmpty() ?
                ", and between the servers UDP over " + network : "");
        }
        else if (settings().has("nameserver"))
        {
            way = (protocol.isEmpty() ? "The client's choice of shared memory or UDP" : protocol) + " to the broker";
        }
        else
        {
            way = protocol + " on one machine" + (network.isEmpty() ? link : ": " + network);
        }
        return !settings().has("transport") ? "" : way + (hasTls ? ", with TLS." : ".");
    }

    /** The length of a run. */
    public String length()
    {
        if (!settings().has("durationSeconds") && !settings().has("messages"))
        {
            return "";
        }
        final String measured = settings().has("messages") ? counted("messages", 0, "message") :
            Quantity.plain(settings().path("durationSeconds").asDouble(0)) + " s";
        final boolean isAuto = settings().has("warmupLimitSeconds");
        final JsonNode seconds = settings().path(isAuto ? "warmupLimitSeconds" : "warmupSeconds");
        return measured + (!seconds.isNumber() ? "" :
            " after " + new WarmUpTime(Math.round(1e9 * seconds.asDouble()), isAuto).text());
    }

    private String selection()
    {
        if (isPartlyRead())
        {
            return String.format(Locale.ROOT, " Each subscription watches %,d of %s; rates count the sent messages.",
                count("watchedKeys", 0), counted("keys", 0, "key"));
        }
        return Stream.of(UseCase.KEYS, UseCase.TAGS, UseCase.PREFIXES, UseCase.STARS).map(UseCase::label)
            .anyMatch(text("useCase")::equals) ?
            " The subscription's readers divide the keys, so each message is due at only one of them." : "";
    }

    private JsonNode settings()
    {
        return run.json().path("settings");
    }

    private String text(final String key)
    {
        return settings().path(key).asString("");
    }

    private long count(final String key, final long defaultValue)
    {
        return settings().path(key).asLong(defaultValue);
    }

    private String counted(final String key, final long defaultValue, final String noun)
    {
        final long count = count(key, defaultValue);
        return String.format(Locale.ROOT, "%,d %s%s", count, noun, 1 == count ? "" : "s");
    }
}
