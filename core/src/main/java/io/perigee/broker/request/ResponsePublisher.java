package io.perigee.broker.request;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.latency.Stage;
import io.perigee.broker.latency.StageHistogram;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.GroupInfoEncoder;
import io.perigee.protocol.GroupMembersEncoder;
import io.perigee.protocol.GroupReplyEncoder;
import io.perigee.protocol.LatencyReplyEncoder;
import io.perigee.protocol.LeaseReplyEncoder;
import io.perigee.protocol.MemberReplyEncoder;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.MessageQueryReplyEncoder;
import io.perigee.protocol.OffsetReplyEncoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.ReplicaReplyEncoder;
import io.perigee.protocol.SendAckEncoder;
import io.perigee.protocol.TopicReplyEncoder;
import io.perigee.transport.Link;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/**
 * Encodes answers of the request lane into the transport's buffer. Part of the ack stage.
 */
public final class ResponsePublisher
{
    private static final int ACK_HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH +
        SendAckEncoder.BLOCK_LENGTH + SendAckEncoder.ResultsEncoder.HEADER_SIZE;
    private static final int ACK_ROW_LENGTH = SendAckEncoder.ResultsEncoder.sbeBlockLength();
    private static final int TEXT_FRAME_LENGTH = 1024;
    private static final int MEMBERS_LENGTH = TEXT_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        GroupMembersEncoder.BLOCK_LENGTH - GroupMembersEncoder.MembersEncoder.HEADER_SIZE;
    private static final int MEMBER_LENGTH =
        GroupMembersEncoder.MembersEncoder.sbeBlockLength() + GroupMembersEncoder.MembersEncoder.clientIdHeaderLength();
    private static final int ROWS_LENGTH = TEXT_FRAME_LENGTH - MessageHeaderEncoder.ENCODED_LENGTH -
        GroupInfoEncoder.BLOCK_LENGTH - GroupInfoEncoder.RowsEncoder.HEADER_SIZE -
        GroupInfoEncoder.groupNameHeaderLength();
    private static final int ROW_LENGTH =
        GroupInfoEncoder.RowsEncoder.sbeBlockLength() + GroupInfoEncoder.RowsEncoder.clientIdHeaderLength();
    private static final int MAX_SHOWN_LENGTH = 150;
    /** Of a character in UTF-8. */
    private static final int MAX_CHARACTER_LENGTH = 3;
    private static final Stage[] STAGES = Stage.values();
    /** Buckets of a histogram that fit a frame, and those that are read for it, because empty ones take time, too. */
    private static final int MAX_BUCKETS = 56;
    private static final int MAX_READ_BUCKETS = 512;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final SendAckEncoder sendAckEncoder = new SendAckEncoder();
    private final TopicReplyEncoder topicReplyEncoder = new TopicReplyEncoder();
    private final GroupReplyEncoder groupReplyEncoder = new GroupReplyEncoder();
    private final GroupInfoEncoder groupInfoEncoder = new GroupInfoEncoder();
    private final GroupMembersEncoder groupMembersEncoder = new GroupMembersEncoder();
    private final LeaseReplyEncoder leaseReplyEncoder = new LeaseReplyEncoder();
    private final OffsetReplyEncoder offsetReplyEncoder = new OffsetReplyEncoder();
    private final MessageQueryReplyEncoder messageQueryReplyEncoder = new MessageQueryReplyEncoder();
    private final ReplicaReplyEncoder replicaReplyEncoder = new ReplicaReplyEncoder();
    private final LatencyReplyEncoder latencyReplyEncoder = new LatencyReplyEncoder();
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[TEXT_FRAME_LENGTH]);
    private final TopicTable topics;
    private final CommitLog log;
    private final AckLevel level;
    private final BrokerContext ctx;

    public ResponsePublisher(final BrokerContext ctx, final TopicTable topics, final CommitLog log)
    {
        this.ctx = ctx;
        this.topics = topics;
        this.log = log;
        this.level = ctx.replica().isMember() ? ctx.get(BrokerContext.LEVEL) :
            FlushMode.SYNC == ctx.get(BrokerContext.FLUSH_MODE) ? AckLevel.DURABLE : AckLevel.LEADER;
    }

    /**
     * Send a session's answers, then the members of its group, as far as the transport takes them.
     *
     * @param session with something to send.
     * @return how many requests were answered and frames with members sent.
     */
    int drain(final ClientSession session)
    {
        final ReplyRing replies = session.replies;
        int answered = 0;
        while (!replies.isEmpty())
        {
            final Reply first = replies.row(0);
            final int rowCount = isAck(first) ? sendAck(session) : isSent(session, first) ? 1 : 0;
            if (0 == rowCount)
            {
                break;
            }
            session.nextSendSequence++;
            answered += replies.remove(rowCount);
        }
        if (answered > 0)
        {
            session.onAnswered(answered);
        }

        return answered + sendMembers(session);
    }

    private int sendMembers(final ClientSession session)
    {
        int frames = 0;
        while (session.areMembersDue && session.replies.isEmpty() && sendNextMembers(session))
        {
            frames++;
        }

        return frames;
    }

    private boolean sendNextMembers(final ClientSession session)
    {
        final GroupMembers.Member[] members = session.members;
        final int first = session.sentMembers;
        int end = first;
        int length = 0;
        while (end < members.length && length + lengthOf(members[end]) <= MEMBERS_LENGTH)
        {
            length += lengthOf(members[end++]);
        }

        final GroupMembersEncoder.MembersEncoder rows = groupMembersEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .groupId(session.membersGroupId)
            .memberCount(members.length)
            .firstMember(first)
            .membersCount(end - first);
        for (int i = first; i < end; i++)
        {
            rows.next().memberId(members[i].memberId()).clientId(members[i].session().clientId);
        }
        if (!offerScratch(session, groupMembersEncoder.encodedLength()))
        {
            return false;
        }
        session.nextSendSequence++;
        session.sentMembers = end;
        session.areMembersDue = end < members.length;

        return true;
    }

    private static int lengthOf(final GroupMembers.Member member)
    {
        return MEMBER_LENGTH + MAX_CHARACTER_LENGTH * member.session().clientId.length();
    }

    private int sendAck(final ClientSession session)
    {
        final ReplyRing replies = session.replies;
        final Link link = session.link();
        final int rowLimit = Math.min(
            replies.size(), (link.maxFrameLengthBytes() - ACK_HEADER_LENGTH) / ACK_ROW_LENGTH);
        int rowCount = 0;
        while (rowCount < rowLimit && isAck(replies.row(rowCount)))
        {
            rowCount++;
        }
        if (!session.tryClaim(ACK_HEADER_LENGTH + rowCount * ACK_ROW_LENGTH))
        {
            return 0;
        }

        final SendAckEncoder.ResultsEncoder results = sendAckEncoder
            .wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .level(level.ordinal())
            .reserved(0)
            .resultsCount(rowCount);
        for (int i = 0; i < rowCount; i++)
        {
            final Reply row = replies.row(i);
            results.next()
                .requestSequence(row.requestSequence)
                .position(row.position)
                .queueOffset(row.queueOffset)
                .recordLengthBytes(row.recordLength)
                .queueId(row.queueId)
                .runLength(row.runLength)
                .status(row.status);
        }
        link.commit();

        return rowCount;
    }

    private static boolean isAck(final Reply reply)
    {
        return EventKind.SEND == reply.kind || EventKind.SEND_BATCH == reply.kind;
    }

    private boolean isSent(final ClientSession session, final Reply row)
    {
        return switch (row.kind)
        {
            case TOPIC_CREATE, TOPIC_ALTER, TOPIC_DELETE, TOPIC_DESCRIBE, BROKER_ALTER -> topicReply(session, row);
            case REPLICA -> replicaReply(session, row);
            case MEMBER -> memberReply(session, row);
            case LATENCY_QUERY -> latencyReply(session, row);
            case LEASE -> leaseReply(session, row);
            case GROUP_START -> row.groupStart.reply(session, row);
            case GROUP_QUERY -> groupInfo(session, row);
            case GROUP_JOIN, GROUP_DELETE, GROUP_DESCRIBE, GROUP_POLL -> groupReply(session, row);
            case OFFSET_COMMIT, OFFSET_RESET, OFFSET_QUERY, SEND_BACK -> offsetReply(session, row);
            case MESSAGE_QUERY -> messageQueryReply(session, row);
            default -> throw new IllegalStateException("no reply to " + row.kind);
        };
    }

    private boolean topicReply(final ClientSession session, final Reply row)
    {
        final Topic topic = topics.byId(row.topicId);
        topicReplyEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(row.requestSequence)
            .status(row.status)
            .topicId(null == topic ? 0 : topic.id())
            .queueCount(null == topic ? 0 : topic.queueCount())
            .topicCount(topics.lastId())
            .readQueueCount(null == topic ? 0 : topic.readQueueCount())
            .writeQueueCount(null == topic ? 0 : topic.writeQueueCount())
            .permission(null == topic ? Permission.NONE : topic.permission())
            .brokerPermission(topics.permission())
            .reachedLimit(row.limit)
            .topicName(null == topic ? "" : topic.name());

        return offerScratch(session, topicReplyEncoder.encodedLength());
    }

    private boolean groupReply(final ClientSession session, final Reply row)
    {
        final Link link = session.link();
        final boolean isClaimed =
            session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + GroupReplyEncoder.BLOCK_LENGTH);
        if (isClaimed)
        {
            groupReplyEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
                .sessionId(session.id)
                .sequence(session.nextSendSequence)
                .requestSequence(row.requestSequence)
                .generation(row.generation)
                .groupId(row.groupId)
                .status(row.status)
                .hasLeases(row.hasLeases ? 1 : 0)
                .reachedLimit(row.limit);
            link.commit();
        }

        return isClaimed;
    }

    private boolean groupInfo(final ClientSession session, final Reply row)
    {
        final GroupDescription group = row.description;
        final int maxLength = ROWS_LENGTH - MAX_CHARACTER_LENGTH * group.name().length();
        int count = 0;
        int length = 0;
        while (count < group.rows().size() && length + lengthOf(group.rows().get(count)) <= maxLength)
        {
            length += lengthOf(group.rows().get(count++));
        }
        final GroupInfoEncoder.RowsEncoder rows = groupInfoEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(row.requestSequence)
            .status(row.status)
            .groupId(row.groupId)
            .groupCount(group.groupCount())
            .rowCount(group.rowCount())
            .waitingRetries(group.waitingRetries())
            .deadLetters(group.deadLetters())
            .rowsCount(count);
        for (final GroupDescription.Row sent : group.rows().subList(0, count))
        {
            rows.next().queueOffset(sent.queueOffset()).topicId(sent.topicId()).queueId(sent.queueId())
                .maxQueueOffset(sent.maxOffset()).lag(sent.lag()).perSecond(sent.perSecond())
                .clientId(shortened(sent.text()));
        }
        groupInfoEncoder.groupName(group.name());

        return offerScratch(session, groupInfoEncoder.encodedLength());
    }

    private static int lengthOf(final GroupDescription.Row row)
    {
        return ROW_LENGTH + MAX_CHARACTER_LENGTH * shortened(row.text()).length();
    }

    /** Foreign clients may have ids that do not fit a frame. */
    private static String shortened(final String clientId)
    {
        return clientId.length() > MAX_SHOWN_LENGTH ? clientId.substring(0, MAX_SHOWN_LENGTH) : clientId;
    }

    private boolean leaseReply(final ClientSession session, final Reply row)
    {
        final Link link = session.link();
        final boolean isClaimed =
            session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + LeaseReplyEncoder.BLOCK_LENGTH);
        if (isClaimed)
        {
            leaseReplyEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
                .sessionId(session.id)
                .sequence(session.nextSendSequence)
                .requestSequence(row.requestSequence)
                .generation(row.generation)
                .queueOffset(row.queueOffset)
                .resetEpoch(row.resetEpoch)
                .status(row.status)
                .wasTaken(row.wasTaken ? 1 : 0)
                .retryMs(row.retryMs)
                .reachedLimit(row.limit);
            link.commit();
        }

        return isClaimed;
    }

    private boolean offsetReply(final ClientSession session, final Reply row)
    {
        final Link link = session.link();
        final boolean isClaimed =
            session.tryClaim(MessageHeaderEncoder.ENCODED_LENGTH + OffsetReplyEncoder.BLOCK_LENGTH);
        if (isClaimed)
        {
            offsetReplyEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
                .sessionId(session.id)
                .sequence(session.nextSendSequence)
                .requestSequence(row.requestSequence)
                .queueOffset(row.queueOffset)
                .status(row.status)
                .resetEpoch(row.resetEpoch)
                .reachedLimit(row.limit);
            link.commit();
        }

        return isClaimed;
    }

    /** For a search that was refused; {@link SearchResponder} answers the others. */
    private boolean messageQueryReply(final ClientSession session, final Reply row)
    {
        messageQueryReplyEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(row.requestSequence)
            .status(row.status)
            .remaining(0)
            .cut(0)
            .backlogBytes(0)
            .ageMs(0)
            .messagesCount(0);

        return offerScratch(session, messageQueryReplyEncoder.encodedLength());
    }

    private boolean replicaReply(final ClientSession session, final Reply row)
    {
        replicaReplyEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(row.requestSequence)
            .appendPosition(ctx.positions().append().get())
            .durablePosition(ctx.positions().durable().get())
            .dispatchPosition(ctx.positions().dispatch().get())
            .lastStoreTimestampMs(ctx.replica().lastStoreTimestampMs)
            .status(row.status)
            .role(ctx.replica().role().ordinal())
            .requiredSlaves(ctx.replica().requiredSlaves)
            .peerCount(ctx.replica().peerCount)
            .logLengthBytes(ctx.positions().append().get() - log.minPosition())
            .diskUsedBytes(log.retention().diskUsedBytes())
            .diskFreeBytes(log.retention().diskFreeBytes())
            .retentionTimeMs(TimeUnit.NANOSECONDS.toMillis(ctx.journal().get(JournalContext.RETENTION_TIME)))
            .retentionLengthBytes(ctx.journal().get(JournalContext.RETENTION_LENGTH))
            .obstacles(ctx.replica().obstacles)
            .formatVersion(ctx.versions().committed())
            .supportedVersion(ctx.versions().format().version());
        return offerScratch(session, replicaReplyEncoder.encodedLength());
    }

    private boolean memberReply(final ClientSession session, final Reply row)
    {
        final MemberReplyEncoder reply = new MemberReplyEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(row.requestSequence)
            .status(row.status);
        // Either the state or an explanation, so that the frame stays short.
        (row.explanation.isEmpty() ? row.member : MemberState.NONE).encode(reply)
            .explanation(shortened(row.explanation));

        return offerScratch(session, reply.encodedLength());
    }

    private boolean latencyReply(final ClientSession session, final Reply row)
    {
        final int stageCount = ctx.get(BrokerContext.TRACE_INTERVAL) > 0 ? STAGES.length : 0;
        final Stage stage = row.queueId >= 0 && row.queueId < stageCount ? STAGES[row.queueId] : null;
        final LatencyReplyEncoder.BucketsEncoder buckets = latencyReplyEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence)
            .requestSequence(row.requestSequence)
            .stageCount(stageCount)
            .bucketsCount(MAX_BUCKETS);
        final long nextNs = null == stage ? 0 : putBuckets(buckets, ctx.tracer().histogram(stage), row.queueOffset);
        buckets.resetCountToIndex();
        latencyReplyEncoder.nextNs(nextNs).stageName(null == stage ? "" : stage.label());

        return offerScratch(session, latencyReplyEncoder.encodedLength());
    }

    /** Returns the start of the next part, or 0. */
    private static long putBuckets(
        final LatencyReplyEncoder.BucketsEncoder buckets, final StageHistogram histogram, final long fromNs)
    {
        long latencyNs = fromNs;
        for (int read = 0, count = 0; !histogram.isPastEnd(latencyNs); read++)
        {
            if (MAX_READ_BUCKETS == read || MAX_BUCKETS == count)
            {
                return latencyNs;
            }
            final long samples = histogram.samples(latencyNs);
            if (samples > 0)
            {
                buckets.next().latencyNs(histogram.middle(latencyNs)).samples(samples);
                count++;
            }
            latencyNs = histogram.next(latencyNs);
        }

        return 0;
    }

    private boolean offerScratch(final ClientSession session, final int bodyLength)
    {
        return session.offer(scratch, MessageHeaderEncoder.ENCODED_LENGTH + bodyLength);
    }
}
