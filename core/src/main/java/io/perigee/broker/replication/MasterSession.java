package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.AuthorizeEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import io.perigee.transport.session.SessionHandshake;
import io.perigee.transport.session.SessionOptions;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Keeps a {@link BrokerSession} with a master or another member of a group: looks it up, checks who answers, shows the
 * token, and pauses after a failure. One owner at a time. {@link #connect} may wait for the transport; {@link #poll}
 * and {@link #send} never wait, and do not allocate while the session is open.
 */
public final class MasterSession implements AutoCloseable
{
    private static final int FRAME_LIMIT = 16;
    private static final int MAX_REQUEST_LENGTH = 2048;

    /** Gets the frames of an open session. Must not wait or throw. */
    interface Handler
    {
        void onFrame(int templateId, DirectBuffer buffer, int offset);
    }

    private enum State
    {
        LOOKING, CONNECTING, OPEN, ENDED
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.LOOKING, State.CONNECTING, State.ENDED)
        .from(State.CONNECTING, State.OPEN, State.ENDED)
        .from(State.OPEN, State.ENDED)
        .from(State.ENDED, State.LOOKING);

    private final UnsafeBuffer request = new UnsafeBuffer(new byte[MAX_REQUEST_LENGTH]);
    private final BrokerContext ctx;
    private final SourceLookup lookup;
    private final Lane lane;
    private final Handler handler;
    private final long keepAliveNs;
    private final long timeoutNs;
    private State state = State.LOOKING;
    /** Null while the master is looked up. */
    private BrokerSession session;
    private ErrorCode endCode = ErrorCode.OK;
    private String endExplanation = "";
    /** The last policy that was found not to revoke the other broker. */
    private StoredPolicy checkedPolicy;
    private boolean isUnreachable;
    private boolean isMaster;
    private long logId;
    private long nowNs;
    private long pauseEndNs;

    MasterSession(final BrokerContext ctx, final SourceLookup lookup, final Lane lane, final Handler handler)
    {
        this.ctx = ctx;
        this.handler = handler;
        this.lookup = lookup;
        this.lane = lane;
        keepAliveNs = ctx.get(BrokerContext.KEEP_ALIVE_INTERVAL);
        timeoutNs = ctx.sessionTimeoutNs(ctx.get(BrokerContext.SLAVE_TIMEOUT));
    }

    /** Do the next step towards an open session; after a failure start again, with a pause. */
    public int connect(final long newNowNs)
    {
        nowNs = newNowNs;
        final State before = state;
        if (State.ENDED == state)
        {
            close();
            if (nowNs - pauseEndNs >= 0)
            {
                transition(State.LOOKING);
            }
        }
        else if (State.LOOKING != state)
        {
            poll(nowNs);
        }
        else if (lookup.poll(nowNs))
        {
            openSession();
        }
        return before == state ? 0 : 1;
    }

    /** Deliver frames, keep the session alive, and notice its end. */
    public int poll(final long newNowNs)
    {
        nowNs = newNowNs;
        checkRevocation();
        final int frames = session.poll(nowNs, FRAME_LIMIT);
        if (State.CONNECTING == state && !session.handshake().brokerName().isEmpty())
        {
            onAnswer(session.handshake());
            checkRevocation();
        }
        noticeEnd();
        return frames;
    }

    /** The buffer for the next frame, from offset 0. */
    public UnsafeBuffer request()
    {
        return request;
    }

    /** Send that frame, with the session's id and sequence; false if there is no room now. */
    public boolean send(final int length)
    {
        final boolean isSent = session.send(request, length) > 0;
        noticeEnd();
        return isSent;
    }

    public boolean isOpen()
    {
        return State.OPEN == state;
    }

    /** When the other broker was last heard. For an open session. */
    public long lastReceivedNs()
    {
        return session.lastReceivedNs();
    }

    /** Whether the last attempt to open a session has failed. */
    public boolean isUnreachable()
    {
        return isUnreachable;
    }

    /** Why the last session or attempt has ended; OK while one is open, and before the first. */
    public ErrorCode endCode()
    {
        return endCode;
    }

    /** What the link or the other broker has said about that end; may be empty. */
    String endExplanation()
    {
        return endExplanation;
    }

    /** Of the master that has answered last. */
    public long logId()
    {
        return logId;
    }

    /** Whether that was a master or leader. */
    boolean isMaster()
    {
        return isMaster;
    }

    /** Whether the next session may reach another source, which serves what this one has refused. */
    boolean hasAlternatives()
    {
        return lookup.hasAlternatives();
    }

    /** The address of the master, as it is stored. */
    public String addressText()
    {
        return MasterLookup.text(lookup.address());
    }

    /** End the session; the next {@link #connect} releases its link. */
    void end(final ErrorCode code)
    {
        if (State.ENDED != state)
        {
            isUnreachable = !isOpen();
            endCode = code;
            endExplanation = null == session ? "" : session.endExplanation();
            transition(State.ENDED);
            endSession();
            pauseEndNs = nowNs + (ErrorCode.CORRUPT == code ? timeoutNs : keepAliveNs);
        }
    }

    /** The master, as the subject of a sentence. */
    @Override
    public String toString()
    {
        final BrokerAddress address = lookup.address();
        return "the " + lookup.noun() + " of " + ctx.get(BrokerContext.NAME) +
            (null == address ? "" : " at " + address.host() + ':' + address.requestPort());
    }

    @Override
    public void close()
    {
        lookup.close();
        if (null != session)
        {
            endSession();
            session.close();
            session = null;
        }
    }

    private void openSession()
    {
        final BrokerAddress master = lookup.address();
        final BrokerAddress own = ctx.transport().address();
        // NameServers may still name an earlier process at this address.
        if (null == master || own.host().equals(master.host()) && own.requestPort() == master.requestPort())
        {
            end(null == master ? lookup.failure() : ErrorCode.NO_BROKER);
            return;
        }

        session = new BrokerSession(new SessionOptions(ctx.masterAccess().links(), ctx.nanoClock(), () -> nowNs,
            "slave-" + ctx.replica().brokerId(), 1, timeoutNs, timeoutNs, keepAliveNs, true),
            lane, this::onFrame);
        session.connect(master, ctx.get(BrokerContext.NAME), nowNs);
        checkedPolicy = null;
        transition(State.CONNECTING);
    }

    /** The broker has granted or refused the session. */
    private void onAnswer(final SessionHandshake handshake)
    {
        final boolean isGranted = 0 != handshake.sessionId();
        isMaster = 0 == handshake.brokerId();
        final ErrorCode status = lookup.check(ctx.get(BrokerContext.NAME).equals(handshake.brokerName()), handshake);
        if (ErrorCode.OK != status)
        {
            end(status);
        }
        else if (isGranted)
        {
            logId = handshake.logId();
            endCode = ErrorCode.OK;
            if (send(new AuthorizeEncoder().wrapAndApplyHeader(request, 0, new MessageHeaderEncoder())
                .token(ctx.get(BrokerContext.ADMIN_TOKEN)).limit()))
            {
                transition(State.OPEN);
            }
        }
    }

    private FrameAction onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (isOpen())
        {
            handler.onFrame(templateId, buffer, offset);
        }
        return FrameAction.CONTINUE;
    }

    private void checkRevocation()
    {
        final StoredPolicy stored = ctx.access().policy();
        if (stored != checkedPolicy && null != session.identity())
        {
            checkedPolicy = stored;
            if (stored.policy().isRevoked(session.identity().serial()))
            {
                session.end(ErrorCode.CREDENTIALS_REVOKED, "the policy revokes its credentials");
            }
        }
    }

    private void noticeEnd()
    {
        if (session.hasEnded())
        {
            // A silent broker and one that is gone get the same notice.
            final ErrorCode code = session.endCode();
            end(ErrorCode.SESSION_EXPIRED == code || ErrorCode.CONNECTION_SILENT == code ?
                ErrorCode.BROKER_UNREACHABLE : code);
        }
    }

    /** A replica leaves without a CloseSession. */
    private void endSession()
    {
        if (null != session)
        {
            session.end(endCode, "");
        }
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }
}
