package io.perigee.protocol;

import org.agrona.DirectBuffer;

import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Validates a frame before it is decoded. The generated codecs do not check lengths; for a valid frame they never read
 * outside it.
 * <p>
 * Frames and blocks of newer peers may be longer, because new fields are appended. Only lengths are checked, not
 * values.
 * <pre>
 *  header (8) | block | groups: size (4) | entries: block | texts ... | texts: length (2) | bytes: length (4)
 * </pre>
 */
public final class FrameGuard
{
    /** The longest text that any field may hold, in UTF-8 bytes. */
    public static final int MAX_TEXT_LENGTH_BYTES = 1024;
    /** Result for a frame with invalid lengths. */
    public static final int INVALID = -2002;
    /** Result for a frame of a version that this build cannot read. */
    public static final int UNSUPPORTED = -2003;

    private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;
    private static final int GROUP_HEADER_LENGTH = GroupSizeEncodingDecoder.ENCODED_LENGTH;
    private static final int TEXT_HEADER_LENGTH = 2;
    private static final int BYTES_HEADER_LENGTH = 4;
    private static final int UNSIGNED_SHORT = 0xFFFF;
    private static final int SCHEMA_SHIFT = 32;
    private static final int TEMPLATE_SHIFT = 16;
    private static final int VERSION_SHIFT = 48;
    private static final int FIRST_VERSION = 1;
    private static final int TEMPLATE_LIMIT = 160;
    private static final int NONE = -1;
    private static final int VERSION_COUNT = MessageHeaderDecoder.SCHEMA_VERSION + 1;

    /** Lengths of the fixed blocks by version and template: blocks grow at their end. */
    private static final int[][] BLOCK_LENGTHS = new int[VERSION_COUNT][TEMPLATE_LIMIT];
    /** The same for the blocks of the entries of groups. */
    private static final int[][] GROUP_BLOCK_LENGTHS = new int[VERSION_COUNT][TEMPLATE_LIMIT];
    private static final int[] GROUP_TEXTS = new int[TEMPLATE_LIMIT];
    private static final int[] TEXTS = new int[TEMPLATE_LIMIT];
    private static final boolean[] HAS_BYTES = new boolean[TEMPLATE_LIMIT];

    static
    {
        for (int version = 0; version < VERSION_COUNT; version++)
        {
            Arrays.fill(BLOCK_LENGTHS[version], NONE);
            Arrays.fill(GROUP_BLOCK_LENGTHS[version], NONE);
        }

        texts(ConnectDecoder.TEMPLATE_ID, ConnectDecoder.BLOCK_LENGTH, 2);
        texts(ConnectReplyDecoder.TEMPLATE_ID, ConnectReplyDecoder.BLOCK_LENGTH, 2);
        texts(KeepAliveDecoder.TEMPLATE_ID, KeepAliveDecoder.BLOCK_LENGTH, 0);
        texts(CloseSessionDecoder.TEMPLATE_ID, CloseSessionDecoder.BLOCK_LENGTH, 1);
        bytes(SendDecoder.TEMPLATE_ID, SendDecoder.BLOCK_LENGTH);
        bytes(SendBatchDecoder.TEMPLATE_ID, SendBatchDecoder.BLOCK_LENGTH);
        bytes(SendStepDecoder.TEMPLATE_ID, SendStepDecoder.BLOCK_LENGTH);
        bytes(SendDelayedDecoder.TEMPLATE_ID, SendDelayedDecoder.BLOCK_LENGTH);
        bytes(SendPartDecoder.TEMPLATE_ID, SendPartDecoder.BLOCK_LENGTH);
        texts(SendAckDecoder.TEMPLATE_ID, SendAckDecoder.BLOCK_LENGTH, 0);
        group(SendAckDecoder.TEMPLATE_ID, SendAckDecoder.ResultsDecoder.sbeBlockLength(), 0);
        texts(TopicCreateDecoder.TEMPLATE_ID, TopicCreateDecoder.BLOCK_LENGTH, 1);
        texts(TopicDescribeDecoder.TEMPLATE_ID, TopicDescribeDecoder.BLOCK_LENGTH, 1);
        texts(TopicReplyDecoder.TEMPLATE_ID, TopicReplyDecoder.BLOCK_LENGTH, 1);
        texts(TopicAlterDecoder.TEMPLATE_ID, TopicAlterDecoder.BLOCK_LENGTH, 1);
        texts(TopicDeleteDecoder.TEMPLATE_ID, TopicDeleteDecoder.BLOCK_LENGTH, 1);
        texts(BrokerAlterDecoder.TEMPLATE_ID, BrokerAlterDecoder.BLOCK_LENGTH, 0);
        texts(AuthorizeDecoder.TEMPLATE_ID, AuthorizeDecoder.BLOCK_LENGTH, 1);
        texts(GroupJoinDecoder.TEMPLATE_ID, GroupJoinDecoder.BLOCK_LENGTH, 1);
        texts(GroupReplyDecoder.TEMPLATE_ID, GroupReplyDecoder.BLOCK_LENGTH, 0);
        texts(GroupDescribeDecoder.TEMPLATE_ID, GroupDescribeDecoder.BLOCK_LENGTH, 1);
        texts(GroupStartDecoder.TEMPLATE_ID, GroupStartDecoder.BLOCK_LENGTH, 0);
        texts(GroupStartReplyDecoder.TEMPLATE_ID, GroupStartReplyDecoder.BLOCK_LENGTH, 0);
        texts(GroupDeleteDecoder.TEMPLATE_ID, GroupDeleteDecoder.BLOCK_LENGTH, 1);
        texts(GroupLeaveDecoder.TEMPLATE_ID, GroupLeaveDecoder.BLOCK_LENGTH, 1);
        texts(TransactionEndDecoder.TEMPLATE_ID, TransactionEndDecoder.BLOCK_LENGTH, 1);
        texts(TransactionReadDecoder.TEMPLATE_ID, TransactionReadDecoder.BLOCK_LENGTH, 0);
        bytes(TransactionReplyDecoder.TEMPLATE_ID, TransactionReplyDecoder.BLOCK_LENGTH);
        texts(TransactionQueryDecoder.TEMPLATE_ID, TransactionQueryDecoder.BLOCK_LENGTH, 1);
        texts(TransactionInfoDecoder.TEMPLATE_ID, TransactionInfoDecoder.BLOCK_LENGTH, 0);
        group(TransactionInfoDecoder.TEMPLATE_ID, TransactionInfoDecoder.RowsDecoder.sbeBlockLength(), 2);
        texts(GroupPollDecoder.TEMPLATE_ID, GroupPollDecoder.BLOCK_LENGTH, 0);
        texts(GroupMembersDecoder.TEMPLATE_ID, GroupMembersDecoder.BLOCK_LENGTH, 0);
        group(GroupMembersDecoder.TEMPLATE_ID, GroupMembersDecoder.MembersDecoder.sbeBlockLength(), 1);
        texts(GroupQueryDecoder.TEMPLATE_ID, GroupQueryDecoder.BLOCK_LENGTH, 1);
        texts(GroupInfoDecoder.TEMPLATE_ID, GroupInfoDecoder.BLOCK_LENGTH, 1);
        group(GroupInfoDecoder.TEMPLATE_ID, GroupInfoDecoder.RowsDecoder.sbeBlockLength(), 1);
        texts(LeaseRequestDecoder.TEMPLATE_ID, LeaseRequestDecoder.BLOCK_LENGTH, 0);
        texts(LeaseReplyDecoder.TEMPLATE_ID, LeaseReplyDecoder.BLOCK_LENGTH, 0);
        texts(OffsetCommitDecoder.TEMPLATE_ID, OffsetCommitDecoder.BLOCK_LENGTH, 0);
        texts(OffsetQueryDecoder.TEMPLATE_ID, OffsetQueryDecoder.BLOCK_LENGTH, 0);
        texts(OffsetReplyDecoder.TEMPLATE_ID, OffsetReplyDecoder.BLOCK_LENGTH, 0);
        texts(OffsetResetDecoder.TEMPLATE_ID, OffsetResetDecoder.BLOCK_LENGTH, 0);
        texts(SendBackDecoder.TEMPLATE_ID, SendBackDecoder.BLOCK_LENGTH, 0);
        texts(MessageQueryDecoder.TEMPLATE_ID, MessageQueryDecoder.BLOCK_LENGTH, 1);
        bytes(RecordsReplyDecoder.TEMPLATE_ID, RecordsReplyDecoder.BLOCK_LENGTH);
        texts(MessageQueryReplyDecoder.TEMPLATE_ID, MessageQueryReplyDecoder.BLOCK_LENGTH, 0);
        group(MessageQueryReplyDecoder.TEMPLATE_ID, MessageQueryReplyDecoder.MessagesDecoder.sbeBlockLength(), 0);
        texts(PullDecoder.TEMPLATE_ID, PullDecoder.BLOCK_LENGTH, 0);
        group(PullDecoder.TEMPLATE_ID, PullDecoder.TagHashesDecoder.sbeBlockLength(), 0);
        texts(CreditDecoder.TEMPLATE_ID, CreditDecoder.BLOCK_LENGTH, 0);
        texts(PullStopDecoder.TEMPLATE_ID, PullStopDecoder.BLOCK_LENGTH, 0);
        texts(PullLogDecoder.TEMPLATE_ID, PullLogDecoder.BLOCK_LENGTH, 0);
        group(PullLogDecoder.TEMPLATE_ID, PullLogDecoder.TopicsDecoder.sbeBlockLength(), 0);
        texts(LogMarkDecoder.TEMPLATE_ID, LogMarkDecoder.BLOCK_LENGTH, 0);
        bytes(RecordsDecoder.TEMPLATE_ID, RecordsDecoder.BLOCK_LENGTH);
        bytes(RecordPartDecoder.TEMPLATE_ID, RecordPartDecoder.BLOCK_LENGTH);
        texts(PullEndDecoder.TEMPLATE_ID, PullEndDecoder.BLOCK_LENGTH, 0);
        texts(LastValuesRequestDecoder.TEMPLATE_ID, LastValuesRequestDecoder.BLOCK_LENGTH, 1);
        texts(LastValuesReplyDecoder.TEMPLATE_ID, LastValuesReplyDecoder.BLOCK_LENGTH, 0);
        texts(PullLastValuesDecoder.TEMPLATE_ID, PullLastValuesDecoder.BLOCK_LENGTH, 0);
        texts(SnapshotMarkDecoder.TEMPLATE_ID, SnapshotMarkDecoder.BLOCK_LENGTH, 0);
        texts(WindowRequestDecoder.TEMPLATE_ID, WindowRequestDecoder.BLOCK_LENGTH, 0);
        texts(WindowReplyDecoder.TEMPLATE_ID, WindowReplyDecoder.BLOCK_LENGTH, 1);
        texts(DirectStartDecoder.TEMPLATE_ID, DirectStartDecoder.BLOCK_LENGTH, 0);
        texts(DirectReportDecoder.TEMPLATE_ID, DirectReportDecoder.BLOCK_LENGTH, 0);
        bytes(FilterPartDecoder.TEMPLATE_ID, FilterPartDecoder.BLOCK_LENGTH);
        texts(FilterReplyDecoder.TEMPLATE_ID, FilterReplyDecoder.BLOCK_LENGTH, 1);
        texts(WatchDecoder.TEMPLATE_ID, WatchDecoder.BLOCK_LENGTH, 0);
        group(WatchDecoder.TEMPLATE_ID, WatchDecoder.PatternsDecoder.sbeBlockLength(), 1);
        texts(WatchReplyDecoder.TEMPLATE_ID, WatchReplyDecoder.BLOCK_LENGTH, 1);
        texts(PullWatchDecoder.TEMPLATE_ID, PullWatchDecoder.BLOCK_LENGTH, 0);
        texts(WatchMarkDecoder.TEMPLATE_ID, WatchMarkDecoder.BLOCK_LENGTH, 0);
        texts(LogFetchDecoder.TEMPLATE_ID, LogFetchDecoder.BLOCK_LENGTH, 0);
        bytes(LogBytesDecoder.TEMPLATE_ID, LogBytesDecoder.BLOCK_LENGTH);
        texts(LogAckDecoder.TEMPLATE_ID, LogAckDecoder.BLOCK_LENGTH, 0);
        texts(LogRefusalDecoder.TEMPLATE_ID, LogRefusalDecoder.BLOCK_LENGTH, 0);
        texts(SnapshotFetchDecoder.TEMPLATE_ID, SnapshotFetchDecoder.BLOCK_LENGTH, 0);
        bytes(SnapshotPartDecoder.TEMPLATE_ID, SnapshotPartDecoder.BLOCK_LENGTH);
        texts(ReplicaRequestDecoder.TEMPLATE_ID, ReplicaRequestDecoder.BLOCK_LENGTH, 0);
        texts(ReplicaReplyDecoder.TEMPLATE_ID, ReplicaReplyDecoder.BLOCK_LENGTH, 0);
        texts(PeerHelloDecoder.TEMPLATE_ID, PeerHelloDecoder.BLOCK_LENGTH, 2);
        texts(PeerMessageDecoder.TEMPLATE_ID, PeerMessageDecoder.BLOCK_LENGTH, 0);
        texts(LeaderNoticeDecoder.TEMPLATE_ID, LeaderNoticeDecoder.BLOCK_LENGTH, 0);
        texts(MemberRequestDecoder.TEMPLATE_ID, MemberRequestDecoder.BLOCK_LENGTH, 1);
        texts(MemberReplyDecoder.TEMPLATE_ID, MemberReplyDecoder.BLOCK_LENGTH, 2);
        group(MemberReplyDecoder.TEMPLATE_ID, MemberReplyDecoder.ElectionsDecoder.sbeBlockLength(), 0);
        bytes(PolicyApplyDecoder.TEMPLATE_ID, PolicyApplyDecoder.BLOCK_LENGTH);
        texts(AccessQueryDecoder.TEMPLATE_ID, AccessQueryDecoder.BLOCK_LENGTH, 0);
        texts(AccessReplyDecoder.TEMPLATE_ID, AccessReplyDecoder.BLOCK_LENGTH, 2);
        texts(PolicyReadDecoder.TEMPLATE_ID, PolicyReadDecoder.BLOCK_LENGTH, 0);
        bytes(PolicyPartDecoder.TEMPLATE_ID, PolicyPartDecoder.BLOCK_LENGTH);

        texts(TraceDecoder.TEMPLATE_ID, TraceDecoder.BLOCK_LENGTH, 0);
        texts(LatencyQueryDecoder.TEMPLATE_ID, LatencyQueryDecoder.BLOCK_LENGTH, 0);
        texts(LatencyReplyDecoder.TEMPLATE_ID, LatencyReplyDecoder.BLOCK_LENGTH, 1);
        group(LatencyReplyDecoder.TEMPLATE_ID, LatencyReplyDecoder.BucketsDecoder.sbeBlockLength(), 0);

        texts(RouteQueryDecoder.TEMPLATE_ID, RouteQueryDecoder.BLOCK_LENGTH, 1);
        texts(RouteReplyDecoder.TEMPLATE_ID, RouteReplyDecoder.BLOCK_LENGTH, 0);
        group(RouteReplyDecoder.TEMPLATE_ID, RouteReplyDecoder.BrokersDecoder.sbeBlockLength(), 3);
        texts(BrokerRegisterDecoder.TEMPLATE_ID, BrokerRegisterDecoder.BLOCK_LENGTH, 3);
        group(BrokerRegisterDecoder.TEMPLATE_ID, BrokerRegisterDecoder.TopicsDecoder.sbeBlockLength(), 1);
        texts(BrokerUnregisterDecoder.TEMPLATE_ID, BrokerUnregisterDecoder.BLOCK_LENGTH, 1);
        texts(RegisterReplyDecoder.TEMPLATE_ID, RegisterReplyDecoder.BLOCK_LENGTH, 0);
        texts(IdentityQueryDecoder.TEMPLATE_ID, IdentityQueryDecoder.BLOCK_LENGTH, 0);
        texts(IdentityReplyDecoder.TEMPLATE_ID, IdentityReplyDecoder.BLOCK_LENGTH, 0);
        texts(ErrorReplyDecoder.TEMPLATE_ID, ErrorReplyDecoder.BLOCK_LENGTH, 1);

        grown(13, TopicCreateDecoder.TEMPLATE_ID, TopicCreateDecoder.maxAutoQueuesEncodingOffset());
        grown(13, AccessReplyDecoder.TEMPLATE_ID, AccessReplyDecoder.autoQueuesEncodingOffset());
        grown(13, GroupInfoDecoder.TEMPLATE_ID, GroupInfoDecoder.nextGroupIdEncodingOffset());
        grown(12, GroupInfoDecoder.TEMPLATE_ID, GroupInfoDecoder.waitingRetriesEncodingOffset());
        grown(13, ReplicaReplyDecoder.TEMPLATE_ID, ReplicaReplyDecoder.storedStepsEncodingOffset());
        grown(12, ReplicaReplyDecoder.TEMPLATE_ID, ReplicaReplyDecoder.logLengthBytesEncodingOffset());
        grown(12, RouteReplyDecoder.TEMPLATE_ID, RouteReplyDecoder.partialEncodingOffset());
        grown(12, BrokerRegisterDecoder.TEMPLATE_ID, BrokerRegisterDecoder.beatIntervalMsEncodingOffset());
        grown(12, RegisterReplyDecoder.TEMPLATE_ID, RegisterReplyDecoder.brokerCountEncodingOffset());
        grown(13, GroupStartReplyDecoder.TEMPLATE_ID, GroupStartReplyDecoder.isUndatedEncodingOffset());
        grown(13, LeaseRequestDecoder.TEMPLATE_ID, LeaseRequestDecoder.orderlyMsEncodingOffset());
        grown(12, GroupJoinDecoder.TEMPLATE_ID, GroupJoinDecoder.tagsHashEncodingOffset());
        grown(13, TopicReplyDecoder.TEMPLATE_ID, TopicReplyDecoder.keepsLastValuesEncodingOffset());
        grown(12, TopicReplyDecoder.TEMPLATE_ID, TopicReplyDecoder.reachedLimitEncodingOffset());
        grown(12, GroupReplyDecoder.TEMPLATE_ID, GroupReplyDecoder.reachedLimitEncodingOffset());
        grown(12, LeaseReplyDecoder.TEMPLATE_ID, LeaseReplyDecoder.reachedLimitEncodingOffset());
        grown(12, OffsetReplyDecoder.TEMPLATE_ID, OffsetReplyDecoder.reachedLimitEncodingOffset());
        grown(12, MemberReplyDecoder.TEMPLATE_ID, MemberReplyDecoder.obstaclesEncodingOffset());
        grown(12, PeerMessageDecoder.TEMPLATE_ID, PeerMessageDecoder.limitPositionEncodingOffset());
        grown(13, LogAckDecoder.TEMPLATE_ID, LogAckDecoder.wantedPositionEncodingOffset());
        grown(12, LogFetchDecoder.TEMPLATE_ID, LogFetchDecoder.formatVersionEncodingOffset());
        grown(12, SnapshotFetchDecoder.TEMPLATE_ID, SnapshotFetchDecoder.formatVersionEncodingOffset());
        grown(13, FilterPartDecoder.TEMPLATE_ID, FilterPartDecoder.takesRefusalEncodingOffset());
        grown(12, PullDecoder.TEMPLATE_ID, PullDecoder.takesExcerptsEncodingOffset());
        grown(12, ConnectDecoder.TEMPLATE_ID, ConnectDecoder.patientEncodingOffset());
        grown(11, ConnectDecoder.TEMPLATE_ID, ConnectDecoder.tracesEncodingOffset());
        grown(13, ConnectReplyDecoder.TEMPLATE_ID, ConnectReplyDecoder.maxIdempotentInFlightEncodingOffset());
        grown(11, ConnectReplyDecoder.TEMPLATE_ID, ConnectReplyDecoder.traceIntervalEncodingOffset());
        grown(10, ConnectDecoder.TEMPLATE_ID, ConnectDecoder.standbyEncodingOffset());
        grown(10, ConnectReplyDecoder.TEMPLATE_ID, ConnectReplyDecoder.memberCountEncodingOffset());
        grown(10, SendAckDecoder.TEMPLATE_ID, SendAckDecoder.levelEncodingOffset());
        grown(10, BrokerRegisterDecoder.TEMPLATE_ID, BrokerRegisterDecoder.leaderTermEncodingOffset());
        grown(10, LogFetchDecoder.TEMPLATE_ID, LogFetchDecoder.fetchIdEncodingOffset());
        grown(10, LogBytesDecoder.TEMPLATE_ID, LogBytesDecoder.fetchIdEncodingOffset());
        grown(10, LogAckDecoder.TEMPLATE_ID, LogAckDecoder.fetchIdEncodingOffset());
        grown(10, LogRefusalDecoder.TEMPLATE_ID, LogRefusalDecoder.fetchIdEncodingOffset());
        grown(9, ConnectReplyDecoder.TEMPLATE_ID, ConnectReplyDecoder.brokerIdEncodingOffset());
        grown(9, RecordsDecoder.TEMPLATE_ID, RecordsDecoder.suggestedBrokerIdEncodingOffset());
        grown(9, RouteQueryDecoder.TEMPLATE_ID, RouteQueryDecoder.scopeEncodingOffset());
        grown(9, BrokerRegisterDecoder.TEMPLATE_ID, BrokerRegisterDecoder.lineageEncodingOffset());
        grown(8, MessageQueryReplyDecoder.TEMPLATE_ID, MessageQueryReplyDecoder.backlogBytesEncodingOffset());
        grown(6, BrokerRegisterDecoder.TEMPLATE_ID, BrokerRegisterDecoder.clusterEncodingOffset());
        grown(6, GroupJoinDecoder.TEMPLATE_ID, GroupJoinDecoder.memberIdEncodingOffset());
        grown(6, GroupReplyDecoder.TEMPLATE_ID, GroupReplyDecoder.hasLeasesEncodingOffset());
        grown(6, PullDecoder.TEMPLATE_ID, PullDecoder.generationEncodingOffset());
        grown(5, TopicReplyDecoder.TEMPLATE_ID, TopicReplyDecoder.readQueueCountEncodingOffset());
        grown(4, ConnectReplyDecoder.TEMPLATE_ID, ConnectReplyDecoder.logIdEncodingOffset());
        grown(4, OffsetCommitDecoder.TEMPLATE_ID, OffsetCommitDecoder.logIdEncodingOffset());
        grown(4, OffsetReplyDecoder.TEMPLATE_ID, OffsetReplyDecoder.resetEpochEncodingOffset());
        grown(4, PullDecoder.TEMPLATE_ID, PullDecoder.logIdEncodingOffset());
        grown(4, BrokerRegisterDecoder.TEMPLATE_ID, BrokerRegisterDecoder.logIdEncodingOffset());
        grown(2, ConnectDecoder.TEMPLATE_ID, ConnectDecoder.previousSessionIdEncodingOffset());
        grown(2, RouteQueryDecoder.TEMPLATE_ID, RouteQueryDecoder.firstBrokerEncodingOffset());
        grown(2, RouteReplyDecoder.TEMPLATE_ID, RouteReplyDecoder.firstBrokerEncodingOffset());
        grown(2, PullEndDecoder.TEMPLATE_ID, PullEndDecoder.reservedEncodingOffset());
        grown(2, ConnectReplyDecoder.TEMPLATE_ID, ConnectReplyDecoder.previousStatusEncodingOffset());
        groupGrown(10, RouteReplyDecoder.TEMPLATE_ID, RouteReplyDecoder.BrokersDecoder.memberIdEncodingOffset());
        groupGrown(8, GroupInfoDecoder.TEMPLATE_ID, GroupInfoDecoder.RowsDecoder.maxQueueOffsetEncodingOffset());
        groupGrown(6, RouteReplyDecoder.TEMPLATE_ID, RouteReplyDecoder.BrokersDecoder.clusterEncodingOffset());
    }

    private FrameGuard()
    {
    }

    /**
     * Check one frame.
     *
     * @param buffer that holds the frame.
     * @param offset where it begins.
     * @param length of it in bytes.
     * @return its template id, which is positive, or {@link #INVALID} or {@link #UNSUPPORTED}: the negative status
     * of the {@link ErrorCode} to answer with.
     */
    public static int check(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < HEADER_LENGTH)
        {
            return INVALID;
        }

        final long header = buffer.getLong(offset, ByteOrder.LITTLE_ENDIAN);
        final int version = (int)(header >>> VERSION_SHIFT);
        final int templateId = (int)(header >>> TEMPLATE_SHIFT) & UNSIGNED_SHORT;
        if (MessageHeaderDecoder.SCHEMA_ID != ((int)(header >>> SCHEMA_SHIFT) & UNSIGNED_SHORT))
        {
            return INVALID;
        }

        if (version < FIRST_VERSION)
        {
            return UNSUPPORTED;
        }

        final int knownVersion = Math.min(version, MessageHeaderDecoder.SCHEMA_VERSION);
        final int[] blockLengths = BLOCK_LENGTHS[knownVersion];
        if (templateId >= TEMPLATE_LIMIT || NONE == blockLengths[templateId])
        {
            return version > MessageHeaderDecoder.SCHEMA_VERSION ? UNSUPPORTED : INVALID;
        }

        final int blockLength = (int)header & UNSIGNED_SHORT;
        final int position = HEADER_LENGTH + blockLength;
        if (blockLength < blockLengths[templateId] || position > length)
        {
            return INVALID;
        }

        return checkRest(buffer, offset, length, knownVersion, templateId, position) ? templateId : INVALID;
    }

    /** Least length of the fixed block of a frame in a version of the schema. */
    static int leastBlockLength(final int version, final int templateId)
    {
        return BLOCK_LENGTHS[version][templateId];
    }

    private static boolean checkRest(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int version,
        final int templateId,
        final int start)
    {
        if (HAS_BYTES[templateId])
        {
            return start + BYTES_HEADER_LENGTH <= length &&
                bytesLength(buffer, offset + start) <= length - start - BYTES_HEADER_LENGTH;
        }

        int position = start;
        final int groupBlockLength = GROUP_BLOCK_LENGTHS[version][templateId];
        if (NONE != groupBlockLength)
        {
            position = skipGroup(buffer, offset, length, position, groupBlockLength, GROUP_TEXTS[templateId]);
        }

        return NONE != skipTexts(buffer, offset, length, position, TEXTS[templateId]);
    }

    /** An unsigned length, which an int cannot hold. */
    private static long bytesLength(final DirectBuffer buffer, final int index)
    {
        return buffer.getInt(index, ByteOrder.LITTLE_ENDIAN) & 0xFFFF_FFFFL;
    }

    private static int skipGroup(
        final DirectBuffer buffer,
        final int offset,
        final int length,
        final int start,
        final int leastBlockLength,
        final int textCount)
    {
        if (start + GROUP_HEADER_LENGTH > length)
        {
            return NONE;
        }

        final int blockLength = buffer.getShort(offset + start, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
        final int count = buffer.getShort(offset + start + Short.BYTES, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
        if (blockLength < leastBlockLength)
        {
            return NONE;
        }

        int position = start + GROUP_HEADER_LENGTH;
        if (0 == textCount)
        {
            final long end = position + (long)blockLength * count;
            return end <= length ? (int)end : NONE;
        }

        for (int i = 0; i < count && NONE != position; i++)
        {
            position += blockLength;
            position = skipTexts(buffer, offset, length, position, textCount);
        }

        return position;
    }

    private static int skipTexts(
        final DirectBuffer buffer, final int offset, final int length, final int start, final int count)
    {
        int position = start;
        for (int i = 0; i < count; i++)
        {
            if (NONE == position || position + TEXT_HEADER_LENGTH > length)
            {
                return NONE;
            }

            final int textLength = buffer.getShort(offset + position, ByteOrder.LITTLE_ENDIAN) & UNSIGNED_SHORT;
            position += TEXT_HEADER_LENGTH + textLength;
            if (textLength > MAX_TEXT_LENGTH_BYTES || position > length)
            {
                return NONE;
            }
        }

        return position;
    }

    private static void texts(final int templateId, final int blockLength, final int textCount)
    {
        blockLength(BLOCK_LENGTHS, VERSION_COUNT, templateId, blockLength);
        TEXTS[templateId] = textCount;
    }

    private static void bytes(final int templateId, final int blockLength)
    {
        blockLength(BLOCK_LENGTHS, VERSION_COUNT, templateId, blockLength);
        HAS_BYTES[templateId] = true;
    }

    private static void group(final int templateId, final int blockLength, final int textCount)
    {
        blockLength(GROUP_BLOCK_LENGTHS, VERSION_COUNT, templateId, blockLength);
        GROUP_TEXTS[templateId] = textCount;
    }

    /** The newest growth of a block comes first. */
    private static void grown(final int version, final int templateId, final int lengthBefore)
    {
        blockLength(BLOCK_LENGTHS, version, templateId, lengthBefore);
    }

    private static void groupGrown(final int version, final int templateId, final int lengthBefore)
    {
        blockLength(GROUP_BLOCK_LENGTHS, version, templateId, lengthBefore);
    }

    /** Set the length for all versions below a limit. */
    private static void blockLength(
        final int[][] lengths, final int versionLimit, final int templateId, final int blockLength)
    {
        for (int version = 0; version < versionLimit; version++)
        {
            lengths[version][templateId] = blockLength;
        }
    }
}
