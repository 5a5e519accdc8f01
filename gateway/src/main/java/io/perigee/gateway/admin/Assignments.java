package io.perigee.gateway.admin;

import io.perigee.client.BrokerInfo;
import io.perigee.client.consumer.AllocateMessageQueueStrategy;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueAveragely;
import io.perigee.client.consumer.rebalance.AllocateMessageQueueAveragelyByCircle;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.common.message.MessageQueue;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Divides the queues for push consumers that leave rebalancing to the broker, as RocketMQ does. A group pulls a topic
 * unless it is set to pop it. Both modes use the same offsets, so a change repeats messages but skips none.
 */
public final class Assignments
{
    private static final String GROUP = "consumerGroup";
    private static final int ALL_QUEUES = -1;
    private static final AllocateMessageQueueStrategy AVERAGE = new AllocateMessageQueueAveragely();
    private static final AllocateMessageQueueStrategy CIRCLE = new AllocateMessageQueueAveragelyByCircle();

    private final Cluster cluster;
    private final ClientTable clients;
    private final StoredSettings tables;

    private record Query(
        String group, String topic, String clientId, boolean isBroadcasting, AllocateMessageQueueStrategy strategy)
    {
    }

    public Assignments(final Cluster cluster, final ClientTable clients, final StoredSettings tables)
    {
        this.cluster = cluster;
        this.clients = clients;
        this.tables = tables;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.QUERY_ASSIGNMENT,
            (request) -> request.caller().require(Right.GROUPS, request.command().json().text(GROUP)), this::onQuery);
        requests.atBroker(RequestCode.SET_MESSAGE_REQUEST_MODE,
            (request) -> request.caller().require(Right.MANAGE, request.command().json().text(GROUP)), this::onSetMode);
    }

    private void onSetMode(final Request request)
    {
        final JsonObject body = request.command().json();
        final String group = NameChecks.checkGroup(body.text(GROUP));
        final String topic = NameChecks.checkTopic(body.text("topic"));
        final int share = switch (body.text("mode"))
        {
            case "PULL" -> SettingsTable.PULL;
            case "POP" -> Math.max(0, body.intValue("popShareQueueNum", 0));
            default -> throw new Refusal(ResultCode.SYSTEM_ERROR, "The mode must be PULL or POP");
        };
        if (topic.startsWith(SystemTopics.RETRY_PREFIX))
        {
            throw new Refusal(ResultCode.NO_PERMISSION, "Retries are always pulled: name the topic of the messages");
        }

        final SettingsTable table = tables.at(request.broker());
        request.admin(
            (admin) ->
            {
                // A misspelt topic is refused, but the setting of a deleted one can be removed.
                if (SettingsTable.PULL == table.refresh(admin).popShare(group, topic))
                {
                    admin.describeTopic(topic);
                }
                return table.put(admin, request.caller().name(), SettingsTable.popShareOf(group, topic, share));
            },
            (hasChanged) ->
            {
                if (hasChanged)
                {
                    request.caller().onChange("group-alter", "group " + group);
                }
                request.reply(Command.success());
            });
    }

    private void onQuery(final Request request)
    {
        final JsonObject body = request.command().json();
        final Query query =
            new Query(NameChecks.checkGroup(body.text(GROUP)), body.text("topic"), body.text("clientId", ""),
            "BROADCASTING".equals(body.text("messageModel", "")),
            CIRCLE.getName().equals(body.text("strategyName", "")) ? CIRCLE : AVERAGE);
        final String retries = SystemTopics.RETRY_PREFIX + query.group;
        if (query.topic.startsWith(retries + "_") || query.topic.startsWith(retries + "+"))
        {
            // A client that pulls subscribes to RocketMQ's topic for retries of pops. Here they stay in their queue.
            reply(request, List.of(), SettingsTable.PULL);
            return;
        }

        request.caller().require(Right.READ, NameChecks.checkTopic(query.topic));
        cluster.route(query.topic, (status, route) -> request.attempt(() ->
        {
            final SettingsTable table = tables.at(request.broker());
            final List<MessageQueue> queues = queuesOf(query.topic, route);
            if (ErrorCode.ROUTE_INCOMPLETE == status || queues.isEmpty() && ErrorCode.OK != status || !table.isRead())
            {
                keepAssignment(request);
            }
            else
            {
                assign(request, query, queues, table.popShare(query.group, query.topic));
            }
        }));
    }

    /** Sorted. As in its route, a topic of retries has a queue at each broker before it is created. */
    private List<MessageQueue> queuesOf(final String topic, final List<BrokerInfo> route)
    {
        final Map<String, Integer> counts = new TreeMap<>();
        if (topic.startsWith(SystemTopics.RETRY_PREFIX))
        {
            cluster.brokers().forEach((broker) -> counts.put(broker.name(), 1));
        }
        route.forEach(
            (info) -> counts.put(info.name(), 0 == (info.permission() & Permission.READ) ? 0 : info.readQueueCount()));

        return counts.keySet().stream().flatMap((name) ->
            IntStream.range(0, counts.get(name)).mapToObj((id) -> new MessageQueue(topic, name, id))).toList();
    }

    private void assign(final Request request, final Query query, final List<MessageQueue> queues, final int share)
    {
        final List<String> ids = clients.consumers(request.broker(), query.group).stream()
            .map(Member::clientId).distinct().sorted().toList();
        final int index = ids.indexOf(query.clientId);
        if (query.isBroadcasting || queues.isEmpty())
        {
            reply(request, queues, SettingsTable.PULL);
        }
        else if (SettingsTable.PULL != share && (0 == share || share >= ids.size() - 1))
        {
            reply(request, queues.stream()
                .map((queue) -> new MessageQueue(query.topic, queue.getBrokerName(), ALL_QUEUES)).toList(), share);
        }
        else if (ids.isEmpty())
        {
            keepAssignment(request);
        }
        else if (index < 0)
        {
            reply(request, List.of(), share);
        }
        else if (SettingsTable.PULL != share && ids.size() > queues.size())
        {
            reply(request, List.of(queues.get(index % queues.size())), share);
        }
        else
        {
            reply(request, IntStream.rangeClosed(0, Math.max(0, share))
                .mapToObj((i) -> query.strategy.allocate(query.group, ids.get((index + i) % ids.size()), queues, ids))
                .flatMap(List::stream).toList(), share);
        }
    }

    /** The client queries again soon. After an error it could switch to its own rebalancing. */
    private static void keepAssignment(final Request request)
    {
        request.reply(Command.success().json(Map.of()));
    }

    private static void reply(final Request request, final List<MessageQueue> queues, final int share)
    {
        final String mode = SettingsTable.PULL == share ? "PULL" : "POP";
        request.reply(Command.success().json(Map.of("messageQueueAssignments", queues.stream().distinct()
            .map((queue) -> Map.of("mode", mode, "messageQueue",
            Map.of("topic", queue.getTopic(), "brokerName", queue.getBrokerName(), "queueId", queue.getQueueId())))
            .toList())));
    }
}
