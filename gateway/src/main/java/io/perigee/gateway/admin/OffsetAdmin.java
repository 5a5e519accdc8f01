package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.QueueOffsets;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Reports the offsets of topics and groups, and resets groups. Methods that take an {@link Admin} run on a worker. */
public final class OffsetAdmin
{
    private static final int UNSET = -1;

    private final Loop loop;

    public OffsetAdmin(final Loop loop)
    {
        this.loop = loop;
    }

    public void addRequests(final RequestTable requests)
    {
        requests.atBroker(RequestCode.GET_TOPIC_STATS_INFO, Needs.SEE_TOPIC, this::onTopicStatus);
        requests.atBroker(RequestCode.GET_CONSUME_STATS, Needs.seeGroup("consumerGroup"), this::onProgress);
        requests.atBroker(RequestCode.INVOKE_BROKER_TO_RESET_OFFSET,
            Need.right(Right.MANAGE, "group").and(Needs.SEE_TOPIC), OffsetAdmin::onReset);
    }

    /** The route of a retry topic also names brokers that do not have it. */
    private void onTopicStatus(final Request request)
    {
        final String topic = request.command().text("topic");
        request.admin((admin) -> Errors.orElse(ErrorCode.TOPIC_NOT_FOUND, () -> ranges(admin, topic), Map.of()),
            (final Map<Integer, Object> rows) -> replyByQueue(request, rows));
    }

    private Map<Integer, Object> ranges(final Admin admin, final String name)
    {
        final TopicInfo topic = admin.describeTopic(name);
        final Map<Integer, Object> rows = new TreeMap<>();
        for (int queueId = 0; queueId < topic.queueCount(); queueId++)
        {
            final QueueOffsets range = admin.queueOffsets(name, queueId);
            rows.put(queueId, Map.of(
                "minOffset", range.minOffset(),
                "maxOffset", range.maxOffset(),
                "lastUpdateTimestamp", storeTimeBefore(admin, topic.topicId(), queueId, range.maxOffset())));
        }

        return rows;
    }

    private void onProgress(final Request request)
    {
        final String only = request.command().text("topic", "");
        request.admin((admin) -> progress(admin, request.command().text("consumerGroup")), (rows) ->
        {
            final Map<Object, Object> table = new LinkedHashMap<>();
            double perSecond = 0;
            for (final Progress row : rows)
            {
                if ((only.isEmpty() || only.equals(row.topic)) && request.caller().seesTopic(row.topic))
                {
                    table.put(queue(request, row.topic, row.queue.queueId()), row.toJson());
                    perSecond += row.queue.perSecond();
                }
            }
            request.reply(Command.success().json(Map.of("offsetTable", table, "consumeTps", perSecond)));
        });
    }

    private List<Progress> progress(final Admin admin, final String group)
    {
        final Map<Integer, String> topics =
            admin.listTopics().stream().collect(Collectors.toMap(TopicInfo::topicId, TopicInfo::name));
        final List<Admin.GroupQueue> queues =
            Errors.orElse(ErrorCode.GROUP_NOT_FOUND, () -> admin.describeGroup(group).queues(), List.of());

        return queues.stream().filter((queue) -> topics.containsKey(queue.topicId()))
            .map((queue) -> new Progress(topics.get(queue.topicId()), queue,
                storeTimeBefore(admin, queue.topicId(), queue.queueId(), queue.committedOffset())))
            .toList();
    }

    /** Of the message before an offset; 0 if there is none. */
    private long storeTimeBefore(final Admin admin, final int topicId, final int queueId, final long queueOffset)
    {
        final Admin.Backlog rest = queueOffset > 0 ? admin.backlog(topicId, queueId, queueOffset - 1) : null;

        return null == rest || 0 == rest.bytes() ? 0 : loop.epochMs() - rest.ageMs();
    }

    /** Running consumers get the new offsets with their next pull. */
    private static void onReset(final Request request)
    {
        final Command command = request.command();
        request.admin((admin) -> reset(admin, command), (offsets) ->
        {
            request.caller().onChange(
                "offset-reset", "topic " + command.text("topic") + " group " + command.text("group"));
            replyByQueue(request, offsets);
        });
    }

    /** Returns the offsets of the group afterwards. Without {@code isForce}, a time moves it only backwards. */
    private static Map<Integer, Long> reset(final Admin admin, final Command command)
    {
        final String group = command.text("group");
        final String topic = command.text("topic");
        final int onlyQueueId = command.intValue("queueId", UNSET);
        final long offset = onlyQueueId < 0 ? UNSET : command.longValue("offset", UNSET);
        final long timestampMs = command.longValue("timestamp");
        final List<Integer> queueIds = onlyQueueId >= 0 ? List.of(onlyQueueId) :
            IntStream.range(0, admin.describeTopic(topic).queueCount()).boxed().toList();

        final Map<Integer, Long> offsets = new TreeMap<>();
        final SortedMap<Integer, Long> moves = new TreeMap<>();
        for (final int queueId : queueIds)
        {
            final long target = offset >= 0 ? admin.queueOffsets(topic, queueId).nearest(offset) :
                timestampMs < 0 ? admin.queueOffsets(topic, queueId).maxOffset() :
                admin.searchOffset(topic, queueId, timestampMs).queueOffset();
            offsets.put(queueId, admin.committedOffset(group, topic, queueId));
            if (offset >= 0 || command.isTrue("isForce") || target < offsets.get(queueId))
            {
                moves.put(queueId, target);
            }
        }
        admin.resetQueues(group, topic, moves);
        offsets.putAll(moves);

        return offsets;
    }

    private static void replyByQueue(final Request request, final Map<Integer, ?> rows)
    {
        final Map<Object, Object> table = new LinkedHashMap<>();
        rows.forEach((queueId, row) -> table.put(queue(request, request.command().text("topic"), queueId), row));
        request.reply(Command.success().json(Map.of("offsetTable", table)));
    }

    private static Object queue(final Request request, final String topic, final int queueId)
    {
        return Map.of("brokerName", request.broker().name(), "queueId", queueId, "topic", topic);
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
