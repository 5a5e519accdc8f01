package io.perigee.gateway.consume;

import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.ReadAhead;
import io.perigee.protocol.access.Right;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Wires the requests of consumers, and answers those about a group's members.
 */
public final class Consuming
{
    /** The field that names a group. */
    public static final String GROUP = "consumerGroup";
    /** To consume the topic of a request in its group. */
    public static final Need CONSUME = Need.right(Right.GROUPS, GROUP).and(Need.right(Right.READ, "topic"));

    private final Loop loop;
    private final Cluster cluster;
    private final ClientTable clients;
    private final Map<Broker, BrokerGroups> brokers = new HashMap<>();
    private final QueueLocks locks;
    private final Retries retries;

    public Consuming(
        final Loop loop,
        final Cluster cluster,
        final ClientTable clients,
        final ReadAhead memory,
        final GroupStart groupStart)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.clients = clients;
        locks = new QueueLocks(loop, cluster);
        retries = new Retries(brokers::get, locks);

        final NewGroups newGroups = new NewGroups(loop, cluster, brokers::get, groupStart);
        cluster.onBroker((broker) ->
            brokers.put(
                broker, new BrokerGroups(loop, cluster.client().context(), broker, clients, memory, newGroups)));
        clients.listen(this::announceMembers);
        clients.listen(new AwaitedTopics(loop, cluster, clients, this::announceMembers)::onConsumersChanged);
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.GET_CONSUMER_LIST_BY_GROUP, Need.right(Right.GROUPS, GROUP), this::listMembers);
        new HeldPulls(loop, cluster, locks, brokers::get).addRequests(requests);
        new Offsets(brokers::get, locks).addRequests(requests);
        locks.addRequests(requests);
        retries.addRequests(requests);
    }

    public BrokerGroups at(final Broker broker)
    {
        return brokers.get(broker);
    }

    public Retries retries()
    {
        return retries;
    }

    /** Leave a group now, so that it can be deleted. A group with connected members stays. */
    public void release(final Broker broker, final String group, final Runnable then)
    {
        at(broker).release(group).whenComplete((ignored, failure) -> loop.execute(then));
    }

    /** Reread the offsets of a group after a reset, so that the next pull or pop follows it. */
    public void followReset(final Broker broker, final String group, final Runnable then)
    {
        at(broker).reload(group).whenComplete((ignored, failure) -> loop.execute(then));
    }

    private void listMembers(final Request request)
    {
        final String group = request.command().text(GROUP);
        final List<String> ids =
            clients.consumers(request.broker(), group).stream().map(Member::clientId).distinct().toList();
        if (ids.isEmpty())
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR, "no consumer of group '" + group + "' is connected");
        }
        request.reply(Command.success().json(Map.of("consumerIdList", ids)));
    }

    private void announceMembers(final Broker broker, final String group)
    {
        for (final Member member : List.copyOf(clients.consumers(broker, group)))
        {
            member.connection().sendOneWay(Command.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED).with(GROUP, group));
        }
    }
}
