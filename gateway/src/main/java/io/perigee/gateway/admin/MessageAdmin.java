package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.FoundMessages;
import io.perigee.client.StoredMessage;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.message.Compression;
import io.perigee.gateway.message.StoredFormat;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Finds stored messages by key, unique id or position. */
public final class MessageAdmin
{
    /** A search ends after the message that reaches this length, so that the response fits into a frame. */
    public static final long MAX_FOUND_BYTES = 8 * 1024 * 1024;

    private final Cluster cluster;
    private final BrokerCalls calls;

    public MessageAdmin(final Cluster cluster, final BrokerCalls calls)
    {
        this.cluster = cluster;
        this.calls = calls;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.QUERY_MESSAGE, Need.right(Right.READ, "topic"), this::onSearch);
        requests.atBroker(RequestCode.VIEW_MESSAGE_BY_ID, Need.USER, MessageAdmin::onView);
    }

    /**
     * Clients drop the error of a broker, and would report the messages of the others as all of that key. So the search
     * fails at each broker if it fails at one, and only the log of the gateway has the reason.
     */
    private void onSearch(final Request request)
    {
        if (request.command().isTrue("_UNIQUE_KEY_QUERY"))
        {
            answerSearch(request);
            return;
        }

        final Command query = request.command();
        cluster.route(query.text("topic"), (code, route) -> request.attempt(() ->
        {
            final List<Broker> brokers = ErrorCode.OK == code || ErrorCode.TOPIC_NOT_FOUND == code ?
                route.stream().map((info) -> cluster.broker(info.name())).toList() : calls.all();
            calls.afterOthers(request, brokers,
                (broker, admin) -> Errors.ignore(ErrorCode.TOPIC_NOT_FOUND, () -> search(admin, broker, query)),
                () -> answerSearch(request));
        }));
    }

    private static void answerSearch(final Request request)
    {
        request.admin((admin) -> search(admin, request.broker(), request.command()), (found) ->
        {
            final Map<Long, byte[]> byPosition = new TreeMap<>();
            long lengthBytes = 0;
            for (int i = 0; i < found.size() && lengthBytes < MAX_FOUND_BYTES; i++)
            {
                final byte[] message = encode(request, found.get(i));
                byPosition.put(found.get(i).record().position(), message);
                lengthBytes += message.length;
            }

            final Command response = found.isEmpty() ?
                Command.response(ResultCode.QUERY_NOT_FOUND, "No message has this key in that time") :
                Command.success().body(StoredFormat.join(new ArrayList<>(byPosition.values())));
            request.reply(response.with("indexLastUpdateTimestamp", 0).with("indexLastUpdatePhyoffset", 0));
        });
    }

    private static List<StoredMessage> search(final Admin admin, final Broker broker, final Command query)
    {
        final String topic = query.text("topic");
        final String key = query.text("key");
        final FoundMessages found = query.isTrue("_UNIQUE_KEY_QUERY") ? admin.queryByUniqueId(topic, key) :
            admin.queryMessage(topic, key, query.intValue("maxNum"),
                query.longValue("beginTimestamp"), query.longValue("endTimestamp"));

        return found.messages().isEmpty() && query.isTrue("_UNIQUE_KEY_QUERY") ?
            withOffsetId(admin, broker, topic, key) : found.messages();
    }

    /** Clients use the offset id in place of a missing unique id. */
    private static List<StoredMessage> withOffsetId(
        final Admin admin, final Broker broker, final String topic, final String id)
    {
        final String digits = id.substring(Math.max(0, id.length() - 2 * Long.BYTES));
        final long position =
            digits.chars().allMatch(HexFormat::isHexDigit) ? HexFormat.fromHexDigitsToLong(digits) : -1;
        if (position < 0 || !id.equals(broker.messageId(position)))
        {
            return List.of();
        }

        final StoredMessage message = Errors.orElse(ErrorCode.MESSAGE_NOT_FOUND, () -> admin.messageAt(position), null);
        return null != message && topic.equals(message.topic()) ? List.of(message) : List.of();
    }

    /** The record's topic decides about the right, whichever topic the request names. */
    private static void onView(final Request request)
    {
        request.admin((admin) -> admin.messageAt(request.command().longValue("offset")), (message) ->
        {
            request.caller().require(Right.READ, message.topic());
            request.reply(Command.success().body(encode(request, message)));
        });
    }

    static byte[] encode(final Request request, final StoredMessage message)
    {
        return StoredFormat.encode(
            message.record(), message.topic(), request.broker().address(), Compression.of(request.command()),
            StoredFormat.text(Map.of("CLUSTER", request.broker().info().cluster())), 0,
            StoredFormat.reconsumeTimes(message.record(), message.topic()));
    }
}
