package io.perigee.gateway.client;

import io.perigee.gateway.remoting.JsonObject;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestUser;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A client in a group, as of its last heartbeat. The last four components describe consumers only.
 *
 * @param clientId         that the client has chosen.
 * @param connection       of the heartbeat.
 * @param caller           of the heartbeat.
 * @param language         of the client.
 * @param version          of the client.
 * @param heartbeatNs      when it arrived.
 * @param consumeType      CONSUME_ACTIVELY (pull), CONSUME_PASSIVELY (push) or CONSUME_POP.
 * @param messageModel     BROADCASTING or CLUSTERING.
 * @param consumeFromWhere such as CONSUME_FROM_LAST_OFFSET.
 * @param subscriptions    by topic.
 */
public record Member(
    String clientId,
    RemotingConnection connection,
    RequestUser caller,
    String language,
    int version,
    long heartbeatNs,
    String consumeType,
    String messageModel,
    String consumeFromWhere,
    Map<String, Selector> subscriptions)
{
    static final String PUSH = "CONSUME_PASSIVELY";

    private static final int OBJECT_BYTES = 512;
    private static final List<String> TYPES = List.of("CONSUME_ACTIVELY", PUSH, "CONSUME_POP");
    private static final List<String> MODELS = List.of("BROADCASTING", "CLUSTERING");
    private static final List<String> STARTS = List.of(
        "CONSUME_FROM_LAST_OFFSET", "CONSUME_FROM_LAST_OFFSET_AND_FROM_MIN_WHEN_BOOT_FIRST", "CONSUME_FROM_MIN_OFFSET",
        "CONSUME_FROM_MAX_OFFSET", "CONSUME_FROM_FIRST_OFFSET", "CONSUME_FROM_TIMESTAMP");

    static Member of(final Request heartbeat, final String clientId, final JsonObject data)
    {
        return new Member(
            clientId,
            heartbeat.connection(),
            heartbeat.caller(),
            heartbeat.command().language(),
            heartbeat.command().version(),
            heartbeat.startNs(),
            constant(data.text("consumeType", ""), TYPES, PUSH),
            constant(data.text("messageModel", ""), MODELS, "CLUSTERING"),
            constant(data.text("consumeFromWhere", ""), STARTS, "CONSUME_FROM_LAST_OFFSET"),
            selectors(data.objects("subscriptionDataSet")));
    }

    Member withSubscriptions(final List<JsonObject> items)
    {
        return new Member(clientId, connection, caller, language, version, heartbeatNs, consumeType, messageModel,
            consumeFromWhere, selectors(items));
    }

    /** A push consumer cannot seek. */
    public boolean isPush()
    {
        return PUSH.equals(consumeType);
    }

    public boolean startsByTime()
    {
        return "CONSUME_FROM_TIMESTAMP".equals(consumeFromWhere);
    }

    public boolean isBroadcasting()
    {
        return "BROADCASTING".equals(messageModel);
    }

    /** Whether it subscribes to a topic, and has the right to. */
    public boolean reads(final String topic)
    {
        return subscriptions.containsKey(topic) && caller.may(Right.READ, topic);
    }

    /**
     * The topic that keeps a consumer out of its group; null for none. Clients divide the queues among all members, so
     * it must be allowed to read one of its topics, and each of them that another member reads.
     */
    String barringTopic(final Predicate<String> isReadInGroup)
    {
        final List<String> topics =
            subscriptions.keySet().stream().filter((topic) -> !topic.startsWith(SystemTopics.RETRY_PREFIX)).toList();
        final List<String> denied = topics.stream().filter((topic) -> !reads(topic)).toList();
        return denied.stream()
            .filter((topic) -> denied.size() == topics.size() || isReadInGroup.test(topic))
            .findFirst().orElse(null);
    }

    /**
     * The subscriptions without their versions.
     */
    Set<List<String>> filters()
    {
        return subscriptions.entrySet().stream()
            .map((entry) -> List.of(entry.getKey(), entry.getValue().type(), entry.getValue().expression()))
            .collect(Collectors.toSet());
    }

    long footprintBytes()
    {
        return OBJECT_BYTES * (2L + subscriptions.size()) +
            filters().stream().flatMap(List::stream).mapToLong(String::length).sum();
    }

    private static Map<String, Selector> selectors(final List<JsonObject> items)
    {
        final Map<String, Selector> subscriptions = new HashMap<>();
        for (final JsonObject item : items)
        {
            subscriptions.put(item.text("topic"), new Selector(
                item.text("expressionType", "TAG"), item.text("subString", "*"), item.longValue("subVersion", 0)));
        }
        return subscriptions;
    }

    /**
     * The C++ client sends ordinals, and the Go client mixed case.
     */
    private static String constant(final String text, final List<String> names, final String defaultName)
    {
        return names.stream()
            .filter((name) -> name.equalsIgnoreCase(text) || Integer.toString(names.indexOf(name)).equals(text))
            .findFirst().orElse(defaultName);
    }
}
