package io.perigee.gateway.admin;

import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The key-value store of RocketMQ's NameServer. Perigee's NameServers store nothing, so each broker keeps a copy. */
public final class KeyValueAdmin
{
    /** Its keys are topics. */
    private static final String ORDER_NAMESPACE = "ORDER_TOPIC_CONFIG";

    private final BrokerCalls calls;
    private final StoredSettings tables;

    public KeyValueAdmin(final BrokerCalls calls, final StoredSettings tables)
    {
        this.calls = calls;
        this.tables = tables;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atNameServer(RequestCode.PUT_KV_CONFIG, Need.USER, this::onPut);
        requests.atNameServer(RequestCode.GET_KV_CONFIG, Need.USER, this::onGet);
        requests.atNameServer(RequestCode.DELETE_KV_CONFIG, Need.USER, this::onDelete);
        requests.atNameServer(RequestCode.GET_KVLIST_BY_NAMESPACE, Need.USER, this::onList);
    }

    private void onPut(final Request request)
    {
        write(request, request.command().text("value"));
    }

    private void onGet(final Request request)
    {
        final String key = request.command().text("key");
        read(request, (values) ->
            request.reply(values.containsKey(key) ? Command.success().with("value", values.get(key)) : notFound()));
    }

    private void onList(final Request request)
    {
        read(request, (values) ->
            request.reply(values.isEmpty() ? notFound() : Command.success().json(Map.of("table", values))));
    }

    /** Tools send this after each deletion of a topic or group, so a missing key needs no right. */
    private void onDelete(final Request request)
    {
        final String key = request.command().text("key");
        read(request, (values) ->
        {
            if (values.containsKey(key))
            {
                write(request, null);
            }
            else
            {
                request.reply(Command.success());
            }
        });
    }

    /** The newest copy counts, because a broker misses the changes while it is down. */
    private void read(final Request request, final Consumer<Map<String, String>> onValues)
    {
        final String namespace = namespace(request);
        calls.each(request, brokers(), (broker, admin) -> tables.at(broker).refresh(admin), (answers) ->
        {
            final Map<String, SettingsTable.Row> visible = new TreeMap<>();
            answers.forEach((answer) -> answer.value().values(namespace).forEach((key, row) ->
            {
                if (answer.caller().seesTopic(nameInPolicy(namespace, key)))
                {
                    visible.merge(key, row, (one, other) -> one.writtenMs() < other.writtenMs() ? other : one);
                }
            }));
            onValues.accept(
                visible.keySet().stream().collect(Collectors.toMap((key) -> key, (key) -> visible.get(key).value())));
        });
    }

    /** Checks the brokers before it changes one. A null value deletes the key, at all brokers, or it would return. */
    private void write(final Request request, final String value)
    {
        final String namespace = namespace(request);
        final String key = request.command().text("key");
        final String name = NameChecks.checkTopic(nameInPolicy(namespace, key));
        final List<Broker> brokers = null == value ? calls.all() : brokers();
        brokers.forEach((broker) -> calls.caller(request, broker).require(Right.MANAGE, name));

        final Map<Broker, String> users = brokers.stream()
            .collect(Collectors.toMap((broker) -> broker, (broker) -> calls.caller(request, broker).name()));
        final SettingsTable.Change change = SettingsTable.valueOf(namespace, key, value);
        final Consumer<List<BrokerCalls.Answer<Boolean>>> reply = (answers) ->
        {
            answers.get(0).caller().onChange("value-alter", name);
            request.reply(Command.success());
        };

        calls.each(request, brokers, (broker, admin) -> tables.at(broker).check(admin, users.get(broker), change),
            (checked) -> calls.again(
                request, checked, (broker, admin) -> tables.at(broker).put(admin, users.get(broker), change), reply));
    }

    private List<Broker> brokers()
    {
        final List<Broker> brokers = calls.reachable();
        if (brokers.isEmpty())
        {
            throw Refusals.of(ErrorCode.NO_BROKER, "");
        }

        return brokers;
    }

    private static String namespace(final Request request)
    {
        return NameChecks.checkTopic(request.command().text("namespace"));
    }

    private static String nameInPolicy(final String namespace, final String key)
    {
        return ORDER_NAMESPACE.equals(namespace) ? key : namespace;
    }

    private static Command notFound()
    {
        return Command.response(ResultCode.QUERY_NOT_FOUND, "No such value is stored");
    }
}
