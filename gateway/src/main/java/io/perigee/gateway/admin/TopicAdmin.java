package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.TopicInfo;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.gateway.route.Routes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Right;

import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Creates, alters, describes and deletes topics. */
public final class TopicAdmin
{
    /** The id of a topic that has a route without being stored, such as a retry topic before the first retry. */
    static final int IMPLIED_ID = 0;

    private final RouteChanges routes;
    private final StoredSettings tables;

    public TopicAdmin(final Loop loop, final Cluster cluster, final StoredSettings tables)
    {
        this.routes = new RouteChanges(loop, cluster);
        this.tables = tables;
    }

    public void addRequests(final RequestTable requests)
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

        return (admin) -> next.apply(admin, 0 == impliedCount ? admin.describeTopic(name) : Errors.orElse(
            ErrorCode.TOPIC_NOT_FOUND, () -> admin.describeTopic(name), new TopicInfo(name, IMPLIED_ID, impliedCount)));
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
            (admin) ->
            {
                Errors.ignore(ErrorCode.TOPIC_EXISTS,
                    () -> admin.createTopic(topic, Math.max(1, Math.max(readCount, writeCount))));
                if (null != type)
                {
                    table.putMessageType(admin, topic, type);
                }
                table.putOrdered(admin, topic, command.isTrue("order"));
                return admin.alterTopic(topic, readCount, writeCount, permission);
            },
            (stored) ->
            {
                request.caller().onChange("topic-alter", "topic " + topic);
                replyWhenRouted(request, (route) -> null != route && stored.permission() == route.permission() &&
                    stored.readQueueCount() == route.readQueueCount() &&
                    stored.writeQueueCount() == route.writeQueueCount());
            });
    }

    private void onDelete(final Request request)
    {
        final String topic = request.command().text("topic");
        final SettingsTable table = tables.at(request.broker());
        final Function<Admin, Boolean> delete = (admin) ->
        {
            final boolean existed = Errors.ignore(ErrorCode.TOPIC_NOT_FOUND, () -> admin.deleteTopic(topic));
            table.putMessageType(admin, topic, SettingsTable.ANY_TYPE);
            table.putOrdered(admin, topic, false);
            return existed;
        };

        request.admin(delete, (existed) ->
        {
            if (existed)
            {
                request.caller().onChange("topic-delete", "topic " + topic);
            }
            replyWhenRouted(request, Objects::isNull);
        });
    }

    private void replyWhenRouted(final Request request, final Predicate<BrokerInfo> isExpected)
    {
        routes.await(
            request.broker(), request.command().text("topic"), isExpected, () -> request.reply(Command.success()));
    }

    private void onDescribe(final Request request)
    {
        final SettingsTable table = tables.at(request.broker());
        request.admin(describeRouted(request, (admin, topic) -> toJson(topic, table.refresh(admin))),
            (config) -> request.reply(Command.success().json(config)));
    }

    private void onList(final Request request)
    {
        request.admin(tables.at(request.broker())::refresh, (table) -> request.admin(Admin::listTopics, (topics) ->
        {
            final Map<String, Object> configs = topics.stream().filter((one) -> request.caller().seesTopic(one.name()))
                .collect(Collectors.toMap(TopicInfo::name, (topic) -> toJson(topic, table)));
            request.reply(Command.success().json(Map.of("topicConfigTable", configs)));
        }));
    }

    /** RocketMQ's {@code TopicConfig}. */
    private static Object toJson(final TopicInfo topic, final SettingsTable table)
    {
        return Map.of(
            "topicName", topic.name(),
            "readQueueNums", topic.readQueueCount(),
            "writeQueueNums", topic.writeQueueCount(),
            "perm", topic.permission(),
            "order", table.isOrdered(topic.name()),
            "attributes", Map.of("message.type", table.messageType(topic.name())));
    }
}
