package io.perigee.gateway.request;

import io.netty.channel.ChannelPipeline;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;

/**
 * Secures connections, and finds the user of each request.
 */
public interface Access
{
    /**
     * Add handlers to a new connection, before the one that reads frames.
     */
    void initChannel(ChannelPipeline pipeline);

    /**
     * Return the caller, or throw a {@link Refusal}.
     *
     * @param broker of the port; null for the NameServer's.
     */
    RequestUser authenticate(RemotingConnection connection, Command command, Broker broker);
}
