package io.perigee.broker.session;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.CloseSessionEncoder;
import io.perigee.protocol.ConnectReplyEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyEncoder;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.LeaderNoticeEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProducerSequence;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.StaleNoticeEncoder;
import io.perigee.protocol.Staleness;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Collectors;

import static io.perigee.broker.config.BrokerContext.KEEP_ALIVE_INTERVAL;
import static io.perigee.broker.config.BrokerContext.MAX_ATTRIBUTES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_SESSIONS;
import static io.perigee.broker.config.BrokerContext.NAME;

/**
 * Sends the frames that start a session, keep it alive and end it, on both lanes. Owned by the agent that sends on the
 * lane.
 */
public final class SessionPublisher
{
    /** To close a link at once could take its last frame back. */
    private static final long LINGER_NS = TimeUnit.SECONDS.toNanos(1);
    private static final int MAX_FRAME_LENGTH = 1024;
    private static final int MAX_ANCESTORS = 16;

    private final BrokerContext ctx;
    private final long logId;
    private final String ancestors;
    private final SessionCloseHistory history;
    private final long keepAliveIntervalNs;
    private final IntSupplier windowGrant;
    private final ArrayDeque<Session> lingering = new ArrayDeque<>();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final ConnectReplyEncoder connectReplyEncoder = new ConnectReplyEncoder();
    private final KeepAliveEncoder keepAliveEncoder = new KeepAliveEncoder();
    private final StaleNoticeEncoder staleNoticeEncoder = new StaleNoticeEncoder();
    private final CloseSessionEncoder closeEncoder = new CloseSessionEncoder();
    private final ErrorReplyEncoder errorReplyEncoder = new ErrorReplyEncoder();
    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[MAX_FRAME_LENGTH]);

    /** For a lane that takes no sends. */
    public SessionPublisher(final BrokerContext ctx, final long logId)
    {
        this(ctx, logId, List.of(), () -> ProducerSequence.MAX_UNANSWERED);
    }

    /**
     * @param ancestorIds of the log, the newest last.
     * @param windowGrant supplies {@link #maxIdempotentInFlight()}.
     */
    public SessionPublisher(
        final BrokerContext ctx, final long logId, final List<Long> ancestorIds, final IntSupplier windowGrant)
    {
        this.ctx = ctx;
        this.logId = logId;
        this.ancestors = ancestorIds.stream().skip(Math.max(0, ancestorIds.size() - MAX_ANCESTORS))
            .map(String::valueOf).collect(Collectors.joining(","));
        this.history = new SessionCloseHistory(ctx.get(MAX_SESSIONS));
        // Readers and slaves take a longer silence for a dead source.
        this.keepAliveIntervalNs = Math.min(ctx.get(KEEP_ALIVE_INTERVAL), Staleness.LIMIT_NS / 3);
        this.windowGrant = windowGrant;
    }

    /**
     * Tell a client that it is connected, or why not; then the link closes.
     *
     * @return false if the stream to the client is not up yet.
     */
    public boolean connectReply(final Session session, final ErrorCode status, final long nowNs)
    {
        session.staleness = ctx.replica().staleness(nowNs);
        connectReplyEncoder.wrapAndApplyHeader(frame, 0, headerEncoder)
            .incarnation(session.incarnation)
            .sessionId(session.id)
            .term(session.term.number())
            .status(status.status())
            .maxInFlight(session.maxInFlight)
            .maxMessageLengthBytes(ctx.get(MAX_MESSAGE_LENGTH))
            .sessionTimeoutMs((int)TimeUnit.NANOSECONDS.toMillis(session.timeoutNs))
            .previousStatus(history.status(session.previousId))
            .maxAttributesLengthBytes(ctx.get(MAX_ATTRIBUTES_LENGTH))
            .logId(logId)
            .brokerId(session.term.isFollowing() ? ctx.replica().brokerId() : 0)
            .memberCount(ctx.replica().memberCount)
            .leaderId(ctx.replica().leaderId)
            .traceInterval(session.isTraced ? ctx.get(BrokerContext.TRACE_INTERVAL) : 0)
            .maxIdempotentInFlight(maxIdempotentInFlight())
            .staleness(session.staleness.ordinal())
            .shortLog(ctx.replica().isLogShort ? 1 : 0)
            .brokerName(ctx.get(NAME))
            .explanation(ErrorCode.OK == status ? "" : status.sentence() + session.refusalDetail +
                (ErrorCode.TOO_MANY_SESSIONS != status ?
                "" : ": it allows " + ctx.get(MAX_SESSIONS) + " (" + MAX_SESSIONS + ")"))
            .ancestors(ErrorCode.OK == status ? ancestors : "");
        if (!offer(session, connectReplyEncoder.encodedLength()) && !session.link().isClosed())
        {
            return false;
        }
        session.lastSentNs = nowNs;
        session.isReplying = ErrorCode.OK == status;
        if (!session.isReplying)
        {
            linger(session, nowNs);
        }
        return true;
    }

    /** Report that this member leads in the session's term; false if there is no room now. */
    public boolean leaderNotice(final Session session)
    {
        final boolean isSent = offer(session, new LeaderNoticeEncoder().wrapAndApplyHeader(frame, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .term(session.term.number())
            .memberCount(ctx.replica().memberCount)
            .encodedLength());
        session.nextSendSequence += isSent ? 1 : 0;

        return isSent;
    }

    /** Report a change of the replica's staleness, and send a keep-alive if nothing else was sent for long enough. */
    public void keepAlive(final Session session, final long nowNs)
    {
        if (session.takesStaleNotices)
        {
            staleNotice(session, ctx.replica().staleness(nowNs));
        }
        if (nowNs - session.lastSentNs > keepAliveIntervalNs && session.tryClaim(keepAliveEncoder, 0))
        {
            session.commit();
            session.lastSentNs = nowNs;
        }
    }

    /**
     * End a session and close its link.
     *
     * @param status that the client is told; if there is no room now, when it connects again. OK if it knows.
     */
    public void close(final Session session, final ErrorCode status, final long nowNs)
    {
        if (ErrorCode.OK != status)
        {
            history.add(session.id, status.status());
            offer(session, session.isReplying ? closeSession(session, status) : errorReply(session, status));
        }
        session.isReplying = false;
        linger(session, nowNs);
    }

    /** Close the links whose clients have had time to read the last frame. */
    public void closeLingering(final long nowNs)
    {
        while (!lingering.isEmpty() && nowNs - lingering.peekFirst().lingerDeadlineNs >= 0)
        {
            lingering.pollFirst().link().close();
        }
    }

    public void closeAll()
    {
        lingering.forEach((session) -> session.link().close());
        lingering.clear();
    }

    /** The sends of an idempotent producer that may be unanswered from now on. */
    public int maxIdempotentInFlight()
    {
        return windowGrant.getAsInt();
    }

    private void staleNotice(final Session session, final Staleness staleness)
    {
        if (staleness != session.staleness && offer(session, staleNoticeEncoder
            .wrapAndApplyHeader(frame, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .staleness(staleness.ordinal())
            .encodedLength()))
        {
            session.nextSendSequence++;
            session.staleness = staleness;
        }
    }

    private void linger(final Session session, final long nowNs)
    {
        if (session.link().isClosed())
        {
            session.link().close();
        }
        else
        {
            session.lingerDeadlineNs = nowNs + LINGER_NS;
            lingering.addLast(session);
        }
    }

    private int closeSession(final Session session, final ErrorCode status)
    {
        closeEncoder.wrapAndApplyHeader(frame, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .status(status.status())
            .explanation(status.sentence() + session.refusalDetail);
        return closeEncoder.encodedLength();
    }

    private int errorReply(final Session session, final ErrorCode status)
    {
        errorReplyEncoder.wrapAndApplyHeader(frame, 0, headerEncoder)
            .sessionId(0)
            .sequence(0)
            .correlationId(0)
            .status(status.status())
            .protocolVersion(ProtocolVersion.CURRENT)
            .explanation(status.sentence() + session.refusalDetail);
        return errorReplyEncoder.encodedLength();
    }

    private boolean offer(final Session session, final int bodyLength)
    {
        return session.offer(frame, MessageHeaderEncoder.ENCODED_LENGTH + bodyLength);
    }
}
