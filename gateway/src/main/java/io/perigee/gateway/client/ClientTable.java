package io.perigee.gateway.client;

import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Json;
import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.access.Right;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

/**
 * Serves heartbeats, and lists the producers and consumers at each broker, sorted by client id.
 */
public final class ClientTable
{
    private static final int MAX_CLIENT_ID_LENGTH = 255;
    private static final long QUERY_TIMEOUT_MS = 1000;
    private static final Pattern FOLLOWER = Pattern.compile('"' + Member.PUSH + "\"|\"autoCommit\":\"true\"");

    private final List<Listener> listeners = new ArrayList<>();
    private final Set<RemotingConnection> queried = new HashSet<>();
    private final Map<TypeQuery, CompletableFuture<Boolean>> typeQueries = new HashMap<>();
    private final MemberTable producers;
    private final MemberTable consumers;

    /**
     * Follows the consumer groups.
     */
    @FunctionalInterface
    public interface Listener
    {
        /**
         * A member has joined, left, or changed its subscriptions.
         */
        void onConsumersChanged(Broker broker, String group);
    }

    public ClientTable(final Loop loop)
    {
        producers = new MemberTable(loop, (broker, group) -> {});
        consumers = new MemberTable(
            loop, (broker, group) -> listeners.forEach((listener) -> listener.onConsumersChanged(broker, group)));
        loop.every(MemberTable.CHECK_INTERVAL_MS, consumers::removeDenied);
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.HEART_BEAT, Need.USER, this::onHeartbeat);
        requests.atBroker(RequestCode.UNREGISTER_CLIENT, Need.USER, this::onUnregister);
    }

    public void listen(final Listener listener)
    {
        listeners.add(listener);
    }

    public Collection<Member> consumers(final Broker broker, final String group)
    {
        return consumers.members(broker, group);
    }

    /**
     * Includes producers without the right to the group, which only transactions need.
     */
    public Collection<Member> producers(final Broker broker, final String group)
    {
        return producers.members(broker, group);
    }

    public Set<String> consumerGroups(final Broker broker)
    {
        return consumers.groups(broker);
    }

    public Set<String> producerGroups(final Broker broker)
    {
        return producers.groups(broker);
    }

    /**
     * Query a consumer for its subscriptions. Java's client omits the heartbeat after a change if another one is under
     * way, and the next comes up to 30 s later.
     */
    public void refresh(final Broker broker, final String group, final RemotingConnection connection)
    {
        for (final Member member : List.copyOf(consumers(broker, group)))
        {
            if (connection == member.connection() && "JAVA".equals(member.language()) && queried.add(connection))
            {
                connection.call(runningInfo(group, member.clientId()),
                    QUERY_TIMEOUT_MS, (info) -> onRunningInfo(broker, group, member, info));
            }
        }
    }

    public void removeConsumers(final Broker broker)
    {
        consumers.removeAll(broker);
    }

    public boolean hasPushConsumer(final Broker broker, final String group)
    {
        return consumers(broker, group).stream().anyMatch(Member::isPush);
    }

    /**
     * Whether a client leaves its offsets to its group: a push consumer, or a lite pull consumer that commits
     * automatically. The client is queried, because a heartbeat shows only the first kind, and can be 30 s late.
     */
    public CompletableFuture<Boolean> followsGroup(
        final Broker broker, final String group, final RemotingConnection connection)
    {
        if (hasPushConsumer(broker, group) || !connection.isOpen())
        {
            return CompletableFuture.completedFuture(hasPushConsumer(broker, group));
        }

        return typeQueries.computeIfAbsent(new TypeQuery(connection, group), (query) ->
        {
            connection.call(runningInfo(group, ""), QUERY_TIMEOUT_MS, (info) -> typeQueries.remove(query).complete(
                hasPushConsumer(broker, group) ||
                null != info && FOLLOWER.matcher(new String(info.body(), ISO_8859_1)).find()));
            return new CompletableFuture<>();
        });
    }

    private static Command runningInfo(final String group, final String clientId)
    {
        return Command.request(RequestCode.GET_CONSUMER_RUNNING_INFO)
            .with("consumerGroup", group).with("clientId", clientId);
    }

    /**
     * The tables before the subscriptions have objects as keys, which is not JSON.
     */
    private void onRunningInfo(final Broker broker, final String group, final Member member, final Command info)
    {
        queried.remove(member.connection());
        final int start = null == info ? -1 : new String(info.body(), ISO_8859_1).lastIndexOf("\"subscriptionSet\":");
        if (start > 0 && consumers(broker, group).contains(member))
        {
            final byte[] rest = Arrays.copyOfRange(info.body(), start - 1, info.body().length);
            rest[0] = '{';
            try
            {
                admit(broker, group, member.withSubscriptions(Json.parse(rest).objects("subscriptionSet")));
            }
            catch (final Refusal ignored)
            {
                // The next heartbeat brings them.
            }
        }
    }

    /**
     * A refused group fails the response, but does not keep the client out of its other groups.
     */
    private void onHeartbeat(final Request request)
    {
        final JsonObject heartbeat = request.command().json();
        final String clientId = heartbeat.text("clientID");
        if (clientId.length() > MAX_CLIENT_ID_LENGTH)
        {
            throw Refusal.invalid("clientID has more than " + MAX_CLIENT_ID_LENGTH + " characters");
        }

        for (final JsonObject data : heartbeat.objects("producerDataSet"))
        {
            request.attempt(() -> producers.join(request.broker(), groupOf(data), Member.of(request, clientId, data)));
        }
        for (final JsonObject data : heartbeat.objects("consumerDataSet"))
        {
            request.attempt(() -> admit(request.broker(), groupOf(data), Member.of(request, clientId, data)));
        }
        request.reply(Command.success());
    }

    private void admit(final Broker broker, final String group, final Member consumer)
    {
        consumer.caller().require(Right.GROUPS, group);
        final String barringTopic = consumer.barringTopic((topic) -> consumers.isRead(broker, group, topic));
        if (null != barringTopic)
        {
            consumer.caller().require(Right.READ, barringTopic);
        }
        if (consumers.join(broker, group, consumer))
        {
            consumers.removeDenied(broker, group);
        }
    }

    private void onUnregister(final Request request)
    {
        final Command command = request.command();
        final String clientId = command.text("clientID");
        producers.leave(request.broker(), command.text("producerGroup", ""), clientId, request.caller());
        consumers.leave(request.broker(), command.text("consumerGroup", ""), clientId, request.caller());
        request.reply(Command.success());
    }

    private static String groupOf(final JsonObject data)
    {
        return NameChecks.checkGroup(data.text("groupName"));
    }

    private record TypeQuery(RemotingConnection connection, String group)
    {
    }
}
