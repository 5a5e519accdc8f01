package io.perigee.gateway.consume;

import io.perigee.client.BrokerInfo;
import io.perigee.client.internal.shared.start.StartReading;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.ErrorCode;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * Decides whether a client may choose the start of its group: only as {@link GroupStart} allows, and only if the group
 * is new in the topic. RocketMQ's clients apply their start to each queue without an offset, and would so skip the
 * messages of an added queue or broker. A group is new if every broker of the topic reports that it has neither offsets
 * nor a start. It stays new while its members start, in the queues that the topic had then.
 */
final class NewGroups
{
    /** Less than the age up to which a queue counts as young, which is read from its first message in any case. */
    private static final long NEW_NS = TimeUnit.SECONDS.toNanos(60);
    /** A client's query times out after 5 s. */
    private static final long ANSWER_TIMEOUT_MS = 2_000;
    private static final int MAX_REMEMBERED = 65_536;
    /** In place of the brokers that only a whole route names. */
    static final String UNKNOWN_BROKER = "";

    /** The oldest first. */
    private final Map<Key, Start> starts = new LinkedHashMap<>();
    private final Loop loop;
    private final Cluster cluster;
    private final Function<Broker, BrokerGroups> brokers;
    private final GroupStart groupStart;

    private record Key(String group, String topic)
    {
    }

    private record Start(long timeNs, List<BrokerInfo> route)
    {
    }

    NewGroups(
        final Loop loop,
        final Cluster cluster,
        final Function<Broker, BrokerGroups> brokers,
        final GroupStart groupStart)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.brokers = brokers;
        this.groupStart = groupStart;
    }

    /** @param isPop a pop can only name the first message or the end, also if its client starts by time. */
    CompletableFuture<Boolean> mayChooseStart(
        final String group, final String broker, final QueueName queue, final boolean isPop)
    {
        return GroupStart.CLIENT == groupStart || !isPop && startsByTime(group) ?
            isNew(group, broker, queue) : completedFuture(false);
    }

    /**
     * Whether a broker has removed records that it stored after the group's first offset in a topic, at any broker that
     * answers in time. The group must have joined at that first broker.
     *
     * @param onSilent gets a broker without whose answer the result is false. An exception fails the result.
     */
    CompletableFuture<Boolean> isOlderThanRemoved(
        final String group, final Broker broker, final String topic, final Consumer<String> onSilent)
    {
        final TreeSet<String> silent = new TreeSet<>(List.of(UNKNOWN_BROKER));
        return brokers.apply(broker).session().start(group, topic).thenCompose((own) ->
        {
            final CompletableFuture<Boolean> isOlder = new CompletableFuture<>();
            loop.after(ANSWER_TIMEOUT_MS, () -> isOlder.complete(false));
            cluster.route(topic, (code, route) ->
            {
                if (ErrorCode.OK == code)
                {
                    silent.remove(UNKNOWN_BROKER);
                }
                route.stream().map(BrokerInfo::name).filter((name) -> !name.equals(broker.name())).forEach(silent::add);
                CompletableFuture.allOf(route.stream().filter((info) -> !info.isAway()).map(BrokerInfo::name).distinct()
                    .map((name) -> brokers.apply(cluster.broker(name)).session().start(group, topic)
                        .thenApply((other) -> own.hasRemovedWithin(other.offsetsAgeMs()) && isOlder.complete(true))
                        .thenRun(() -> silent.remove(name)))
                    .toArray(CompletableFuture<?>[]::new)).whenComplete((ignored, failure) -> isOlder.complete(false));
            });
            return own.hasRemovedWithin(own.offsetsAgeMs()) ? completedFuture(true) : isOlder;
        }).thenApply((isOlder) ->
        {
            if (!isOlder && !silent.isEmpty())
            {
                onSilent.accept(silent.first());
            }
            return isOlder;
        });
    }

    /** A client can query an offset at one broker when only another has had its heartbeat. */
    List<Member> members(final String group)
    {
        return cluster.brokers().stream().flatMap((broker) -> brokers.apply(broker).members(group).stream()).toList();
    }

    private boolean startsByTime(final String group)
    {
        final List<Member> members = members(group);

        return !members.isEmpty() && members.stream().allMatch(Member::startsByTime);
    }

    /** Completes with false if a broker does not answer, because that may have offsets of the group. */
    private CompletableFuture<Boolean> isNew(final String group, final String broker, final QueueName queue)
    {
        final Key key = new Key(group, queue.topic());
        final CompletableFuture<Void> search = new CompletableFuture<>();
        if (null != recent(key))
        {
            search.complete(null);
        }
        else
        {
            loop.after(ANSWER_TIMEOUT_MS, () -> search.complete(null));
            cluster.route(key.topic, (code, route) ->
                (ErrorCode.OK != code || route.stream().anyMatch(BrokerInfo::isAway) ?
                completedFuture(false) : isUnknownAt(route, key)).whenComplete((isUnknown, failure) ->
                {
                    if (null == failure && isUnknown)
                    {
                        remember(key, route);
                    }
                    search.complete(null);
                }));
        }

        return search.thenApply((ignored) -> null != recent(key) && recent(key).route.stream()
            .anyMatch((info) -> info.name().equals(broker) && queue.queueId() < info.readQueueCount()));
    }

    private CompletableFuture<Boolean> isUnknownAt(final List<BrokerInfo> route, final Key key)
    {
        return route.stream().map(BrokerInfo::name).distinct()
            .map((name) -> brokers.apply(cluster.broker(name)).session().start(key.group, key.topic)
                .thenApply(StartReading::isOfKnownGroup))
            .reduce(completedFuture(false), (one, other) -> one.thenCombine(other, Boolean::logicalOr))
            .thenApply((isKnown) -> !isKnown);
    }

    /** Null unless the group was found to be new a short time ago. */
    private Start recent(final Key key)
    {
        final Start start = starts.get(key);

        return null != start && loop.nowNs() - start.timeNs < NEW_NS ? start : null;
    }

    private void remember(final Key key, final List<BrokerInfo> route)
    {
        starts.remove(key);
        starts.put(key, new Start(loop.nowNs(), route));
        if (starts.size() > MAX_REMEMBERED)
        {
            starts.remove(starts.keySet().iterator().next());
        }
    }
}
