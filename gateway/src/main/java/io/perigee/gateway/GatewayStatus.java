package io.perigee.gateway;

import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.remoting.RemotingServer;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The clients and the traffic of a gateway at one time.
 *
 * @param brokerCount     that have a port and answer.
 * @param connectionCount on all ports.
 * @param requestCount    since the start.
 * @param oneWayRefusals  since the start, by the kind of request.
 * @param oneWayWaiting   by broker: the one-way sends that wait for it.
 * @param producers       by broker and group.
 * @param consumers       by broker and group.
 * @param isStale         by broker: whether its consumers may be missing new messages.
 * @param isAway          by broker: whether its requests are refused, because it does not answer.
 */
public record GatewayStatus(
    int brokerCount, int connectionCount, long requestCount, Map<String, Long> oneWayRefusals,
    Map<String, Integer> oneWayWaiting, List<Group> producers, List<Group> consumers, Map<String, Boolean> isStale,
    Map<String, Boolean> isAway)
{
    /**
     * A group of RocketMQ clients.
     *
     * @param broker      whose port gets their heartbeats.
     * @param name        of the group.
     * @param memberCount by client id.
     */
    public record Group(String broker, String name, int memberCount)
    {
    }

    /**
     * Runs on the loop.
     */
    static GatewayStatus of(final Cluster cluster, final RemotingServer server, final GatewayFeatures features)
    {
        final ClientTable clients = features.clients;
        final List<Group> producers = new ArrayList<>();
        final List<Group> consumers = new ArrayList<>();
        final Map<String, Boolean> isStale = new TreeMap<>();
        final Map<String, Boolean> isAway = new TreeMap<>();
        final Map<String, Integer> oneWayWaiting = features.producing.heldCounts();
        for (final Broker broker : cluster.brokers())
        {
            isAway.put(broker.name(), broker.isAbsent());
            oneWayWaiting.putIfAbsent(broker.name(), 0);
            isStale.put(broker.name(), ErrorCode.OK != features.consuming.at(broker).session().source().fault());
            clients.producerGroups(broker).forEach(
                (name) -> producers.add(new Group(broker.name(), name, clients.producers(broker, name).size())));
            clients.consumerGroups(broker).forEach(
                (name) -> consumers.add(new Group(broker.name(), name, clients.consumers(broker, name).size())));
        }
        final int brokerCount = (int)cluster.brokers().stream().filter(features.access::isReachable).count();
        return new GatewayStatus(
            brokerCount, server.connectionCount(), features.requests.requestCount(), features.requests.oneWayRefusals(),
            oneWayWaiting, producers, consumers, isStale, isAway);
    }
}
