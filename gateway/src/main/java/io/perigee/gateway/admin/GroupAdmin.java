package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.internal.Names;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Configures, lists and deletes consumer groups. A group needs no creation: it starts with the default settings. */
public final class GroupAdmin
{
    private final StoredSettings tables;
    private final ClientTable clients;
    private final Memberships memberships;

    /** The gateway's own memberships, which keep a broker from deleting a group. */
    @FunctionalInterface
    public interface Memberships
    {
        void release(Broker broker, String group, Runnable then);
    }

    public GroupAdmin(final StoredSettings tables, final ClientTable clients, final Memberships memberships)
    {
        this.tables = tables;
        this.clients = clients;
        this.memberships = memberships;
    }

    public void addRequests(final RequestTable requests)
    {
        requests.atBroker(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
            (request) -> request.caller().require(Right.MANAGE, request.command().json().text("groupName")),
            this::onUpdate);
        requests.atBroker(RequestCode.DELETE_SUBSCRIPTIONGROUP, Need.right(Right.MANAGE, "groupName"), this::onDelete);
        requests.atBroker(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, Needs.seeGroup("group"), this::onDescribe);
        requests.atBroker(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, Need.USER, this::onList);
        requests.atBroker(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, Needs.SEE_TOPIC, this::onGroupsOfTopic);
    }

    private void onUpdate(final Request request)
    {
        final JsonObject config = request.command().json();
        if ("false".equals(config.text("consumeEnable", "")))
        {
            throw new Refusal(ResultCode.REQUEST_CODE_NOT_SUPPORTED,
                "Perigee cannot disable a group: stop its consumers, or take the group out of the policy");
        }
        store(request, Names.checkGroup(config.text("groupName")), GroupSettings.of(config));
    }

    /** As in RocketMQ, the offsets stay unless the request has {@code cleanOffset}, formerly {@code removeOffset}. */
    private void onDelete(final Request request)
    {
        final String group = request.command().text("groupName");
        if (!request.command().isTrue("cleanOffset") && !request.command().isTrue("removeOffset"))
        {
            store(request, group, GroupSettings.DEFAULT);
            return;
        }
        if (!clients.consumers(request.broker(), group).isEmpty())
        {
            throw Refusals.of(ErrorCode.GROUP_IN_USE, group);
        }

        memberships.release(request.broker(), group, () -> request.admin(
            (admin) -> Errors.ignore(ErrorCode.GROUP_NOT_FOUND, () -> admin.deleteGroup(group)),
            (existed) ->
            {
                request.caller().onChange("group-delete", "group " + group);
                store(request, group, GroupSettings.DEFAULT);
            }));
    }

    private void store(final Request request, final String group, final GroupSettings settings)
    {
        final SettingsTable table = tables.at(request.broker());
        request.admin((admin) -> table.putGroup(admin, group, settings), (hasChanged) ->
        {
            if (hasChanged)
            {
                request.caller().onChange("group-alter", "group " + group);
            }
            request.reply(Command.success());
        });
    }

    private void onDescribe(final Request request)
    {
        final String group = Names.checkGroup(request.command().text("group"));
        request.admin(tables.at(request.broker())::refresh,
            (table) -> request.reply(Command.success().json(table.group(group).toJson(group))));
    }

    private void onList(final Request request)
    {
        final SettingsTable table = tables.at(request.broker());
        request.admin(
            (admin) -> Stream.concat(table.refresh(admin).groups(), admin.listGroups().stream().map(Admin.Group::name)),
            (groups) ->
            {
                final Map<String, Object> configs = groups.distinct().filter(request.caller()::seesGroup)
                    .collect(Collectors.toMap((group) -> group, (group) -> table.group(group).toJson(group)));
                request.reply(Command.success().json(Map.of("subscriptionGroupTable", configs)));
            });
    }

    private void onGroupsOfTopic(final Request request)
    {
        final String topic = request.command().text("topic");
        request.admin((admin) -> groupsWithOffsets(admin, topic), (stored) ->
        {
            final Stream<String> subscribed = clients.consumerGroups(request.broker()).stream()
                .filter((group) -> clients.consumers(request.broker(), group).stream()
                    .anyMatch((member) -> member.subscriptions().containsKey(topic)));
            request.reply(Command.success().json(Map.of("groupList",
                Stream.concat(stored, subscribed).distinct().filter(request.caller()::seesGroup).toList())));
        });
    }

    private static Stream<String> groupsWithOffsets(final Admin admin, final String topic)
    {
        final int topicId = Errors.orElse(ErrorCode.TOPIC_NOT_FOUND, () -> admin.describeTopic(topic).topicId(), 0);

        return admin.listGroups().stream()
            .filter((group) -> group.queues().stream().anyMatch((queue) -> topicId == queue.topicId()))
            .map(Admin.Group::name);
    }
}
