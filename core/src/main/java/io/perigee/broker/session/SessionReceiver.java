package io.perigee.broker.session;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ConnectDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.ShortSendDecoder;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.transport.AcceptorHandler;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayList;

import static io.perigee.broker.config.BrokerContext.HANDSHAKE_TIMEOUT_NS;
import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;
import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Receives one lane: accepts its sessions, checks every frame, and ends sessions that break the protocol or are silent.
 * It never waits: a frame without room stays with the transport, and its sender gets back-pressure.
 *
 * @param <S> what the lane keeps about a session.
 */
public abstract class SessionReceiver<S extends Session> implements AcceptorHandler
{
    private static final int SESSION_ID_OFFSET =
        MessageHeaderDecoder.ENCODED_LENGTH + KeepAliveDecoder.sessionIdEncodingOffset();
    private static final int SEQUENCE_OFFSET =
        MessageHeaderDecoder.ENCODED_LENGTH + KeepAliveDecoder.sequenceEncodingOffset();
    private static final int SHORT_SEQUENCE_OFFSET =
        MessageHeaderDecoder.ENCODED_LENGTH + ShortSendDecoder.sequenceEncodingOffset();
    private static final int MIN_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH + KeepAliveDecoder.BLOCK_LENGTH;

    /** Pulls whose lag one check may sample. The remaining sessions follow in the next checks. */
    private static final int SAMPLES_PER_CHECK = 4096;

    private final BrokerContext ctx;
    private final LinkAcceptor acceptor;
    private final Lane lane;
    private final Admission admission;
    private final AtomicCounter invalidFrames;
    private final AtomicCounter backPressure;
    private final AtomicCounter sessionsRefused;
    private final ArrayList<S> sessions = new ArrayList<>();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final ConnectDecoder connectDecoder = new ConnectDecoder();
    private long nowNs;

    /** Null on a lane whose sessions are not listed. */
    private OpenSessions listed;

    public SessionReceiver(final BrokerContext ctx, final LinkAcceptor acceptor, final Lane lane)
    {
        this.ctx = ctx;
        this.acceptor = acceptor;
        this.lane = lane;
        this.admission = new Admission(ctx, lane);
        this.invalidFrames = ctx.counters().invalidFrames();
        this.backPressure = ctx.counters().ingressBackPressure();
        this.sessionsRefused = ctx.counters().sessionsRefused();
    }

    /** Create what the lane keeps about a session. */
    public abstract S newSession(Link link);

    /**
     * Answer the Connect of a session.
     *
     * @return false if there is no room for the answer now.
     */
    public abstract boolean onConnect(S session, ConnectDecoder connect, ErrorCode status);

    /**
     * Take a request.
     *
     * @return ABORT if there is no room for it now.
     */
    public abstract FrameAction onRequest(S session, int templateId, DirectBuffer buffer, int offset);

    /** A session is over. The status is OK if the client has closed it. */
    public abstract void onEnd(S session, ErrorCode status);

    /** List the sessions while they are open. To be called before the first poll. */
    public final void listIn(final OpenSessions openSessions)
    {
        listed = openSessions;
    }

    public final int poll(final long newNowNs)
    {
        nowNs = newNowNs;
        // Most frames join runs, and more of them give each queue longer frames in this cycle.
        return acceptor.poll(this, RECORDS_PER_CYCLE);
    }

    /** Time of the cycle. */
    public final long nowNs()
    {
        return nowNs;
    }

    public final ArrayList<S> sessions()
    {
        return sessions;
    }

    @Override
    public final void onLinkOpened(final Link link)
    {
        final S session = newSession(link);
        session.lastReceivedNs = nowNs;
        session.timeoutNs = HANDSHAKE_TIMEOUT_NS;
        link.attachment(session);
        if (admission.onOpened(session))
        {
            sessions.add(session);
        }
        else
        {
            session.isClosing = true;
            link.close();
        }
    }

    @Override
    public final void onLinkClosed(final Link link)
    {
        final S session = sessionOf(link);
        if (null != session && sessions.remove(session))
        {
            admission.onClosed(session);
            end(session, ErrorCode.OK);
        }
    }

    @Override
    public FrameAction onFrame(
        final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        final S session = sessionOf(link);
        if (session.isClosing)
        {
            return FrameAction.CONTINUE;
        }

        final int templateId = FrameGuard.check(buffer, offset, length);
        FrameAction action = FrameAction.CONTINUE;
        if (FrameGuard.UNSUPPORTED == templateId)
        {
            refuseProtocol(session, buffer, offset);
        }
        else if (templateId < 0)
        {
            invalidFrames.increment();
            end(session, ErrorCode.FRAME_INVALID);
        }
        else if (session.isConnected)
        {
            action = onSessionFrame(session, templateId, buffer, offset, length);
        }
        else if (ConnectDecoder.TEMPLATE_ID == templateId)
        {
            action = onFirstFrame(session, buffer, offset);
        }
        else
        {
            invalidFrames.increment();
            end(session, ErrorCode.REQUEST_INVALID);
        }

        if (FrameAction.ABORT == action)
        {
            backPressure.increment();
        }
        else
        {
            session.lastReceivedNs = nowNs;
        }
        return action;
    }

    /** End a session; frames that still come are dropped. */
    public final void end(final S session, final ErrorCode status)
    {
        if (!session.isClosing)
        {
            if (session.isConnected)
            {
                count(session, -1);
                unlist(session, status);
            }
            session.isClosing = true;
            onEnd(session, status);
        }
    }

    /** End the sessions that were silent for too long, or are no longer admitted. */
    public final void checkSessions()
    {
        admission.review(this, nowNs);
        if (null != listed)
        {
            checkListed();
        }
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final S session = sessions.get(i);
            if (!session.isClosing && nowNs - session.lastReceivedNs > session.timeoutNs)
            {
                if (session.link().hasUnread())
                {
                    // The broker did not read: the client may well be alive.
                    session.lastReceivedNs = nowNs;
                }
                else
                {
                    end(session, ErrorCode.SESSION_EXPIRED);
                }
            }
        }
    }

    private void checkListed()
    {
        int sampleCount = 0;
        for (int i = sessions.size() - 1; i >= 0; i--)
        {
            final S session = sessions.get(i);
            if (session.isOpen() && session.isDisconnectDue)
            {
                end(session, ErrorCode.DISCONNECTED);
            }
            else if (session.isOpen() && sampleCount < SAMPLES_PER_CHECK &&
                nowNs - session.activity.sampledNs >= Activity.SAMPLE_INTERVAL_NS)
            {
                sampleCount += session.sampleLag(nowNs, nowNs - session.lastReceivedNs);
                session.activity.sample(nowNs);
            }
        }
    }

    private void refuseProtocol(final S session, final DirectBuffer buffer, final int offset)
    {
        final String sentence = ProtocolVersion.mismatch(
            "the program that connects", buffer, offset, "broker " + ctx.get(BrokerContext.NAME));
        sessionsRefused.increment();
        ctx.protocolNotices().onRefusal(sentence + (session.link().isSharedMemory() ?
            "; it runs on this host" : "; its address is " + session.link().source()));
        session.refusalDetail = ": " + sentence;
        end(session, ErrorCode.VERSION_UNSUPPORTED);
    }

    private FrameAction onFirstFrame(final S session, final DirectBuffer buffer, final int offset)
    {
        connectDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final ErrorCode refusal = admission.connectStatus(session);
        final ErrorCode status = ErrorCode.OK == refusal ? connectStatus(session) : refusal;
        session.id = ctx.nextSessionId();
        session.incarnation = connectDecoder.incarnation();
        session.previousId = connectDecoder.previousSessionId();
        session.isTraced = 1 == connectDecoder.traces() && ctx.get(BrokerContext.TRACE_INTERVAL) > 0;
        session.takesStaleNotices = Lane.REQUEST == lane;
        session.timeoutNs =
            ctx.sessionTimeoutNs(MILLISECONDS.toNanos(connectDecoder.sessionTimeoutMs()));
        if (!onConnect(session, connectDecoder, status))
        {
            return FrameAction.ABORT;
        }
        session.isConnected = true;
        if (ErrorCode.OK != status)
        {
            sessionsRefused.increment();
            session.isClosing = true;
        }
        else
        {
            count(session, 1);
            list(session, buffer, offset);
        }

        if (ErrorCode.OK != refusal)
        {
            session.onRefusal("connect", null, null, refusal);
        }
        return FrameAction.CONTINUE;
    }

    private void list(final S session, final DirectBuffer buffer, final int offset)
    {
        if (null != listed)
        {
            connectDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
            session.info = ConnectInfo.of(session, connectDecoder, ctx.epochClock().time());
            session.isScratch = session.info.client().id().startsWith(SystemTopics.WARM_UP_PREFIX);
            session.activity.sampledNs = nowNs;
            listed.add(session);
        }
    }

    private void unlist(final S session, final ErrorCode status)
    {
        if (null != listed)
        {
            listed.remove(session);
            if (Lane.DELIVERY == lane && ErrorCode.SESSION_EXPIRED == status && !session.activity.topicIds().isEmpty())
            {
                listed.silent.add(session, ctx.epochClock().time());
            }
        }
    }

    private void count(final S session, final int change)
    {
        if (null != session.user)
        {
            session.user.sessionCount += change;
        }
    }

    private ErrorCode connectStatus(final S session)
    {
        if (lane.code() != connectDecoder.lane())
        {
            return ErrorCode.REQUEST_INVALID;
        }
        return admission.hasRoom(session, sessions.size()) ? ErrorCode.OK : ErrorCode.TOO_MANY_SESSIONS;
    }

    private FrameAction onSessionFrame(
        final S session, final int templateId, final DirectBuffer buffer, final int offset, final int length)
    {
        final ErrorCode fault = fault(session, templateId, buffer, offset, length);
        if (ErrorCode.OK != fault || CloseSessionDecoder.TEMPLATE_ID == templateId)
        {
            session.isLeft = ErrorCode.OK == fault;
            end(session, fault);
            return FrameAction.CONTINUE;
        }
        if (null != session.identity && !isAllowed(session, FrameRight.of(templateId)))
        {
            return FrameAction.CONTINUE;
        }

        final FrameAction action = KeepAliveDecoder.TEMPLATE_ID == templateId ?
            FrameAction.CONTINUE : onRequest(session, templateId, buffer, offset);
        if (FrameAction.ABORT != action)
        {
            session.nextReceiveSequence++;
        }
        return action;
    }

    /** Ends a session that may send no frame with this right. */
    private boolean isAllowed(final S session, final FrameRight right)
    {
        if (null == right)
        {
            end(session, ErrorCode.REQUEST_INVALID);
        }
        else if (!right.isOpenTo(session))
        {
            session.onRefusal(FrameRight.PEER == right ? "replicate" : "pull", null, null, ErrorCode.ACCESS_DENIED);
            end(session, ErrorCode.ACCESS_DENIED);
        }

        return !session.isClosing;
    }

    /** Every frame of a connected session starts like a keep-alive, except for a ShortSend. */
    private static ErrorCode fault(
        final Session session, final int templateId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (ShortSendDecoder.TEMPLATE_ID == templateId)
        {
            return (int)session.nextReceiveSequence == buffer.getInt(offset + SHORT_SEQUENCE_OFFSET, LITTLE_ENDIAN) ?
                ErrorCode.OK : ErrorCode.SEQUENCE_GAP;
        }
        if (length < MIN_LENGTH || ConnectDecoder.TEMPLATE_ID == templateId)
        {
            return ErrorCode.REQUEST_INVALID;
        }
        if (session.id != buffer.getLong(offset + SESSION_ID_OFFSET, LITTLE_ENDIAN))
        {
            return ErrorCode.SESSION_UNKNOWN;
        }
        return session.nextReceiveSequence == buffer.getLong(offset + SEQUENCE_OFFSET, LITTLE_ENDIAN) ?
            ErrorCode.OK : ErrorCode.SEQUENCE_GAP;
    }

    @SuppressWarnings("unchecked")
    private S sessionOf(final Link link)
    {
        return (S)link.attachment();
    }
}
