package io.perigee.gateway.admin;

import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.client.Selector;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.access.Right;

import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Lists the connected producers and consumers, and passes the requests of tools on to a consumer. */
public final class ClientAdmin
{
    private static final long CONSUMER_TIMEOUT_MS = 10_000;
    /** An IPv4 or IPv6 address, a port, and the position. */
    private static final Pattern OFFSET_ID = Pattern.compile("(?:\\p{XDigit}{16}|\\p{XDigit}{40})(\\p{XDigit}{16})");

    private final Loop loop;
    private final ClientTable clients;

    public ClientAdmin(final Loop loop, final ClientTable clients)
    {
        this.loop = loop;
        this.clients = clients;
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.GET_PRODUCER_CONNECTION_LIST, Needs.seeGroup("producerGroup"), this::onProducers);
        requests.atBroker(RequestCode.GET_CONSUMER_CONNECTION_LIST, Needs.seeGroup("consumerGroup"), this::onConsumers);
        requests.atBroker(
            RequestCode.GET_CONSUMER_RUNNING_INFO, Need.right(Right.MANAGE, "consumerGroup"), this::onStatus);
        requests.atBroker(
            RequestCode.CONSUME_MESSAGE_DIRECTLY, Need.right(Right.MANAGE, "consumerGroup"), this::onResend);
        requests.atBroker(RequestCode.GET_ALL_PRODUCER_INFO, Need.right(Right.MONITOR), this::onAllProducers);
    }

    private void onAllProducers(final Request request)
    {
        final Map<String, Object> groups = new TreeMap<>();
        clients.producerGroups(request.broker()).forEach((group) ->
            groups.put(group, clients.producers(request.broker(), group).stream().map(this::producerInfo).toList()));
        request.reply(Command.success().json(Map.of("data", groups)));
    }

    private void onProducers(final Request request)
    {
        final Collection<Member> members = clients.producers(request.broker(), request.command().text("producerGroup"));
        if (members.isEmpty())
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR, "No producer of this group is connected to the gateway");
        }
        request.reply(Command.success().json(Map.of("connectionSet", connections(members))));
    }

    private void onConsumers(final Request request)
    {
        final Collection<Member> members = consumers(request);
        final Member first = members.stream().findFirst().orElseThrow(() -> notOnline(ResultCode.CONSUMER_NOT_ONLINE));
        final Map<String, Object> subscriptions = new TreeMap<>();
        members.forEach((member) -> member.subscriptions()
            .forEach((topic, selector) -> subscriptions.put(topic, subscription(topic, selector))));
        subscriptions.keySet().removeIf((topic) -> !request.caller().seesTopic(topic));

        request.reply(Command.success().json(Map.of(
            "connectionSet", connections(members),
            "subscriptionTable", subscriptions,
            "consumeType", first.consumeType(),
            "messageModel", first.messageModel(),
            "consumeFromWhere", first.consumeFromWhere())));
    }

    private void onStatus(final Request request)
    {
        final Command command = request.command();
        passOn(request, Command.request(command.code()).with("jstackEnable", command.isTrue("jstackEnable")));
    }

    /** Both the operator and the consumer need the right to the record's topic. */
    private void onResend(final Request request)
    {
        final Matcher id = OFFSET_ID.matcher(request.command().text("msgId"));
        if (!id.matches())
        {
            throw Refusal.invalid("msgId is not an offset message id");
        }

        request.admin((admin) -> admin.messageAt(HexFormat.fromHexDigitsToLong(id.group(1))), (message) ->
        {
            request.caller().require(Right.READ, message.topic());
            namedConsumer(request).caller().require(Right.READ, message.topic());
            passOn(request, Command.request(request.command().code()).with("msgId", id.group())
                .with("brokerName", request.broker().name()).with("topic", message.topic())
                .body(MessageAdmin.encode(request, message)));
        });
    }

    /** The consumer gets a new request, because it could replay the operator's signature. */
    private void passOn(final Request request, final Command command)
    {
        final Member member = namedConsumer(request);
        command.with("consumerGroup", request.command().text("consumerGroup")).with("clientId", member.clientId());
        member.connection().call(command, CONSUMER_TIMEOUT_MS, (answer) -> request.reply(null == answer ?
            Command.response(ResultCode.CONSUME_MSG_TIMEOUT, "The consumer has not answered") :
            Command.response(answer.code(), answer.remark()).body(answer.body())));
    }

    private Member namedConsumer(final Request request)
    {
        final String clientId = request.command().text("clientId");

        return consumers(request).stream().filter((one) -> clientId.equals(one.clientId()))
            .findAny().orElseThrow(() -> notOnline(ResultCode.SYSTEM_ERROR));
    }

    private Collection<Member> consumers(final Request request)
    {
        return clients.consumers(request.broker(), request.command().text("consumerGroup"));
    }

    private static Object subscription(final String topic, final Selector selector)
    {
        final boolean hasTags = "TAG".equals(selector.type()) && !"*".equals(selector.expression());
        final List<String> tags = !hasTags ? List.of() :
            Stream.of(selector.expression().split("\\|\\|")).map(String::strip).filter((tag) -> !tag.isEmpty())
                .toList();

        return Map.of("topic", topic, "expressionType", selector.type(), "subString", selector.expression(),
            "subVersion", selector.version(), "tagsSet", tags, "codeSet", tags.stream().map(String::hashCode).toList());
    }

    private Object producerInfo(final Member member)
    {
        return Map.of(
            "clientId", member.clientId(),
            "remoteIP", "/" + member.connection().source(),
            "language", member.language(),
            "version", member.version(),
            "lastUpdateTimestamp", loop.epochMs() - TimeUnit.NANOSECONDS.toMillis(loop.nowNs() - member.heartbeatNs()));
    }

    private static List<?> connections(final Collection<Member> members)
    {
        return members.stream().map((member) -> Map.of(
            "clientId", member.clientId(),
            "clientAddr", member.connection().source(),
            "language", member.language(),
            "version", member.version())).toList();
    }

    private static Refusal notOnline(final int resultCode)
    {
        return new Refusal(resultCode, "The consumer is not online at the gateway");
    }
}
