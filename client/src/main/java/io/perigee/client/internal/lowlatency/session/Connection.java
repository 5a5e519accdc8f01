package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Staleness;
import io.perigee.protocol.access.Right;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;

import java.util.List;

import static io.perigee.client.ClientContext.RECONNECT_MAX;
import static io.perigee.client.ClientContext.RECONNECT_MIN;

/**
 * Keeps a session on the request lane: connects to the broker of its {@link BrokerChoice}, and reconnects after every
 * failure, with growing pauses. Stepped by its owner.
 * <p>
 * A reader may fall back to a slave. It then keeps trying the master and the slaves with lower ids, so that all members
 * of a group end up at the same replica. In a Raft group it follows the leader by its {@link Standbys}. A reader
 * without a group also leaves a stale slave or follower as soon as it finds a current one.
 */
public final class Connection
{
    /** Connect to a master only. */
    public static final int MASTER = 0;
    /** Connect to a master, or to a slave while that does not answer. */
    public static final int ANY_REPLICA = -1;

    private static final int MAX_DOUBLINGS = 20;
    private static final int LAST_FRAMES = 256;

    private enum State
    {
        PAUSING, QUERYING, CONNECTED, CLOSED
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.PAUSING, State.QUERYING, State.CONNECTED)
        .from(State.QUERYING, State.CONNECTED, State.PAUSING)
        .from(State.CONNECTED, State.PAUSING)
        .fromAny(State.CLOSED);

    private final ClientContext context;
    private final ConnectionHandler handler;
    private final BrokerChoice choice;
    private final BrokerSession session;
    private final Calls calls;
    /** Tries better replicas while the session is with a slave; otherwise null. */
    private Connection probe;
    /** Tries the other slaves or followers while the replica of the session is stale; otherwise null. */
    private Connection search;
    /** The slave or follower that a probe or the search has found for the next session; otherwise null. */
    private BrokerInfo found;
    /** Null unless the broker is a Raft group whose leader is wanted. */
    private Standbys standbys;
    /** Of the last session with such a leader. */
    private long leaderTerm;
    private State state = State.PAUSING;
    private BrokerInfo broker;
    private boolean hasStarted;
    private boolean hadSession;
    private boolean countsReconnects;
    private boolean leavesStaleReplicas;
    private long pauseEndNs;
    private long pollTimeNs;
    private int failures;
    private ErrorCode lastSessionEnd = ErrorCode.OK;
    private ErrorCode refusal = ErrorCode.OK;
    private String refusalExplanation = "";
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
        this(context, new BrokerChoice(
            context, topic, brokerName, brokerId, ANY_REPLICA == brokerId ? Integer.MAX_VALUE : brokerId),
            handler, Sessions.newSession(context, Lane.REQUEST, handler));
    }

    /** Open a session of the caller, on any lane, with one replica. */
    public Connection(
        final ClientContext context, final String brokerName, final int brokerId, final BrokerSession session)
    {
        this(context, new BrokerChoice(context, "", brokerName, brokerId, brokerId), ConnectionHandler.NONE, session);
    }

    private Connection(
        final ClientContext context,
        final BrokerChoice choice,
        final ConnectionHandler handler,
        final BrokerSession session)
    {
        this.context = context;
        this.choice = choice;
        this.handler = handler;
        this.session = session;
        this.calls = new Calls(session, namespace(), context.nanoClock());
    }

    /** For an owner that polls all the time. The session of any other expires between its calls. */
    public Connection countReconnects()
    {
        countsReconnects = true;
        return this;
    }

    /** For a reader without a group. A current slave or follower serves no group. */
    public void leaveStaleReplicas()
    {
        leavesStaleReplicas = true;
    }

    /** Whether no broker was named, and the open session is not with the first broker of the topic. */
    public boolean isAtSubstitute()
    {
        return session.isOpen() && choice.isSubstitute(broker);
    }

    /** The brokers of its own topic by name, as of the last connect; empty for another topic, or if that is older. */
    public List<BrokerInfo> route(final String topic, final long maxAgeNs)
    {
        return choice.route(topic, maxAgeNs);
    }

    /** Leave a substitute, and wait for the first broker of the topic. */
    public void leaveSubstitute()
    {
        choice.keepToFirst();
        closeStandbys();
        session.leave(ErrorCode.KEY_AT_OTHER_BROKER, "messages with keys go to the first broker of their topic");
    }

    public int poll(final long nowNs, final int frameLimit)
    {
        pollTimeNs = nowNs;
        if (null != standbys && !isRefused() && changesLeader(nowNs))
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

    /** The handler passes answers to them. Bound calls are cancelled after it has been told of the session's end. */
    public Calls calls()
    {
        return calls;
    }

    public Namespace namespace()
    {
        return Namespace.of(context);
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

    /** Of the fault. Before the first one it names the broker that is awaited, if any. */
    public String explanation()
    {
        return ErrorCode.OK == fault ? session.silence() : explanation;
    }

    /** Why access control has refused the last attempt to connect; OK if it has not. Attempts continue. */
    public ErrorCode refusal()
    {
        return refusal;
    }

    public String refusalExplanation()
    {
        return refusalExplanation;
    }

    public boolean isRefused()
    {
        return ErrorCode.OK != refusal;
    }

    /**
     * Whether the {@link #fault()} is a lasting one of access control. The end of a working session is not: the next
     * one may have a replaced file, or need only the remaining rights.
     */
    public boolean hasAccessFault()
    {
        return AccessRefusals.contains(fault) && (isRefused() || session.isOpen() || failures > 1);
    }

    /** The detail of a denial, for a topic or group as the application names it. */
    public String needs(final Right right, final String name)
    {
        return AccessRefusals.needs(right, namespace().qualify(name));
    }

    /** As {@link Deadline#check}. A wait that ends before the next attempt reports the refusal of the last one. */
    public void check(final Deadline deadline)
    {
        if (!deadline.isOver())
        {
            deadline.check(AccessRefusals.contains(fault) && !hasAccessFault() ? ErrorCode.OK : fault, explanation);
        }
        else if (ErrorCode.OK == fault && isRefused())
        {
            deadline.check(refusal, refusalExplanation);
        }
        else
        {
            deadline.check(fault, explanation());
        }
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

    /** End the pause before the next attempt to connect, unless it follows a refusal. */
    public void skipPause()
    {
        pauseEndNs = isRefused() ? pauseEndNs : pollTimeNs;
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
        final ErrorCode reason = opened.previousEnd();
        final boolean isNew = ErrorCode.OK != reason && lastSessionEnd != reason;
        lastSessionEnd = isNew ? reason : lastSessionEnd;
        return isNew;
    }

    public void close()
    {
        transition(State.CLOSED);
        closeStandbys();
        closeProbes();
        choice.cancel();
        session.close();
    }

    public boolean isClosed()
    {
        return State.CLOSED == state;
    }

    private int pollPause(final long nowNs)
    {
        if (hasStarted && nowNs - pauseEndNs < 0)
        {
            return 0;
        }

        hasStarted = true;
        if (null != found)
        {
            broker = found;
            found = null;
            connect(nowNs);
            return 1;
        }
        transition(State.QUERYING);
        choice.begin(nowNs);
        return pollQuery(nowNs);
    }

    private int pollQuery(final long nowNs)
    {
        final int workCount = choice.poll(nowNs);
        if (null != choice.chosen())
        {
            broker = choice.chosen();
            connect(nowNs);
        }
        else if (!choice.isPending())
        {
            refusal = ErrorCode.OK;
            fail(choice.fault(), choice.explanation(), nowNs);
        }

        return workCount;
    }

    private int pollSession(final long nowNs, final int frameLimit)
    {
        final boolean wasOpen = session.isOpen();
        final int workCount = session.poll(nowNs, frameLimit);
        if (!wasOpen && session.isOpen())
        {
            broker = choice.verify(broker, session);
        }
        if (null != probe)
        {
            pollProbe(nowNs);
        }
        if (leavesStaleReplicas)
        {
            pollSearch(nowNs);
        }
        if (session.isIdle())
        {
            if (0 != session.handshake().sessionId())
            {
                lastSessionEnd = session.endCode();
            }
            noteRefusal();
            if (null != standbys && ErrorCode.BROKER_UNREACHABLE == session.endCode())
            {
                standbys.onUnreachable();
            }
            fail(session.endCode(), session.endExplanation(), nowNs);
            if (null != standbys)
            {
                explainSilentLeader();
            }
        }
        else if (!wasOpen && session.isOpen())
        {
            onOpen();
        }

        return workCount;
    }

    private void noteRefusal()
    {
        final boolean isRefused = 0 == session.handshake().sessionId() && AccessRefusals.contains(session.endCode());
        refusal = isRefused ? session.endCode() : ErrorCode.OK;
        refusalExplanation = session.endExplanation();
        context.monitor().counters().onRefusals(isRefused ? 1 : 0);
        if (isRefused && null != standbys)
        {
            // The other members would refuse too, each after a handshake.
            standbys.close();
        }
    }

    private void onOpen()
    {
        refusal = ErrorCode.OK;
        if (AccessRefusals.contains(fault))
        {
            clearFault();
        }
        choice.onConnected(broker);
        if (hadSession && countsReconnects)
        {
            context.monitor().counters().onReconnect();
        }
        hadSession = true;
        if (null != standbys)
        {
            leaderTerm = broker.isMaster() ? broker.term() : leaderTerm;
            standbys.onSessionOpen(session.handshake().memberCount());
        }
        else
        {
            final BrokerChoice better = choice.betterThan(broker);
            probe = null == better ? null : newProbe(better);
        }
        handler.onSessionOpen();
    }

    /** A newer leader is followed at once; the last one again only after the pause. */
    private boolean changesLeader(final long nowNs)
    {
        final boolean isAtLeader = State.CONNECTED == state && broker.isMaster();
        final boolean needsNewer = isAtLeader && session.isOpen() || State.PAUSING == state && nowNs - pauseEndNs < 0 &&
            ErrorCode.NO_BROKER != fault && ErrorCode.BROKER_AWAY != fault && ErrorCode.NOT_LEADER != fault;
        final Standbys.Standby leader =
            standbys.poll(nowNs, isAtLeader ? broker.memberId() : 0, leaderTerm + (needsNewer ? 1 : 0));
        if (null == leader)
        {
            explainSilentLeader();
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
            found = null;
            choice.cancel();
            session.adopt(leader.session);
            broker = leader.member.as(MASTER, session.handshake().term());
            transition(State.CONNECTED);
            clearFault();
            onOpen();
        }

        return true;
    }

    /** A route names the last leader, also when the group has lost its majority. */
    private void explainSilentLeader()
    {
        if (ErrorCode.BROKER_UNREACHABLE == fault && standbys.isMinority())
        {
            fault(ErrorCode.NOT_LEADER, standbys.describeMinority() + ", and " + explanation);
        }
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
        if (leavesStaleReplicas && Staleness.NONE != probe.session.staleness() && Staleness.NONE == session.staleness())
        {
            probe.session.leave(ErrorCode.REPLICA_STALE, "");
        }
        else if (probe.session.isOpen())
        {
            // The next choice would start with the master, and wait for it while it is silent.
            found = probe.broker.isMaster() ? null : probe.broker;
            session.end(ErrorCode.NOT_MASTER, "a preferred replica of " + broker.name() + " answers again");
        }
    }

    /** The search leaves out the master or leader, which the probe or the standbys find. */
    private void pollSearch(final long nowNs)
    {
        if (Staleness.NONE == session.staleness() || broker.isMaster())
        {
            closeSearch();
            return;
        }

        search = null == search ? newProbe(choice.besides(broker)) : search;
        search.poll(nowNs, 1);
        final BrokerSession other = search.session;
        if (other.isOpen() && Staleness.NONE == other.staleness())
        {
            found = search.broker;
            session.leave(ErrorCode.REPLICA_STALE, "replica " + found.replicaId() + " of " + found.name() +
                " is current, and the reader continues there");
        }
        else if (other.isOpen())
        {
            other.leave(ErrorCode.REPLICA_STALE, "");
        }
    }

    private Connection newProbe(final BrokerChoice candidates)
    {
        return new Connection(context, candidates, ConnectionHandler.NONE,
            Sessions.newSession(context, Lane.REQUEST, ConnectionHandler.NONE));
    }

    private void closeSearch()
    {
        if (null != search)
        {
            search.close();
            search = null;
        }
    }

    private void closeProbes()
    {
        closeSearch();
        if (null != probe)
        {
            probe.close();
            probe = null;
        }
    }

    private void connect(final long nowNs)
    {
        transition(State.CONNECTED);
        if (null != standbys && (0 == broker.memberId() || !standbys.name().equals(broker.name())))
        {
            closeStandbys();
        }
        if (null == standbys && 0 != broker.memberId() && choice.prefersLeader())
        {
            standbys = new Standbys(context, broker.name(), session.isBulk(), nowNs);
        }
        session.connect(broker.address(), broker.name(), nowNs);
    }

    private void fail(final ErrorCode code, final String text, final long nowNs)
    {
        final long longestNs =
            Math.min(context.get(RECONNECT_MIN) << Math.min(failures, MAX_DOUBLINGS), context.get(RECONNECT_MAX));
        closeProbes();
        failures++;
        pauseEndNs = nowNs + longestNs / 2 + context.random().nextLong(longestNs / 2 + 1);
        transition(State.PAUSING);
        fault(code, text);
        calls.restart();
        try
        {
            handler.onSessionEnded(code, text);
        }
        finally
        {
            calls.cancelBound();
        }
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
