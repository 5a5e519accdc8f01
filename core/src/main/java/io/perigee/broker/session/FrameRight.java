package io.perigee.broker.session;

import io.perigee.protocol.AccessQueryDecoder;
import io.perigee.protocol.AuthorizeDecoder;
import io.perigee.protocol.BrokerAlterDecoder;
import io.perigee.protocol.BrokerRemoveDecoder;
import io.perigee.protocol.ClientDisconnectDecoder;
import io.perigee.protocol.ClientQueryDecoder;
import io.perigee.protocol.ClientRowsDecoder;
import io.perigee.protocol.CloseSessionDecoder;
import io.perigee.protocol.ConnectDecoder;
import io.perigee.protocol.CreditDecoder;
import io.perigee.protocol.DirectReportDecoder;
import io.perigee.protocol.FeedQueryDecoder;
import io.perigee.protocol.FeedRequestDecoder;
import io.perigee.protocol.FilterPartDecoder;
import io.perigee.protocol.GapReportDecoder;
import io.perigee.protocol.GroupDeleteDecoder;
import io.perigee.protocol.GroupDescribeDecoder;
import io.perigee.protocol.GroupJoinDecoder;
import io.perigee.protocol.GroupLeaveDecoder;
import io.perigee.protocol.GroupPollDecoder;
import io.perigee.protocol.GroupQueryDecoder;
import io.perigee.protocol.GroupStartDecoder;
import io.perigee.protocol.KeepAliveDecoder;
import io.perigee.protocol.LastValuesRequestDecoder;
import io.perigee.protocol.LatencyQueryDecoder;
import io.perigee.protocol.LeaseRequestDecoder;
import io.perigee.protocol.LogAckDecoder;
import io.perigee.protocol.LogFetchDecoder;
import io.perigee.protocol.MemberRequestDecoder;
import io.perigee.protocol.MessageQueryDecoder;
import io.perigee.protocol.OffsetCommitDecoder;
import io.perigee.protocol.OffsetQueryDecoder;
import io.perigee.protocol.OffsetResetDecoder;
import io.perigee.protocol.PassRequestDecoder;
import io.perigee.protocol.PeerHelloDecoder;
import io.perigee.protocol.PeerMessageDecoder;
import io.perigee.protocol.PolicyApplyDecoder;
import io.perigee.protocol.PolicyReadDecoder;
import io.perigee.protocol.PullDecoder;
import io.perigee.protocol.PullLogDecoder;
import io.perigee.protocol.PullStopDecoder;
import io.perigee.protocol.RecallDecoder;
import io.perigee.protocol.ReplicaRequestDecoder;
import io.perigee.protocol.SendBackDecoder;
import io.perigee.protocol.SendBatchDecoder;
import io.perigee.protocol.SendDecoder;
import io.perigee.protocol.SendDelayedDecoder;
import io.perigee.protocol.SendHalfDecoder;
import io.perigee.protocol.SendPartDecoder;
import io.perigee.protocol.SendStepDecoder;
import io.perigee.protocol.SettingsQueryDecoder;
import io.perigee.protocol.ShortSendDecoder;
import io.perigee.protocol.SnapshotFetchDecoder;
import io.perigee.protocol.TopicAlterDecoder;
import io.perigee.protocol.TopicCreateDecoder;
import io.perigee.protocol.TopicDeleteDecoder;
import io.perigee.protocol.TopicDescribeDecoder;
import io.perigee.protocol.TraceDecoder;
import io.perigee.protocol.TransactionEndDecoder;
import io.perigee.protocol.TransactionQueryDecoder;
import io.perigee.protocol.TransactionReadDecoder;
import io.perigee.protocol.WaitQueryDecoder;
import io.perigee.protocol.WatchDecoder;
import org.agrona.collections.Int2ObjectHashMap;

import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The right that each frame needs, on any lane. A session with an identity ends at a frame that is not listed. */
public enum FrameRight
{
    /** Concerns only the session. A token gives nothing to a session with an identity. */
    SESSION(ConnectDecoder.TEMPLATE_ID, KeepAliveDecoder.TEMPLATE_ID, CloseSessionDecoder.TEMPLATE_ID,
        AuthorizeDecoder.TEMPLATE_ID, TraceDecoder.TEMPLATE_ID),
    /** The sequencer checks the topic of each message, and the conditions and inputs of a step. */
    WRITE(SendDecoder.TEMPLATE_ID, SendBatchDecoder.TEMPLATE_ID, SendPartDecoder.TEMPLATE_ID,
        SendDelayedDecoder.TEMPLATE_ID, SendStepDecoder.TEMPLATE_ID, ShortSendDecoder.TEMPLATE_ID,
        SendHalfDecoder.TEMPLATE_ID, RecallDecoder.TEMPLATE_ID),
    /** Delivery checks the topic and group of the pull, when it opens and at each turn. */
    READ(PullDecoder.TEMPLATE_ID, CreditDecoder.TEMPLATE_ID,
        PullStopDecoder.TEMPLATE_ID, PullLogDecoder.TEMPLATE_ID, PassRequestDecoder.TEMPLATE_ID,
        GapReportDecoder.TEMPLATE_ID, DirectReportDecoder.TEMPLATE_ID),
    /** Needs the right to read some topic. Delivery also checks the topic of a watch list. */
    READ_ANY(FilterPartDecoder.TEMPLATE_ID, WatchDecoder.TEMPLATE_ID),
    /** The sequencer checks the right that the kind of the request declares. */
    OF_KIND(TopicCreateDecoder.TEMPLATE_ID, TopicDescribeDecoder.TEMPLATE_ID, TopicAlterDecoder.TEMPLATE_ID,
        TopicDeleteDecoder.TEMPLATE_ID, BrokerAlterDecoder.TEMPLATE_ID, BrokerRemoveDecoder.TEMPLATE_ID,
        LastValuesRequestDecoder.TEMPLATE_ID,
        GroupJoinDecoder.TEMPLATE_ID, GroupPollDecoder.TEMPLATE_ID, GroupDescribeDecoder.TEMPLATE_ID,
        GroupQueryDecoder.TEMPLATE_ID, GroupStartDecoder.TEMPLATE_ID, GroupDeleteDecoder.TEMPLATE_ID,
        LeaseRequestDecoder.TEMPLATE_ID, OffsetCommitDecoder.TEMPLATE_ID, OffsetQueryDecoder.TEMPLATE_ID,
        OffsetResetDecoder.TEMPLATE_ID, SendBackDecoder.TEMPLATE_ID, MessageQueryDecoder.TEMPLATE_ID,
        TransactionEndDecoder.TEMPLATE_ID, TransactionReadDecoder.TEMPLATE_ID, TransactionQueryDecoder.TEMPLATE_ID,
        LatencyQueryDecoder.TEMPLATE_ID, ReplicaRequestDecoder.TEMPLATE_ID, MemberRequestDecoder.TEMPLATE_ID,
        PolicyApplyDecoder.TEMPLATE_ID, PolicyReadDecoder.TEMPLATE_ID, AccessQueryDecoder.TEMPLATE_ID,
        GroupLeaveDecoder.TEMPLATE_ID, SettingsQueryDecoder.TEMPLATE_ID, ClientQueryDecoder.TEMPLATE_ID,
        ClientDisconnectDecoder.TEMPLATE_ID, ClientRowsDecoder.TEMPLATE_ID, WaitQueryDecoder.TEMPLATE_ID,
        FeedRequestDecoder.TEMPLATE_ID, FeedQueryDecoder.TEMPLATE_ID),
    /** Needs the certificate of a broker with the name of this one. */
    PEER(LogFetchDecoder.TEMPLATE_ID, LogAckDecoder.TEMPLATE_ID, SnapshotFetchDecoder.TEMPLATE_ID,
        PeerHelloDecoder.TEMPLATE_ID, PeerMessageDecoder.TEMPLATE_ID);

    private static final Int2ObjectHashMap<FrameRight> BY_TEMPLATE = new Int2ObjectHashMap<>();

    static
    {
        Stream.of(values()).forEach((right) -> IntStream.of(right.templateIds)
            .forEach((templateId) -> BY_TEMPLATE.put(templateId, right)));
    }

    private final int[] templateIds;

    FrameRight(final int... templateIds)
    {
        this.templateIds = templateIds;
    }

    /** Null for a frame that a broker does not take. */
    public static FrameRight of(final int templateId)
    {
        return BY_TEMPLATE.get(templateId);
    }

    /** Whether a session with an identity may send such frames at all. */
    boolean isOpenTo(final Session session)
    {
        return SESSION == this || (PEER == this) == session.isPeer() &&
            (READ_ANY != this || null == session.user || session.user.rights().mayReadAnyTopic());
    }
}
