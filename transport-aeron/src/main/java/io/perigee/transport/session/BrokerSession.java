package io.perigee.transport.session;

import io.perigee.platform.address.HostPort;
import io.perigee.platform.invariant.Transitions;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.CloseSessionEncoder;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.StaleNoticeDecoder;
import io.perigee.protocol.Staleness;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.nio.ByteOrder;
import java.util.concurrent.TimeUnit;

/**
 * A session on one lane: handshake, frame sequences in both directions, keep-alives, end. It does not reconnect;
 * {@link #connect} starts the next session on another link. Stepped by its owner, which checks after each poll whether
 * the session is open, or idle again.
 * <p>
 * After Connect and ConnectReply, the session id and the frame's sequence follow the message header of each frame.
 * Sequences count from 1 in each direction. A gap ends the session: the transport has lost a frame.
 */
public final class BrokerSession
{
    private static final int CLAIM_ATTEMPTS = 3;
    /** A poll is late after this part of the timeout. */
    private static final int LATE_POLL_DIVISOR = 8;
    private static final long MIN_LATE_NS = 1_000_000;
    /** Further timeouts that a session waits while its shared link carries the frames of others. */
    private static final int QUEUED_TIMEOUTS = 3;
    private static final int SESSION_ID_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int SEQUENCE_OFFSET = SESSION_ID_OFFSET + Long.BYTES;
    private static final int KEEP_ALIVE_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH + KeepAliveEncoder.BLOCK_LENGTH;
    private static final int CLOSE_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + CloseSessionEncoder.BLOCK_LENGTH + Short.BYTES;

    private enum State
    {
        IDLE, LINKING, HANDSHAKE, OPEN
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.IDLE, State.LINKING, State.OPEN)
        .from(State.LINKING, State.LINKING, State.HANDSHAKE)
        .from(State.HANDSHAKE, State.OPEN)
        .fromAny(State.IDLE);

    private final SessionOptions options;
    private final Lane lane;
    private final SessionHandshake handshake;
    private final SessionTracer tracer;
    private final long keepAliveIntervalNs;
    private final SessionFrameHandler handler;
    private final FrameHandler onFrame = this::onFrame;
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final KeepAliveEncoder keepAliveEncoder = new KeepAliveEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final CloseSessionDecoder closeSessionDecoder = new CloseSessionDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();
    private final StaleNoticeDecoder staleNoticeDecoder = new StaleNoticeDecoder();

    private State state = State.IDLE;
    private BrokerAddress address;
    private String silence = "";
    private String brokerName;
    private ClientLink link;
    private long sessionId;
    private long nextOutSequence;
    private long nextInSequence;
    private long deadlineNs;
    private long pollTimeNs;
    /** Between the last two polls. */
    private long pauseNs;
    private long lastSentNs;
    private long lastReceivedNs;
    /** Whether the owner sends messages, and should get a link of its own. */
    private boolean isBulk;
    private boolean hasSent;
    /** Whether a pause between two polls can explain the expiry of this session; and that of the one before it. */
    private boolean wasLate;
    private boolean wasLateBefore;
    private boolean isHeld;
    /** Of this poll. They are no work for a client: with many sessions its thread would never rest. */
    private int keepAlives;
    private int maxFrameLengthBytes;
    private ErrorCode endCode;
    private String endExplanation = "";

    public BrokerSession(final SessionOptions options, final Lane lane, final SessionFrameHandler handler)
    {
        this.options = options;
        this.lane = lane;
        this.handshake = new SessionHandshake(options, lane);
        this.tracer = new SessionTracer(this, options.nanoClock());
        this.keepAliveIntervalNs = options.keepAliveIntervalNs();
        this.handler = handler;
    }

    /** Whether the next sessions get a link of their own. */
    public void bulk(final boolean isBulk)
    {
        this.isBulk = isBulk;
    }

    public boolean isBulk()
    {
        return isBulk;
    }

    /**
     * Start to open a session.
     *
     * @param brokerName that the certificate must have if the link has TLS.
     */
    public void connect(final BrokerAddress address, final String brokerName, final long nowNs)
    {
        this.brokerName = brokerName;
        this.address = address;
        link = isBulk ? options.transport().connectForBulk(address, lane) : options.transport().connect(address, lane);
        silence = "the broker did not answer at " + link.target(address);
        wasLateBefore = 0 == handshake.sessionId() ? wasLateBefore : wasLate;
        wasLate = false;
        handshake.begin();
        tracer.reset();
        tracer.sharesClock = options.transport().mayShareClock(address);
        sessionId = 0;
        nextOutSequence = 1;
        nextInSequence = 1;
        // The transport may have taken time.
        deadlineNs = options.nanoClock().nanoTime() + options.connectTimeoutNs();
        pollTimeNs = nowNs;
        hasSent = false;
        isHeld = false;
        endCode = null;
        transition(State.LINKING);
    }

    /** Deliver frames, keep the session alive, notice its end. */
    public int poll(final long nowNs, final int frameLimit)
    {
        if (State.IDLE == state)
        {
            return 0;
        }

        pauseNs = nowNs - pollTimeNs;
        pollTimeNs = nowNs;
        final long before = nextInSequence;
        keepAlives = 0;
        // Short pauses count too, so that compiled code has met this branch before the first long one.
        if (pauseNs >= MIN_LATE_NS)
        {
            onPause();
        }
        int workCount = link.poll(onFrame, frameLimit) - keepAlives;
        if (null == endCode)
        {
            workCount += State.OPEN == state ? keepAlive(before, pollTimeNs) : open(pollTimeNs);
        }
        if (null != endCode && !options.isReplica())
        {
            close();
            workCount++;
        }

        return workCount;
    }

    /**
     * Reserve room for the next frame of the session.
     *
     * @param lengthBytes of the frame, at most {@link #maxFrameLengthBytes()}.
     * @return the sequence that the frame must carry, or a negative {@link TransportResult}.
     */
    public long claim(final int lengthBytes)
    {
        return claim(lengthBytes, false);
    }

    /** @param isLong whether an application fills the frame: see {@link Link#tryLongClaim}. */
    public long claim(final int lengthBytes, final boolean isLong)
    {
        if (State.OPEN != state || null != endCode)
        {
            return TransportResult.NOT_CONNECTED;
        }

        long result = TransportResult.BACK_PRESSURED;
        for (int attempt = 0; attempt < CLAIM_ATTEMPTS; attempt++)
        {
            result = isLong ? link.tryLongClaim(lengthBytes) : link.tryClaim(lengthBytes);
            if (result >= 0)
            {
                return nextOutSequence;
            }
            if (TransportResult.ADMIN_ACTION != result)
            {
                break;
            }
        }

        return onClaimFailed(result);
    }

    public MutableDirectBuffer buffer()
    {
        return link.claimedBuffer();
    }

    public int offset()
    {
        return link.claimedOffset();
    }

    public void commit()
    {
        link.commit();
        nextOutSequence++;
        hasSent = true;
    }

    public void abort()
    {
        link.abort();
    }

    /**
     * Write a frame that has its header and fields, but neither session id nor sequence.
     *
     * @return as {@link #claim}.
     */
    public long send(final MutableDirectBuffer frame, final int lengthBytes)
    {
        if (!isOpen())
        {
            return TransportResult.NOT_CONNECTED;
        }

        if (isHeld)
        {
            return TransportResult.BACK_PRESSURED;
        }

        frame.putLong(SESSION_ID_OFFSET, sessionId, ByteOrder.LITTLE_ENDIAN);
        frame.putLong(SEQUENCE_OFFSET, nextOutSequence, ByteOrder.LITTLE_ENDIAN);
        long result = TransportResult.ADMIN_ACTION;
        for (int attempt = 0; attempt < CLAIM_ATTEMPTS && TransportResult.ADMIN_ACTION == result; attempt++)
        {
            result = link.offer(frame, 0, lengthBytes, frame, 0, 0);
        }
        hasSent |= result >= 0;
        return result >= 0 ? nextOutSequence++ : onClaimFailed(result);
    }

    /** Write no keep-alives and no requests for a while: a message is not written completely. */
    public void hold(final boolean isHeld)
    {
        this.isHeld = isHeld;
    }

    /** End the session with an error. It is idle after this or the next poll. */
    public void end(final ErrorCode code, final String explanation)
    {
        if (State.IDLE != state && null == endCode)
        {
            endCode = code;
            endExplanation = explanation;
        }
    }

    /** End the session. The broker gets a CloseSession if there is room for it now. */
    public void close()
    {
        // The owner of two sessions closes one of them without a further poll.
        wasLate |= State.OPEN == state && options.nanoClock().nanoTime() - pollTimeNs >= handshake.timeoutNs() / 2;
        if (State.OPEN == state && null == endCode && !isHeld && claim(CLOSE_LENGTH) > 0)
        {
            new CloseSessionEncoder()
                .wrapAndApplyHeader(buffer(), offset(), headerEncoder)
                .sessionId(sessionId)
                .sequence(nextOutSequence)
                .status(ErrorCode.OK.status())
                .explanation("");
            commit();
        }
        if (null != link)
        {
            link.close();
            link = null;
        }
        maxFrameLengthBytes = 0;
        transition(State.IDLE);
    }

    /** End the session like {@link #close()}, for a reason of this client. */
    public void leave(final ErrorCode code, final String explanation)
    {
        close();
        endCode = code;
        endExplanation = explanation;
    }

    public boolean isOpen()
    {
        return State.OPEN == state && null == endCode;
    }

    /** Whether the session is open, and the last poll with a frame of the broker is less than this time ago. */
    public boolean hasHeardWithin(final long intervalNs)
    {
        return isOpen() && options.nanoClock().nanoTime() - lastReceivedNs < intervalNs;
    }

    /** Whether the session is open, and a poll at or after this time has had a frame of the broker. */
    public boolean isHeardSince(final long timeNs)
    {
        return isOpen() && lastReceivedNs - timeNs >= 0;
    }

    /** Whether the broker's frames may be waiting behind those of other sessions. That is up to a second old. */
    public boolean isQueuing()
    {
        return isOpen() && link.isQueuing();
    }

    /** The time of the last poll with a frame of the broker. */
    public long lastReceivedNs()
    {
        return lastReceivedNs;
    }

    /** What the replica has last reported on the request lane; NONE without an open session. */
    public Staleness staleness()
    {
        return isOpen() ? handshake.staleness : Staleness.NONE;
    }

    /** Whether the session, or the attempt to open it, has ended with {@link #endCode()}. */
    public boolean hasEnded()
    {
        return null != endCode;
    }

    /** Whether the session is being opened with a broker that answers. */
    public boolean isProgressing()
    {
        return State.LINKING == state && link.isProgressing();
    }

    /** Whether there is no session and none is being opened. */
    public boolean isIdle()
    {
        return State.IDLE == state;
    }

    /** Why the last session has ended; OK if it was closed. */
    public ErrorCode endCode()
    {
        return null == endCode ? ErrorCode.OK : endCode;
    }

    /** The broker's reason for the end of the session before this one; OK if it has sent none. */
    public ErrorCode previousEnd()
    {
        return causeOf(handshake.previousEnd(), wasLateBefore);
    }

    public String endExplanation()
    {
        return endExplanation;
    }

    /** Names the address that has not answered so far; empty unless the session is being opened. */
    public String silence()
    {
        return State.LINKING == state || State.HANDSHAKE == state ? silence : "";
    }

    /** The sequence that the next claim gets. */
    public long nextSequence()
    {
        return nextOutSequence;
    }

    public long sessionId()
    {
        return sessionId;
    }

    /** What the broker has granted in this session, or in the last one that was open. */
    public SessionHandshake handshake()
    {
        return handshake;
    }

    public boolean isInSharedMemory()
    {
        return null != link && link.isSharedMemory();
    }

    /** Of the broker; null without a link that has TLS. */
    public Identity identity()
    {
        return null == link ? null : link.identity();
    }

    public SessionTracer tracer()
    {
        return tracer;
    }

    long pollTimeNs()
    {
        return pollTimeNs;
    }

    /** Longest frame, 0 without an open session. */
    public int maxFrameLengthBytes()
    {
        return maxFrameLengthBytes;
    }

    /** Continue an open session of another owner, which becomes idle. This one is idle. */
    public void adopt(final BrokerSession other)
    {
        handshake.adopt(other.handshake);
        tracer.reset();
        tracer.sharesClock = other.tracer.sharesClock;
        address = other.address;
        brokerName = other.brokerName;
        link = other.link;
        sessionId = other.sessionId;
        nextOutSequence = other.nextOutSequence;
        nextInSequence = other.nextInSequence;
        pollTimeNs = other.pollTimeNs;
        lastSentNs = other.lastSentNs;
        lastReceivedNs = other.lastReceivedNs;
        maxFrameLengthBytes = other.maxFrameLengthBytes;
        wasLate = other.wasLate;
        isHeld = false;
        endCode = null;
        transition(State.OPEN);
        other.link = null;
        other.transition(State.IDLE);
    }

    private int open(final long nowNs)
    {
        final long handshakeNs = options.connectTimeoutNs() / 2;
        if (State.LINKING == state && deadlineNs - nowNs < handshakeNs && link.isProgressing())
        {
            deadlineNs = nowNs + handshakeNs;
        }

        if (State.LINKING == state && link.isClosed() && ErrorCode.VERSION_UNSUPPORTED == link.fault())
        {
            // TLS is optional and the broker lacks it, so the next link is a plain one.
            connect(address, brokerName, nowNs);
        }
        else if (link.isClosed())
        {
            end(link.fault(), link.explanation());
        }
        else if (State.LINKING == state && link.isConnected() && checkBroker() && handshake.send(link, headerEncoder))
        {
            transition(State.HANDSHAKE);
            return 1;
        }
        else if (isOver(nowNs - deadlineNs, options.connectTimeoutNs()))
        {
            end(ErrorCode.BROKER_UNREACHABLE, silence);
        }

        return 0;
    }

    /** Routes are not authenticated, so any process with a certificate could answer at the address. */
    private boolean checkBroker()
    {
        final Identity identity = link.identity();
        if (null != identity && !identity.principal().isBroker(brokerName))
        {
            end(ErrorCode.CREDENTIALS_FOREIGN, "the server at " + HostPort.text(address.host(), address.requestPort()) +
                " has the certificate of " + identity.principal() + ", not of broker " + brokerName);
        }
        return null == endCode;
    }

    private int keepAlive(final long nextInSequenceBefore, final long nowNs)
    {
        if (nextInSequence != nextInSequenceBefore || !options.isReplica() && link.hasUnread())
        {
            // Frames that wait to be read count: this client was late, not the broker.
            lastReceivedNs = nowNs;
        }
        else if (isOver(nowNs - lastReceivedNs - handshake.timeoutNs(), handshake.timeoutNs()))
        {
            // After a long pause of this client the silence says nothing about the broker.
            if (pauseNs >= handshake.timeoutNs() / 2)
            {
                end(ErrorCode.SESSION_EXPIRED,
                    "this client was not polled for " + TimeUnit.NANOSECONDS.toMillis(pauseNs) + " ms");
            }
            else
            {
                end(ErrorCode.CONNECTION_SILENT, "nothing has arrived from the broker for " +
                    TimeUnit.NANOSECONDS.toMillis(nowNs - lastReceivedNs) + " ms");
            }
            return 1;
        }
        else if (link.isClosed())
        {
            end(link.fault(), link.explanation());
            return 1;
        }

        if (hasSent)
        {
            hasSent = false;
            lastSentNs = nowNs;
        }
        else if (nowNs - lastSentNs >= keepAliveIntervalNs && !isHeld)
        {
            sendKeepAlive();
        }

        return 0;
    }

    /** On a slow link, the broker's frame can wait behind those of other sessions for longer than a timeout. */
    private boolean isOver(final long overdueNs, final long timeoutNs)
    {
        return overdueNs >= 0 && (overdueNs >= QUEUED_TIMEOUTS * timeoutNs || !link.isQueuing());
    }

    /** The handlers of this poll may be slow too, and the usual keep-alive only follows them. */
    private void onPause()
    {
        if (pauseNs < handshake.timeoutNs() / LATE_POLL_DIVISOR)
        {
            return;
        }

        wasLate |= State.OPEN == state && pauseNs >= handshake.timeoutNs() / 2;
        // A failed write would end the session before its last frames are read.
        if (!options.isReplica() && !isHeld && pauseNs < handshake.timeoutNs() && link.isConnected())
        {
            sendKeepAlive();
        }
    }

    private void sendKeepAlive()
    {
        if (claim(KEEP_ALIVE_LENGTH) > 0)
        {
            keepAliveEncoder
                .wrapAndApplyHeader(buffer(), offset(), headerEncoder)
                .sessionId(sessionId)
                .sequence(nextOutSequence);
            commit();
        }
    }

    private long onClaimFailed(final long result)
    {
        if (TransportResult.isRetryable(result))
        {
            return TransportResult.ADMIN_ACTION == result ? TransportResult.BACK_PRESSURED : result;
        }

        end(ErrorCode.BROKER_UNREACHABLE, TransportResult.describe(result));
        return TransportResult.NOT_CONNECTED;
    }

    private FrameAction onFrame(final Link from, final DirectBuffer buffer, final int offset, final int length)
    {
        if (null != endCode)
        {
            return FrameAction.BREAK;
        }

        final int templateId = FrameGuard.check(buffer, offset, length);
        if (templateId <= 0)
        {
            end(ErrorCode.of(-templateId), FrameGuard.INVALID == templateId ?
                "the broker sent a frame that is not valid" : ProtocolVersion.mismatch(
                "broker " + brokerName + " at " + HostPort.text(address.host(), address.requestPort()),
                buffer, offset, options.isReplica() ? "this broker" : "this client"));
            return FrameAction.BREAK;
        }

        return State.OPEN == state ?
            onSessionFrame(templateId, buffer, offset) : onHandshakeFrame(templateId, buffer, offset);
    }

    private FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (ConnectReplyDecoder.TEMPLATE_ID == templateId)
        {
            end(ErrorCode.FRAME_INVALID, "the broker answered a connect twice");
            return FrameAction.BREAK;
        }

        final long frameSessionId = buffer.getLong(offset + SESSION_ID_OFFSET, ByteOrder.LITTLE_ENDIAN);
        final long sequence = buffer.getLong(offset + SEQUENCE_OFFSET, ByteOrder.LITTLE_ENDIAN);
        if (frameSessionId != sessionId || sequence != nextInSequence)
        {
            return onForeignFrame(templateId, buffer, offset);
        }

        FrameAction action = FrameAction.CONTINUE;
        if (CloseSessionDecoder.TEMPLATE_ID == templateId)
        {
            closeSessionDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
            final ErrorCode reason = reasonOf(closeSessionDecoder.status());
            final ErrorCode cause = causeOf(reason, wasLate);
            end(cause, cause == reason ? closeSessionDecoder.explanation() : "nothing has arrived at the broker");
        }
        else if (KeepAliveDecoder.TEMPLATE_ID == templateId)
        {
            keepAlives += options.isReplica() ? 0 : 1;
        }
        else if (StaleNoticeDecoder.TEMPLATE_ID == templateId)
        {
            handshake.staleness =
                Staleness.of(staleNoticeDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder).staleness());
        }
        else
        {
            action = handler.onSessionFrame(templateId, buffer, offset);
        }

        if (FrameAction.ABORT != action)
        {
            nextInSequence++;
        }

        return null == endCode ? action : FrameAction.BREAK;
    }

    private FrameAction onForeignFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (ErrorReplyDecoder.TEMPLATE_ID == templateId)
        {
            // A broker without this session cannot number its answer.
            errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
            end(reasonOf(errorReplyDecoder.status()), errorReplyDecoder.explanation());
        }
        else
        {
            end(ErrorCode.SEQUENCE_GAP, "frames from the broker are missing");
        }

        return FrameAction.BREAK;
    }

    private FrameAction onHandshakeFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (!handshake.onFrame(templateId, buffer, offset))
        {
            return FrameAction.CONTINUE;
        }

        if (ErrorCode.OK != handshake.refusal())
        {
            end(handshake.refusal(), handshake.explanation());
        }
        else if (State.HANDSHAKE != state)
        {
            end(ErrorCode.FRAME_INVALID, "the broker answered before the connect");
        }
        else
        {
            sessionId = handshake.sessionId();
            lastReceivedNs = pollTimeNs;
            lastSentNs = pollTimeNs;
            maxFrameLengthBytes = link.maxFrameLengthBytes();
            transition(State.OPEN);
        }

        return null == endCode ? FrameAction.CONTINUE : FrameAction.BREAK;
    }

    private void transition(final State next)
    {
        state = TRANSITIONS.check(state, next);
    }

    /** A broker cannot tell a client that was not polled from one whose frames were lost. */
    private static ErrorCode causeOf(final ErrorCode brokersReason, final boolean wasPolledLate)
    {
        return ErrorCode.SESSION_EXPIRED == brokersReason && !wasPolledLate ?
            ErrorCode.CONNECTION_SILENT : brokersReason;
    }

    static ErrorCode reasonOf(final int status)
    {
        final ErrorCode code = ErrorCode.of(status);
        return ErrorCode.OK == code ? ErrorCode.SHUTTING_DOWN : code;
    }
}
