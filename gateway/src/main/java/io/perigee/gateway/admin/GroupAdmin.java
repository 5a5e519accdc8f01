package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.consume.Consuming;
import io.perigee.gateway.consume.Requests;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.GroupSession;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Creates, configures, lists and deletes consumer groups. A consumer also creates its group, with the defaults. */
public final class GroupAdmin
{
    private final StoredSettings tables;
    private final ClientTable clients;
    private final Consuming consuming;

    public GroupAdmin(final StoredSettings tables, final ClientTable clients, final Consuming consuming)
    {
        this.tables = tables;
        this.clients = clients;
        this.consuming = consuming;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
            (request) -> request.caller().require(Right.MANAGE, request.command().json().text("groupName")),
            this::onUpdate);
        requests.atBroker(RequestCode.DELETE_SUBSCRIPTIONGROUP, Need.right(Right.MANAGE, "groupName"), this::onDelete);
        requests.atBroker(RequestCode.GET_SUBSCRIPTIONGROUP_CONFIG, Needs.seeGroup("group"), this::onDescribe);
        requests.atBroker(RequestCode.GET_ALL_SUBSCRIPTIONGROUP_CONFIG, Need.USER, this::onList);
        requests.atBroker(RequestCode.QUERY_TOPIC_CONSUME_BY_WHO, Needs.SEE_TOPIC, this::onGroupsOfTopic);
    }

    /** A group with only settings or heartbeats is listed, but the broker does not have it yet. */
    void createIfListed(final Request request, final String group, final Runnable then)
    {
        request.admin(tables.at(request.broker())::refresh, (table) ->
        {
            if (table.groups().anyMatch(group::equals) || !clients.consumers(request.broker(), group).isEmpty())
            {
                create(request, group, then);
            }
            else
            {
                then.run();
            }
        });
    }

    private void onUpdate(final Request request)
    {
        final JsonObject config = request.command().json();
        final String group = NameChecks.checkGroup(config.text("groupName"));
        GroupSettings.checkSupported(config);
        final GroupSettings settings = GroupSettings.of(config);
        final SettingsTable table = tables.at(request.broker());
        request.admin((admin) -> table.check(admin, request.caller().name(), change(group, settings)), (changes) ->
            create(request, group, () -> store(request, group, settings, () -> request.reply(Command.success()))));
    }

    /** A broker creates a group for its first member. */
    private void create(final Request request, final String group, final Runnable then)
    {
        request.admin((admin) -> find(admin, group), (found) ->
        {
            if (null != found)
            {
                then.run();
                return;
            }

            final GroupSession session = consuming.at(request.broker()).session();
            Requests.then(request, session.join(group).thenCompose((member) -> session.leave(group)), (left) ->
            {
                request.caller().onChange("group-create", "group " + group);
                then.run();
            });
        });
    }

    /** As in RocketMQ, the offsets stay unless the request has {@code cleanOffset}, formerly {@code removeOffset}. */
    private void onDelete(final Request request)
    {
        final String group = request.command().text("groupName");
        final Consumer<Boolean> removeSettings = (isDeleted) ->
        {
            if (isDeleted)
            {
                request.caller().onChange("group-delete", "group " + group);
            }
            store(request, group, GroupSettings.DEFAULT, () -> request.reply(Command.success()));
        };

        if (!request.command().isTrue("cleanOffset") && !request.command().isTrue("removeOffset"))
        {
            request.admin((admin) -> isUnused(find(admin, group)) && delete(admin, group), removeSettings);
            return;
        }
        if (!clients.consumers(request.broker(), group).isEmpty())
        {
            throw Refusals.of(ErrorCode.GROUP_IN_USE, group);
        }

        consuming.release(
            request.broker(), group, () -> request.admin((admin) -> delete(admin, group), removeSettings));
    }

    private static Admin.Group find(final Admin admin, final String group)
    {
        return Errors.orNull(() -> admin.describeGroup(group));
    }

    private static boolean isUnused(final Admin.Group group)
    {
        return null != group && group.members().isEmpty() && group.queues().isEmpty() && 0 == group.waitingRetries();
    }

    private static boolean delete(final Admin admin, final String group)
    {
        return null != find(admin, group) && Errors.ignore(ErrorCode.GROUP_NOT_FOUND, () -> admin.deleteGroup(group));
    }

    private static SettingsTable.Change change(final String group, final GroupSettings settings)
    {
        return SettingsTable.groupOf(group, GroupSettings.DEFAULT.equals(settings) ? null : settings);
    }

    private void store(final Request request, final String group, final GroupSettings settings, final Runnable then)
    {
        final SettingsTable table = tables.at(request.broker());
        request.admin(
            (admin) -> table.put(admin, request.caller().name(), change(group, settings)),
            (hasChanged) ->
            {
                if (hasChanged)
                {
                    request.caller().onChange("group-alter", "group " + group);
                }
                then.run();
            });
    }

    /** Each name that RocketMQ would create automatically has the defaults. */
    private void onDescribe(final Request request)
    {
        final String group = request.command().text("group");
        if (!group.matches("[%|\\w-]{1,255}"))
        {
            throw new Refusal(ResultCode.SUBSCRIPTION_GROUP_NOT_EXIST,
                Refusals.of(ErrorCode.GROUP_NAME_INVALID, "").getMessage());
        }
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
                final Stream<String> connected = clients.consumerGroups(request.broker()).stream();
                final Map<String, Object> configs = Stream.concat(groups, connected)
                    .distinct().filter(request.caller()::seesGroup)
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
