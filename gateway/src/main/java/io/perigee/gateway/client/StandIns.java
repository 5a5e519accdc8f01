package io.perigee.gateway.client;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.request.BrokerChoice;

import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A consumer queries a random broker of its route for the members of its group, and does not rebalance after an error.
 * The members are the same at each broker, so another one answers for a broker that is absent, or that has returned
 * and has not had their heartbeats yet.
 */
public final class StandIns implements BrokerChoice
{
    private static final String GROUP = "consumerGroup";
    private static final long REPEAT_MS = 500;

    private final Set<RemotingConnection> awaitingRepeat = new HashSet<>();
    private final Loop loop;
    private final Cluster cluster;
    private final ClientTable clients;

    public StandIns(final Loop loop, final Cluster cluster, final ClientTable clients)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.clients = clients;
    }

    @Override
    public Broker choose(final Broker broker, final RemotingConnection connection, final Command command)
    {
        return switch (command.code())
        {
            case RequestCode.GET_CONSUMER_LIST_BY_GROUP -> forRebalance(broker, connection, command.text(GROUP, ""));
            case RequestCode.QUERY_ASSIGNMENT -> forRebalance(broker, connection, groupInBody(command));
            case RequestCode.CHECK_CLIENT_CONFIG, RequestCode.GET_CONSUMER_CONNECTION_LIST,
                RequestCode.GET_CONSUMER_RUNNING_INFO ->
                broker.isAbsent() ? withMostMembers(command.text(GROUP, "")).orElse(broker) : broker;
            default -> broker;
        };
    }

    private Broker forRebalance(final Broker broker, final RemotingConnection connection, final String group)
    {
        if (!broker.isAbsent() && !clients.consumers(broker, group).isEmpty())
        {
            return broker;
        }

        final Optional<Broker> standIn =
            withMostMembers(group).filter((other) -> !clients.consumers(other, group).isEmpty());
        final boolean mayBeElsewhere = cluster.brokers().stream().anyMatch(Broker::isServedElsewhere);
        if (standIn.isEmpty() && broker.isAbsent() && mayBeElsewhere && awaitingRepeat.add(connection))
        {
            // Another gateway has the members. The client's next rebalance may query that one.
            loop.after(REPEAT_MS, () ->
            {
                awaitingRepeat.remove(connection);
                connection.sendOneWay(Command.request(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED).with(GROUP, group));
            });
        }

        return standIn.orElse(broker);
    }

    private Optional<Broker> withMostMembers(final String group)
    {
        return cluster.brokers().stream().filter((other) -> !other.isAbsent())
            .max(Comparator.comparingInt((other) -> clients.consumers(other, group).size()));
    }

    /** Empty for an invalid body, which the handler refuses. */
    private static String groupInBody(final Command command)
    {
        try
        {
            return command.json().text(GROUP, "");
        }
        catch (final Refusal ignored)
        {
            return "";
        }
    }
}
