package io.perigee.broker.request;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.group.ChangedOffsets;
import io.perigee.broker.group.CommittedOffset;
import io.perigee.broker.group.Group;
import io.perigee.broker.group.GroupRecords;
import io.perigee.broker.group.GroupTable;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Limit;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.config.BrokerContext.MAX_OFFSETS;
import static io.perigee.broker.config.BrokerContext.OFFSETS_INTERVAL;

/**
 * Answers requests about the offsets of groups. Changed offsets are gathered, so that many commits cost at most one
 * record for each interval. Part of the sequencer.
 */
final class OffsetCoordinator
{
    private static final int COMMITTED = 1;
    private static final int MINIMUM = 2;
    private static final int MAXIMUM = 3;
    /** Of a reset: to the end of the queue. Other negative offsets mean its start. */
    private static final long LATEST = -2;
    private static final int ROW_LIMIT = 128;

    private final BrokerContext ctx;
    private final RecordWriter writer;
    private final TopicTable topics;
    private final GroupTable groups;
    private final GroupMembers members;
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[ROW_LIMIT * GroupRecords.OFFSETS_ROW_LENGTH]);
    private final ChangedOffsets changedOffsets = new ChangedOffsets();
    private final long logId;
    private final long intervalNs;
    private long nextWriteNs;

    OffsetCoordinator(
        final BrokerContext ctx,
        final RecordWriter writer,
        final GroupTable groups,
        final GroupMembers members,
        final long logId)
    {
        this.ctx = ctx;
        this.writer = writer;
        this.topics = groups.topics();
        this.groups = groups;
        this.members = members;
        this.logId = logId;
        this.intervalNs = ctx.get(OFFSETS_INTERVAL);
    }

    void onStart(final long nowNs)
    {
        nextWriteNs = nowNs;
    }

    boolean isDue(final long nowNs)
    {
        return !changedOffsets.isEmpty() && nowNs - nextWriteNs >= 0;
    }

    /**
     * Write the offsets that have changed, if it is time.
     *
     * @param nowNs time of the cycle.
     * @return how much was done.
     */
    int perform(final long nowNs)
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

    /** The term is over: forget what no committed record says. */
    void endTerm()
    {
        changedOffsets.clear();
        groups.revertOffsets();
    }

    boolean commit(final BrokerEvent event)
    {
        final Group group = groups.byId(event.groupId);
        final TopicQueue queue = queue(event);
        final ErrorCode ownerStatus = ownerStatus(event, group);
        if (null != queue && ErrorCode.OK != ownerStatus)
        {
            event.status = ownerStatus.status();
        }
        else if (null != queue && hasRoom(event, group))
        {
            final CommittedOffset offset = group.committed(event.topicId, event.queueId);
            final long before = offset.currentOffset();
            if (ctx.replica().isSlave())
            {
                // The member may have read further at the master.
                event.argument = Math.min(event.argument, queue.nextAppendOffset);
            }
            event.status = commitStatus(event, queue, offset).status();
            if (ErrorCode.OK.status() == event.status && offset.moveTo(offset.resetEpoch(), event.argument))
            {
                changedOffsets.add(offset);
                if (null != offset.owner && before >= 0)
                {
                    ((QueueOwner)offset.owner).rate().add(event.argument - before, writer.storeTimestampMs());
                }
            }
            event.queueOffset = offset.currentOffset();
            event.resetEpoch = offset.resetEpoch();
            final long end = event.isDurable ? appendChanged() : 0;
            if (end < 0)
            {
                return MetadataCoordinator.refuse(event, end);
            }
        }

        return true;
    }

    /** Why a session may not commit; OK if it has the lease of the queue, or is the only member and owns all. */
    private ErrorCode ownerStatus(final BrokerEvent event, final Group group)
    {
        final GroupMembers.Member member = null == group ? null : members.find(event.session, event.groupId);
        if (null == member || 0 == member.memberId() && event.generation != member.generation())
        {
            return ErrorCode.NOT_A_MEMBER;
        }
        final CommittedOffset offset = group.offset(event.topicId, event.queueId);
        final QueueOwner owner = null == offset ? null : (QueueOwner)offset.owner;
        final boolean isOwner =
            0 == member.memberId() || null != owner && owner.isOwner(event.session, event.generation);

        return isOwner ? ErrorCode.OK : ErrorCode.QUEUE_TAKEN;
    }

    /** A group that was moved past the end of a queue would miss what comes there. */
    private ErrorCode commitStatus(final BrokerEvent event, final TopicQueue queue, final CommittedOffset offset)
    {
        if (0 != event.logId && event.logId != logId)
        {
            return ErrorCode.LOG_CHANGED;
        }
        if (event.resetEpoch >= 0 && event.resetEpoch != offset.resetEpoch())
        {
            return ErrorCode.OFFSETS_RESET;
        }
        if (event.argument < 0)
        {
            return ErrorCode.OFFSET_TOO_SMALL;
        }

        return event.argument > queue.nextAppendOffset ? ErrorCode.OFFSET_TOO_LARGE : ErrorCode.OK;
    }

    boolean reset(final BrokerEvent event)
    {
        final Group group = groups.byId(event.groupId);
        final TopicQueue queue = queue(event);
        if (null == group)
        {
            event.status = ErrorCode.GROUP_NOT_FOUND.status();
        }
        else if (null != queue && hasRoom(event, group))
        {
            final CommittedOffset offset = group.committed(event.topicId, event.queueId);
            // Terms rise also where a copy of the log is put back, so an epoch is not used again there.
            event.resetEpoch = Math.max(offset.resetEpoch() + 1, (int)writer.term());
            event.queueOffset = LATEST == event.argument ? queue.nextAppendOffset :
                Math.max(queue.consumeQueue().minOffset(), Math.min(event.argument, queue.nextAppendOffset));
            GroupRecords.putOffsetsRow(
                scratch, 0, group.id(), event.topicId, event.queueId, event.resetEpoch, event.queueOffset);
            final long end =
                writer.appendMetadata(RecordType.OFFSETS, 0, scratch, GroupRecords.OFFSETS_ROW_LENGTH);
            if (end < 0)
            {
                return MetadataCoordinator.refuse(event, end);
            }
            offset.moveTo(event.resetEpoch, event.queueOffset);
            if (event.isLastReset)
            {
                restartMembers(event, "the offsets of topic " + topics.byId(event.topicId).name() + " were reset");
            }
        }

        return true;
    }

    /** End the sessions of a group's members after the answer, so that they start again at the committed offsets. */
    void restartMembers(final BrokerEvent event, final String reason)
    {
        event.resetMembers = members.of(event.groupId);
        members.leaveAll(event.groupId);
        members.onRebalance(event.groupId, writer.storeTimestampMs(), reason, GroupMembers.ALL_MEMBERS);
    }

    /** Whether the group has an offset in the queue already, or may get one; enters the reason if not. */
    boolean hasRoom(final BrokerEvent event, final Group group)
    {
        final boolean hasRoom =
            null != group.offset(event.topicId, event.queueId) || groups.offsetCount() < ctx.get(MAX_OFFSETS);
        if (!hasRoom)
        {
            event.refuse(Limit.OFFSETS, ctx.get(MAX_OFFSETS));
        }

        return hasRoom;
    }

    boolean query(final BrokerEvent event)
    {
        final TopicQueue queue = queue(event);
        event.queueOffset = Group.NO_OFFSET;
        if (null == queue)
        {
            return true;
        }

        if (COMMITTED == event.argument)
        {
            final Group group = groups.byId(event.groupId);
            final CommittedOffset offset = null == group ? null : group.offset(event.topicId, event.queueId);
            if (null != offset)
            {
                event.queueOffset = offset.currentOffset();
                event.resetEpoch = offset.resetEpoch();
            }
            if (ctx.replica().isMember() && !event.session.term.isFollowing())
            {
                // The next leader must not answer with an older offset.
                event.isDurable = true;
                return RecordWriter.NOT_READY != appendChanged();
            }
        }
        else if (MINIMUM == event.argument)
        {
            event.queueOffset = queue.consumeQueue().minOffset();
        }
        else if (MAXIMUM == event.argument)
        {
            event.queueOffset = queue.consumeQueue().maxOffset();
        }
        else
        {
            event.status = ErrorCode.REQUEST_INVALID.status();
        }

        return true;
    }

    /** The queue that an event names; null, with the reason in its status, if there is none. */
    TopicQueue queue(final BrokerEvent event)
    {
        final Topic topic = topics.byId(event.topicId);
        final TopicQueue queue = null == topic ? null : topic.queue(event.queueId);
        if (null == queue)
        {
            event.status = (null == topic ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND).status();
        }

        return queue;
    }
}
