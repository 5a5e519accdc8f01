package io.perigee.broker.request;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.BrokerPositions;
import io.perigee.broker.config.DeferredReporter;
import io.perigee.broker.config.ReplicaState;
import io.perigee.broker.config.Term;
import io.perigee.broker.session.SessionPublisher;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.Position;
import io.perigee.pipeline.RingStage;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayList;

import static io.perigee.broker.config.BrokerContext.FRAMES_PER_CYCLE;
import static io.perigee.broker.config.BrokerContext.SLOW_CLIENT_TIMEOUT;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Answers requests when their records are committed: the last stage of the ring. It never waits for a client: answers
 * go into the session's reply ring, and from there into as few frames as possible.
 */
public final class AckStage implements Duty
{
    private static final long SLOW_TICK_NS = MILLISECONDS.toNanos(50);

    private final RingStage stage;
    private final EventRing<BrokerEvent> ring;
    private final BrokerPositions positions;
    private final Position commit;
    private final ReplicaState replica;
    private final ResponsePublisher responses;
    private final AtomicCounter repliesBlocked;
    private final ArrayList<ClientSession> sessions = new ArrayList<>();
    private final ArrayList<ClientSession> dirty = new ArrayList<>();
    private final ArrayList<ClientSession> connecting = new ArrayList<>();
    private final SessionPublisher publisher;
    private final DeferredReporter<String> slowClients;
    private final SearchResponder searches = new SearchResponder();
    private final long slowClientTimeoutNs;
    private final boolean acksAtOnce;
    private long nextSlowTickNs;
    private Term term;
    private boolean hasStandbys;
    private int memberCount;

    public AckStage(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final ResponsePublisher responses,
        final SessionPublisher publisher,
        final DeferredReporter<String> slowClients)
    {
        this.stage = stage;
        this.ring = ring;
        this.responses = responses;
        this.slowClients = slowClients;
        this.publisher = publisher;
        this.positions = ctx.positions();
        this.commit = positions.commit();
        this.term = positions.term();
        this.replica = ctx.replica();
        this.acksAtOnce = replica.isMember() && AckLevel.LEADER == ctx.get(BrokerContext.LEVEL);
        this.repliesBlocked = ctx.counters().repliesBlocked();
        this.slowClientTimeoutNs = ctx.get(SLOW_CLIENT_TIMEOUT);
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextSlowTickNs = nowNs + SLOW_TICK_NS;
    }

    @Override
    public int perform(final long nowNs)
    {
        int workCount = 0;
        // Read before the events: all events of an ended term are in the ring by then.
        final Term currentTerm = positions.term();
        if (stage.hasNext())
        {
            final long commitPosition = commit.get();
            while (workCount < FRAMES_PER_CYCLE && stage.hasNext())
            {
                final BrokerEvent event = ring.get(stage.next());
                // Checked after the commit position was read, which may belong to a later term.
                if (isUndecided(event))
                {
                    event.status = undecidedStatus(event).status();
                }
                else if (isWaiting(event, commitPosition))
                {
                    break;
                }
                complete(event, nowNs);
                stage.advance();
                workCount++;
            }
            if (workCount > 0)
            {
                stage.publish();
            }
        }

        if (currentTerm != term && workCount < FRAMES_PER_CYCLE)
        {
            term = currentTerm;
            endOlderSessions(nowNs);
        }
        workCount += activateStandbys() + drain(nowNs) + searches.drain(nowNs);
        for (int i = connecting.size() - 1; i >= 0; i--)
        {
            final ClientSession session = connecting.get(i);
            if (connect(session, nowNs))
            {
                connecting.remove(i);
                workCount++;
            }
        }
        if (nowNs - nextSlowTickNs >= 0)
        {
            nextSlowTickNs = nowNs + SLOW_TICK_NS;
            checkSessions(nowNs);
        }

        return workCount;
    }

    @Override
    public void onClose()
    {
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final ClientSession session = sessions.get(i);
            responses.drain(session);
            publisher.close(session, ErrorCode.SHUTTING_DOWN, 0);
        }
        sessions.clear();
        publisher.closeAll();
    }

    @Override
    public String roleName()
    {
        return "ack";
    }

    private static boolean isUndecided(final BrokerEvent event)
    {
        return event.term.isUndecided(event.endPosition) ||
            event.round > 0 && event.term.isEnded() && event.round > event.term.confirmedRound();
    }

    private ErrorCode undecidedStatus(final BrokerEvent event)
    {
        return replica.isMember() ? ErrorCode.NOT_LEADER :
            EventKind.CONNECT == event.kind ? ErrorCode.TERM_ENDED : ErrorCode.OUTCOME_UNKNOWN;
    }

    private boolean isWaiting(final BrokerEvent event, final long commitPosition)
    {
        return event.endPosition > commitPosition && !(acksAtOnce && event.isSend()) ||
            event.round > event.term.confirmedRound() || awaitsSlaves(event);
    }

    /** Once this member serves as the leader, the sessions that have waited for that become ordinary ones. */
    private int activateStandbys()
    {
        if (!hasStandbys || term.isFollowing() || commit.get() < term.readyPosition() || term.isEnded())
        {
            return 0;
        }

        int count = 0;
        hasStandbys = false;
        for (final ClientSession session : sessions)
        {
            if (session.isStandby)
            {
                session.term = term;
                session.isStandby = !publisher.leaderNotice(session);
                hasStandbys |= session.isStandby;
                count += session.isStandby ? 0 : 1;
            }
        }

        return count;
    }

    /** Whether a committed event has to wait. Without enough slaves none does, and a send gets that as its status. */
    private boolean awaitsSlaves(final BrokerEvent event)
    {
        // In the opposite order of the shipper's writes.
        final boolean lacksSlaves = replica.lacksSlaves;
        if (event.endPosition <= replica.visiblePosition)
        {
            return false;
        }
        if (lacksSlaves && (event.isSend() || EventKind.SEND_BACK == event.kind))
        {
            event.status = ErrorCode.SLAVE_NOT_AVAILABLE.status();
        }
        return !lacksSlaves;
    }

    private void complete(final BrokerEvent event, final long nowNs)
    {
        final ClientSession session = event.session;
        if (ErrorCode.NOT_LEADER.status() == event.status && EventKind.CONNECT != event.kind)
        {
            // Without an answer the client repeats the request at the next leader, if that is safe.
            end(session, ErrorCode.NOT_LEADER, nowNs);
        }
        if (EventKind.CONNECT == event.kind)
        {
            session.connectStatus = ErrorCode.of(event.status);
            if (!connect(session, nowNs))
            {
                session.blockedSinceNs = nowNs;
                connecting.add(session);
            }
        }
        else if (EventKind.CLOSE == event.kind)
        {
            end(session, session.closeStatus, nowNs);
        }
        else if (null != event.search)
        {
            // Also without a session that waits for it, so that the request returns to its pool.
            searches.submit(event);
        }
        else if (session.isReplying)
        {
            session.replies.add(event);
            markDirty(session);
        }
        if (EventKind.SEND_RUN == event.kind)
        {
            RunResults.release(event);
        }
        if (null != event.resetMembers)
        {
            for (final GroupMembers.Member member : event.resetMembers)
            {
                end(member.session(), ErrorCode.OFFSETS_RESET, nowNs);
            }
        }
        if (null != event.members)
        {
            announce(event);
        }
        if (isTopicChange(event))
        {
            // Members of groups look then whether it is one of theirs.
            sessions.forEach(this::announce);
        }
        event.session = null;
        event.term = null;
    }

    /** Let the members of a group know that it has changed, or one of them that a queue is free or wanted. */
    private void announce(final BrokerEvent event)
    {
        for (final GroupMembers.Member member : event.members)
        {
            final ClientSession session = member.session();
            final boolean isConcerned = null == event.waiting || session == event.waiting;
            if (0 != member.memberId() && isConcerned && session.isReplying)
            {
                session.members = event.members;
                session.membersGroupId = event.groupId;
                announce(session);
            }
        }
    }

    private void announce(final ClientSession session)
    {
        if (null != session.members)
        {
            session.areMembersDue = true;
            session.sentMembers = 0;
            markDirty(session);
        }
    }

    private static boolean isTopicChange(final BrokerEvent event)
    {
        return event.endPosition > 0 && switch (event.kind)
        {
            case TOPIC_CREATE, TOPIC_ALTER, TOPIC_DELETE -> true;
            case SEND_BACK -> null != event.name;
            default -> false;
        };
    }

    private void markDirty(final ClientSession session)
    {
        if (!session.isDirty)
        {
            session.isDirty = true;
            dirty.add(session);
        }
    }

    private boolean connect(final ClientSession session, final long nowNs)
    {
        if (!publisher.connectReply(session, session.connectStatus, nowNs))
        {
            return false;
        }
        session.blockedSinceNs = 0;
        if (session.isReplying)
        {
            session.replies = new ReplyRing(session.maxInFlight);
            sessions.add(session);
            session.isStandby &= session.term.isFollowing();
            hasStandbys |= session.isStandby;
        }

        return true;
    }

    /** End the sessions of an ended term; their clients reconnect, as after a restart. */
    private void endOlderSessions(final long nowNs)
    {
        for (final ClientSession session : connecting)
        {
            if (session.term.isEnded())
            {
                session.connectStatus = ErrorCode.TERM_ENDED;
            }
        }
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            if (sessions.get(i).term.isEnded() && !sessions.get(i).isStandby)
            {
                end(sessions.get(i), ErrorCode.TERM_ENDED, nowNs);
            }
        }
    }

    /** End a session; the answers that the transport still takes are sent before. */
    private void end(final ClientSession session, final ErrorCode status, final long nowNs)
    {
        if (session.isOver)
        {
            return;
        }
        session.isOver = true;
        connecting.remove(session);
        if (session.isReplying)
        {
            responses.drain(session);
            sessions.remove(session);
            if (session.isDirty)
            {
                session.isDirty = false;
                dirty.remove(session);
            }
        }
        publisher.close(session, status, nowNs);
    }

    private void endTooSlow(final ClientSession session, final long nowNs)
    {
        slowClients.add(session.clientId);
        end(session, ErrorCode.SESSION_TOO_SLOW, nowNs);
        // The client does not read, so there is no last frame to wait for.
        session.link().close();
    }

    private int drain(final long nowNs)
    {
        int workCount = 0;
        for (int i = dirty.size() - 1; i >= 0; i--)
        {
            final ClientSession session = dirty.get(i);
            final int sent = responses.drain(session);
            if (sent > 0)
            {
                session.lastSentNs = nowNs;
                session.blockedSinceNs = 0;
                workCount += sent;
            }
            if (!session.hasUnsent())
            {
                session.isDirty = false;
                session.blockedSinceNs = 0;
                final ClientSession last = dirty.remove(dirty.size() - 1);
                if (last != session)
                {
                    dirty.set(i, last);
                }
            }
            else if (0 == session.blockedSinceNs)
            {
                session.blockedSinceNs = nowNs;
                repliesBlocked.increment();
            }
        }

        return workCount;
    }

    private void checkSessions(final long nowNs)
    {
        publisher.closeLingering(nowNs);
        final int lastMemberCount = memberCount;
        memberCount = replica.memberCount;
        for (int i = connecting.size() - 1; i >= 0; i--)
        {
            if (nowNs - connecting.get(i).blockedSinceNs > slowClientTimeoutNs)
            {
                endTooSlow(connecting.get(i), nowNs);
            }
        }
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final ClientSession session = sessions.get(i);
            if (0 != session.blockedSinceNs && nowNs - session.blockedSinceNs > slowClientTimeoutNs)
            {
                endTooSlow(session, nowNs);
            }
            else if (session.isStandby && memberCount != lastMemberCount)
            {
                // Its client connects again, and to a new member, too.
                end(session, ErrorCode.SESSION_EXPIRED, nowNs);
            }
            else
            {
                publisher.keepAlive(session, nowNs);
            }
        }
    }
}
