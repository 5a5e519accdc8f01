package io.perigee.gateway.request;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RemotingConnection;

/**
 * Chooses the broker that serves a request, under its own policy.
 */
@FunctionalInterface
public interface BrokerChoice
{
    /**
     * @param broker of the port at which the request has arrived.
     */
    Broker choose(Broker broker, RemotingConnection connection, Command command);
}
