package io.perigee.perf.report;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.MachineFacts;
import tools.jackson.databind.JsonNode;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.util.Map.entry;

/**
 * The settings and the environment of some sides in plain words. A line has a label, and the value of each side.
 */
final class Facts
{
    /** The label of another key consists of its words. */
    private static final Map<String, String> LABELS = Map.ofEntries(
        entry("peer", "System"), entry("api", "Client API"), entry("level", "Acknowledgement level"),
        entry("size", "Message size, bytes"), entry("sizes", "Ranges of sizes in bytes, with their weights"),
        entry("load", "Kind of messages"), entry("queues", "Queues per topic"), entry("keys", "Keys per topic"),
        entry("subscribers", "Subscriptions"), entry("consumers", "Consumers per subscription"),
        entry("threads", "Threads of the producers"), entry("payloads", "Different payloads"),
        entry("randomPercent", "Random part of a payload, %"), entry("burstSize", "Messages per burst"),
        entry("lateSubscribers", "Late subscriptions"), entry("backlog", "Backlog, messages"),
        entry("warmupReplays", "Replays in the warm-up"),
        entry("maxLag", "Most messages not yet received"), entry("messages", "Measured messages"),
        entry("window", "Most messages in flight"), entry("flush", "Flush mode"),
        entry("durationSeconds", "Measurement, s"), entry("warmupSeconds", "Warm-up, s"), entry("warmup", "Warm-up"),
        entry("warmupLimitSeconds", "Longest warm-up, s"), entry("lingerSeconds", "Wait for a batch, s"),
        entry("silenceSeconds", "Silence before the message, s"), entry("roundTripUs", "Added round trip, us"),
        entry("lossPercent", "Lost packets, %"), entry("retentionBytes", "Longest log, bytes"),
        entry("linkBitsPerSecond", "Rate of the link, bit/s"), entry("linkQueueBytes", "Queue of the link, bytes"),
        entry("direct", "Subscribers read the log directly"), entry("placed", "Threads are pinned to cores"),
        entry("singleJvm", "Broker and clients share one JVM"), entry("secure", "TLS and access rights"),
        entry("scaled", "Latencies follow the speed of the core"), entry("idempotent", "Idempotent producers"),
        entry("synchronous", "Each send waits for its acknowledgement"), entry("burst", "Light load in the warm-up"),
        entry("clientDefaults", "The client keeps its defaults"), entry("live", "Subscribers read the live stream"),
        entry("merged", "One thread for each member"), entry("sharedLinks", "Subscribers share connections"),
        entry("during", "Other work of the broker"), entry("idle", "Idle strategy"),
        entry("threading", "Threading mode"), entry("brokerGc", "Garbage collector of the broker"),
        entry("nameserver", "NameServer"), entry("flags", "Further JVM options"),
        entry("peerSettings", "Settings of the peer"),
        entry("jdk", "Java"), entry("jvmFlags", "JVM options"), entry("cpu", "Processor"),
        entry("clock", "Clock source"), entry("governor", "Frequency governor"), entry("time", "Date"),
        entry("loadAverage", "Load average of 1, 5 and 15 minutes"), entry("version", "Version of Perigee"),
        entry("git", "Commit of Perigee"));
    /** The keys that are no difference of the sides: they change from minute to minute. */
    private static final Set<String> OF_THE_MOMENT = Set.of("time", "loadAverage");
    /** A result has these counts only if they are not 1. */
    private static final Set<String> USUALLY_ONE = Set.of(
        "topics", "queues", "producers", "threads", "consumers", "burstSize", "payloads", "publisherHosts");
    private static final String NO = "no";

    private Facts()
    {
    }

    /** Without the rate, and without a window that differs by load: the heading of each load has them. */
    static List<List<String>> settings(final List<Results> sides)
    {
        final boolean hasOneLoad = sides.stream().allMatch((side) -> 1 == side.runsByLoad().size());
        return lines(sides, Results::settings, hasOneLoad ? Set.of("rate") : Set.of("rate", "window"));
    }

    static List<List<String>> environment(final List<Results> sides)
    {
        return lines(sides, (side) -> side.json().path("environment"), Set.of());
    }

    /** The part of the environment that two runs on one machine have in common. */
    static List<List<String>> software(final List<Results> sides)
    {
        return lines(sides, (side) -> side.json().path("environment"), OF_THE_MOMENT);
    }

    /** With the keys of the file, so that a reader can repeat the run. */
    static List<List<String>> workload(final List<Results> sides)
    {
        return keys(sides, (side) -> side.json().path("workload")).map((key) -> Stream.concat(Stream.of(key),
            sides.stream().map((side) -> text(side.json().path("workload").path(key)))).toList()).toList();
    }

    /** A switch that is off on all sides, and a value that none of them knows, have no line. */
    private static List<List<String>> lines(
        final List<Results> sides, final Function<Results, JsonNode> part, final Set<String> without)
    {
        return keys(sides, part).filter((key) -> !without.contains(key)).map((key) ->
        {
            final boolean isSwitch = sides.stream().anyMatch((side) -> part.apply(side).path(key).isBoolean());
            return Stream.concat(Stream.of(label(key)), sides.stream().map(part)
                .map((json) -> json.has(key) ? value(json, key) : isSwitch ? NO : absent(key))).toList();
        }).filter((line) -> !line.stream().skip(1).allMatch((value) -> value.matches(NO + "|unknown|"))).toList();
    }

    private static Stream<String> keys(final List<Results> sides, final Function<Results, JsonNode> part)
    {
        return sides.stream().flatMap((side) -> part.apply(side).propertyNames().stream()).distinct();
    }

    private static String label(final String key)
    {
        final String words = key.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        return LABELS.getOrDefault(
            key, words.isEmpty() ? "" : Character.toUpperCase(words.charAt(0)) + words.substring(1));
    }

    private static String absent(final String key)
    {
        if (USUALLY_ONE.contains(key))
        {
            return "1";
        }
        return "peer".equals(key) ? "Perigee" : "default";
    }

    private static String value(final JsonNode json, final String key)
    {
        final JsonNode value = json.path(key);
        return switch (key)
        {
            case "git" -> new MachineFacts(json).commit();
            case "time" -> new MachineFacts(json).date();
            case "loadAverage" -> Stream.of(text(value).split(" ")).limit(3).collect(Collectors.joining(", "));
            case "keys" -> LoadKey.UNIQUE == value.asInt(0) ? "one for each message" : text(value);
            case "transport" -> "ipc".equals(text(value)) ? "shared memory" : text(value);
            default -> text(value);
        };
    }

    private static String text(final JsonNode value)
    {
        if (value.isObject())
        {
            return value.properties().stream().map((field) -> label(field.getKey()) + " " + text(field.getValue()))
                .collect(Collectors.joining(", "));
        }
        if (value.isArray())
        {
            return value.valueStream().map(Facts::text).collect(Collectors.joining(", "));
        }
        if (value.isBoolean())
        {
            return value.asBoolean() ? "yes" : NO;
        }
        return value.isNumber() && value.canConvertToLong() && value.asDouble() == Math.rint(value.asDouble()) ?
            String.format(Locale.ROOT, "%,d", value.asLong()) : value.asString("");
    }
}
