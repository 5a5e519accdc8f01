package io.perigee.broker.ack;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.EventKind;
import io.perigee.broker.request.ReplyPool;
import io.perigee.broker.request.ReplyQueue;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RunResults;
import io.perigee.broker.session.SessionPublisher;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.DeferredReporter;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.Term;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.EventRing;
import io.perigee.pipeline.Position;
import io.perigee.pipeline.RingStage;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayList;

import static io.perigee.broker.config.BrokerContext.FRAMES_PER_CYCLE;
import static io.perigee.broker.config.BrokerContext.SLOW_CLIENT_TIMEOUT;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Answers sends and requests: the last stage of the ring. Each duty cycle has these steps:
 * <ol>
 * <li>Events are taken in order, until one has to wait for its commit, for required slaves, or for a quorum to confirm
 *     the leader. Each result goes into the {@link ReplyQueue} of its session.
 * <li>After a change of term, the sessions of the ended term are closed.
 * <li>The {@link ResponsePublisher} sends the replies of each session in as few frames as possible.
 * <li>Sessions whose clients have not read for too long are closed.
 * </ol>
 * Invariants:
 * <ul>
 * <li>A send succeeds only if its records were committed in the term of its event, unless the {@link AckPolicy} is
 *     immediate. If that term ends first, the event gets the policy's status for an undecided outcome.
 * <li>The sends of a session are answered in order.
 * <li>The stage never waits for a client.
 * </ul>
 */
public final class AckStage implements Duty, Clients
{
    private static final long SLOW_TICK_NS = MILLISECONDS.toNanos(50);

    private final RingStage stage;
    private final EventRing<BrokerEvent> ring;
    private final BrokerPositions positions;
    private final Position commit;
    private final ReplicaState replica;
    private final ResponsePublisher responses;
    private final ReplyPool replyPool;
    private final AtomicCounter repliesBlocked;
    private final ArrayList<ClientSession> sessions = new ArrayList<>();
    private final ArrayList<ClientSession> dirty = new ArrayList<>();
    private final ArrayList<ClientSession> connecting = new ArrayList<>();
    private final SessionPublisher publisher;
    private final DeferredReporter<String> slowClients;
    private final ArrayList<LateAnswer> lateAnswers = new ArrayList<>();
    private final long slowClientTimeoutNs;
    private final boolean acksAtOnce;
    private final ErrorCode undecidedStatus;
    private long cycleNs;
    private long nextSlowTickNs;
    private Term term;
    private boolean hasStandbys;
    private int memberCount;

    public AckStage(
        final BrokerContext ctx,
        final RingStage stage,
        final EventRing<BrokerEvent> ring,
        final AckPolicy policy,
        final SessionPublisher publisher,
        final ReplyPool replyPool,
        final DeferredReporter<String> slowClients)
    {
        this.stage = stage;
        this.ring = ring;
        this.responses = new ResponsePublisher(policy.level(), publisher::maxIdempotentInFlight);
        this.replyPool = replyPool;
        this.slowClients = slowClients;
        this.publisher = publisher;
        this.positions = ctx.positions();
        this.commit = positions.commit();
        this.term = positions.term();
        this.replica = ctx.replica();
        this.acksAtOnce = policy.isImmediate();
        this.undecidedStatus = policy.undecidedStatus();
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
        cycleNs = nowNs;
        // Read the current leadership term before polling the event ring. If this read shows that the previous term has
        // ended, the poll is then certain to see all events of that previous term.
        final Term currentTerm = positions.term();
        if (stage.hasNext())
        {
            final long commitPosition = commit.get();
            while (workCount < FRAMES_PER_CYCLE && stage.hasNext())
            {
                final BrokerEvent event = ring.get(stage.next());
                // Check whether the event's term has ended without committing the event. This check must come after the
                // read of the commit position: a later term may have advanced that position, which would make the event
                // look committed.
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
            endOlderSessions();
        }
        workCount += activateStandbys() + drain(nowNs) + sendLateAnswers(nowNs);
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

    @Override
    public void answer(final Request request)
    {
        if (request.session.isReplying)
        {
            request.session.replies.add(request);
            markDirty(request.session);
        }
    }

    @Override
    public void answerLater(final LateAnswer answer)
    {
        lateAnswers.add(answer);
    }

    @Override
    public void announce(final ClientSession session, final Notice notice)
    {
        if (null != notice && session.isReplying)
        {
            session.notice = session.unsentParts > 0 ? notice.after(session.notice, session.unsentParts) : notice;
            session.unsentParts = session.notice.partCount();
            markDirty(session);
        }
    }

    @Override
    public void announceToWatchers(final Notice notice)
    {
        sessions.forEach((session) -> announce(session, session.watchesTopics ? notice : null));
    }

    @Override
    public void repeatNotices()
    {
        sessions.forEach((session) -> announce(session, session.watchesTopics ? null : session.notice));
    }

    @Override
    public void end(final ClientSession session, final ErrorCode status)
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
            session.replies.clear();
            sessions.remove(session);
            if (session.isDirty)
            {
                session.isDirty = false;
                dirty.remove(session);
            }
        }
        publisher.close(session, status, cycleNs);
    }

    private static boolean isUndecided(final BrokerEvent event)
    {
        return event.term.isUndecided(event.endPosition) ||
            null != event.request && event.term.isEnded() && isUnconfirmed(event);
    }

    private static boolean isUnconfirmed(final BrokerEvent event)
    {
        return null != event.request && event.request.round > event.term.confirmedRound();
    }

    private ErrorCode undecidedStatus(final BrokerEvent event)
    {
        return EventKind.CONNECT == event.kind && ErrorCode.OUTCOME_UNKNOWN == undecidedStatus ?
            ErrorCode.TERM_ENDED : undecidedStatus;
    }

    private boolean isWaiting(final BrokerEvent event, final long commitPosition)
    {
        return event.endPosition > commitPosition && !(acksAtOnce && event.isSend()) ||
            isUnconfirmed(event) || awaitsSlaves(event);
    }

    /**
     * Once this broker has become the leader, notify the clients of its standby sessions that they may send. A standby
     * session is one that a client opens at a follower in advance, for a fast failover. Returns the number of sessions
     * that were notified.
     */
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

    /**
     * Whether the answer to a committed send or request must still wait until the required number of slaves have its
     * records. If too few slaves are available, nothing waits, and a send is answered with SLAVE_NOT_AVAILABLE.
     */
    private boolean awaitsSlaves(final BrokerEvent event)
    {
        // The replication thread first writes the position that the slaves have reached (visiblePosition), and then
        // whether too few slaves are available (lacksSlaves). Reading them in the opposite order ensures that the
        // position is at least as new as the flag.
        final boolean lacksSlaves = replica.lacksSlaves;
        if (event.endPosition <= replica.visiblePosition)
        {
            return false;
        }
        if (lacksSlaves && (event.isSend() || null != event.request && event.request.storesMessage()))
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
            // This broker is not the leader, or its term ended before the request was committed. It ends the session
            // instead of answering, so that the client repeats the request at the next leader, if that is safe.
            end(session, ErrorCode.NOT_LEADER);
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
            end(session, session.closeStatus);
        }
        else if (null == event.request && session.isReplying)
        {
            session.replies.add(event);
            markDirty(session);
        }
        if (EventKind.SEND_RUN == event.kind)
        {
            RunResults.release(event);
        }
        if (null != event.request)
        {
            event.request.status = event.status;
            if (null != event.request.change)
            {
                session.onChange(event.request.kind.action(), event.request.change, ErrorCode.of(event.status));
            }
            event.request.complete(this);
            event.request = null;
        }
        event.session = null;
        event.term = null;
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
            session.replies = new ReplyQueue(replyPool, session.link().maxFrameLengthBytes());
            sessions.add(session);
            session.isStandby &= session.term.isFollowing();
            hasStandbys |= session.isStandby;
        }

        return true;
    }

    /**
     * End the client sessions that were opened in a leadership term that is now over. Their clients reconnect, as they
     * do after a restart of the broker. Standby sessions, which only wait until this broker becomes the leader, stay
     * open.
     */
    private void endOlderSessions()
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
                end(sessions.get(i), ErrorCode.TERM_ENDED);
            }
        }
    }

    private void endTooSlow(final ClientSession session)
    {
        slowClients.add(session.clientId);
        end(session, ErrorCode.SESSION_TOO_SLOW);
        // The client has stopped reading, so its connection is closed at once, without waiting for the last frame to be
        // delivered.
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

    private int sendLateAnswers(final long nowNs)
    {
        int workCount = 0;
        for (int i = lateAnswers.size() - 1; i >= 0; i--)
        {
            if (lateAnswers.get(i).send(nowNs))
            {
                lateAnswers.remove(i);
                workCount++;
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
                endTooSlow(connecting.get(i));
            }
        }
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final ClientSession session = sessions.get(i);
            if (0 != session.blockedSinceNs && nowNs - session.blockedSinceNs > slowClientTimeoutNs)
            {
                endTooSlow(session);
            }
            else if (session.isStandby && memberCount != lastMemberCount)
            {
                // The number of Raft members has changed. Ending this standby session (an idle session with a follower)
                // makes the client look the members up again, so that it also connects to a new member.
                end(session, ErrorCode.SESSION_EXPIRED);
            }
            else
            {
                publisher.keepAlive(session, nowNs);
            }
        }
    }
}
