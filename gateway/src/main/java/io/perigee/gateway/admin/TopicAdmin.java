package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.Handler;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Right;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Creates, alters, describes and deletes topics. */
public final class TopicAdmin
{
    private static final long ROUTE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long ROUTE_PAUSE_MS = 5;
    /** Apache's proxy takes the checks of transactions only for a topic of the type TRANSACTION. */
    private static final Pattern MESSAGE_TYPE = Pattern.compile("\\+message\\.type=([^,]*)|-message\\.type");
    private static final List<String> TYPES = List.of("NORMAL", "FIFO", "DELAY", "TRANSACTION", "MIXED", "UNSPECIFIED");

    private final Loop loop;
    private final Cluster cluster;
    private final StoredSettings tables;

    public TopicAdmin(final Loop loop, final Cluster cluster, final StoredSettings tables)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.tables = tables;
    }

    public void addRequests(final RequestTable requests)
    {
        requests.atBroker(RequestCode.UPDATE_AND_CREATE_TOPIC, Need.right(Right.MANAGE, "topic"), this::onUpdate);
        requests.atBroker(RequestCode.DELETE_TOPIC_IN_BROKER, Need.right(Right.MANAGE, "topic"), this::onDelete);
        requests.atBroker(RequestCode.GET_TOPIC_CONFIG, Needs.SEE_TOPIC, this::onDescribe);

        // Tools clean up at the NameServers after a deletion. Here the broker has done that.
        final Handler acknowledge = (request) -> request.reply(Command.success());
        requests.atNameServer(RequestCode.DELETE_TOPIC_IN_NAMESRV, Need.USER, acknowledge);
        requests.atNameServer(RequestCode.DELETE_KV_CONFIG, Need.USER, acknowledge);
    }

    private void onUpdate(final Request request)
    {
        final Command command = request.command();
        final String topic = command.text("topic");
        final int readCount = command.intValue("readQueueNums");
        final int writeCount = command.intValue("writeQueueNums");
        final int permission = command.intValue("perm") & Permission.READ_WRITE;
        final String type = messageType(command);
        final SettingsTable table = tables.at(request.broker());
        if (readCount < 1 || writeCount < 1)
        {
            throw Refusals.of(ErrorCode.QUEUE_COUNT_INVALID, topic);
        }

        request.admin(
            (admin) ->
            {
                Errors.ignore(ErrorCode.TOPIC_EXISTS, () -> admin.createTopic(topic, Math.max(readCount, writeCount)));
                if (null != type)
                {
                    table.putMessageType(admin, topic, type);
                }
                return admin.alterTopic(topic, readCount, writeCount, permission);
            },
            (stored) ->
            {
                request.caller().onChange("topic-alter", "topic " + topic);
                replyWhenRouted(request, loop.nowNs(), (route) -> null != route &&
                    readCount == route.readQueueCount() && writeCount == route.writeQueueCount() &&
                    stored.permission() == route.permission());
            });
    }

    /** Null if the request leaves it unchanged. */
    private static String messageType(final Command update)
    {
        final Matcher change = MESSAGE_TYPE.matcher(update.text("attributes", ""));
        final String type = change.find() ? Objects.toString(change.group(1), SettingsTable.ANY_TYPE) : null;
        if (null != type && !TYPES.contains(type))
        {
            throw Refusal.invalid("message.type must be one of " + TYPES);
        }

        return type;
    }

    private void onDelete(final Request request)
    {
        final String topic = request.command().text("topic");
        final SettingsTable table = tables.at(request.broker());
        final Function<Admin, Boolean> delete = (admin) ->
        {
            final boolean existed = Errors.ignore(ErrorCode.TOPIC_NOT_FOUND, () -> admin.deleteTopic(topic));
            table.putMessageType(admin, topic, SettingsTable.ANY_TYPE);
            return existed;
        };

        request.admin(delete, (existed) ->
        {
            if (existed)
            {
                request.caller().onChange("topic-delete", "topic " + topic);
            }
            replyWhenRouted(request, loop.nowNs(), Objects::isNull);
        });
    }

    /** A client that reads the former route after the response would keep it for 30 s. */
    private void replyWhenRouted(final Request request, final long startNs, final Predicate<BrokerInfo> isExpected)
    {
        cluster.route(request.command().text("topic"), (code, route) ->
        {
            final BrokerInfo own =
                route.stream().filter((info) -> info.name().equals(request.broker().name())).findAny().orElse(null);
            if (isExpected.test(own) || loop.nowNs() - startNs > ROUTE_TIMEOUT_NS)
            {
                request.reply(Command.success());
            }
            else
            {
                loop.after(ROUTE_PAUSE_MS, () -> replyWhenRouted(request, startNs, isExpected));
            }
        });
    }

    private void onDescribe(final Request request)
    {
        final String topic = request.command().text("topic");
        request.admin((admin) -> admin.describeTopic(topic), (info) -> request.reply(Command.success().json(Map.of(
            "topicName", topic,
            "readQueueNums", info.readQueueCount(),
            "writeQueueNums", info.writeQueueCount(),
            "perm", info.permission(),
            "attributes", Map.of("message.type", tables.at(request.broker()).messageType(topic))))));
    }
}
