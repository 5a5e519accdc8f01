package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.command.admin.GroupSum;
import io.perigee.server.command.admin.TopicSum;
import io.perigee.server.command.print.PermissionText;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The last samples of all brokers, and the lists that pages show of them. Not changed after it is created.
 */
final class ClusterSample
{
    /** A consumer without a backlog can still have a lag: the messages that it was handling at its last commit. */
    private static final int COMMIT_LAG_S = 2;
    private static final double MS_PER_S = 1e3;

    private final List<BrokerSample> brokers;
    private final List<String> faults;
    private final boolean isWhole;
    private final long timeMs;
    private final History.Row earlierLags;
    private final Map<String, GroupSum> groups = new HashMap<>();
    private final Set<String> staleGroups = new HashSet<>();

    /**
     * @param routeFaults of the NameServers.
     * @param earlierLags of the groups some seconds ago, or null.
     */
    ClusterSample(
        final List<BrokerSample> brokers,
        final List<String> routeFaults,
        final long timeMs,
        final History.Row earlierLags)
    {
        this.brokers = brokers;
        this.faults = new ArrayList<>(routeFaults);
        this.isWhole = brokers.stream().noneMatch((broker) -> 0 == broker.content().asOfMs());
        this.timeMs = timeMs;
        this.earlierLags = earlierLags;
        for (final BrokerSample broker : brokers)
        {
            faults.addAll(broker.faults());
            for (final Admin.Group group : broker.content().groups())
            {
                groups.merge(group.name(), GroupSum.of(group), GroupSum::add);
                if (broker.isStale() || !isWhole)
                {
                    staleGroups.add(group.name());
                }
            }
        }
        groups.remove(SystemTopics.GATEWAY);
    }

    /** Whether any broker answers. */
    boolean isCurrent()
    {
        return brokers.stream().anyMatch((broker) -> !broker.isStale());
    }

    /** Whether each broker has answered at some time. Otherwise any topic or group may have an unknown part. */
    boolean isWhole()
    {
        return isWhole;
    }

    long inPerSecond()
    {
        return brokers.stream().filter((broker) -> !broker.isStale())
            .mapToLong((broker) -> broker.content().totals().perSecond()).sum();
    }

    long outPerSecond()
    {
        return brokers.stream().filter((broker) -> !broker.isStale())
            .flatMap((broker) -> broker.content().groups().stream())
            .mapToLong((group) -> GroupSum.of(group).perSecond()).sum();
    }

    long lag()
    {
        return groups.values().stream().mapToLong(GroupSum::lag).sum();
    }

    Map<String, Long> lags()
    {
        final Map<String, Long> lags = new HashMap<>();
        groups.forEach((name, group) -> lags.put(name, group.lag()));

        return lags;
    }

    JsonText addStatus(final JsonText json)
    {
        // The oldest sample that is not marked as stale.
        final long asOfMs = brokers.stream().filter((broker) -> !broker.isStale() || !isCurrent())
            .mapToLong((broker) -> broker.content().asOfMs()).min().orElse(0);

        return json.field("asOfMs", 0 == asOfMs ? null : asOfMs).field("current", isCurrent()).field("faults", faults)
            .field("brokers", brokers.stream().map(BrokerSample::name).toList())
            .field("silent", brokers.stream().filter(BrokerSample::isStale).map(BrokerSample::name).toList())
            .field("topics", brokers.stream().flatMap((broker) -> broker.content().topics().keySet().stream())
                .distinct().count())
            .field("groups", groups.size())
            .field("inPerSecond", inPerSecond()).field("outPerSecond", outPerSecond())
            .field("lag", isWhole ? Long.valueOf(lag()) : null);
    }

    String brokers()
    {
        final JsonText json = new JsonText().beginArray();
        for (final BrokerSample broker : brokers)
        {
            broker.replicas().addTo(json.beginObject().field("name", broker.name()).field("faults", broker.faults()));
            json.field("gateways", broker.content().groups().stream()
                .filter((group) -> SystemTopics.GATEWAY.equals(group.name()))
                .flatMap((group) -> group.members().stream()).toList());
            final Table storage = new Table("=id", "=logLengthBytes", "=diskUsedBytes", "=diskFreeBytes",
                "=retentionTimeMs", "=retentionLengthBytes", "=delayedMessages", "=storedSteps", "=refusedSteps",
                "=logOrderReaders", "=logOrderLagBytes");
            broker.storage().forEach((id, own) -> storage.row(id, own.logLengthBytes(), own.diskUsedBytes(),
                own.diskFreeBytes(), own.retentionTimeMs(), own.retentionLengthBytes(), own.delayedMessages(),
                own.storedSteps(), own.refusedSteps(), own.logOrderReaders(), own.logOrderLagBytes()));
            storage.addTo(json.name("storage")).endObject();
        }

        return json.endArray().toString();
    }

    String services()
    {
        final Table table = new Table("=broker", "=name", "=instances", "=clients", "=progressAgeMs", "=snapshotAgeMs",
            "=replayBytes", "=retentionPercent", "=active", "=activeId");
        brokers.forEach((broker) -> broker.content().services().values().forEach((service) -> table.row(
            broker.name(), service.name(), service.instances().size(), String.join(", ", service.instances()),
            service.progressAgeMs(), service.snapshotAgeMs(), service.replayBytes(), service.retentionPercent(),
            null == service.active() ? null : service.active().name(),
            null == service.active() ? null : service.active().id())));
        return table.text(true);
    }

    /** The first feeds of each broker. A position is text, because it can exceed the numbers of JavaScript. */
    String feeds()
    {
        final Table table = new Table("=broker", "=name", "=state", "=sinceMs", "=epoch", "=position");
        brokers.forEach((broker) -> broker.content().feeds().forEach((feed) -> table.row(broker.name(), feed.name(),
            feed.state().label(), feed.sinceMs(), feed.epoch(), Long.toString(feed.position()))));
        return table.text(true);
    }

    /** The first open transactions of each broker. */
    String transactions()
    {
        final Table table = new Table("=broker", "=id", "=group", "=topic", "=ageMs", "=checks");
        brokers.forEach((broker) -> broker.content().open().forEach((open) -> table.row(broker.name(),
            String.format("%016x", open.id()), open.group(), open.topic(), open.ageMs(), open.checkCount())));

        return table.text(true);
    }

    Listing topics()
    {
        final Map<String, TopicTotal> totals = new HashMap<>();
        for (final BrokerSample broker : brokers)
        {
            broker.content().topics().forEach((name, topic) ->
                totals.computeIfAbsent(name, (key) -> new TopicTotal(!isWhole)).add(topic, broker.isStale()));
            broker.content().groups().forEach((group) -> group.queues().forEach((queue) ->
            {
                // A topic that was created while the broker was sampled has no name yet.
                final TopicTotal total = totals.get(broker.content().topicNames().get(queue.topicId()));
                if (null != total)
                {
                    total.lags.merge(group.name(), queue.lag(), Long::sum);
                }
            }));
        }

        return new Listing(List.of("name", "queues", "access", "messages", "perSecond", "groups", "lag", "stale"),
            totals.entrySet().stream().map((entry) -> entry.getValue().cells(entry.getKey())).toList());
    }

    /** The groups that consume a topic, or with null all. */
    Listing groups(final String topic)
    {
        final Set<String> names = new HashSet<>();
        brokers.forEach((broker) -> broker.content().groups().stream()
            .filter((group) -> null == topic || group.queues().stream()
                .anyMatch((queue) -> topic.equals(broker.content().topicNames().get(queue.topicId()))))
            .forEach((group) -> names.add(group.name())));

        return new Listing(List.of("name", "members", "queues", "lag", "perSecond", "state", "catchUpMs", "stale",
            "waitingRetries", "deadLetters"),
            names.stream().filter(groups::containsKey).map((name) -> groupCells(name, groups.get(name))).toList());
    }

    private Object[] groupCells(final String name, final GroupSum group)
    {
        final Long earlier = null == earlierLags ? null : earlierLags.value(name);
        final double drainedPerS =
            null == earlier ? 0 : (earlier - group.lag()) * MS_PER_S / Math.max(1, timeMs - earlierLags.timeMs());
        final String state = staleGroups.contains(name) ? "unknown" : state(group, drainedPerS);
        final Long catchUpMs = "catching up".equals(state) ? Math.round(group.lag() * MS_PER_S / drainedPerS) : null;

        return new Object[]{name, group.members().size(), group.queues(), group.lag(), group.perSecond(), state,
            catchUpMs, staleGroups.contains(name), group.waitingRetries(), group.deadLetters()};
    }

    private static String state(final GroupSum group, final double drainedPerS)
    {
        if (group.members().isEmpty())
        {
            return "no members";
        }
        if (group.lag() <= COMMIT_LAG_S * group.perSecond())
        {
            return "current";
        }

        return drainedPerS > 0 ? "catching up" : 0 == group.perSecond() ? "stalled" : "behind";
    }

    /** A topic at all brokers. */
    private static final class TopicTotal
    {
        private final Map<String, Long> lags = new HashMap<>();
        private TopicSum sum;
        private double perSecond;
        private boolean isStale;

        private TopicTotal(final boolean isStale)
        {
            this.isStale = isStale;
        }

        private void add(final BrokerSample.Topic topic, final boolean isOfStaleBroker)
        {
            sum = null == sum ? topic.sum() : sum.add(topic.sum());
            perSecond += isOfStaleBroker ? 0 : topic.perSecond();
            isStale |= isOfStaleBroker;
        }

        private Object[] cells(final String name)
        {
            return new Object[]{name, sum.queues(), PermissionText.of(sum.permission()), sum.messages(), perSecond,
                lags.size(), lags.values().stream().max(Long::compare).orElse(null), isStale};
        }
    }
}
