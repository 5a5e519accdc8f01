package io.perigee.gateway.admin;

import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.client.Selector;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.protocol.access.Right;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists the connected producers and consumers, and fetches the status of a consumer. */
public final class ClientAdmin
{
    private static final long STATUS_TIMEOUT_MS = 10_000;

    private final ClientTable clients;

    public ClientAdmin(final ClientTable clients)
    {
        this.clients = clients;
    }

    public void addRequests(final RequestTable requests)
    {
        requests.atBroker(RequestCode.GET_PRODUCER_CONNECTION_LIST, Needs.seeGroup("producerGroup"), this::onProducers);
        requests.atBroker(RequestCode.GET_CONSUMER_CONNECTION_LIST, Needs.seeGroup("consumerGroup"), this::onConsumers);
        requests.atBroker(
            RequestCode.GET_CONSUMER_RUNNING_INFO, Need.right(Right.MANAGE, "consumerGroup"), this::onStatus);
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
        final Member first = members.stream().findFirst().orElseThrow(ClientAdmin::notOnline);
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

    /** The consumer gets a new request, because it could replay the operator's signature. */
    private void onStatus(final Request request)
    {
        final Command command = request.command();
        final String clientId = command.text("clientId");
        final Member member = consumers(request).stream().filter((one) -> clientId.equals(one.clientId()))
            .findAny().orElseThrow(ClientAdmin::notOnline);
        final Command query = Command.request(command.code()).with("consumerGroup", command.text("consumerGroup"))
            .with("clientId", clientId).with("jstackEnable", command.isTrue("jstackEnable"));

        member.connection().call(query, STATUS_TIMEOUT_MS, (status) -> request.reply(null == status ?
            Command.response(ResultCode.SYSTEM_ERROR, "The consumer has not answered") :
            Command.response(status.code(), status.remark()).body(status.body())));
    }

    private Collection<Member> consumers(final Request request)
    {
        return clients.consumers(request.broker(), request.command().text("consumerGroup"));
    }

    private static Object subscription(final String topic, final Selector selector)
    {
        final boolean hasTags = "TAG".equals(selector.type()) && !"*".equals(selector.expression());
        final List<String> tags = !hasTags ? List.of() :
            Stream.of(selector.expression().split("\\|\\|")).map(String::strip).toList();

        return Map.of("topic", topic, "expressionType", selector.type(), "subString", selector.expression(),
            "subVersion", selector.version(), "tagsSet", tags);
    }

    private static List<?> connections(final Collection<Member> members)
    {
        return members.stream().map((member) -> Map.of(
            "clientId", member.clientId(),
            "clientAddr", member.connection().source(),
            "language", member.language(),
            "version", member.version())).toList();
    }

    private static Refusal notOnline()
    {
        return new Refusal(ResultCode.CONSUMER_NOT_ONLINE, "The consumer is not online at the gateway");
    }
}
