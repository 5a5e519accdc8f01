package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.protocol.AuthorizeEncoder;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ConnectEncoder;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * A session with a master or another member of a group: look-up, handshake, sequences and keep-alives. One owner at
 * a time. {@link #connect} may wait for the transport; {@link #poll} and {@link #send} never wait or allocate.
 */
final class MasterSession implements AutoCloseable
{
    private static final int FIRST_SCHEMA_VERSION = 9;
    private static final int FRAME_LIMIT = 16;
    private static final int MAX_REQUEST_LENGTH = 2048;
    private static final int SESSION_ID_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int SEQUENCE_OFFSET = SESSION_ID_OFFSET + Long.BYTES;

    /** Gets the frames of an open session. Must not wait or throw. */
    interface Handler
    {
        void onFrame(int templateId, DirectBuffer buffer, int offset);
    }

    private enum State
    {
        LOOKING, LINKING, HANDSHAKE, AUTHORIZING, OPEN, ENDED
    }

    private final UnsafeBuffer request = new UnsafeBuffer(new byte[MAX_REQUEST_LENGTH]);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final KeepAliveEncoder keepAliveEncoder = new KeepAliveEncoder();
    private final FrameHandler frameHandler = this::onFrame;
    private final BrokerContext ctx;
    private final SourceLookup lookup;
    private final Lane lane;
    private final Handler handler;
    private final long keepAliveNs;
    private final long timeoutNs;
    private State state = State.LOOKING;
    private ClientLink link;
    private ErrorCode endCode = ErrorCode.OK;
    private boolean isUnreachable;
    private boolean isMaster;
    private long logId;
    private long sessionId;
    private long sentSequence;
    private long receivedSequence;
    private long nowNs;
    private long lastSentNs;
    private long deadlineNs;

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
    int connect(final long newNowNs)
    {
        nowNs = newNowNs;
        final State before = state;
        if (State.ENDED == state)
        {
            close();
            state = nowNs - deadlineNs >= 0 ? State.LOOKING : state;
        }
        else if (State.LOOKING != state)
        {
            poll(nowNs);
            sendHandshake();
        }
        else if (lookup.poll(nowNs))
        {
            openLink();
        }
        return before == state ? 0 : 1;
    }

    /** Deliver frames, keep the session alive, and notice its end. */
    int poll(final long newNowNs)
    {
        nowNs = newNowNs;
        final int frames = link.poll(frameHandler, FRAME_LIMIT);
        if (0 == frames && (link.isClosed() || nowNs - deadlineNs >= 0))
        {
            end(ErrorCode.BROKER_UNREACHABLE);
        }
        else if (isOpen() && nowNs - lastSentNs >= keepAliveNs)
        {
            send(keepAliveEncoder.wrapAndApplyHeader(request, 0, headerEncoder).limit());
        }
        return frames;
    }

    /** The buffer for the next frame, from offset 0. */
    UnsafeBuffer request()
    {
        return request;
    }

    /** Send that frame, with the session's id and sequence; false if there is no room now. */
    boolean send(final int length)
    {
        request.putLong(SESSION_ID_OFFSET, sessionId, LITTLE_ENDIAN);
        request.putLong(SEQUENCE_OFFSET, sentSequence + 1, LITTLE_ENDIAN);
        final boolean isSent = offer(length);
        sentSequence += isSent ? 1 : 0;
        return isSent;
    }

    boolean isOpen()
    {
        return State.OPEN == state;
    }

    /** Whether the last attempt to open a session has failed. */
    boolean isUnreachable()
    {
        return isUnreachable;
    }

    /** Why the last session or attempt has ended; OK while one is open, and before the first. */
    ErrorCode endCode()
    {
        return endCode;
    }

    /** Of the master that has answered last. */
    long logId()
    {
        return logId;
    }

    /** Whether that was a master or leader. */
    boolean isMaster()
    {
        return isMaster;
    }

    /** The address of the master, as it is stored. */
    String addressText()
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
            state = State.ENDED;
            deadlineNs = nowNs + (ErrorCode.CORRUPT == code ? timeoutNs : keepAliveNs);
        }
    }

    /** The master, as the subject of a sentence. */
    @Override
    public String toString()
    {
        final BrokerAddress address = lookup.address();
        return (ctx.replica().isMember() ? "the member of " : "the master of ") + ctx.get(BrokerContext.NAME) +
            (null == address ? "" : " at " + address.host() + ':' + address.requestPort());
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(lookup, link);
        link = null;
    }

    private void openLink()
    {
        final BrokerAddress master = lookup.address();
        final BrokerAddress own = ctx.transport().address();
        // NameServers may still name an earlier process at this address.
        if (null == master || own.host().equals(master.host()) && own.requestPort() == master.requestPort())
        {
            end(ErrorCode.NO_BROKER);
            return;
        }

        link = ctx.masterAccess().links().connect(master, lane);
        deadlineNs = ctx.nanoClock().nanoTime() + timeoutNs;
        sentSequence = 0;
        receivedSequence = 0;
        state = State.LINKING;
    }

    private void sendHandshake()
    {
        if (State.LINKING == state && link.isConnected())
        {
            final ConnectEncoder connect = new ConnectEncoder().wrapAndApplyHeader(request, 0, headerEncoder)
                .incarnation(nowNs)
                .protocolVersion(ProtocolVersion.CURRENT)
                .lane(lane.code())
                .standby(0)
                .maxInFlight(1)
                .sessionTimeoutMs((int)TimeUnit.NANOSECONDS.toMillis(timeoutNs))
                .previousSessionId(0)
                .clientId("slave-" + ctx.replica().brokerId())
                .clientVersion("");
            state = offer(connect.limit()) ? State.HANDSHAKE : state;
        }
        else if (State.AUTHORIZING == state)
        {
            final AuthorizeEncoder authorize = new AuthorizeEncoder().wrapAndApplyHeader(request, 0, headerEncoder);
            if (send(authorize.token(ctx.get(BrokerContext.ADMIN_TOKEN)).limit()))
            {
                state = State.OPEN;
            }
        }
    }

    private boolean offer(final int length)
    {
        final long result = link.offer(request, 0, length, request, 0, 0);
        if (result >= 0)
        {
            lastSentNs = nowNs;
        }
        else if (!TransportResult.isRetryable(result))
        {
            end(ErrorCode.BROKER_UNREACHABLE);
        }
        return result >= 0;
    }

    private FrameAction onFrame(final Link from, final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = FrameGuard.check(buffer, offset, length);
        if (State.ENDED == state || templateId < 0 || length < SEQUENCE_OFFSET + Long.BYTES)
        {
            end(ErrorCode.FRAME_INVALID);
            return FrameAction.BREAK;
        }

        deadlineNs = nowNs + timeoutNs;
        if (State.HANDSHAKE == state && ConnectReplyDecoder.TEMPLATE_ID == templateId)
        {
            onConnectReply(new ConnectReplyDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        else if (++receivedSequence != buffer.getLong(offset + SEQUENCE_OFFSET, LITTLE_ENDIAN))
        {
            end(ErrorCode.SEQUENCE_GAP);
        }
        else if (CloseSessionDecoder.TEMPLATE_ID == templateId)
        {
            end(ErrorCode.of(new CloseSessionDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder).status()));
        }
        else if (KeepAliveDecoder.TEMPLATE_ID != templateId && isOpen())
        {
            handler.onFrame(templateId, buffer, offset);
        }
        return FrameAction.CONTINUE;
    }

    private void onConnectReply(final ConnectReplyDecoder reply)
    {
        isMaster = reply.brokerId() <= 0;
        final boolean isSource = ctx.replica().isMember() ? reply.memberCount() > 0 : isMaster;
        final ErrorCode stranger = ctx.replica().isMember() ? ErrorCode.MEMBERS_DISAGREE : ErrorCode.BROKER_UNREACHABLE;
        final ErrorCode status = !ctx.get(BrokerContext.NAME).equals(reply.brokerName()) || !isSource ? stranger :
            headerDecoder.version() < FIRST_SCHEMA_VERSION ?
            ErrorCode.VERSION_UNSUPPORTED : ErrorCode.of(reply.status());
        if (ErrorCode.OK != status)
        {
            end(status);
            return;
        }

        sessionId = reply.sessionId();
        logId = reply.logId();
        endCode = ErrorCode.OK;
        state = State.AUTHORIZING;
    }
}
