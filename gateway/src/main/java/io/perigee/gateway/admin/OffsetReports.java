package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.QueueOffsets;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
    private final Loop loop;
    private final ClientTable clients;
    private final StoredSettings tables;

    public OffsetReports(final Loop loop, final ClientTable clients, final StoredSettings tables)
    {
        this.loop = loop;
        this.clients = clients;
        this.tables = tables;
    }

    public void addRequests(final RequestTable requests)
    {
        requests.atBroker(RequestCode.GET_TOPIC_STATS_INFO, Needs.SEE_TOPIC, this::onTopicStatus);
        requests.atBroker(RequestCode.GET_EARLIEST_MSG_STORETIME, Needs.SEE_TOPIC, OffsetReports::onEarliestTime);
        requests.atBroker(RequestCode.GET_CONSUME_STATS, Needs.seeGroup("consumerGroup"), this::onProgress);
        requests.atBroker(RequestCode.QUERY_TOPICS_BY_CONSUMER, Needs.seeGroup("group"), this::onTopicsOfGroup);
        requests.atBroker(RequestCode.GET_BROKER_CONSUME_STATS, Need.right(Right.MONITOR), this::onProgressOfAll);
    }

    private void onTopicStatus(final Request request)
    {
        request.admin(TopicAdmin.describeRouted(request, this::ranges), (rows) -> QueueTables.reply(request, rows));
    }

    private Map<Integer, Object> ranges(final Admin admin, final TopicInfo topic)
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
        request.admin(
            (admin) -> Errors.orElse(
                ErrorCode.TOPIC_NOT_FOUND, () -> admin.searchOffset(topic, queueId, 0).storeTimestampMs(), -1L),
            (timestampMs) -> request.reply(Command.success().with("timestamp", timestampMs)));
    }

    private void onProgress(final Request request)
    {
        final Command query = request.command();
        final String list = query.text("topicList", "");
        final Set<String> named = Stream.of((list.isBlank() ? query.text("topic", "") : list).split(";"))
            .filter((topic) -> !topic.isBlank()).collect(Collectors.toSet());
        withProgress(request, query.text("consumerGroup"), named,
            (rows) -> request.reply(Command.success().json(toJson(request, rows))));
    }

    private void onTopicsOfGroup(final Request request)
    {
        withProgress(request, request.command().text("group"), Set.of(), (rows) -> request.reply(
            Command.success().json(Map.of("topicList", rows.stream().map(Progress::topic).distinct().toList()))));
    }

    /** @param named topics; empty for those that the group consumes. */
    private void withProgress(
        final Request request, final String group, final Set<String> named, final Consumer<List<Progress>> onRows)
    {
        final Set<String> subscribed = subscribedTopics(request.broker(), group);
        request.admin(
            (admin) ->
            {
                final List<Admin.GroupQueue> stored =
                    Errors.orElse(ErrorCode.GROUP_NOT_FOUND, () -> admin.describeGroup(group).queues(), List.of());
                return progress(admin, stored, withRetries(admin.listTopics(), group).filter(
                    named.isEmpty() ? isConsumed(stored, subscribed) : (topic) -> named.contains(topic.name())));
            },
            (rows) -> onRows.accept(rows.stream().filter((row) -> request.caller().seesTopic(row.topic)).toList()));
    }

    private void onProgressOfAll(final Request request)
    {
        final Broker broker = request.broker();
        final Map<String, Set<String>> subscribed = clients.consumerGroups(broker).stream()
            .collect(Collectors.toMap((group) -> group, (group) -> subscribedTopics(broker, group)));
        final Predicate<String> isWanted =
            request.command().isTrue("isOrder") ? tables.at(broker)::isOrdered : (topic) -> true;

        request.admin((admin) -> progressOfAll(admin, isWanted, subscribed), (groups) ->
        {
            groups.keySet().removeIf((group) -> !request.caller().seesGroup(group));
            final List<Object> stats = new ArrayList<>();
            groups.forEach((group, rows) -> stats.add(Map.of(group,
                rows.stream().collect(Collectors.groupingBy(Progress::topic)).values().stream()
                    .map((ofTopic) -> toJson(request, ofTopic)).toList())));
            final long lag = groups.values().stream().flatMap(List::stream).mapToLong((row) -> row.queue.lag()).sum();
            request.reply(Command.success().json(
                Map.of("consumeStatsList", stats, "brokerAddr", broker.routeAddress(), "totalDiff", lag)));
        });
    }

    private Map<String, List<Progress>> progressOfAll(
        final Admin admin, final Predicate<String> isWanted, final Map<String, Set<String>> subscribed)
    {
        final List<TopicInfo> topics = admin.listTopics();
        final Map<String, List<Admin.GroupQueue>> storedByGroup = new HashMap<>();
        subscribed.keySet().forEach((group) -> storedByGroup.put(group, List.of()));
        admin.listGroups().forEach((group) -> storedByGroup.put(group.name(), group.queues()));

        final Map<String, List<Progress>> groups = new TreeMap<>();
        storedByGroup.forEach((group, stored) -> groups.put(group, progress(admin, stored, withRetries(topics, group)
            .filter(isConsumed(stored, subscribed.getOrDefault(group, Set.of())))
            .filter((topic) -> isWanted.test(topic.name())))));

        return groups;
    }

    /** Tools expect a row for the retry topic of a group before its first retry. */
    private static Stream<TopicInfo> withRetries(final List<TopicInfo> topics, final String group)
    {
        final String name = SystemTopics.RETRY_PREFIX + group;

        return topics.stream().map(TopicInfo::name).anyMatch(name::equals) ? topics.stream() :
            Stream.concat(topics.stream(), Stream.of(new TopicInfo(name, TopicAdmin.IMPLIED_ID, 1)));
    }

    /** Broadcasting members keep their own offsets. */
    private Set<String> subscribedTopics(final Broker broker, final String group)
    {
        return clients.consumers(broker, group).stream().filter((member) -> !member.isBroadcasting())
            .flatMap((member) -> member.subscriptions().keySet().stream()).collect(Collectors.toSet());
    }

    private static Predicate<TopicInfo> isConsumed(final List<Admin.GroupQueue> stored, final Set<String> subscribed)
    {
        final Set<Integer> topicIds = stored.stream().map(Admin.GroupQueue::topicId).collect(Collectors.toSet());

        return (topic) -> topicIds.contains(topic.topicId()) || subscribed.contains(topic.name());
    }

    /** A row for each read queue of the topics. Without a stored offset, all its messages are lag. */
    private List<Progress> progress(
        final Admin admin, final List<Admin.GroupQueue> stored, final Stream<TopicInfo> topics)
    {
        final Map<QueueId, Admin.GroupQueue> queues = new HashMap<>();
        stored.forEach((queue) -> queues.put(new QueueId(queue.topicId(), queue.queueId()), queue));

        return topics.flatMap((topic) -> IntStream.range(0, topic.readQueueCount()).mapToObj((queueId) ->
        {
            final Admin.GroupQueue queue = queues.computeIfAbsent(
                new QueueId(topic.topicId(), queueId), (id) -> unread(id, range(admin, topic, queueId)));
            return new Progress(
                topic.name(), queue, storeTimeBefore(admin, topic.topicId(), queueId, queue.committedOffset()));
        })).toList();
    }

    private static Admin.GroupQueue unread(final QueueId id, final QueueOffsets range)
    {
        return new Admin.GroupQueue(id.topicId(), id.queueId(), GroupOffset.NONE, range.maxOffset(),
            range.maxOffset() - range.minOffset(), 0, "");
    }

    /** Of the message before an offset; 0 if there is none. */
    private long storeTimeBefore(final Admin admin, final int topicId, final int queueId, final long queueOffset)
    {
        final Admin.Backlog rest = queueOffset > 0 ? admin.backlog(topicId, queueId, queueOffset - 1) : null;

        return null == rest || 0 == rest.bytes() ? 0 : loop.epochMs() - rest.ageMs();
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

    private record Progress(String topic, Admin.GroupQueue queue, long lastTimestampMs)
    {
        Object toJson()
        {
            final long consumed = queue.maxOffset() - queue.lag();

            return Map.of("brokerOffset", queue.maxOffset(), "consumerOffset", consumed, "pullOffset", consumed,
                "lastTimestamp", lastTimestampMs);
        }
    }
}
