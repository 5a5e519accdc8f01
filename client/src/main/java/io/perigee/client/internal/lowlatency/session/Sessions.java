package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.protocol.ClusterName;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.NameServerQuery;
import io.perigee.transport.session.SessionFrameHandler;
import io.perigee.transport.session.SessionOptions;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * Creates sessions and route queries with the settings of a client.
 */
public final class Sessions
{
    private Sessions()
    {
    }

    public static BrokerSession newSession(
        final ClientContext context, final Lane lane, final SessionFrameHandler handler)
    {
        return newSession(context, context.transport(), lane, handler);
    }

    public static BrokerSession newSession(
        final ClientContext context,
        final ClientTransport transport,
        final Lane lane,
        final SessionFrameHandler handler)
    {
        return new BrokerSession(new SessionOptions(transport, context.nanoClock(),
            context.random()::nextLong, context.clientId(), context.maxInFlight(), context.sessionTimeoutNs(),
            context.connectTimeoutNs(), context.keepAliveIntervalNs(), false),
            lane, handler);
    }

    public static NameServerQuery<BrokerInfo> newQuery(final ClientContext context, final int scope)
    {
        return newQuery(context, context.nameServerAddresses(), scope);
    }

    static NameServerQuery<BrokerInfo> newQuery(
        final ClientContext context, final List<InetSocketAddress> nameServers, final int scope)
    {
        return new NameServerQuery<>(context.datagrams(), nameServers, context.random()::nextLong,
            context.nameServerTimeoutNs(), context.nameServerResendNs(), scope,
            (broker, name, address) -> new BrokerInfo(name, ClusterName.orDefault(broker.cluster()), broker.brokerId(),
            broker.term(), broker.readQueueCount(), broker.writeQueueCount(), broker.permission(), address,
            broker.memberId()));
    }
}
