package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.MessageLocation;
import io.perigee.client.QueueOffsets;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.consume.Consuming;
import io.perigee.gateway.consume.Requests;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.stats.Traffic;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Reports the offsets of topics and the lag of groups. Methods that take an {@link Admin} run on a worker. */
public final class OffsetReports
{
    private final ClientTable clients;
    private final StoredSettings tables;
    private final Consuming consuming;
    private final Traffic traffic;

    public OffsetReports(
        final ClientTable clients, final StoredSettings tables, final Consuming consuming, final Traffic traffic)
    {
        this.clients = clients;
        this.tables = tables;
        this.consuming = consuming;
        this.traffic = traffic;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.GET_TOPIC_STATS_INFO, Needs.SEE_TOPIC, this::onTopicStatus);
        requests.atBroker(RequestCode.GET_EARLIEST_MSG_STORETIME, Needs.SEE_TOPIC, OffsetReports::onEarliestTime);
        requests.atBroker(RequestCode.GET_CONSUME_STATS, Needs.seeGroup("consumerGroup"), this::onProgress);
        requests.atBroker(RequestCode.QUERY_TOPICS_BY_CONSUMER, Needs.seeGroup("group"), this::onTopicsOfGroup);
        requests.atBroker(RequestCode.GET_BROKER_CONSUME_STATS, Need.right(Right.MONITOR), this::onProgressOfAll);
    }

    private void onTopicStatus(final Request request)
    {
        final double rate = traffic.sendRate(request.broker(), request.command().text("topic"));
        request.admin(TopicAdmin.describeRouted(request, OffsetReports::ranges), (rows) -> request.reply(
            Command.success().json(Map.of("offsetTable", QueueTables.of(request, rows), "topicPutTps", rate))));
    }

    private static Map<Integer, Object> ranges(final Admin admin, final TopicInfo topic)
    {
        final Map<Integer, Object> rows = new TreeMap<>();
        for (int queueId = 0; queueId < topic.queueCount(); queueId++)
        {
            final QueueOffsets range = range(admin, topic, queueId);
            rows.put(queueId, Map.of(
                "minOffset", range.minOffset(),
                "maxOffset", range.maxOffset(),
                "lastUpdateTimestamp", storeTimeBefore(admin, topic.topicId(), queueId, range.maxOffset())));
        }

        return rows;
    }

    private static QueueOffsets range(final Admin admin, final TopicInfo topic, final int queueId)
    {
        return TopicAdmin.IMPLIED_ID == topic.topicId() ?
            new QueueOffsets(topic.name(), queueId, 0, 0) : admin.queueOffsets(topic.name(), queueId);
    }

    /** As in RocketMQ, the time is -1 without a message. */
    private static void onEarliestTime(final Request request)
    {
        final String topic = request.command().text("topic");
        final int queueId = request.command().intValue("queueId");
        request.admin((admin) -> Errors.orNull(() -> admin.searchOffset(topic, queueId, 0)), (first) ->
            request.reply(Command.success().with("timestamp", null == first ? -1 : first.storeTimestampMs())));
    }

    /** As in RocketMQ, only a list of topics shows those that the connected members have given up. */
    private void onProgress(final Request request)
    {
        final Command query = request.command();
        final String group = query.text("consumerGroup");
        final String list = query.text("topicList", "");
        final Set<String> named = Stream.of((list.isBlank() ? query.text("topic", "") : list).split(";"))
            .filter((topic) -> !topic.isBlank()).collect(Collectors.toSet());
        final Activity activity = activity(request.broker(), group);
        withProgress(request, group, activity, named, (rows) -> request.reply(Command.success().json(
            toJson(request, rows.stream().filter((row) -> !list.isBlank() || activity.keeps(row.topic)).toList()))));
    }

    private void onTopicsOfGroup(final Request request)
    {
        final String group = request.command().text("group");
        withProgress(request, group, activity(request.broker(), group), Set.of(), (rows) ->
            request.reply(Command.success().json(Map.of("brokerAddr", request.broker().routeAddress(),
                "topicList", rows.stream().map(Progress::topic).distinct().toList()))));
    }

    /** @param named topics; empty for those that the group consumes. */
    private void withProgress(
        final Request request,
        final String group,
        final Activity activity,
        final Set<String> named,
        final Consumer<List<Progress>> onRows)
    {
        Requests.then(request, consuming.at(request.broker()).settle(group), (settled) -> request.admin(
            (admin) ->
            {
                final List<Admin.GroupQueue> stored =
                    Objects.requireNonNullElse(Errors.orNull(() -> admin.describeGroup(group).queues()), List.of());
                return progress(admin, stored, activity, withRetries(admin.listTopics(), group).filter(
                    named.isEmpty() ? isConsumed(stored, activity) : (topic) -> named.contains(topic.name())));
            },
            (rows) -> onRows.accept(rows.stream().filter((row) -> request.caller().seesTopic(row.topic)).toList())));
    }

    private void onProgressOfAll(final Request request)
    {
        final Broker broker = request.broker();
        final Map<String, Activity> activities = clients.consumerGroups(broker).stream()
            .collect(Collectors.toMap((group) -> group, (group) -> activity(broker, group)));
        final Predicate<String> isWanted =
            request.command().isTrue("isOrder") ? tables.at(broker)::isOrdered : (topic) -> true;

        request.admin((admin) -> progressOfAll(admin, isWanted, activities), (groups) ->
        {
            groups.keySet().removeIf((group) -> !request.caller().seesGroup(group));
            final List<Object> stats = new ArrayList<>();
            groups.forEach((group, rows) -> stats.add(Map.of(group,
                rows.stream().collect(Collectors.groupingBy(Progress::topic)).values().stream()
                    .map((ofTopic) -> toJson(request, ofTopic)).toList())));
            final List<Progress> all = groups.values().stream().flatMap(List::stream).toList();
            request.reply(Command.success().json(Map.of("consumeStatsList", stats, "brokerAddr", broker.routeAddress(),
                "totalDiff", all.stream().mapToLong((row) -> row.queue.lag()).sum(),
                "totalInflightDiff", all.stream().mapToLong(Progress::inFlightCount).sum())));
        });
    }

    private static Map<String, List<Progress>> progressOfAll(
        final Admin admin, final Predicate<String> isWanted, final Map<String, Activity> activities)
    {
        final List<TopicInfo> topics = admin.listTopics();
        final Map<String, List<Admin.GroupQueue>> storedByGroup = new HashMap<>();
        activities.keySet().forEach((group) -> storedByGroup.put(group, List.of()));
        admin.listGroups().forEach((group) -> storedByGroup.put(group.name(), group.queues()));

        final Map<String, List<Progress>> groups = new TreeMap<>();
        storedByGroup.forEach((group, stored) ->
        {
            final Activity activity = activities.getOrDefault(group, new Activity(Set.of(), false, Map.of()));
            groups.put(group, progress(admin, stored, activity, withRetries(topics, group)
                .filter(isConsumed(stored, activity))
                .filter((topic) -> isWanted.test(topic.name()) && activity.keeps(topic.name()))));
        });

        return groups;
    }

    /** Tools expect a row for the retry topic of a group before its first retry. */
    private static Stream<TopicInfo> withRetries(final List<TopicInfo> topics, final String group)
    {
        final String name = SystemTopics.RETRY_PREFIX + group;

        return topics.stream().map(TopicInfo::name).anyMatch(name::equals) ? topics.stream() :
            Stream.concat(topics.stream(), Stream.of(new TopicInfo(name, TopicAdmin.IMPLIED_ID, 1)));
    }

    private Activity activity(final Broker broker, final String group)
    {
        final Set<String> topics = clients.consumers(broker, group).stream()
            .flatMap((member) -> member.subscriptions().keySet().stream()).collect(Collectors.toSet());
        final boolean sharesOffsets = clients.consumers(broker, group).stream().anyMatch((it) -> !it.isBroadcasting());

        return new Activity(topics, sharesOffsets, consuming.at(broker).pulledOffsets(group));
    }

    private static Predicate<TopicInfo> isConsumed(final List<Admin.GroupQueue> stored, final Activity activity)
    {
        final Set<Integer> topicIds = stored.stream().map(Admin.GroupQueue::topicId).collect(Collectors.toSet());

        return (topic) -> topicIds.contains(topic.topicId()) ||
            activity.sharesOffsets && activity.subscribed.contains(topic.name());
    }

    /** A row for each read queue of the topics. Without a stored offset, all its messages are lag. */
    private static List<Progress> progress(
        final Admin admin, final List<Admin.GroupQueue> stored, final Activity activity, final Stream<TopicInfo> topics)
    {
        final Map<QueueId, Admin.GroupQueue> queues = new HashMap<>();
        stored.forEach((queue) -> queues.put(new QueueId(queue.topicId(), queue.queueId()), queue));

        // A topic can be deleted after it was listed.
        return topics.flatMap((topic) -> IntStream.range(0, topic.readQueueCount()).mapToObj((id) -> Errors.orNull(() ->
        {
            final Admin.GroupQueue queue = queues.computeIfAbsent(
                new QueueId(topic.topicId(), id), (key) -> unread(key, range(admin, topic, id)));
            return new Progress(topic.name(), queue,
                activity.pulledOffsets.getOrDefault(new QueueName(topic.name(), id), 0L),
                storeTimeBefore(admin, topic.topicId(), id, queue.committedOffset()));
        }))).filter(Objects::nonNull).toList();
    }

    private static Admin.GroupQueue unread(final QueueId id, final QueueOffsets range)
    {
        return new Admin.GroupQueue(id.topicId(), id.queueId(), GroupOffset.NONE, range.maxOffset(),
            range.maxOffset() - range.minOffset(), 0, "");
    }

    /** Of the message before an offset, or else of the first one that is retained; 0 if there is none. */
    private static long storeTimeBefore(final Admin admin, final int topicId, final int queueId, final long queueOffset)
    {
        final MessageLocation last = queueOffset > 0 ? admin.locate(topicId, queueId, queueOffset - 1) : null;

        return null != last && last.isMessage() ? last.storeTimestampMs() : 0;
    }

    /** RocketMQ's {@code ConsumeStats}. */
    private static Object toJson(final Request request, final List<Progress> rows)
    {
        final Map<Object, Object> table = new LinkedHashMap<>();
        rows.forEach((row) -> table.put(QueueTables.key(request, row.topic, row.queue.queueId()), row.toJson()));

        return Map.of(
            "offsetTable", table, "consumeTps", rows.stream().mapToDouble((row) -> row.queue.perSecond()).sum());
    }

    private record QueueId(int topicId, int queueId)
    {
    }

    private record Activity(Set<String> subscribed, boolean sharesOffsets, Map<QueueName, Long> pulledOffsets)
    {
        /** False if the connected members read only other topics. */
        boolean keeps(final String topic)
        {
            return subscribed.isEmpty() || subscribed.contains(topic) ||
                pulledOffsets.keySet().stream().map(QueueName::topic).anyMatch(topic::equals);
        }
    }

    private record Progress(String topic, Admin.GroupQueue queue, long pulledOffset, long lastTimestampMs)
    {
        long consumedOffset()
        {
            return queue.maxOffset() - queue.lag();
        }

        long inFlightCount()
        {
            return Math.max(0, Math.min(pulledOffset, queue.maxOffset()) - consumedOffset());
        }

        Object toJson()
        {
            return Map.of("brokerOffset", queue.maxOffset(), "consumerOffset", consumedOffset(),
                "pullOffset", consumedOffset() + inFlightCount(), "lastTimestamp", lastTimestampMs);
        }
    }
}
