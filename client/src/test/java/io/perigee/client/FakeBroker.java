package io.perigee.client;

import io.perigee.client.internal.session.RequestProxy;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.CloseSessionEncoder;
import io.perigee.protocol.ConnectDecoder;
import io.perigee.protocol.ConnectReplyEncoder;
import io.perigee.protocol.CreditDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.GroupDeleteDecoder;
import io.perigee.protocol.GroupDescribeDecoder;
import io.perigee.protocol.GroupJoinDecoder;
import io.perigee.protocol.GroupPollDecoder;
import io.perigee.protocol.GroupReplyEncoder;
import io.perigee.protocol.GroupStartDecoder;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.KeepAliveEncoder;
import io.perigee.protocol.LeaseRequestDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.MessageQueryDecoder;
import io.perigee.protocol.OffsetCommitDecoder;
import io.perigee.protocol.OffsetQueryDecoder;
import io.perigee.protocol.OffsetReplyEncoder;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.PullDecoder;
import io.perigee.protocol.PullStopDecoder;
import io.perigee.protocol.SendBatchDecoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.SendPartDecoder;
import io.perigee.protocol.TopicCreateDecoder;
import io.perigee.protocol.TopicDeleteDecoder;
import io.perigee.protocol.TopicDescribeDecoder;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedLink;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

/**
 * A broker whose answers a test chooses. It fails the test when the client breaks the protocol, and answers during the
 * write of the request.
 */
public final class FakeBroker implements ClientTransport
{
    static final int MAX_FRAME_LENGTH = NetworkSettings.ETHERNET_FRAME_LENGTH;
    private static final int HEADER = MessageHeaderEncoder.ENCODED_LENGTH;

    /** A send that came whole. */
    public record Sent(
        long sequence, int topicId, int queueId, long tagHash, int userFlag,
        String keys, String properties, byte[] body, int messageCount)
    {
    }

    /** A pull as it came. */
    public record Pulled(
        long pullId, long queueOffset, long lastTerm, long creditLimit, int queueId, long logId, List<Long> tags)
    {
    }

    private final FakeNetwork network = new FakeNetwork(this);
    private final Map<SimulatedLink, long[]> sessions = new HashMap<>();
    private final FakeTopics topics = new FakeTopics(this);
    private final List<String> commits = new ArrayList<>();
    private final List<Integer> templates = new ArrayList<>();
    private final Map<Integer, Long> committed = new HashMap<>();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final FakeDelivery delivery = new FakeDelivery(this);
    private final FakeSearch search = new FakeSearch(this);
    private final FakeSends sends = new FakeSends(this);
    private final FakeLeases leases = new FakeLeases(this);
    private final FakeStarts starts = new FakeStarts(this);
    private String brokerName = "b0";
    private boolean isSilent;
    private boolean isMinimal;
    private boolean isDurable = true;
    private ErrorCode connectStatus = ErrorCode.OK;
    private ErrorCode previousStatus = ErrorCode.OK;
    private long previousSessionId;
    private ErrorCode groupStatus = ErrorCode.OK;
    private int version = ProtocolVersion.CURRENT;
    private int maxInFlight = 8;
    private int maxMessageLength = 64 * 1024;
    private int maxAttributesLength = 32 * 1024;
    private long lastSessionId = 100;
    private long term = 7;
    private long logId = 11;
    private int resetEpoch;
    private long maxCommit = Long.MAX_VALUE;

    public FakeBroker topic(final String name, final int queueCount)
    {
        topics.add(name, queueCount);
        return this;
    }

    public FakeTopics topics()
    {
        return topics;
    }

    /** Do not answer anything from now on, not even a connect. */
    public void silent(final boolean silent)
    {
        isSilent = silent;
    }

    public void answersSends(final boolean answers)
    {
        sends.answersSends(answers);
    }

    public void storesCommits(final boolean stores)
    {
        isDurable = stores;
    }

    /** Answer every send in the leanest way, keeping nothing: for measuring allocations. */
    public void minimal()
    {
        isMinimal = true;
    }

    public void connectStatus(final ErrorCode status)
    {
        connectStatus = status;
    }

    /** What a client is told about its session before. */
    public void previousStatus(final ErrorCode status)
    {
        previousStatus = status;
    }

    /** What the last client said about its session before. */
    public long previousSessionId()
    {
        return previousSessionId;
    }

    public void groupStatus(final ErrorCode status)
    {
        groupStatus = status;
    }

    public void version(final int newVersion)
    {
        version = newVersion;
    }

    public void maxAttributesLength(final int newLength)
    {
        maxAttributesLength = newLength;
    }

    public void committed(final int queueId, final long offset)
    {
        committed.put(queueId, offset);
    }

    public void name(final String name)
    {
        brokerName = name;
    }

    public void term(final long newTerm)
    {
        term = newTerm;
    }

    public void logId(final long newLogId)
    {
        logId = newLogId;
    }

    /** Refuse commits of higher offsets. */
    public void maxCommit(final long newMaxCommit)
    {
        maxCommit = newMaxCommit;
    }

    public void resetEpoch(final int newResetEpoch)
    {
        resetEpoch = newResetEpoch;
    }

    public List<SimulatedLink> links()
    {
        return network.links();
    }

    public FakeDelivery delivery()
    {
        return delivery;
    }

    FakeLeases leases()
    {
        return leases;
    }

    public FakeSearch search()
    {
        return search;
    }

    public FakeSends sends()
    {
        return sends;
    }

    public SimulatedLink link(final Lane lane)
    {
        return network.link(lane);
    }

    public List<Sent> sent()
    {
        return sends.sent();
    }

    public List<Pulled> pulls()
    {
        return delivery.pulls();
    }

    /** Commits as "queue:offset:durable". */
    public List<String> commits()
    {
        return commits;
    }

    public int count(final int templateId)
    {
        return (int)templates.stream().filter((id) -> id == templateId).count();
    }

    public void cutAll()
    {
        network.close();
        delivery.clearPulls();
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return network.connect(address, lane);
    }

    @Override
    public void close()
    {
        cutAll();
    }

    public UnsafeBuffer reply()
    {
        return network.reply();
    }

    public void replied(final SimulatedLink link, final int length)
    {
        network.replied(link, length);
    }

    void onFrame(final SimulatedLink link, final DirectBuffer buffer, final int offset, final int length)
    {
        final int templateId = FrameGuard.check(buffer, offset, length);
        assertTrue(templateId > 0, "the client wrote a frame that is not valid");
        if (!isMinimal)
        {
            templates.add(templateId);
        }
        if (ConnectDecoder.TEMPLATE_ID == templateId)
        {
            onConnect(link, buffer, offset);
            return;
        }

        final long[] session = sessions.get(link);
        assertEquals(session[0], buffer.getLong(offset + HEADER, LITTLE_ENDIAN), "session id");
        final long sequence = buffer.getLong(offset + HEADER + 8, LITTLE_ENDIAN);
        assertEquals(++session[1], sequence, "sequence");
        if (!isSilent)
        {
            onRequest(link, templateId, sequence, buffer, offset);
        }
    }

    private void onRequest(
        final SimulatedLink link,
        final int templateId,
        final long sequence,
        final DirectBuffer buffer,
        final int offset)
    {
        switch (templateId)
        {
            case SendDecoder.TEMPLATE_ID -> sends.onSend(link, sequence, buffer, offset);
            case SendBatchDecoder.TEMPLATE_ID -> sends.onSendBatch(link, sequence, buffer, offset);
            case SendPartDecoder.TEMPLATE_ID -> sends.onSendPart(link, buffer, offset);
            case TopicDescribeDecoder.TEMPLATE_ID -> topics.onDescribe(link, sequence, buffer, offset);
            case TopicCreateDecoder.TEMPLATE_ID -> topics.onCreate(link, sequence, buffer, offset);
            case TopicDeleteDecoder.TEMPLATE_ID -> topics.onDelete(link, sequence, buffer, offset);
            case GroupJoinDecoder.TEMPLATE_ID ->
            {
                groupReply(link, sequence, 5, groupStatus);
                leases.sendMembers(link);
            }
            case GroupPollDecoder.TEMPLATE_ID -> groupReply(link, sequence, 5, ErrorCode.OK);
            case GroupStartDecoder.TEMPLATE_ID -> starts.onRequest(link, sequence, buffer, offset);
            case LeaseRequestDecoder.TEMPLATE_ID -> leases.onRequest(link, sequence);
            case GroupDescribeDecoder.TEMPLATE_ID -> groupReply(link, sequence, 0, ErrorCode.OK);
            case GroupDeleteDecoder.TEMPLATE_ID -> groupReply(link, sequence, 0, groupStatus);
            case MessageQueryDecoder.TEMPLATE_ID -> search.onQuery(link, sequence, buffer, offset);
            case OffsetQueryDecoder.TEMPLATE_ID -> onOffsetQuery(link, sequence, buffer, offset);
            case OffsetCommitDecoder.TEMPLATE_ID -> onOffsetCommit(link, sequence, buffer, offset);
            case PullDecoder.TEMPLATE_ID -> delivery.onPull(link, buffer, offset);
            case CreditDecoder.TEMPLATE_ID -> delivery.onCredit(buffer, offset);
            case PullStopDecoder.TEMPLATE_ID -> delivery.onPullStop(link, buffer, offset);
            case KeepAliveDecoder.TEMPLATE_ID, CloseSessionDecoder.TEMPLATE_ID ->
            {
            }
            default -> fail("unexpected template " + templateId);
        }
    }

    private void onConnect(final SimulatedLink link, final DirectBuffer buffer, final int offset)
    {
        if (isSilent)
        {
            return;
        }
        final ConnectDecoder connect = new ConnectDecoder();
        connect.wrapAndApplyHeader(buffer, offset, headerDecoder);
        assertEquals(network.lane(link).code(), connect.lane());
        previousSessionId = connect.previousSessionId();
        sessions.put(link, new long[]{++lastSessionId, 0, 0});
        final ConnectReplyEncoder reply = new ConnectReplyEncoder();
        reply.wrapAndApplyHeader(reply(), 0, headerEncoder)
            .incarnation(connect.incarnation())
            .sessionId(lastSessionId)
            .term(term)
            .status(connectStatus.status())
            .protocolVersion(version)
            .brokerId(0)
            .maxInFlight(Math.min(maxInFlight, connect.maxInFlight()))
            .maxMessageLengthBytes(maxMessageLength)
            .sessionTimeoutMs(connect.sessionTimeoutMs())
            .maxAttributesLengthBytes(maxAttributesLength)
            .previousStatus(0 == previousSessionId ? 0 : previousStatus.status())
            .logId(logId)
            .brokerName(brokerName)
            .explanation(ErrorCode.OK == connectStatus ? "" : "refused by the test");
        replied(link, HEADER + reply.encodedLength());
    }

    private void groupReply(
        final SimulatedLink link, final long sequence, final long generation, final ErrorCode status)
    {
        final GroupReplyEncoder reply = new GroupReplyEncoder();
        reply.wrapAndApplyHeader(reply(), 0, headerEncoder)
            .sessionId(sessions.get(link)[0])
            .sequence(nextOut(link))
            .requestSequence(sequence)
            .generation(generation)
            .groupId(ErrorCode.OK == status ? 9 : 0)
            .status(status.status())
            .hasLeases(leases.isEnabled() ? 1 : 0);
        replied(link, HEADER + reply.encodedLength());
    }

    private void onOffsetQuery(
        final SimulatedLink link, final long sequence, final DirectBuffer buffer, final int offset)
    {
        final OffsetQueryDecoder query = new OffsetQueryDecoder();
        query.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final long result = switch (query.kind())
        {
            case RequestProxy.OFFSET_COMMITTED -> committed.getOrDefault(query.queueId(), -1L);
            case RequestProxy.OFFSET_MIN -> 0;
            default -> delivery.queue(query.topicId(), query.queueId()).size();
        };
        offsetReply(link, sequence, result, ErrorCode.OK);
    }

    private void onOffsetCommit(
        final SimulatedLink link, final long sequence, final DirectBuffer buffer, final int offset)
    {
        final OffsetCommitDecoder commit = new OffsetCommitDecoder();
        commit.wrapAndApplyHeader(buffer, offset, headerDecoder);
        assertEquals(5, commit.generation());
        assertEquals(9, commit.groupId());
        assertEquals(logId, commit.logId());
        assertEquals(resetEpoch, commit.resetEpoch());
        commits.add(commit.queueId() + ":" + commit.queueOffset() + ":" + commit.durable());
        if (commit.queueOffset() > maxCommit)
        {
            offsetReply(link, sequence, -1, ErrorCode.OFFSET_TOO_LARGE);
            return;
        }
        if (isDurable || 0 == commit.durable())
        {
            committed.put(commit.queueId(), commit.queueOffset());
            offsetReply(link, sequence, commit.queueOffset(), ErrorCode.OK);
        }
    }

    public void offsetReply(
        final SimulatedLink link, final long sequence, final long queueOffset, final ErrorCode status)
    {
        final OffsetReplyEncoder reply = new OffsetReplyEncoder();
        reply.wrapAndApplyHeader(reply(), 0, headerEncoder)
            .sessionId(sessions.get(link)[0])
            .sequence(nextOut(link))
            .requestSequence(sequence)
            .queueOffset(queueOffset)
            .status(status.status())
            .resetEpoch(resetEpoch);
        replied(link, HEADER + reply.encodedLength());
    }

    public void keepAlive(final SimulatedLink link)
    {
        new KeepAliveEncoder()
            .wrapAndApplyHeader(reply(), 0, headerEncoder)
            .sessionId(sessions.get(link)[0])
            .sequence(nextOut(link));
        replied(link, HEADER + KeepAliveEncoder.BLOCK_LENGTH);
    }

    public void closeSession(final SimulatedLink link, final ErrorCode status, final String explanation)
    {
        final CloseSessionEncoder close = new CloseSessionEncoder();
        close.wrapAndApplyHeader(reply(), 0, headerEncoder)
            .sessionId(sessions.get(link)[0])
            .sequence(nextOut(link))
            .status(status.status())
            .explanation(explanation);
        replied(link, HEADER + close.encodedLength());
    }

    /** Lose a frame to the client. */
    public void skipSequence(final SimulatedLink link)
    {
        nextOut(link);
    }

    public long sessionId(final SimulatedLink link)
    {
        return sessions.get(link)[0];
    }

    public boolean hasSession(final SimulatedLink link)
    {
        return sessions.containsKey(link);
    }

    public boolean isMinimal()
    {
        return isMinimal;
    }

    public long term()
    {
        return term;
    }

    public long nextOut(final SimulatedLink link)
    {
        return ++sessions.get(link)[2];
    }
}
