package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Staleness;
import io.perigee.transport.session.BrokerSession;

import java.util.concurrent.TimeUnit;

/**
 * Tells a dead source from a quiet topic. A reader is <i>stale</i> while it may be missing new messages, for one of
 * these reasons:
 * <ul>
 * <li>Its replica has reported that it is {@linkplain Staleness stale}.
 * <li>It is connected, but not even a keep-alive has arrived for {@link #SILENCE_NS}.
 * <li>It has not been connected for that long, and its connection has a fault or gets no answer.
 * <li>It {@linkplain #needsMaster() needs the master}, and is connected to a slave.
 * <li>It names no broker, and its topics have gained one besides its {@link SoleBroker}.
 * </ul>
 * It stays stale through reconnects, until it hears a current replica.
 */
public final class SourceCheck
{
    /** Longer than the interval of the keep-alives and a failover together. */
    public static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The time between two checks counts at most this long, because the client's own process may have paused. */
    private static final long MAX_STEP_NS = SILENCE_NS / 2;

    private final Connection connection;
    private ErrorCode fault = ErrorCode.OK;
    private String explanation = "";
    private Staleness staleness = Staleness.NONE;
    /** Null if the reader names its broker. */
    private SoleBroker soleBroker;
    private boolean needsMaster;
    private boolean wasConnected;
    private long checkNs;
    private long requestsUnheardNs;
    private long messagesUnheardNs;

    public SourceCheck(final Connection connection, final long nowNs)
    {
        this.connection = connection;
        checkNs = nowNs;
    }

    /** For an owner that reads for groups without joining them first. A slave that has its master serves no group. */
    public SourceCheck needsMaster()
    {
        needsMaster = true;
        return this;
    }

    /** @param sole that the owner polls; null if the reader names its broker. */
    public SourceCheck soleBroker(final SoleBroker sole)
    {
        soleBroker = sole;
        return this;
    }

    /** A notice is checked at once, because the connection may leave that replica within the interval. */
    public boolean isDue(final long nowNs)
    {
        return nowNs - checkNs >= INTERVAL_NS || staleness != connection.session().staleness();
    }

    /**
     * Update the fault, after a poll of the connection.
     *
     * @param lane        the session that carries the messages.
     * @param isConnected whether the reader gets the messages of that broker now.
     */
    public void check(final BrokerSession lane, final boolean isConnected, final long nowNs)
    {
        final long stepNs = Math.min(nowNs - checkNs, MAX_STEP_NS);
        final Staleness before = staleness;
        staleness = connection.session().staleness();
        // Old frames can wait unread on the lane of the messages, so both lanes must be heard.
        requestsUnheardNs = unheardNs(connection.session(), isConnected, requestsUnheardNs + stepNs);
        messagesUnheardNs = unheardNs(lane, isConnected, messagesUnheardNs + stepNs);
        wasConnected |= isConnected;
        checkNs = nowNs;
        if (Math.max(requestsUnheardNs, messagesUnheardNs) >= SILENCE_NS)
        {
            final long sinceNs = nowNs - SILENCE_NS;
            onUnheard(isConnected, lane.isHeardSince(sinceNs) && connection.session().isHeardSince(sinceNs));
        }
        else if (isConnected && Staleness.NONE != staleness)
        {
            if (ErrorCode.REPLICA_STALE != fault || before != staleness)
            {
                report(ErrorCode.REPLICA_STALE, name(connection.broker()) + " " + staleness.predicate());
            }
        }
        else if (isConnected && connection.session().isOpen())
        {
            // A session that has just ended has no staleness, and its reader counts as connected until the next poll.
            onCurrentReplica(connection.broker());
        }
    }

    /** The reader has connected: only its new replica counts from now on. */
    public void onConnected(final BrokerSession lane, final long nowNs)
    {
        requestsUnheardNs = 0;
        messagesUnheardNs = 0;
        report(ErrorCode.OK, "");
        check(lane, true, nowNs);
    }

    /** Why the reader is stale; OK if it is not. */
    public ErrorCode fault()
    {
        return fault;
    }

    public String explanation()
    {
        return explanation;
    }

    /** Frames for others on a shared link limit the time. They do not reset it, because that news is late. */
    private long unheardNs(final BrokerSession lane, final boolean isConnected, final long sumNs)
    {
        if (isConnected && lane.isHeardSince(checkNs))
        {
            return 0;
        }
        return isConnected && lane.isQueuing() ? Math.min(sumNs, SILENCE_NS / 2) : sumNs;
    }

    private void onCurrentReplica(final BrokerInfo replica)
    {
        if (null != soleBroker && soleBroker.hasOtherThan(replica.name()))
        {
            if (ErrorCode.BROKER_NOT_NAMED != fault)
            {
                report(ErrorCode.BROKER_NOT_NAMED, soleBroker.explain(replica.name()));
            }
        }
        else if (!needsMaster || replica.isMaster())
        {
            report(ErrorCode.OK, "");
        }
        else if (ErrorCode.NOT_MASTER != fault)
        {
            report(ErrorCode.NOT_MASTER, name(replica) + " answers, but its master does not");
        }
    }

    /** @param areLanesHeard whether the broker answers, so that a reader without a connection is only starting. */
    private void onUnheard(final boolean isConnected, final boolean areLanesHeard)
    {
        if (!isConnected && ErrorCode.OK != connection.fault())
        {
            report(connection.fault(), connection.explanation());
        }
        else if (isConnected ? ErrorCode.CONNECTION_SILENT != fault :
            ErrorCode.OK == fault && wasConnected && !areLanesHeard)
        {
            report(ErrorCode.CONNECTION_SILENT, "nothing has arrived from " + name(connection.broker()) + " for " +
                TimeUnit.NANOSECONDS.toSeconds(SILENCE_NS) + " s");
        }
    }

    private void report(final ErrorCode code, final String text)
    {
        fault = code;
        explanation = text;
    }

    private static String name(final BrokerInfo replica)
    {
        if (0 != replica.memberId())
        {
            return "member " + replica.memberId() + " of " + replica.name();
        }
        return replica.isMaster() ? replica.name() : "slave " + replica.brokerId() + " of " + replica.name();
    }
}
