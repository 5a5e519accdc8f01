package io.perigee.client.internal.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.Lane;
import io.perigee.transport.Transitions;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.NameServerQuery;
import io.perigee.transport.session.SessionHandshake;

import java.util.Comparator;
import java.util.List;

import static io.perigee.client.ClientContext.RECONNECT_MAX;
import static io.perigee.client.ClientContext.RECONNECT_MIN;

/**
 * Keeps a session on the request lane: queries NameServers for the route, connects, and reconnects after every failure,
 * with growing pauses. Without an answer of a NameServer it uses the last known route. It stays with the first broker
 * of its topic that it was connected to, because positions in a queue mean nothing at another one. Stepped by its
 * owner.
 * <p>
 * A reader may fall back to a slave. It then keeps trying the master and the slaves with lower ids, so that all members
 * of a group end up at the same replica. In a Raft group it follows the leader by its {@link Standbys}.
 */
public final class Connection
{
    /** Connect to a master only. */
    public static final int MASTER = 0;
    /** Connect to a master, or to a slave while that does not answer. */
    public static final int ANY_REPLICA = -1;

    private static final int WRITABLE = 2;
    private static final int MAX_DOUBLINGS = 20;
    private static final int LAST_FRAMES = 256;

    private enum State
    {
        PAUSING, QUERYING, CONNECTED, CLOSED
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.PAUSING, State.QUERYING, State.CONNECTED)
        .from(State.QUERYING, State.QUERYING, State.CONNECTED, State.PAUSING)
        .from(State.CONNECTED, State.PAUSING)
        .fromAny(State.CLOSED);

    private final ClientContext context;
    private final String topic;
    private final ConnectionHandler handler;
    private final NameServerQuery<BrokerInfo> query;
    private final BrokerSession session;
    private final int minBrokerId;
    private final int maxBrokerId;
    /** Tries better replicas while the session is with a slave; otherwise null. */
    private Connection probe;
    /** Null unless the broker is a Raft group whose leader is wanted. */
    private Standbys standbys;
    /** Of the last session with such a leader. */
    private long leaderTerm;
    private State state = State.PAUSING;
    private BrokerInfo broker;
    /** Those with its name, as of the last route. */
    private List<BrokerInfo> replicas = List.of();
    /** Name of the only broker to connect to; empty for any. */
    private String brokerName;
    private boolean hasStarted;
    private long pauseEndNs;
    private long pollTimeNs;
    private int failures;
    private int failedConnects;
    private boolean isQueryForAll;
    private ErrorCode lastSessionEnd = ErrorCode.OK;
    private ErrorCode fault = ErrorCode.OK;
    private String explanation = "";

    /**
     * @param topic      whose brokers to connect to; empty for any broker.
     * @param brokerName of the only broker to connect to; empty for any.
     * @param brokerId   of the only replica to connect to, or one of the constants.
     */
    public Connection(
        final ClientContext context,
        final String topic,
        final String brokerName,
        final int brokerId,
        final ConnectionHandler handler)
    {
        this(context, topic, brokerName, brokerId, ANY_REPLICA == brokerId ? Integer.MAX_VALUE : brokerId, handler,
            Sessions.newSession(context, Lane.REQUEST, handler));
        session.bulk(handler instanceof Publisher);
    }

    /** Open a session of the caller, on any lane, with one replica. */
    public Connection(
        final ClientContext context, final String brokerName, final int brokerId, final BrokerSession session)
    {
        this(context, "", brokerName, brokerId, brokerId, ConnectionHandler.NONE, session);
    }

    private Connection(
        final ClientContext context,
        final String topic,
        final String brokerName,
        final int minBrokerId,
        final int maxBrokerId,
        final ConnectionHandler handler,
        final BrokerSession session)
    {
        this.context = context;
        this.topic = topic;
        this.brokerName = brokerName;
        this.minBrokerId = minBrokerId;
        this.maxBrokerId = maxBrokerId;
        this.handler = handler;
        this.query = Sessions.newQuery(context, MASTER == maxBrokerId ? RouteScope.MASTERS : RouteScope.REPLICAS);
        this.session = session;
    }

    public int poll(final long nowNs, final int frameLimit)
    {
        pollTimeNs = nowNs;
        if (null != standbys && changesLeader(nowNs))
        {
            return 1;
        }
        return switch (state)
        {
            case PAUSING -> pollPause(nowNs);
            case QUERYING -> pollQuery(nowNs);
            case CONNECTED -> pollSession(nowNs, frameLimit);
            case CLOSED -> 0;
        };
    }

    public BrokerSession session()
    {
        return session;
    }

    /** The broker that was connected to last, as the NameServer described it; null if there was none. */
    public BrokerInfo broker()
    {
        return broker;
    }

    /** The last error; OK while none is known. */
    public ErrorCode fault()
    {
        return fault;
    }

    public String explanation()
    {
        return explanation;
    }

    /** Report an error that does not end the session. */
    public void fault(final ErrorCode code, final String text)
    {
        fault = code;
        explanation = text;
    }

    /** Forget the last error, before waiting for something. */
    public void clearFault()
    {
        fault(ErrorCode.OK, "");
    }

    /** Everything works: forget past failures. */
    public void clearFailures()
    {
        failures = 0;
        clearFault();
    }

    /** End the pause before the next attempt to connect. */
    public void skipPause()
    {
        pauseEndNs = pollTimeNs;
    }

    /**
     * Why the last session was lost: first as this client saw it, then, once it is connected again, as the broker
     * explains it.
     *
     * @return OK if no session was lost yet.
     */
    public ErrorCode lastSessionEnd()
    {
        return lastSessionEnd;
    }

    /**
     * Use the broker's reason for the end of the last session, if it has sent one.
     *
     * @param opened the next session, of either lane.
     * @return true if that changes the known reason.
     */
    public boolean explainSessionEnd(final BrokerSession opened)
    {
        final ErrorCode reason = opened.handshake().previousEnd();
        final boolean isNew = ErrorCode.OK != reason && lastSessionEnd != reason;
        lastSessionEnd = isNew ? reason : lastSessionEnd;
        return isNew;
    }

    public void close()
    {
        transition(State.CLOSED);
        closeStandbys();
        closeProbe();
        query.close();
        session.close();
    }

    private int pollPause(final long nowNs)
    {
        if (hasStarted && nowNs - pauseEndNs < 0)
        {
            return 0;
        }

        hasStarted = true;
        query(topic, nowNs);
        return pollQuery(nowNs);
    }

    private int pollQuery(final long nowNs)
    {
        final int workCount = query.poll(nowNs);
        if (!query.isPending())
        {
            onRoute(nowNs);
        }

        return workCount;
    }

    private int pollSession(final long nowNs, final int frameLimit)
    {
        final boolean wasOpen = session.isOpen();
        final int workCount = session.poll(nowNs, frameLimit);
        if (!wasOpen && session.isOpen())
        {
            checkBroker(session.handshake());
        }
        if (null != probe)
        {
            pollProbe(nowNs);
        }
        if (session.isIdle())
        {
            if (0 != session.handshake().sessionId())
            {
                lastSessionEnd = session.endCode();
            }
            fail(session.endCode(), session.endExplanation(), nowNs);
        }
        else if (!wasOpen && session.isOpen())
        {
            onOpen();
        }

        return workCount;
    }

    /** The route may name a broker that has died, and whose address another one has got; or a former role. */
    private void checkBroker(final SessionHandshake handshake)
    {
        if (!broker.name().equals(handshake.brokerName()))
        {
            session.leave(ErrorCode.BROKER_UNREACHABLE,
                handshake.brokerName() + " answers at the address of " + broker.name());
        }
        else if (0 != broker.memberId())
        {
            broker = broker.as(handshake.brokerId(), handshake.term());
            if (!isWanted(broker))
            {
                session.leave(ErrorCode.NOT_LEADER, broker.name() + " has " + (0 == handshake.leaderId() ?
                    "no leader" : "the leader " + handshake.leaderId()) + " in term " + handshake.term());
            }
        }
        else if (broker.brokerId() != handshake.brokerId())
        {
            session.leave(ErrorCode.BROKER_UNREACHABLE, broker.name() + " has changed its role");
        }
    }

    /** Of a Raft group, only subscribers fall back to a follower: an admin must not get stale answers. */
    private boolean isWanted(final BrokerInfo candidate)
    {
        final int id = minBrokerId <= MASTER ? candidate.brokerId() : candidate.replicaId();
        final boolean needsLeader = 0 != candidate.memberId() && minBrokerId <= MASTER && topic.isEmpty();

        return id >= minBrokerId && id <= (needsLeader ? MASTER : maxBrokerId);
    }

    private void onOpen()
    {
        failedConnects = 0;
        if (!isQueryForAll)
        {
            brokerName = broker.name();
        }
        if (null != standbys)
        {
            leaderTerm = broker.isMaster() ? broker.term() : leaderTerm;
            standbys.onSessionOpen(session.handshake().memberCount());
        }
        else if (!broker.isMaster() && Integer.MAX_VALUE == maxBrokerId)
        {
            probe = new Connection(context, "", broker.name(), MASTER, broker.brokerId() - 1, ConnectionHandler.NONE,
                Sessions.newSession(context, Lane.REQUEST, ConnectionHandler.NONE));
            probe.replicas = replicas.subList(0, replicas.indexOf(broker));
        }
        handler.onSessionOpen();
    }

    /** A newer leader is followed at once; the last one again only after the pause. */
    private boolean changesLeader(final long nowNs)
    {
        final boolean isAtLeader = State.CONNECTED == state && broker.isMaster();
        final boolean needsNewer = isAtLeader && session.isOpen() || State.PAUSING == state && nowNs - pauseEndNs < 0 &&
            ErrorCode.NO_BROKER != fault && ErrorCode.NOT_LEADER != fault;
        final Standbys.Standby leader =
            standbys.poll(nowNs, isAtLeader ? broker.memberId() : 0, leaderTerm + (needsNewer ? 1 : 0));
        if (null == leader)
        {
            return false;
        }

        if (State.CONNECTED == state)
        {
            // The last answers of the old leader may still wait.
            pollSession(nowNs, LAST_FRAMES);
        }
        if (State.CONNECTED == state)
        {
            // Its leases must last for the new leader, so the old one gets no CloseSession.
            session.end(ErrorCode.NOT_LEADER, "member " + leader.member.memberId() + " leads " + broker.name());
            pollSession(nowNs, 0);
        }
        if (State.CLOSED != state)
        {
            query.close();
            session.adopt(leader.session);
            broker = leader.member.as(MASTER, session.handshake().term());
            transition(State.CONNECTED);
            clearFault();
            onOpen();
        }

        return true;
    }

    private void closeStandbys()
    {
        if (null != standbys)
        {
            standbys.close();
            standbys = null;
            leaderTerm = 0;
        }
    }

    private void pollProbe(final long nowNs)
    {
        probe.poll(nowNs, 1);
        if (probe.session.isOpen())
        {
            session.end(ErrorCode.NOT_MASTER, "a preferred replica of " + broker.name() + " answers again");
        }
    }

    private void closeProbe()
    {
        if (null != probe)
        {
            probe.close();
            probe = null;
        }
    }

    private void query(final String name, final long nowNs)
    {
        transition(State.QUERYING);
        isQueryForAll = name.isEmpty();
        query.begin(name, nowNs);
    }

    private void onRoute(final long nowNs)
    {
        final ErrorCode result = query.result();
        if (ErrorCode.OK == result)
        {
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
            // After failed connects one of the others.
            broker = candidates.get(failedConnects % candidates.size());
            replicas = candidates.stream().filter((candidate) -> broker.name().equals(candidate.name())).toList();
            connect(nowNs);
        }
        else if (!isQueryForAll && (ErrorCode.TOPIC_NOT_FOUND == result || ErrorCode.NO_BROKER == result ||
            ErrorCode.ROUTE_INCOMPLETE == result))
        {
            // The NameServer may have no route to a new topic yet, but any broker describes it.
            query("", nowNs);
        }
        else
        {
            onNoRoute(result, nowNs);
        }
    }

    private void onNoCandidate(final long nowNs)
    {
        if (!isQueryForAll)
        {
            // The topic may be deleted at this broker only, which still has others.
            query("", nowNs);
        }
        else if (query.brokers().stream().anyMatch((other) -> 0 != other.memberId() && brokerName.equals(other.name())))
        {
            fail(ErrorCode.NO_BROKER, brokerName + " has no leader", nowNs);
        }
        else if (query.isPartial())
        {
            onNoRoute(ErrorCode.ROUTE_INCOMPLETE, nowNs);
        }
        else
        {
            fail(ErrorCode.NO_BROKER,
                brokerName.isEmpty() ? "none is a master or a leader" : "none with the name " + brokerName, nowNs);
        }
    }

    private void onNoRoute(final ErrorCode result, final long nowNs)
    {
        if ((ErrorCode.NAMESERVER_UNREACHABLE == result || ErrorCode.ROUTE_INCOMPLETE == result) && !replicas.isEmpty())
        {
            broker = replicas.get(failedConnects % replicas.size());
            connect(nowNs);
        }
        else
        {
            fail(result, result == ErrorCode.NAMESERVER_UNREACHABLE ? "asked " + query.servers() : "", nowNs);
        }
    }

    /** The brokers to connect to, the best first, otherwise in the order of the NameServer. */
    private List<BrokerInfo> candidates()
    {
        return query.brokers().stream()
            .filter((candidate) -> brokerName.isEmpty() || brokerName.equals(candidate.name()))
            .filter(this::isWanted)
            .sorted(Comparator.comparingInt(Connection::rank).reversed())
            .toList();
    }

    private static int rank(final BrokerInfo broker)
    {
        return !broker.isMaster() ? -broker.brokerId() : 0 != (broker.permission() & WRITABLE) ? 1 : 0;
    }

    private void connect(final long nowNs)
    {
        transition(State.CONNECTED);
        failedConnects++;
        if (null != standbys && (0 == broker.memberId() || !standbys.name().equals(broker.name())))
        {
            closeStandbys();
        }
        if (null == standbys && 0 != broker.memberId() && minBrokerId <= MASTER)
        {
            standbys = new Standbys(context, broker.name(), session.isBulk(), nowNs);
        }
        session.connect(broker.address(), nowNs);
    }

    private void fail(final ErrorCode code, final String text, final long nowNs)
    {
        final long longestNs =
            Math.min(context.get(RECONNECT_MIN) << Math.min(failures, MAX_DOUBLINGS), context.get(RECONNECT_MAX));
        closeProbe();
        failures++;
        pauseEndNs = nowNs + longestNs / 2 + context.random().nextLong(longestNs / 2 + 1);
        transition(State.PAUSING);
        fault(code, text);
        handler.onSessionEnded(code, text);
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
