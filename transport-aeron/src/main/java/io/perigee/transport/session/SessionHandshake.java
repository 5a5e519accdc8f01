package io.perigee.transport.session;

import io.perigee.protocol.ConnectEncoder;
import io.perigee.protocol.ConnectReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.LeaderNoticeDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.Staleness;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientProcess;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The client asks with Connect, the broker grants with ConnectReply. The grants stay readable after the session has
 * ended, until the next one starts.
 */
public final class SessionHandshake
{
    private static final String LIBRARY = "perigee-java";

    private final SessionOptions options;
    private final Lane lane;
    private final ConnectEncoder connectEncoder = new ConnectEncoder();
    private final ConnectReplyDecoder replyDecoder = new ConnectReplyDecoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private long incarnation;
    private long sessionId;
    private long previousSessionId;
    private long logId;
    private String ancestors = "";
    private long term;
    private int brokerId;
    private int memberCount;
    private int leaderId;
    private int traceInterval;
    private boolean isStandby;
    private long timeoutNs;
    private int maxInFlight;
    private int maxIdempotentInFlight;
    private int brokerMaxInFlight;
    private int maxMessageLengthBytes;
    private int maxAttributesLengthBytes;
    /** As of the ConnectReply, or of the last StaleNotice. */
    Staleness staleness = Staleness.NONE;
    private boolean isLogShort;
    private ErrorCode previousEnd = ErrorCode.OK;
    private ErrorCode refusal = ErrorCode.OK;
    private String explanation = "";
    private String brokerName = "";

    SessionHandshake(final SessionOptions options, final Lane lane)
    {
        this.options = options;
        this.lane = lane;
    }

    /** Nothing is granted yet. */
    void begin()
    {
        incarnation = options.incarnations().getAsLong();
        previousSessionId = 0 == sessionId ? previousSessionId : sessionId;
        sessionId = 0;
        refusal = ErrorCode.OK;
        explanation = "";
    }

    /** Write Connect. Returns false if there is no room now. */
    boolean send(final ClientLink link, final MessageHeaderEncoder headerEncoder)
    {
        final ClientProcess process = options.transport().process();
        final String version =
            options.isReplica() ? "" : process.version().isEmpty() ? LIBRARY : LIBRARY + "/" + process.version();
        final int maxLength = MessageHeaderEncoder.ENCODED_LENGTH + ConnectEncoder.BLOCK_LENGTH + 3 * Short.BYTES +
            (options.clientId() + version + process.hostName()).getBytes(StandardCharsets.UTF_8).length;
        if (link.tryClaim(maxLength) < 0)
        {
            return false;
        }

        connectEncoder
            .wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .incarnation(incarnation)
            .lane(lane.code())
            .maxInFlight(options.maxInFlight())
            .sessionTimeoutMs((int)TimeUnit.NANOSECONDS.toMillis(options.timeoutNs()))
            .previousSessionId(previousSessionId)
            .standby(isStandby ? 1 : 0)
            .traces(options.isReplica() ? 0 : 1)
            .processId(process.processId())
            .clientId(options.clientId())
            .clientVersion(version)
            .hostName(process.hostName());
        link.commit();
        return true;
    }

    /** Read the broker's first frame. Returns false if it answers another Connect than the one written last. */
    boolean onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (ConnectReplyDecoder.TEMPLATE_ID == templateId)
        {
            return onReply(buffer, offset);
        }

        if (ErrorReplyDecoder.TEMPLATE_ID == templateId)
        {
            final ErrorReplyDecoder error = new ErrorReplyDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
            refusal = BrokerSession.reasonOf(error.status());
            explanation = error.explanation();
        }
        else
        {
            refusal = ErrorCode.FRAME_INVALID;
            explanation = "the broker did not answer the connect first";
        }

        return true;
    }

    private boolean onReply(final DirectBuffer buffer, final int offset)
    {
        replyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        if (replyDecoder.incarnation() != incarnation)
        {
            return false;
        }

        brokerId = replyDecoder.brokerId();
        memberCount = replyDecoder.memberCount();
        refusal = ErrorCode.of(replyDecoder.status());
        if (ErrorCode.OK != refusal)
        {
            brokerName = replyDecoder.brokerName();
            explanation = replyDecoder.explanation();
        }
        else
        {
            onGranted();
        }

        return true;
    }

    /** Why the broker refused the client, or the client the broker; OK if neither did. */
    ErrorCode refusal()
    {
        return refusal;
    }

    String explanation()
    {
        return explanation;
    }

    /** Id of the session; 0 if the broker has granted none since {@link #begin()}. */
    public long sessionId()
    {
        return sessionId;
    }

    /** The broker's reason for the end of the last session; OK if it has sent none. */
    public ErrorCode previousEnd()
    {
        return previousEnd;
    }

    /** Of the broker that has answered last, also with a refusal. */
    public String brokerName()
    {
        return brokerName;
    }

    /** Of the replica; 0 for a master. */
    public int brokerId()
    {
        return brokerId;
    }

    /** Whether the replica lacks old messages that its master keeps. */
    public boolean isLogShort()
    {
        return isLogShort;
    }

    /** Id of the broker's log. */
    public long logId()
    {
        return logId;
    }

    /** Term of the broker: rises with every start. */
    public long term()
    {
        return term;
    }

    /** Silence after which the session is over. */
    public long timeoutNs()
    {
        return timeoutNs;
    }

    public int maxInFlight()
    {
        return maxInFlight;
    }

    /** Sends of an idempotent producer that may be unanswered at first. */
    public int maxIdempotentInFlight()
    {
        return maxIdempotentInFlight;
    }

    /** The broker's own limit, whatever this client's is; on the delivery lane that of pulls. */
    public int brokerMaxInFlight()
    {
        return brokerMaxInFlight;
    }

    public int maxMessageLengthBytes()
    {
        return maxMessageLengthBytes;
    }

    /** Longest keys and properties of a message together. */
    public int maxAttributesLengthBytes()
    {
        return maxAttributesLengthBytes;
    }

    /** Open sessions that wait at a follower until it leads. */
    public void standBy()
    {
        isStandby = true;
    }

    public void onLeaderNotice(final LeaderNoticeDecoder notice)
    {
        brokerId = 0;
        term = notice.term();
        memberCount = notice.memberCount();
        // The members may have changed since this grant. The first answer to a send brings the current one.
        maxIdempotentInFlight = 0;
    }

    /** Sends for each one whose latency the broker measures; 0 for none. */
    int traceInterval()
    {
        return traceInterval;
    }

    /** Of the broker's Raft group; 0 without one. */
    public int memberCount()
    {
        return memberCount;
    }

    /** The leader that a follower has named; 0 for none. */
    public int leaderId()
    {
        return leaderId;
    }

    /** The ids of the last logs that the broker's log continues, the newest last. */
    public List<Long> ancestorIds()
    {
        return Stream.of(ancestors.split(",")).filter((id) -> id.matches("\\d{1,19}"))
            .map(Long::parseUnsignedLong).toList();
    }

    /** Take over the grants of another session. */
    void adopt(final SessionHandshake other)
    {
        sessionId = other.sessionId;
        logId = other.logId;
        ancestors = other.ancestors;
        term = other.term;
        brokerId = other.brokerId;
        memberCount = other.memberCount;
        traceInterval = other.traceInterval;
        maxInFlight = other.maxInFlight;
        maxIdempotentInFlight = other.maxIdempotentInFlight;
        brokerMaxInFlight = other.brokerMaxInFlight;
        maxMessageLengthBytes = other.maxMessageLengthBytes;
        maxAttributesLengthBytes = other.maxAttributesLengthBytes;
        timeoutNs = other.timeoutNs;
        brokerName = other.brokerName;
        staleness = other.staleness;
        isLogShort = other.isLogShort;
        previousEnd = ErrorCode.OK;
        previousSessionId = 0;
    }

    private void onGranted()
    {
        sessionId = replyDecoder.sessionId();
        logId = replyDecoder.logId();
        term = replyDecoder.term();
        leaderId = replyDecoder.leaderId();
        traceInterval = replyDecoder.traceInterval();
        maxIdempotentInFlight = replyDecoder.maxIdempotentInFlight();
        staleness = Staleness.of(replyDecoder.staleness());
        isLogShort = 1 == replyDecoder.shortLog();
        brokerMaxInFlight = Math.max(1, replyDecoder.maxInFlight());
        maxInFlight = Math.min(options.maxInFlight(), brokerMaxInFlight);
        maxMessageLengthBytes = replyDecoder.maxMessageLengthBytes();
        timeoutNs = TimeUnit.MILLISECONDS.toNanos(Math.max(1, replyDecoder.sessionTimeoutMs()));
        previousEnd = ErrorCode.of(replyDecoder.previousStatus());
        maxAttributesLengthBytes = replyDecoder.maxAttributesLengthBytes();
        brokerName = replyDecoder.brokerName();
        replyDecoder.skipExplanation();
        ancestors = replyDecoder.ancestors();
        previousSessionId = 0;
    }
}
