package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.route.Routes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Right;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Creates, alters, describes and deletes topics. */
public final class TopicAdmin
{
    /** The id of a topic that has a route without being stored, such as a retry topic before the first retry. */
    static final int IMPLIED_ID = 0;

    /** A route of the first makes producers send to missing topics. They refuse to send to most of the others. */
    private static final Set<String> RESERVED = Set.of(Cluster.DEFAULT_TOPIC, "SCHEDULE_TOPIC_XXXX", "SELF_TEST_TOPIC",
        "RMQ_SYS_TRANS_HALF_TOPIC", "RMQ_SYS_TRANS_OP_HALF_TOPIC", "TRANS_CHECK_MAX_TIME_TOPIC", "OFFSET_MOVED_EVENT",
        "CHECKPOINT_TOPIC");

    private final RouteChanges routes;
    private final BrokerCalls calls;
    private final StoredSettings tables;

    public TopicAdmin(final Loop loop, final Cluster cluster, final BrokerCalls calls, final StoredSettings tables)
    {
        this.routes = new RouteChanges(loop, cluster);
        this.calls = calls;
        this.tables = tables;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.UPDATE_AND_CREATE_TOPIC, Need.right(Right.MANAGE, "topic"), this::onUpdate);
        requests.atBroker(RequestCode.DELETE_TOPIC_IN_BROKER, Need.right(Right.MANAGE, "topic"), this::onDelete);
        requests.atBroker(RequestCode.GET_TOPIC_CONFIG, Needs.SEE_TOPIC, this::onDescribe);
        requests.atBroker(RequestCode.GET_ALL_TOPIC_CONFIG, Need.right(Right.MONITOR), this::onList);

        // Tools clean up at the NameServers after a deletion. Here the broker has done that.
        requests.atNameServer(
            RequestCode.DELETE_TOPIC_IN_NAMESRV, Need.USER, (request) -> request.reply(Command.success()));
    }

    /** A blocking call that continues with the topic of a request, as its route shows it. */
    static <T> Function<Admin, T> describeRouted(final Request request, final BiFunction<Admin, TopicInfo, T> next)
    {
        final String name = request.command().text("topic");
        final int impliedCount = Routes.impliedQueueCount(name, request.broker(), true);

        return (admin) ->
        {
            final TopicInfo stored = find(admin, name);
            if (null == stored && 0 == impliedCount)
            {
                throw Refusals.of(ErrorCode.TOPIC_NOT_FOUND, String.format("%.255s", name));
            }
            return next.apply(admin, null == stored ? new TopicInfo(name, IMPLIED_ID, impliedCount) : stored);
        };
    }

    private static TopicInfo find(final Admin admin, final String topic)
    {
        return Errors.orNull(() -> admin.describeTopic(NameChecks.checkTopic(topic)));
    }

    /** A topic always has queues, so a count of 0 keeps them and takes their permission away. */
    private void onUpdate(final Request request)
    {
        final Command command = request.command();
        final String topic = command.text("topic");
        final int readCount = command.intValue("readQueueNums");
        final int writeCount = command.intValue("writeQueueNums");
        final int permission = command.intValue("perm") &
            ((0 == readCount ? 0 : Permission.READ) | (0 == writeCount ? 0 : Permission.WRITE));
        final String type = TopicAttributes.messageType(command.text("attributes", ""));
        final SettingsTable table = tables.at(request.broker());
        if (readCount < 0 || writeCount < 0)
        {
            throw Refusals.of(ErrorCode.QUEUE_COUNT_INVALID, topic);
        }

        request.admin(
            change(request, (admin, exists) ->
            {
                final String formerType = exists ? table.refresh(admin).messageType(topic) : SettingsTable.ANY_TYPE;
                final SettingsTable.Change[] settings =
                    settings(topic, Objects.requireNonNullElse(type, formerType), command.isTrue("order"));
                table.check(admin, request.caller().name(), settings);

                Errors.ignore(ErrorCode.TOPIC_EXISTS,
                    () -> admin.createTopic(topic, Math.max(1, Math.max(readCount, writeCount))));
                final TopicInfo stored = admin.alterTopic(topic, readCount, writeCount, permission);
                table.put(admin, request.caller().name(), settings);
                return stored;
            }),
            (stored) ->
            {
                request.caller().onChange("topic-alter", "topic " + topic);
                replyWhenRouted(request, (route) -> null != route && stored.permission() == route.permission() &&
                    stored.readQueueCount() == route.readQueueCount() &&
                    stored.writeQueueCount() == route.writeQueueCount());
            });
    }

    /** Tools delete at one broker after the other, and stop at an error. The rest of the topic would get its keys. */
    private void onDelete(final Request request)
    {
        final String topic = request.command().text("topic");
        calls.afterOthers(request, calls.all(), (broker, admin) -> find(admin, topic), () -> delete(request));
    }

    private void delete(final Request request)
    {
        final String topic = request.command().text("topic");
        final SettingsTable table = tables.at(request.broker());
        final Function<Admin, Boolean> delete = change(request, (admin, exists) ->
        {
            final boolean existed = exists && Errors.ignore(ErrorCode.TOPIC_NOT_FOUND, () -> admin.deleteTopic(topic));
            // Settings that stay are replaced when the gateway creates the topic again.
            Errors.ignore(ErrorCode.BROKER_DRAINED,
                () -> table.put(admin, request.caller().name(), settings(topic, SettingsTable.ANY_TYPE, false)));
            return existed;
        });

        request.admin(delete, (existed) ->
        {
            if (existed)
            {
                request.caller().onChange("topic-delete", "topic " + topic);
            }
            replyWhenRouted(request, Objects::isNull);
        });
    }

    /** A blocking call that checks the name of the request's topic, and continues with whether the topic exists. */
    private static <T> Function<Admin, T> change(final Request request, final BiFunction<Admin, Boolean, T> next)
    {
        final String topic = request.command().text("topic");
        final Broker broker = request.broker();
        final boolean isReserved = RESERVED.contains(topic) || topic.startsWith("rmq_sys_") ||
            topic.equals(broker.name()) || topic.equals(broker.info().cluster()) || topic.equals(broker.replyTopic());

        return (admin) -> Errors.withResult(ErrorCode.TOPIC_NAME_INVALID, ResultCode.INVALID_PARAMETER, () ->
        {
            if (topic.isBlank())
            {
                throw new PerigeeException(ErrorCode.TOPIC_NAME_INVALID, "it is blank");
            }
            final boolean exists = null != find(admin, topic);
            if (isReserved && !exists)
            {
                throw new Refusal(ResultCode.INVALID_PARAMETER,
                    "RocketMQ reserves the name " + topic + " for a system topic: choose another one");
            }
            return next.apply(admin, exists);
        });
    }

    private static SettingsTable.Change[] settings(final String topic, final String type, final boolean isOrdered)
    {
        return new SettingsTable.Change[]{
            SettingsTable.messageTypeOf(topic, type), SettingsTable.orderOf(topic, isOrdered) };
    }

    private void replyWhenRouted(final Request request, final Predicate<BrokerInfo> isExpected)
    {
        routes.await(
            request.broker(), request.command().text("topic"), isExpected, () -> request.reply(Command.success()));
    }

    private void onDescribe(final Request request)
    {
        final SettingsTable table = tables.at(request.broker());
        request.admin(describeRouted(request, (admin, topic) -> toJson(topic, table.refresh(admin), true)),
            (config) -> request.reply(Command.success().json(config)));
    }

    private void onList(final Request request)
    {
        request.admin(tables.at(request.broker())::refresh, (table) -> request.admin(Admin::listTopics, (topics) ->
        {
            final Map<String, Object> configs = topics.stream().filter((one) -> request.caller().seesTopic(one.name()))
                .collect(Collectors.toMap(TopicInfo::name, (topic) -> toJson(topic, table, false)));
            request.reply(Command.success().json(Map.of("topicConfigTable", configs)));
        }));
    }

    /**
     * RocketMQ's {@code TopicConfig}.
     *
     * @param needsType for Apache's proxy, which refuses a topic without one. RocketMQ would refuse to import MIXED.
     */
    private static Object toJson(final TopicInfo topic, final SettingsTable table, final boolean needsType)
    {
        final String type = table.messageType(topic.name());

        return Map.of(
            "topicName", topic.name(),
            "readQueueNums", topic.readQueueCount(),
            "writeQueueNums", topic.writeQueueCount(),
            "perm", topic.permission(),
            "order", table.isOrdered(topic.name()),
            "attributes", needsType || !SettingsTable.ANY_TYPE.equals(type) ? Map.of("message.type", type) : Map.of());
    }
}
