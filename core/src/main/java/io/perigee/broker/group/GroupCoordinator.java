package io.perigee.broker.group;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.append.UncommittedMetadata;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Feature;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestTable;
import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.TopicCoordinator;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.BiPredicate;
import java.util.function.IntToLongFunction;
import java.util.stream.IntStream;

import static io.perigee.broker.config.BrokerContext.MAX_OFFSETS;
import static io.perigee.broker.config.BrokerContext.OFFSETS_INTERVAL;

/**
 * Keeps the members of consumer groups, and appends their leases and offsets. Changed offsets are gathered, so that
 * many commits cost at most one record for each interval. Part of the sequencer.
 */
public final class GroupCoordinator implements Feature.Timed, TopicCoordinator.Readers
{
    private static final int ROW_LIMIT = 128;

    final BrokerContext ctx;
    final RecordWriter writer;
    final TopicTable topics;
    final GroupTable groups;
    final UncommittedMetadata uncommitted;
    final GroupMembers members = new GroupMembers();
    final ChangedOffsets changedOffsets = new ChangedOffsets();
    /** Holds the body of the next record. */
    final UnsafeBuffer scratch = new UnsafeBuffer(new byte[ROW_LIMIT * GroupRecords.OFFSETS_ROW_LENGTH]);
    /** The owners of the term before may be alive, and keep their queues for their full timeouts from here on. */
    long termStartNs;
    /** Tells for a topic and a time whether the offsets at one of its brokers were recently given up. */
    final BiPredicate<String, Long> hasLostBroker;
    private final IntToLongFunction delayed;
    private final long logId;
    private final long intervalNs;
    private long nextWriteNs;

    public GroupCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupTable groups,
        final IntToLongFunction delayed,
        final BiPredicate<String, Long> hasLostBroker,
        final UncommittedMetadata uncommitted,
        final long logId)
    {
        this.ctx = ctx;
        this.writer = writer;
        this.groups = groups;
        this.delayed = delayed;
        this.hasLostBroker = hasLostBroker;
        this.uncommitted = uncommitted;
        this.logId = logId;
        topics = groups.topics();
        intervalNs = ctx.get(OFFSETS_INTERVAL);
    }

    public GroupTable table()
    {
        return groups;
    }

    /** A group of which a session is a member; null if it is none, or the group is not committed yet. */
    public Group groupOf(final ClientSession session, final int groupId)
    {
        return null == members.find(session, groupId) ? null : groups.byId(groupId);
    }

    @Override
    public void addRequests(final RequestTable requests)
    {
        requests.add(() -> new GroupJoinRequest(this));
        requests.add(() -> new GroupLeaveRequest(this));
        requests.add(() -> new SessionEndRequest(this));
        requests.add(() -> new GroupDeleteRequest(this));
        requests.add(() -> new GroupDescribeRequest(this));
        requests.add(() -> new GroupQueryRequest(this, delayed));
        requests.add(() -> new GroupStartRequest(this));
        requests.add(() -> new OffsetResetRequest(this));
        requests.addReused(() -> new GroupPollRequest(this));
        requests.addReused(() -> new LeaseRequest(this));
        requests.addReused(() -> new OffsetQueryRequest(this));
        requests.addReused(() -> new OffsetCommitRequest(this, logId));
    }

    @Override
    public boolean beginTerm(final long nowNs)
    {
        standIn(nowNs);
        return true;
    }

    @Override
    public void standIn(final long nowNs)
    {
        termStartNs = nowNs;
        members.begin(writer.term());
    }

    @Override
    public void flush()
    {
        appendChanged();
    }

    /** Any thread. */
    public int memberCount(final int groupId)
    {
        return members.count(groupId);
    }

    @Override
    public void endTerm()
    {
        changedOffsets.clear();
        groups.revertOffsets();
        groups.orphanedLeases.endTerm();
    }

    @Override
    public boolean hasRoomForQueues(final Request request, final int topicId, final int queueCount)
    {
        return queueCount <= 0 || hasRoomForOffsets(request, queueCount * groups.countIn(topicId));
    }

    @Override
    public long lowestOffset(final TopicQueue queue)
    {
        return IntStream.of(groups.readersOf(queue.topicId()))
            .mapToObj((groupId) -> groups.byId(groupId).offset(queue.topicId(), queue.queueId()))
            .mapToLong((offset) -> null == offset ? 0 : offset.currentOffset()).min().orElse(0);
    }

    @Override
    public void onTopicChange(final int topicId, final String reason)
    {
        for (final int groupId : groups.readersOf(topicId))
        {
            if (members.of(groupId).length > 0 && null != groups.byId(groupId).offset(topicId, 0))
            {
                onRebalance(groupId, reason, GroupMembers.NO_MEMBER);
            }
        }
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextWriteNs = nowNs;
    }

    @Override
    public boolean isDue(final long nowNs)
    {
        return !changedOffsets.isEmpty() && nowNs - nextWriteNs >= 0;
    }

    @Override
    public int perform(final long nowNs)
    {
        if (!isDue(nowNs))
        {
            return 0;
        }
        final long end = appendChanged();
        nextWriteNs = RecordWriter.NOT_READY == end ? nowNs : nowNs + intervalNs;

        return end < 0 ? 0 : 1;
    }

    /**
     * Write the offsets that have changed; those that find no room are written later.
     *
     * @return negative, as of {@link RecordWriter}, if not all were written.
     */
    long appendChanged()
    {
        long end = 0;
        while (end >= 0 && !changedOffsets.isEmpty())
        {
            final int rows = changedOffsets.put(scratch, ROW_LIMIT);
            final int length = rows * GroupRecords.OFFSETS_ROW_LENGTH;
            end = writer.appendMetadata(RecordType.OFFSETS, 0, scratch, length);
            changedOffsets.removeFirst(end < 0 ? 0 : rows);
        }

        return end;
    }

    /**
     * Free a queue. If the disk is full, the next owner begins where this one has ended all the same: the offsets are
     * here.
     *
     * @return false if the log is not ready ahead.
     */
    boolean release(final CommittedOffset offset, final long nowNs)
    {
        final Lease released = new Lease(offset.groupId(), offset.owner.lease().generation(), 0, 0);
        if (RecordWriter.NOT_READY == appendChanged() || RecordWriter.NOT_READY == append(offset, released))
        {
            return false;
        }
        offset.owner.onLost(nowNs);

        return true;
    }

    /** Why a session may not move an offset; OK if it has the queue's lease, or is the only member and owns all. */
    ErrorCode ownerStatus(
        final ClientSession session, final Group group, final int topicId, final int queueId, final long generation)
    {
        final GroupMembers.Member member = null == group ? null : members.find(session, group.id());
        if (null == member || 0 == member.memberId() && generation != member.generation())
        {
            return ErrorCode.NOT_A_MEMBER;
        }
        final CommittedOffset offset = group.offset(topicId, queueId);
        final boolean hasLease = null != offset && null != offset.owner && offset.owner.isOwner(session, generation);

        return 0 == member.memberId() || hasLease ? ErrorCode.OK : ErrorCode.QUEUE_TAKEN;
    }

    /** Refuses the request if there is no room. */
    boolean hasRoomForOffsets(final Request request, final long count)
    {
        final int max = ctx.get(MAX_OFFSETS);
        return request.require(0 == count || groups.offsetCount() + count <= max, Limit.OFFSETS, max) &&
            request.requireHeap(writer, RowCost.OFFSET, count);
    }

    long append(final CommittedOffset offset, final Lease lease)
    {
        GroupRecords.putLeasesRow(scratch, 0, offset.topicId(), offset.queueId(), lease);
        return writer.appendMetadata(RecordType.LEASES, 0, scratch, GroupRecords.LEASES_ROW_LENGTH);
    }

    void onRebalance(final int groupId, final String reason, final long lostMemberId)
    {
        members.onRebalance(groupId, writer.storeTimestampMs(), reason, lostMemberId);
    }
}
