package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.MasterAccess;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.session.NameServerQuery;
import io.perigee.transport.session.SessionHandshake;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Queries one NameServer after the other for the address of the master, or of one of its slaves. Without an answer the
 * last address stays.
 */
final class MasterLookup implements SourceLookup
{
    /** In the place of an id: each of the other slaves in turn. */
    static final int OTHER_SLAVES = Integer.MIN_VALUE;

    private static final int MAX_DOUBLINGS = 3;
    private static final Pattern ADDRESS = Pattern.compile("([!-~]{1,255}) ([0-9]{1,5}) ([0-9]{1,5})");

    private final MasterAccess access;
    private final String brokerName;
    private final long timeoutNs;
    /** 0 for the master. */
    private final int brokerId;
    private final int ownId;
    /** Null between two look-ups. */
    private NameServerQuery<Map.Entry<String, BrokerAddress>> query;
    private BrokerAddress address;
    private int nextServer;
    private int lookupCount;
    /** A NameServer may be far away, so each silence doubles the timeout until a broker answers. */
    private int doublings;
    /** Whether any NameServer has ever answered. */
    private boolean hasAnswer;

    MasterLookup(final BrokerContext ctx)
    {
        this(ctx, 0);
    }

    MasterLookup(final BrokerContext ctx, final int brokerId)
    {
        this.brokerId = brokerId;
        ownId = ctx.replica().brokerId();
        access = ctx.masterAccess();
        brokerName = ctx.get(BrokerContext.NAME);
        timeoutNs = ctx.get(BrokerContext.KEEP_ALIVE_INTERVAL);
        // A restarted NameServer lacks a live master until its next heartbeat.
        final Matcher stored = ADDRESS.matcher(ctx.roleFile().stored().master());
        address = 0 != brokerId || !stored.matches() ? null : new BrokerAddress(
            0, 0, "", stored.group(1), Integer.parseInt(stored.group(2)), Integer.parseInt(stored.group(3)));
    }

    @Override
    public boolean poll(final long nowNs)
    {
        if (null == query)
        {
            final InetSocketAddress nameServer = access.nameServers().get(nextServer);
            nextServer = (nextServer + 1) % access.nameServers().size();
            query = new NameServerQuery<>(access.datagrams(), List.of(nameServer), () -> nowNs,
                timeoutNs << doublings, timeoutNs,
                0 == brokerId ? RouteScope.NAMED_MASTER : RouteScope.REPLICAS,
                (broker, name, found) -> Map.entry(0 == brokerId || matches(broker.brokerId()) ? name : "", found));
            query.begin(0 == brokerId ? brokerName : "", nowNs);
        }
        query.poll(nowNs);
        if (query.isPending())
        {
            return false;
        }
        final List<BrokerAddress> named = query.brokers().stream()
            .filter((broker) -> brokerName.equals(broker.getKey())).map(Map.Entry::getValue).toList();
        // Each NameServer is queried for each turn, as some may not answer.
        final int turn = OTHER_SLAVES == brokerId ? lookupCount++ / access.nameServers().size() : 0;
        address = named.isEmpty() ? address : named.get(turn % named.size());
        if (ErrorCode.NAMESERVER_UNREACHABLE == query.result())
        {
            doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
        }
        else
        {
            hasAnswer = true;
        }
        close();
        return true;
    }

    @Override
    public ErrorCode failure()
    {
        return MAX_DOUBLINGS == doublings && !hasAnswer ? ErrorCode.NAMESERVER_UNREACHABLE : ErrorCode.NO_BROKER;
    }

    @Override
    public ErrorCode check(final boolean hasName, final SessionHandshake handshake)
    {
        doublings = 0;
        return hasName && matches(handshake.brokerId()) ? ErrorCode.OK : ErrorCode.BROKER_UNREACHABLE;
    }

    @Override
    public boolean hasAlternatives()
    {
        return 0 != brokerId;
    }

    @Override
    public boolean isStandIn()
    {
        return OTHER_SLAVES == brokerId;
    }

    @Override
    public String noun()
    {
        return 0 == brokerId ? "master" : brokerId > 0 ? "slave " + brokerId : "slaves";
    }

    @Override
    public BrokerAddress address()
    {
        return address;
    }

    /** The address as it is stored. */
    static String text(final BrokerAddress address)
    {
        final String text = address.host() + ' ' + address.requestPort() + ' ' + address.controlPort();
        return ADDRESS.matcher(text).matches() ? text : "";
    }

    @Override
    public void close()
    {
        if (null != query)
        {
            query.close();
            query = null;
        }
    }

    private boolean matches(final int id)
    {
        return OTHER_SLAVES == brokerId ? id > 0 && ownId != id : brokerId == id;
    }
}
