package io.perigee.gateway.access;

import io.netty.channel.ChannelPipeline;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Connection;
import io.perigee.gateway.request.Access;
import io.perigee.gateway.request.Caller;
import io.perigee.protocol.access.Right;

/**
 * Admits every client with all rights, but lets only the gateway's own host change topics and groups.
 */
public final class AccessControl implements Access
{
    @Override
    public void initChannel(final ChannelPipeline pipeline)
    {
    }

    @Override
    public Caller authenticate(final Connection connection, final Command command, final Broker broker)
    {
        return new Anonymous("anonymous", connection.remoteAddress().getAddress().isLoopbackAddress());
    }

    private record Anonymous(String name, boolean isLocal) implements Caller
    {
        @Override
        public boolean may(final Right right, final String resource)
        {
            return isLocal || Right.MANAGE != right;
        }

        @Override
        public boolean seesTopic(final String topic)
        {
            return true;
        }

        @Override
        public boolean seesGroup(final String group)
        {
            return true;
        }
    }
}
