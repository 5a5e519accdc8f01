package io.perigee.perf.workload;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.perf.turn.TurnRules;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Sentences about the keys of a workload that do not do what they seem to: the OpenMessaging Benchmark gives them
 * another meaning, or another key or the target leaves them without effect.
 */
public final class WorkloadNotes
{
    private static final String BENCHMARK = "the OpenMessaging Benchmark";
    private static final Set<Target> AERON = EnumSet.of(Target.ARCHIVE, Target.CLUSTER);
    private static final Set<Target> FOREIGN = EnumSet.of(Target.KAFKA, Target.ROCKETMQ, Target.NATS);

    private final List<String> notes = new ArrayList<>();
    private final Definition workload;
    private final List<LoadSettings> loads;
    private final LoadSettings load;
    private final Target target;

    private WorkloadNotes(final Definition workload, final List<LoadSettings> loads)
    {
        this.workload = workload;
        this.loads = loads;
        load = loads.get(0);
        target = Target.of(workload.target());
    }

    /** @param nameserver as for {@link Definition#loads}. */
    public static List<String> of(final Definition workload, final String nameserver)
    {
        final WorkloadNotes notes = new WorkloadNotes(workload, workload.loads(nameserver));
        notes.addClients();
        notes.addRateAndBacklog();
        notes.addOverruledLoad();
        notes.addOverruledSetUp();
        notes.addTarget();
        return List.copyOf(notes.notes);
    }

    private void addClients()
    {
        final int producers = load.get(LoadKey.PRODUCERS);
        final int topics = load.get(LoadKey.TOPICS);
        add(workload.has("producersPerTopic") && topics > 1 && !AERON.contains(target),
            "producersPerTopic: this run has %,d in all, each sending to all %,d topics; %s has %,d, each with one " +
            "topic.", producers, topics, BENCHMARK, (long)producers * topics);
        add(load.subscriptions() > 0 && load.get(LoadKey.CONSUMERS) > load.get(LoadKey.QUEUES) &&
            0 == load.get(LoadKey.WATCHED_KEYS) && !AERON.contains(target),
            "consumerPerSubscription: a queue has one consumer, so only %,d of the %,d get messages.",
            load.get(LoadKey.QUEUES), load.get(LoadKey.CONSUMERS));
        add("random_nano".equalsIgnoreCase(workload.text("keyDistributor", "")),
            "keyDistributor: each message has a key of its own; %s draws from 10,000 keys.", BENCHMARK);
        add(workload.isOfBenchmark() && workload.has("randomBytesRatio") && !workload.has("useRandomizedPayloads"),
            "randomBytesRatio: the bodies are random; without useRandomizedPayloads %s sends the payloadFile.",
            BENCHMARK);
        add(workload.isOfBenchmark() && !workload.has("subscriptionsPerTopic"),
            "subscriptionsPerTopic: the default is 1; that of %s is 0.", BENCHMARK);
    }

    private void addRateAndBacklog()
    {
        add(Stream.of(workload.text("producerRate", "").split(";")).anyMatch((rate) -> rate.matches("0+(/.*)?")),
            "producerRate: 0 is full load; %s searches for the highest rate without a backlog, where latency is lower.",
            BENCHMARK);
        add(workload.isBeyondReach(), "producerRate: 10000000 is full load with at most %,d messages in flight, as " +
            "the files of %s mean it; write 10m for that fixed rate.", load.get(LoadKey.WINDOW), BENCHMARK);
        add(workload.isOfBenchmark() && loads.stream().anyMatch(LoadSettings::isOpenLoop),
            "producerRate: latency counts from the intended send time; %s counts from the actual one.", BENCHMARK);
        add(workload.has("consumerBacklogSizeGB") && load.get(LoadKey.BACKLOG) > 0,
            "consumerBacklogSizeGB: %,d messages are stored at full load before the measurement, for each late " +
            "subscription; %s builds the backlog at producerRate, sums it over the subscriptions, and measures " +
            "while it grows, drains, and for the duration after that.", load.get(LoadKey.BACKLOG), BENCHMARK);
        add(!workload.text("backlogDrainRatio", "1").matches("1(\\.0*)?"),
            "backlogDrainRatio: a run reads the whole backlog; %s ends the drain at that share.", BENCHMARK);
    }

    private void addOverruledLoad()
    {
        ignored(load.get(LoadKey.MESSAGES) > 0, "beside messages", "duration", "testDurationMinutes");
        ignored(load.get(LoadKey.SILENCE_NS) > 0, "beside silence", "duration", "testDurationMinutes");
        ignored(load.has(LoadKey.SYNCHRONOUS), "beside synchronous", "window");
        ignored(load.has(LoadKey.SYNCHRONOUS) && (load.has(LoadKey.CLASSIC) || load.isRocketMq()),
            "because each synchronous producer has a thread", "publisherThreads");
        ignored(loads.stream().noneMatch(LoadSettings::isOpenLoop), "at full load", "burstSize");
        ignored(loads.stream().allMatch(LoadSettings::isOpenLoop) && 0 == load.get(LoadKey.BACKLOG),
            "at a fixed rate", "maxLag");
        TurnRules.againstAuto(load).ifPresent((reason) -> add(load.has(LoadKey.AUTO_WARMUP),
            "warmup: auto is not possible with %s, so the warm-up has a fixed time.", reason));
        ignored(load.has(LoadKey.COLD), "without a warm-up", "lightWarmup");
        ignored(0 == load.subscriptions(), "without subscriptions", "watchedKeys", "maxLag", "direct", "live");
        ignored(load.get(LoadKey.PAYLOAD_FILE).isEmpty(), "because the bodies are random", "payloadFile");
        ignored(workload.has("useRandomizedPayloads") ? !workload.isSet("useRandomizedPayloads") :
            !workload.has("randomBytesRatio"), "without useRandomizedPayloads",
            "randomBytesRatio", "randomizedPayloadPoolSize");
        ignored(!workload.has("randomBytesRatio"), "without randomBytesRatio", "useRandomizedPayloads");
    }

    private void addOverruledSetUp()
    {
        ignored(!workload.text("flush", "").equalsIgnoreCase(load.get(LoadKey.FLUSH)),
            "because the level " + workload.text("level", "") + " means " + load.get(LoadKey.FLUSH) + " flush",
            "flush");
        ignored(!load.get(LoadKey.NAMESERVER).isEmpty(), "on a running broker", "flush", "threading", "network");
        ignored(0 == load.get(LoadKey.LINK_RATE), "without linkRate", "linkQueue");
        ignored(load.isImpaired() && !load.has(LoadKey.ETHERNET),
            "because links with a roundTrip, a loss or a linkRate are Ethernet", "network");
        ignored(load.has(LoadKey.ETHERNET) && !load.usesSockets(), "in shared memory", "network");
        ignored(Carrier.IPC == load.get(LoadKey.CARRIER), "on clients in shared memory", "secure");
    }

    private void addTarget()
    {
        final String reason = "for the target " + target.label();
        final boolean isAeron = AERON.contains(target);
        ignored(isAeron, reason + ", which has one stream and one producer", "topics", "partitionsPerTopic",
            "producersPerTopic", "publisherThreads", "consumerPerSubscription");
        ignored(isAeron || Target.NATS == target, reason, "keys", "keyDistributor");
        ignored(isAeron || Target.NATS == target || Target.KAFKA == target, reason, "tags");
        ignored(isAeron || load.isTcp() || load.has(LoadKey.CLASSIC), reason, "idempotent", "feedStep");
        ignored(target.isPeer(), reason, workload.keysStarting(WorkloadKeys.SETTING_PREFIX).toArray(String[]::new));
        final List<String> peerKeys = workload.keysStarting(PeerPart.PREFIX);
        add(target.parts().isEmpty() && !peerKeys.isEmpty(), "%s: no effect %s.", String.join(", ", peerKeys), reason);
        ignored(FOREIGN.contains(target), reason, "threading");
        add(load.mergesHosts(),
            "subscriberHosts: the consumers of the target %s share the sockets of their process, as on one host.",
            target.label());
        ignored(!load.isRocketMq(), reason, "clientDefaults");
        ignored(!load.isRocketMq() && Target.KAFKA != target, reason, "linger");
        ignored("ipc".equalsIgnoreCase(workload.text("transport", "")) && (load.isTcp() || Target.CLUSTER == target),
            reason + ", which uses " + load.transportLabel(), "transport");
        add(load.isRocketMq() && 0 == load.get(LoadKey.LINGER_NS) && !load.has(LoadKey.SYNCHRONOUS) &&
            !loads.stream().allMatch(LoadSettings::isOpenLoop),
            "linger: Apache's client sends each message alone; at full load it is far faster with linger: 10ms.");
    }

    /** A key with a value that asks for nothing needs no note. */
    private void ignored(final boolean isIgnored, final String reason, final String... keys)
    {
        final List<String> given = Stream.of(keys).filter(workload::has).filter((key) ->
            !workload.text(key, "").matches("(?i)0*|false|no|off|no_key" + (isOneByDefault(key) ? "|1" : ""))).toList();
        add(isIgnored && !given.isEmpty(), "%s: no effect %s.", String.join(", ", given), reason);
    }

    private static boolean isOneByDefault(final String key)
    {
        return key.matches("topics|.*PerTopic|consumerPerSubscription|publisherThreads|burstSize");
    }

    private void add(final boolean applies, final String format, final Object... values)
    {
        if (applies)
        {
            notes.add(String.format(Locale.ROOT, format, values));
        }
    }
}
