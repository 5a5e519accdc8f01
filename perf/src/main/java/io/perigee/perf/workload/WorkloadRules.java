package io.perigee.perf.workload;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.perf.scenario.Sizes;
import io.perigee.perf.scenario.UseCase;
import io.perigee.protocol.AckLevel;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.perf.scenario.LoadKey.BACKLOG;
import static io.perigee.perf.scenario.LoadKey.CONSUMERS;
import static io.perigee.perf.scenario.LoadKey.KEYS;
import static io.perigee.perf.scenario.LoadKey.LATE_SUBSCRIBERS;
import static io.perigee.perf.scenario.LoadKey.PRODUCERS;
import static io.perigee.perf.scenario.LoadKey.PUBLISHER_HOSTS;
import static io.perigee.perf.scenario.LoadKey.QUEUES;
import static io.perigee.perf.scenario.LoadKey.SIMULATED_HOSTS;
import static io.perigee.perf.scenario.LoadKey.SUBSCRIBER_HOSTS;
import static io.perigee.perf.scenario.LoadKey.THREADS;
import static io.perigee.perf.scenario.LoadKey.TOPICS;
import static io.perigee.perf.scenario.LoadKey.WATCHED_KEYS;

/**
 * The rules between the keys of a workload, and the limits of the rig.
 */
final class WorkloadRules
{
    private static final long MAX_LINGER_MS = 1000;
    static final int MAX_PAYLOAD_BYTES = 128 << 20;

    /** A broker's default limits of sessions and queues. */
    private static final int MAX_CLIENTS = 1_900;
    private static final int MAX_QUEUES = 32_768;
    /** The check keeps 8 bytes for each producer, queue and subscription. */
    private static final long MAX_STREAMS = 16_000_000;
    private static final int MAX_OWN_WINDOW = 1 << 16;
    /** The settings of a peer on which the rig, or the guarantee that a report names, depends. */
    private static final Pattern OF_THE_RIG = Pattern.compile("(?i).*(listen|addr|bootstrap|voters|brokerIP|channel" +
        "|dirs?$|directory|storePath|log\\.flush|flushDiskType|sync_interval|syncLevel|\\.acks$).*");
    private static final long MAX_ROUND_TRIP_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Definition definition;
    private final LoadSettings load;
    private final Target target;

    private WorkloadRules(final Definition definition, final LoadSettings load)
    {
        this.definition = definition;
        this.load = load;
        target = Target.of(definition.target());
    }

    static LoadSettings check(final Definition definition, final LoadSettings load)
    {
        final WorkloadRules rules = new WorkloadRules(definition, load);
        rules.checkLimits();
        rules.checkShape();
        rules.checkUseCase();
        rules.checkTarget();
        rules.checkPeer();
        rules.checkServers();
        rules.checkNetwork();
        rules.checkSecure();
        rules.checkHosts();
        return load;
    }

    private void checkLimits()
    {
        final long queues = (long)load.get(TOPICS) * load.get(QUEUES);
        final long producers = (long)load.get(PRODUCERS) * load.get(PUBLISHER_HOSTS);
        require(queues <= MAX_QUEUES, "has %,d queues, and the limit is %,d: lower topics or partitionsPerTopic",
            queues, MAX_QUEUES);
        final long clients = load.consumers() + producers;
        require(clients <= MAX_CLIENTS, "has %,d consumers and producers, and the limit is %,d: " +
            "lower topics, subscriptionsPerTopic or consumerPerSubscription", clients, MAX_CLIENTS);
        final int watchers = load.get(WATCHED_KEYS) > 0 ? load.get(CONSUMERS) : 1;
        require(queues * producers * load.get(LoadKey.SUBSCRIBERS) * watchers <= MAX_STREAMS,
            "has more than %,d pairs of a producer and a subscribed queue: lower one of them", MAX_STREAMS);
        // Each thread has a copy of the payloads.
        final long payloadBytes = (load.get(THREADS) + 1L) * load.get(LoadKey.PAYLOADS) * Sizes.of(load).max();
        require(payloadBytes <= 4L * MAX_PAYLOAD_BYTES,
            "needs more than 512 MiB for its payloads: lower randomizedPayloadPoolSize");
    }

    private void checkShape()
    {
        require(load.get(THREADS) <= load.get(PRODUCERS), "has more publisherThreads than producersPerTopic");
        require(load.get(PRODUCERS) <= load.get(LoadKey.WINDOW), "has a window that is smaller than producersPerTopic");
        require(!load.isOpenLoop() || load.get(LoadKey.RATE) >= (long)load.get(THREADS) * load.get(PUBLISHER_HOSTS),
            "has a producerRate below the number of its publisher threads");
        require(load.isOpenLoop() ? 0 == load.get(LoadKey.MESSAGES) : 0 == load.get(LoadKey.SILENCE_NS),
            "cannot have messages at a rate, or a silence at full load: remove that key");
        final long lingerMs = TimeUnit.NANOSECONDS.toMillis(load.get(LoadKey.LINGER_NS));
        require(0 == load.get(LoadKey.LINGER_NS) || lingerMs >= 1 && lingerMs <= MAX_LINGER_MS,
            "can linger for 1ms to " + MAX_LINGER_MS + "ms: change that key");
        require(0 == load.get(WATCHED_KEYS) || load.get(WATCHED_KEYS) <= load.get(KEYS) &&
            LoadKey.UNIQUE != load.get(KEYS), "needs a number of keys that is at least watchedKeys");
        final int late = load.get(LATE_SUBSCRIBERS);
        require(late <= load.subscriptions() && (0 == load.get(BACKLOG) || late > 0),
            "needs 1 to subscriptionsPerTopic lateSubscriptions for its backlog");
        require(0 == load.get(LoadKey.WARMUP_REPLAYS) || load.get(BACKLOG) > 0, "needs a backlog for warmupReplays");
    }

    private void checkUseCase()
    {
        final UseCase useCase = load.get(LoadKey.USE_CASE);
        if (UseCase.PUB_SUB != useCase)
        {
            require(load.subscriptions() > 0 && 1 == load.consumers() * load.get(QUEUES) * load.get(PRODUCERS) &&
                0 == load.get(KEYS) + load.get(LoadKey.TAGS) + load.get(LATE_SUBSCRIBERS) + load.get(SIMULATED_HOSTS) &&
                !load.hasSeveralHosts(),
                "has the useCase %s, which takes one topic, queue, producer, subscription and host, and no keys",
                useCase.label());
            require(Target.PERIGEE == target || Target.PLAIN == target ||
                Target.KAFKA == target && UseCase.STEPS == useCase ||
                Target.NATS == target && UseCase.PREFIXES == useCase,
                "has the useCase %s, which the target %s lacks: use perigee", useCase.label(), target.label());
        }
    }

    private void checkTarget()
    {
        onlyFor(load.get(WATCHED_KEYS) > 0, "watchedKeys", Target.PERIGEE);
        onlyFor(load.has(LoadKey.DIRECT), "direct", Target.PERIGEE);
        onlyFor(load.has(LoadKey.MIRRORED), "mirrored", Target.PERIGEE);
        onlyFor(load.has(LoadKey.LIVE), "live", Target.ARCHIVE);
        onlyFor(load.has(LoadKey.MERGED), "merged", Target.CLUSTER);
        onlyFor(load.has(LoadKey.PLACED), "placed",
            Target.PERIGEE, Target.CLASSIC, Target.CLASSIC_POLLING, Target.ARCHIVE);
        onlyFor(load.get(LoadKey.REPLICAS) > 0, "replicas",
            Target.PERIGEE, Target.CLASSIC, Target.CLASSIC_POLLING, Target.CLUSTER);
        onlyFor(load.get(LoadKey.SLAVES) > 0 || !load.get(LoadKey.NAMESERVER).isEmpty(),
            "slaves or --nameserver", Target.PERIGEE, Target.CLASSIC, Target.CLASSIC_POLLING);
        require(Target.CLUSTER != target || 0 == load.subscriptions() && load.get(LoadKey.REPLICAS) > 0 &&
            AckLevel.LEADER != load.get(LoadKey.LEVEL), "needs subscriptionsPerTopic=0,replicas=3 for Aeron Cluster, " +
            "which only acknowledges; its level is durable or replicated");
        require(!load.has(LoadKey.LIVE) || 0 == load.get(LATE_SUBSCRIBERS), "cannot read a live stream late");
    }

    private void checkPeer()
    {
        require(target.isPeer() || load.get(LoadKey.WINDOW) <= MAX_OWN_WINDOW,
            "has a window above %,d, which only a peer takes: lower it", MAX_OWN_WINDOW);
        final List<String> prefixes = target.parts().stream().map(PeerPart::prefix).toList();
        for (final String key : prefixes.isEmpty() ? List.<String>of() : definition.keysStarting(PeerPart.PREFIX))
        {
            require(prefixes.stream().anyMatch(key::startsWith), "has %s, which the target %s lacks: use %sNAME",
                key, target.label(), String.join("NAME or ", prefixes));
            require(!OF_THE_RIG.matcher(key).matches(), "has %s, but the rig chooses addresses and directories, and " +
                "the key flush what an acknowledgement waits for: remove it", key);
        }
    }

    private void checkServers()
    {
        require(0 == load.get(LoadKey.SLAVES) || 0 == load.get(LoadKey.REPLICAS),
            "has slaves and replicas: keep one of them");
        require(0 == load.get(LoadKey.RETENTION_BYTES) || 0 == load.get(LoadKey.REPLICAS) &&
            null == load.get(LoadKey.PEER), "has a retention, which only a single broker of Perigee takes");
        require(0 == load.get(LoadKey.RETENTION_BYTES) ||
            (long)load.get(BACKLOG) * load.get(LoadKey.SIZE_BYTES) < load.get(LoadKey.RETENTION_BYTES),
            "has a backlog that its retention would delete: raise the retention, or lower the backlog");
        require(!load.has(LoadKey.PLACED) || 0 == load.get(LoadKey.REPLICAS) + load.get(LoadKey.SLAVES),
            "can place only a single broker");
        require(load.get(LoadKey.NAMESERVER).isEmpty() || !load.isImpaired() &&
            0 == load.get(LoadKey.REPLICAS) + load.get(LoadKey.SLAVES) + load.get(LoadKey.RETENTION_BYTES),
            "has replicas, slaves, a retention or a network, which a running broker does not take");
    }

    private void checkNetwork()
    {
        onlyFor(load.isImpaired(), "a roundTrip, a loss or a linkRate",
            Target.PERIGEE, Target.CLASSIC, Target.CLASSIC_POLLING, Target.KAFKA, Target.ROCKETMQ, Target.NATS);
        require(load.get(LoadKey.ROUND_TRIP_NS) <= MAX_ROUND_TRIP_NS, "needs a roundTrip of at most 500ms");
        require(!load.isImpaired() || Carrier.UDP == load.get(LoadKey.CARRIER) || load.isTcp() ||
            load.has(LoadKey.MIRRORED), "needs transport udp for its roundTrip, loss or linkRate");
    }

    private void checkSecure()
    {
        if (load.has(LoadKey.SECURE))
        {
            onlyFor(true, "secure", Target.PERIGEE, Target.CLASSIC, Target.CLASSIC_POLLING);
            require(load.get(LoadKey.NAMESERVER).isEmpty(), "has secure, which only the rig's own servers take: for " +
                "a running broker use --set perigee.client.credentials=FILE instead");
            require(UseCase.PUB_SUB == load.get(LoadKey.USE_CASE) && 0 == load.get(LoadKey.SLAVES) &&
                !load.has(LoadKey.MIRRORED), "cannot have secure beside a useCase, slaves or mirrored: remove one");
        }
    }

    private void checkHosts()
    {
        if (load.hasSeveralHosts())
        {
            require(!load.get(LoadKey.NAMESERVER).isEmpty(),
                "has several publisherHosts: start a broker, and name it with --nameserver");
            require(0 == load.get(LATE_SUBSCRIBERS), "cannot have late subscriptions on several hosts");
        }
        require(load.get(SUBSCRIBER_HOSTS) + load.get(SIMULATED_HOSTS) <= load.subscriptions(),
            "has more subscriberHosts than subscriptionsPerTopic");
        if (load.get(SIMULATED_HOSTS) > 0)
        {
            require(Carrier.UDP == load.get(LoadKey.CARRIER) || load.isTcp(),
                "needs transport udp for its subscriberHosts");
            require(!load.has(LoadKey.PLACED), "cannot place the threads of subscriberHosts: remove one of the keys");
        }
    }

    private void onlyFor(final boolean isUsed, final String keys, final Target... targets)
    {
        require(!isUsed || List.of(targets).contains(target), "has %s, which the target %s lacks: use %s", keys,
            target.label(), Stream.of(targets).map(Target::label).collect(Collectors.joining(" or ")));
    }

    private void require(final boolean isValid, final String format, final Object... values)
    {
        WorkloadKeys.require(
            isValid, "the workload '" + definition.name() + "' " + String.format(Locale.ROOT, format, values));
    }
}
