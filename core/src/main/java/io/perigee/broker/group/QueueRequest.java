package io.perigee.broker.group;

import io.perigee.broker.request.Clients;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.OffsetReplyEncoder;
import org.agrona.MutableDirectBuffer;

/** A request about the place of a group in a queue. Unless it has an answer of its own, that is an offset. */
abstract class QueueRequest extends GroupRequest
{
    /** Of a reset: to the end of the queue. Other negative offsets mean its start. */
    private static final long LATEST = -2;

    int topicId;
    int queueId;
    /** Of the answer. */
    long queueOffset;
    int resetEpoch;
    boolean isAfterLoss;
    private final OffsetReplyEncoder reply = new OffsetReplyEncoder();
    private GroupMembers.Member[] restarted = GroupMembers.NO_MEMBERS;

    QueueRequest(final int templateId, final GroupCoordinator coordinator)
    {
        super(templateId, coordinator);
    }

    @Override
    public String topicName()
    {
        return coordinator.topics.nameOf(topicId);
    }

    @Override
    public void complete(final Clients clients)
    {
        super.complete(clients);
        for (final GroupMembers.Member member : restarted)
        {
            clients.end(member.session(), ErrorCode.OFFSETS_RESET);
        }
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return reply.wrapAndApplyHeader(buffer, 0, header)
            .queueOffset(queueOffset)
            .status(status)
            .resetEpoch(resetEpoch)
            .reachedLimit(limit)
            .afterLoss(isAfterLoss ? 1 : 0)
            .encodedLength();
    }

    /** Start with the ids of a frame, and without an answer. */
    final void begin(final int newGroupId, final int newTopicId, final int newQueueId)
    {
        groupId = newGroupId;
        topicId = newTopicId;
        queueId = newQueueId;
        queueOffset = 0;
        resetEpoch = 0;
        isAfterLoss = false;
    }

    final void answerWith(final CommittedOffset offset)
    {
        queueOffset = offset.currentOffset();
        resetEpoch = offset.resetEpoch();
        isAfterLoss = offset.isAfterLoss();
    }

    /** The queue; null, with the reason in the status, if there is none. */
    final TopicQueue queue()
    {
        final TopicQueue queue = coordinator.topics.queue(topicId, queueId);
        if (null == queue)
        {
            finish(null == coordinator.topics.byId(topicId) ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND);
        }

        return queue;
    }

    /** Whether the group has an offset in the queue already, or may get one; refuses the request if not. */
    final boolean hasRoom(final Group group)
    {
        return null != group.offset(topicId, queueId) || coordinator.hasRoomForOffsets(this, 1);
    }

    /** Move the offset anywhere, in a new epoch, with the result of {@link #serve}. */
    final boolean reset(final long target)
    {
        final Group group = groups.byId(groupId);
        final TopicQueue queue = queue();
        if (null == group)
        {
            return finish(ErrorCode.GROUP_NOT_FOUND);
        }
        if (null == queue || !hasRoom(group))
        {
            return true;
        }

        final CommittedOffset offset = group.committed(topicId, queueId);
        // Terms rise also where a copy of the log is put back, so an epoch is not used again there.
        resetEpoch = Math.max(offset.resetEpoch() + 1, (int)coordinator.writer.term());
        queueOffset = LATEST == target ? queue.nextAppendOffset :
            Math.max(queue.consumeQueue().minOffset(), Math.min(target, queue.nextAppendOffset));
        GroupRecords.putOffsetsRow(coordinator.scratch, 0, groupId, topicId, queueId, resetEpoch, queueOffset);
        final long end = appendRow();
        if (end < 0)
        {
            return refuseAppend(end);
        }
        offset.moveTo(resetEpoch, queueOffset);

        return true;
    }

    /** Append the row of offsets in the scratch buffer, with the result of the writer. */
    final long appendRow()
    {
        return coordinator.writer
            .appendMetadata(RecordType.OFFSETS, 0, coordinator.scratch, GroupRecords.OFFSETS_ROW_LENGTH);
    }

    /** End the sessions of the members after the answer, so that they start again at the committed offsets. */
    final void restartMembers(final String reason)
    {
        restarted = members.of(groupId);
        members.leaveAll(groupId);
        coordinator.onRebalance(groupId, reason, GroupMembers.ALL_MEMBERS);
    }
}
