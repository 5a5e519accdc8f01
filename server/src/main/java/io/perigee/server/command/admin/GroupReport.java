package io.perigee.server.command.admin;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.Table;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Prints a consumer group: its members, its queues at all brokers, its last rebalances, and its failed messages.
 */
public final class GroupReport
{
    private static final int MAX_REBALANCES = 10;

    private final Map<String, OfBroker> brokers;
    private final String brokerColumn;
    private final List<Queue> queues;
    private final GroupSum sum;
    /** One line for each topic and broker whose messages the lag leaves out. */
    private final List<String> uncounted = new ArrayList<>();
    private final Set<String> members = new TreeSet<>();

    private GroupReport(final Map<String, OfBroker> brokers, final String brokerColumn)
    {
        this.brokers = brokers;
        this.brokerColumn = brokerColumn;
        this.queues = brokers.values().stream().flatMap((broker) -> broker.queues.stream()).toList();
        this.sum = brokers.values().stream().map((broker) -> GroupSum.of(broker.group)).reduce(GroupSum::add)
            .orElseThrow();
        brokers.values().forEach((broker) -> members.addAll(broker.group.members()));
        brokers.forEach((name, broker) -> broker.expired.forEach((it) -> uncounted.add(name + ": " + it.describe())));
    }

    public static String text(final BrokerAdmins brokers, final String group, final boolean isJson)
    {
        final GroupReport report = new GroupReport(
            brokers.request((admin) -> OfBroker.of(admin, admin.describeGroup(group))), brokers.column());
        brokers.requestNamed((name, admin) -> report.uncounted.addAll(report.unread(group, name, admin)));
        return isJson ? report.json(group) : report.text();
    }

    /** The group's topics in which it has no queue at a broker, such as an added one. Retries stay at their broker. */
    private List<String> unread(final String group, final String broker, final Admin admin)
    {
        final Set<String> topics = queues.stream().map(Queue::topic).filter((topic) -> !topic.startsWith("%"))
            .collect(Collectors.toCollection(TreeSet::new));
        if (brokers.containsKey(broker))
        {
            brokers.get(broker).queues.forEach((queue) -> topics.remove(queue.topic));
        }

        final List<String> lines = new ArrayList<>();
        for (final TopicInfo topic : topics.isEmpty() ? List.<TopicInfo>of() : admin.listTopics())
        {
            final List<QueueOffsets> ends = IntStream.range(0, topics.contains(topic.name()) ? topic.queueCount() : 0)
                .mapToObj((queueId) -> admin.queueOffsets(topic.name(), queueId)).toList();
            final long count = ends.stream().mapToLong(QueueOffsets::maxOffset).sum();
            if (count > 0)
            {
                lines.add(broker + ": group '" + group + "' has no offsets in '" + topic.name() + "' here, so its " +
                    "lag does not count " + count + " messages, of which retention has removed " +
                    ends.stream().mapToLong(QueueOffsets::minOffset).sum());
            }
        }
        return lines;
    }

    private String text()
    {
        final String count = members.isEmpty() ? "no members" :
            members.size() + (1 == members.size() ? " member" : " members");
        final List<Table> tables = new ArrayList<>(List.of(memberTable().row(memberRow(count, queues))));
        if (!queues.isEmpty())
        {
            tables.add(queueTable());
        }
        if (brokers.values().stream().anyMatch((broker) -> !broker.group.rebalances().isEmpty()))
        {
            tables.add(rebalanceTable());
        }
        if (sum.hasFailedMessages())
        {
            tables.add(new Table("WAITING RETRIES", "DEAD LETTERS").row(sum.waitingRetries(), sum.deadLetters()));
        }

        return Stream.of(tables.stream().map((table) -> table.text(false)), waits().stream(), uncounted.stream())
            .flatMap((lines) -> lines)
            .collect(Collectors.joining(System.lineSeparator().repeat(2)));
    }

    private String json(final String group)
    {
        final Lag lag = Lag.of(queues);
        final JsonText json = new JsonText().beginObject().field("group", group)
            .field("lag", lag.messages).field("lagBytes", lag.bytes).field("ageMs", lag.ageMs)
            .field("perSecond", lag.perSecond).field("waits", waits()).field("uncounted", uncounted)
            .field("expired", brokers.values().stream().flatMap((broker) -> broker.expired.stream())
                .mapToLong(ExpiredMessages::count).sum())
            .field("waitingRetries", sum.waitingRetries()).field("deadLetters", sum.deadLetters())
            .field("subscription", brokers.values().stream().map((broker) -> broker.group.subscription())
                .filter((text) -> !text.isEmpty()).findFirst().orElse(null));
        memberTable().addTo(json.name("members"));
        queueTable().addTo(json.name("queues"));
        return rebalanceTable().addTo(json.name("rebalances")).endObject().toString();
    }

    private List<String> waits()
    {
        return brokers.values().stream().flatMap((broker) -> broker.waits.stream()).map(WaitingQueue::describe)
            .toList();
    }

    private Table memberTable()
    {
        final Table table = new Table(
            "MEMBER", "QUEUES", "LAG", "BYTES=", "=lagBytes", "AGE=", "=ageMs", "PER SECOND=perSecond");
        members.forEach((member) -> table.row(
            memberRow(member, queues.stream().filter((queue) -> member.equals(queue.group.owner())).toList())));
        return table;
    }

    private static Object[] memberRow(final String name, final List<Queue> ofMember)
    {
        final Lag lag = Lag.of(ofMember);
        return new Object[]{
            name, ofMember.size(), lag.messages, lag.bytesText(), lag.bytes, lag.ageText(), lag.ageMs, lag.perSecond};
    }

    private Table queueTable()
    {
        final Table table = new Table(brokerColumn, "TOPIC", "QUEUE", "COMMITTED=committedOffset", "NEXT=maxOffset",
            "LAG", "BYTES=", "=lagBytes", "AGE=", "=ageMs", "PER SECOND=perSecond", "OWNER");
        brokers.forEach((name, broker) -> broker.queues.forEach((queue) ->
        {
            final Admin.GroupQueue group = queue.group;
            final Lag lag = Lag.of(List.of(queue));
            table.row(name, queue.topic, group.queueId(), group.committedOffset() < 0 ? null : group.committedOffset(),
                group.maxOffset(), lag.messages, lag.bytesText(), lag.bytes, lag.ageText(), lag.ageMs, lag.perSecond,
                group.owner().isEmpty() ? null : group.owner());
        }));
        return table;
    }

    private Table rebalanceTable()
    {
        final List<Object[]> rows = new ArrayList<>();
        brokers.forEach((name, broker) -> broker.group.rebalances().forEach((last) ->
            rows.add(new Object[]{Instant.ofEpochMilli(last.timestampMs()), name, last.reason()})));
        rows.sort(Comparator.comparing((row) -> (Instant)row[0]));
        final Table table = new Table("REBALANCED=timestampMs", brokerColumn, "REASON");
        rows.stream().skip(Math.max(0, rows.size() - MAX_REBALANCES)).forEach(table::row);
        return table;
    }

    /**
     * A group at one broker.
     *
     * @param group   as the broker describes it.
     * @param queues  of the group.
     * @param waits   of its members at missing messages.
     * @param expired by topic.
     */
    private record OfBroker(
        Admin.Group group, List<Queue> queues, List<WaitingQueue> waits, List<ExpiredMessages> expired)
    {
        private static OfBroker of(final Admin admin, final Admin.Group group)
        {
            final Map<Integer, String> topics = ExpiredMessages.topicNames(admin);
            return new OfBroker(group, group.queues().stream()
                .filter((queue) -> topics.containsKey(queue.topicId()))
                .map((queue) -> new Queue(topics.get(queue.topicId()), queue, backlog(admin, queue)))
                .sorted(Comparator.comparing(Queue::topic).thenComparingInt((queue) -> queue.group.queueId()))
                .toList(),
                admin.listWaitingQueues().stream().filter((wait) -> group.name().equals(wait.group())).toList(),
                ExpiredMessages.of(group, topics));
        }

        private static Admin.Backlog backlog(final Admin admin, final Admin.GroupQueue queue)
        {
            try
            {
                return 0 == queue.lag() ? Queue.NO_BACKLOG :
                    admin.backlog(queue.topicId(), queue.queueId(), queue.committedOffset());
            }
            catch (final PerigeeException ex)
            {
                if (ErrorCode.BROKER_UNREACHABLE == ex.code())
                {
                    throw ex;
                }
                // The oldest message is damaged, or the topic was deleted just now.
                return Queue.NO_BACKLOG;
            }
        }
    }

    /**
     * A queue of the group.
     *
     * @param topic   name of the topic.
     * @param group   offsets of the group.
     * @param backlog that the group has not consumed.
     */
    private record Queue(String topic, Admin.GroupQueue group, Admin.Backlog backlog)
    {
        private static final Admin.Backlog NO_BACKLOG = new Admin.Backlog(0, 0);
    }

    /**
     * What the group has not consumed of some queues, and how fast it consumes them.
     *
     * @param messages  number of them.
     * @param bytes     of all together.
     * @param ageMs     of the oldest.
     * @param perSecond messages that it consumes.
     */
    private record Lag(long messages, long bytes, long ageMs, long perSecond)
    {
        private static Lag of(final List<Queue> queues)
        {
            return new Lag(
                queues.stream().mapToLong((queue) -> queue.group.lag()).sum(),
                queues.stream().mapToLong((queue) -> queue.backlog.bytes()).sum(),
                queues.stream().mapToLong((queue) -> queue.backlog.ageMs()).max().orElse(0),
                queues.stream().mapToLong((queue) -> queue.group.perSecond()).sum());
        }

        private String bytesText()
        {
            return Sizes.text(bytes);
        }

        /** Null if nothing waits. */
        private String ageText()
        {
            return 0 == bytes ? null : DurationConverter.text(ageMs);
        }
    }
}
