package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.NameServerQuery;
import io.perigee.transport.session.SessionHandshake;

import java.util.Comparator;
import java.util.List;

import static io.perigee.client.internal.lowlatency.session.Connection.MASTER;

/**
 * Chooses the broker for the next session of a {@link Connection}, from the route of the NameServers or else the last
 * known one. It stays with the first broker of its topic that was connected to, because positions in a queue mean
 * nothing at another one. After a failed connect it chooses another replica.
 */
final class BrokerChoice
{
    private static final int WRITABLE = 2;

    private final ClientContext context;
    private final String topic;
    private final int minBrokerId;
    private final int maxBrokerId;
    private final NameServerQuery<BrokerInfo> query;

    /** Name of the only broker to connect to; empty for any. */
    private String brokerName;
    /** If no name was given: the first broker of the topic by name, in whatever state; otherwise empty. */
    private String firstName = "";
    /** Those with the name of the chosen one, as of the last route. */
    private List<BrokerInfo> replicas = List.of();
    /** The last complete route of the topic, sorted by name. */
    private List<BrokerInfo> route = List.of();
    private long routeNs;
    /** The replica that is never chosen; 0 for none. With one, the leader is left out too. */
    private int avoidedId;
    private int failedConnects;
    private boolean isQueryForAll;
    private BrokerInfo chosen;
    private ErrorCode fault = ErrorCode.OK;
    private String explanation = "";

    BrokerChoice(
        final ClientContext context,
        final String topic,
        final String brokerName,
        final int minBrokerId,
        final int maxBrokerId)
    {
        this.context = context;
        this.topic = topic;
        this.brokerName = brokerName;
        this.minBrokerId = minBrokerId;
        this.maxBrokerId = maxBrokerId;
        // A broker of which only slaves run still has its place among the brokers of a topic.
        this.query = Sessions.newQuery(
            context, MASTER == maxBrokerId && topic.isEmpty() ? RouteScope.MASTERS : RouteScope.REPLICAS);
    }

    void begin(final long nowNs)
    {
        chosen = null;
        query(topic, nowNs);
    }

    /** Call while {@link #isPending()}. */
    int poll(final long nowNs)
    {
        final int workCount = query.poll(nowNs);
        if (!query.isPending())
        {
            onRoute(nowNs);
        }
        return workCount;
    }

    boolean isPending()
    {
        return query.isPending();
    }

    /** Null if there is none, for the reason of {@link #fault()}. */
    BrokerInfo chosen()
    {
        return chosen;
    }

    ErrorCode fault()
    {
        return fault;
    }

    String explanation()
    {
        return explanation;
    }

    /** Whether the leader of a Raft group is preferred to a certain member. */
    boolean prefersLeader()
    {
        return minBrokerId <= MASTER;
    }

    /**
     * Leave a new session unless the chosen broker has answered. The route may name one that has died, and whose
     * address another one has got; or a former role.
     *
     * @return the broker in its present role.
     */
    BrokerInfo verify(final BrokerInfo broker, final BrokerSession session)
    {
        final SessionHandshake handshake = session.handshake();
        if (!broker.name().equals(handshake.brokerName()))
        {
            session.leave(ErrorCode.BROKER_UNREACHABLE,
                handshake.brokerName() + " answers at the address of " + broker.name());
        }
        else if (0 != broker.memberId())
        {
            final BrokerInfo member = broker.as(handshake.brokerId(), handshake.term());
            if (!member.isMaster() && broker.memberId() != handshake.brokerId())
            {
                session.leave(ErrorCode.BROKER_UNREACHABLE, "member " + handshake.brokerId() + " of " + broker.name() +
                    " answers at the address of member " + broker.memberId());
            }
            else if (!isWanted(member))
            {
                session.leave(ErrorCode.NOT_LEADER, broker.name() + " has " + (0 == handshake.leaderId() ?
                    "no leader" : "the leader " + handshake.leaderId()) + " in term " + handshake.term());
            }
            return member;
        }
        else if (broker.brokerId() != handshake.brokerId())
        {
            session.leave(ErrorCode.BROKER_UNREACHABLE, broker.name() + " has changed its role");
        }
        return broker;
    }

    void onConnected(final BrokerInfo broker)
    {
        failedConnects = 0 == avoidedId ? 0 : failedConnects;
        brokerName = isQueryForAll ? brokerName : broker.name();
        firstName = isSubstitute(broker) ? firstName : "";
    }

    /** Whether it has connected to another broker in the place of the topic's first one. */
    boolean isSubstitute(final BrokerInfo broker)
    {
        return !firstName.isEmpty() && !firstName.equals(broker.name());
    }

    List<BrokerInfo> route(final String name, final long maxAgeNs)
    {
        return topic.equals(name) && context.nanoClock().nanoTime() - routeNs <= maxAgeNs ? route : List.of();
    }

    /** Choose only the topic's first broker from now on. */
    void keepToFirst()
    {
        brokerName = firstName;
        firstName = "";
        replicas = List.of();
    }

    /** The choice among the replicas that are preferred to a connected one; null if it is good enough. */
    BrokerChoice betterThan(final BrokerInfo broker)
    {
        if (broker.isMaster() || Integer.MAX_VALUE != maxBrokerId)
        {
            return null;
        }
        final BrokerChoice better = new BrokerChoice(context, "", broker.name(), MASTER, broker.brokerId() - 1);
        better.replicas = replicas.stream().filter(better::isWanted).toList();
        return better;
    }

    /** The choice among the other slaves or followers of a connected one. It takes them in turn. */
    BrokerChoice besides(final BrokerInfo broker)
    {
        final BrokerChoice others = new BrokerChoice(context, "", broker.name(), MASTER + 1, Integer.MAX_VALUE);
        others.avoidedId = broker.replicaId();
        others.replicas = replicas.stream().filter(others::isWanted).toList();

        return others;
    }

    void cancel()
    {
        query.close();
    }

    private void query(final String name, final long nowNs)
    {
        isQueryForAll = name.isEmpty();
        query.begin(Namespace.of(context).qualify(name), nowNs);
    }

    private void onRoute(final long nowNs)
    {
        final ErrorCode result = query.result();
        if (ErrorCode.OK == result)
        {
            if (!isQueryForAll && !query.isPartial())
            {
                route = BrokerInfo.onePerName(query.brokers()).stream()
                    .sorted(Comparator.comparing(BrokerInfo::name)).toList();
                routeNs = nowNs;
            }
            if (brokerName.isEmpty() && !isQueryForAll)
            {
                firstName = query.brokers().stream().map(BrokerInfo::name).min(String::compareTo).orElse("");
            }
            final List<BrokerInfo> candidates = candidates();
            if (maxBrokerId > MASTER && candidates.stream().noneMatch(BrokerInfo::isMaster))
            {
                // A NameServer that was just started may have the slaves only.
                query.skipServer();
            }
            if (candidates.isEmpty())
            {
                onNoCandidate(nowNs);
                return;
            }
            choose(candidates);
            replicas = candidates.stream().filter((candidate) -> chosen.name().equals(candidate.name())).toList();
        }
        else if (!isQueryForAll && (ErrorCode.TOPIC_NOT_FOUND == result || ErrorCode.NO_BROKER == result ||
            ErrorCode.ROUTE_INCOMPLETE == result))
        {
            // The NameServer may have no route to a new topic yet, but any broker describes it.
            query("", nowNs);
        }
        else
        {
            onNoRoute(result);
        }
    }

    private void onNoCandidate(final long nowNs)
    {
        final BrokerInfo away = query.brokers().stream().filter(BrokerInfo::isAway)
            .filter((other) -> brokerName.isEmpty() || brokerName.equals(other.name())).findFirst().orElse(null);
        if (null != away && !query.isPartial() && (isQueryForAll || brokerName.isEmpty()))
        {
            fail(ErrorCode.BROKER_AWAY, away.name());
        }
        else if (!isQueryForAll)
        {
            // The topic may be deleted at this broker only, which still has others.
            query("", nowNs);
        }
        else if (query.brokers().stream().anyMatch((other) -> 0 != other.memberId() && brokerName.equals(other.name())))
        {
            fail(ErrorCode.NO_BROKER, brokerName + " has no leader");
        }
        else if (query.isPartial())
        {
            onNoRoute(ErrorCode.ROUTE_INCOMPLETE);
        }
        else
        {
            fail(ErrorCode.NO_BROKER,
                brokerName.isEmpty() ? "none is a master or a leader" : "none with the name " + brokerName);
        }
    }

    private void onNoRoute(final ErrorCode result)
    {
        if ((NameServerQuery.isUnanswered(result) || ErrorCode.ROUTE_INCOMPLETE == result) && !replicas.isEmpty())
        {
            choose(replicas);
        }
        else
        {
            fail(result, NameServerQuery.isUnanswered(result) ? "asked " + query.servers() : "");
        }
    }

    /** The brokers to connect to, the best first, otherwise in the order of the NameServer. */
    private List<BrokerInfo> candidates()
    {
        return query.brokers().stream()
            .filter((candidate) -> brokerName.isEmpty() || brokerName.equals(candidate.name()))
            .filter(this::isWanted)
            .sorted(Comparator.comparingInt(BrokerChoice::rank).reversed())
            .toList();
    }

    private static int rank(final BrokerInfo broker)
    {
        return !broker.isMaster() ? -broker.brokerId() : 0 != (broker.permission() & WRITABLE) ? 1 : 0;
    }

    /** Of a Raft group, only subscribers fall back to a follower: an admin must not get stale answers. */
    private boolean isWanted(final BrokerInfo candidate)
    {
        final int id = minBrokerId <= MASTER ? candidate.brokerId() : candidate.replicaId();
        final boolean needsLeader = 0 != candidate.memberId() && minBrokerId <= MASTER && topic.isEmpty();

        final boolean isAvoided = 0 != avoidedId && (avoidedId == id || candidate.isMaster());
        return !isAvoided && !candidate.isAway() && id >= minBrokerId && id <= (needsLeader ? MASTER : maxBrokerId);
    }

    private void choose(final List<BrokerInfo> candidates)
    {
        chosen = candidates.get(failedConnects++ % candidates.size());
    }

    private void fail(final ErrorCode code, final String text)
    {
        fault = code;
        explanation = text;
    }
}
