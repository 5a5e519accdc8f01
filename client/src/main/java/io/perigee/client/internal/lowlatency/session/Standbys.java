package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LeaderNoticeDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.NameServerQuery;
import io.perigee.transport.session.SessionFrameHandler;
import io.perigee.transport.session.SessionHandshake;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Idle sessions with the other members of a Raft group. A new leader reports itself in its session, so the client
 * continues there at once: without a timeout, a NameServer or a new link.
 */
final class Standbys
{
    private static final long POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(500);
    private static final int FRAME_LIMIT = 4;

    private final List<Standby> standbys = new ArrayList<>();
    private final ClientContext context;
    private final NameServerQuery<BrokerInfo> query;
    private final String name;
    private final boolean isBulk;
    private int memberCount = Integer.MAX_VALUE;
    private int openCount;
    private long nextPollNs;
    private long lastQueryNs;
    private long pauseNs;
    /** Whether the owner has had a session, or has found its member silent. */
    private boolean needsFollowers;

    /** The session with one member. */
    final class Standby implements SessionFrameHandler
    {
        final BrokerSession session = Sessions.newSession(context, Lane.REQUEST, this);
        BrokerInfo member;

        private Standby(final BrokerInfo member)
        {
            this.member = member;
            session.bulk(isBulk);
            session.handshake().standBy();
        }

        @Override
        public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
        {
            if (LeaderNoticeDecoder.TEMPLATE_ID == templateId)
            {
                session.handshake().onLeaderNotice(
                    new LeaderNoticeDecoder().wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder()));
            }
            else
            {
                session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
            }

            return FrameAction.CONTINUE;
        }
    }

    Standbys(final ClientContext context, final String name, final boolean isBulk, final long nowNs)
    {
        this.context = context;
        this.name = name;
        this.isBulk = isBulk;
        query = Sessions.newQuery(context, RouteScope.REPLICAS);
        nextPollNs = nowNs;
        lastQueryNs = nowNs;
    }

    String name()
    {
        return name;
    }

    /** The owner has a new session with a member, whose group has so many. */
    void onSessionOpen(final int newMemberCount)
    {
        memberCount = newMemberCount;
        needsFollowers = true;
        // Its first requests go before new links, which keep the media driver busy.
        lastQueryNs = nextPollNs;
        pauseNs = Math.min(pauseNs, context.get(ClientContext.RECONNECT_MIN));
    }

    /** The owner's member has not answered, so the others must show whether the group has a majority. */
    void onUnreachable()
    {
        if (!needsFollowers)
        {
            needsFollowers = true;
            pauseNs = 0;
        }
    }

    /** Whether some members answer, but too few to elect a leader. */
    boolean isMinority()
    {
        return openCount > 0 && openCount <= memberCount / 2;
    }

    String describeMinority()
    {
        return "only " + openCount + " of the " + memberCount + " members of " + name + " can be reached";
    }

    /**
     * Keep the sessions open.
     *
     * @param leaderId with which the owner has or opens its session; 0 for none.
     * @param minTerm  of a leader that the owner would change to.
     * @return the session with such a leader, or null.
     */
    Standby poll(final long nowNs, final int leaderId, final long minTerm)
    {
        if (nowNs - nextPollNs < 0)
        {
            return null;
        }

        nextPollNs = nowNs + POLL_INTERVAL_NS;
        int reached = 0;
        int reportedCount = 0;
        openCount = 0;
        for (int i = 0; i < standbys.size(); i++)
        {
            final Standby standby = standbys.get(i);
            final SessionHandshake handshake = standby.session.handshake();
            standby.session.poll(nowNs, FRAME_LIMIT);
            if (standby.session.isOpen() && 0 == handshake.brokerId())
            {
                if (handshake.term() >= minTerm && handshake.memberCount() > 0 && name.equals(handshake.brokerName()))
                {
                    return standby;
                }
                standby.session.close();
            }
            final boolean isAnswered = standby.session.isOpen() || standby.session.isProgressing();
            reached += isAnswered || leaderId == standby.member.memberId() ? 1 : 0;
            openCount += standby.session.isOpen() ? 1 : 0;
            reportedCount = Math.max(reportedCount, standby.session.isOpen() ? handshake.memberCount() : 0);
        }
        // Members end these sessions when their number changes.
        memberCount = reportedCount > 0 ? reportedCount : memberCount;
        refresh(nowNs, leaderId, reached >= memberCount);

        return null;
    }

    void close()
    {
        query.close();
        standbys.forEach((standby) -> standby.session.close());
    }

    /** Look for members that are new or have restarted, with growing pauses while one is missing. */
    private void refresh(final long nowNs, final int leaderId, final boolean isComplete)
    {
        if (query.isPending())
        {
            query.poll(nowNs);
            if (!query.isPending())
            {
                connect(nowNs, leaderId);
            }
        }
        else if (nowNs - lastQueryNs >= (isComplete ? context.get(ClientContext.ROUTE_INTERVAL) : pauseNs))
        {
            lastQueryNs = nowNs;
            // Before its first session the owner rereads the route itself after each attempt.
            pauseNs = Math.min(
                needsFollowers ?
                    context.get(ClientContext.RECONNECT_MAX) / 2 : context.get(ClientContext.ROUTE_INTERVAL),
                Math.max(context.get(ClientContext.RECONNECT_MIN), 2 * pauseNs));
            query.skipServer();
            query.begin("", nowNs);
        }
    }

    /** Without an answer of a NameServer the last addresses stay. */
    private void connect(final long nowNs, final int leaderId)
    {
        final List<BrokerInfo> members = query.brokers().stream()
            .filter((broker) -> 0 != broker.memberId() && name.equals(broker.name())).toList();
        if (members.size() >= memberCount)
        {
            standbys.removeIf((standby) -> standby.session.isIdle());
        }
        for (final BrokerInfo member : members)
        {
            // Links to followers wait for the first session: in a wave of clients they would triple the attempts.
            if (!needsFollowers && (!member.isMaster() || leaderId == member.memberId()))
            {
                continue;
            }

            final Standby known = standbys.stream()
                .filter((standby) -> member.memberId() == standby.member.memberId()).findAny().orElse(null);
            if (null == known)
            {
                standbys.add(new Standby(member));
            }
            else if (!known.member.address().equals(member.address()))
            {
                known.session.close();
                known.member = member;
            }
        }
        for (final Standby standby : standbys)
        {
            if (standby.session.isIdle() && leaderId != standby.member.memberId())
            {
                standby.session.connect(standby.member.address(), name, nowNs);
            }
        }
    }
}
