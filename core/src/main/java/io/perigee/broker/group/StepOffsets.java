package io.perigee.broker.group;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.RowCost;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.RequestRight;
import io.perigee.broker.request.StepInputs;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Moves the offsets of a group with a step. An input is fenced like a commit, and must also start at the group's
 * offset, so that no message is the input of two stored steps. Part of the sequencer.
 */
public final class StepOffsets implements StepInputs
{
    private final GroupCoordinator coordinator;
    private final CommittedOffset[] offsets = new CommittedOffset[StepLayout.MAX_INPUTS];
    private final long[] nextOffsets = new long[StepLayout.MAX_INPUTS];
    private int count;

    public StepOffsets(final GroupCoordinator coordinator)
    {
        this.coordinator = coordinator;
    }

    @Override
    public ErrorCode check(final BrokerEvent step, final DirectBuffer buffer, final int offset)
    {
        count = 0;
        ErrorCode status = ErrorCode.OK;
        for (int i = 0; i < step.inputCount && ErrorCode.OK == status; i++)
        {
            status = checkRow(step, buffer, offset + i * StepLayout.INPUT_LENGTH);
        }

        return status;
    }

    @Override
    public int bodyLength()
    {
        return count * GroupRecords.OFFSETS_ROW_LENGTH;
    }

    @Override
    public void putBody(final MutableDirectBuffer buffer, final int offset)
    {
        for (int i = 0; i < count; i++)
        {
            final CommittedOffset input = offsets[i];
            GroupRecords.putOffsetsRow(buffer, offset + i * GroupRecords.OFFSETS_ROW_LENGTH,
                input.groupId(), input.topicId(), input.queueId(), input.resetEpoch(), nextOffsets[i]);
        }
    }

    @Override
    public void onAppended(final long position)
    {
        if (count > 0)
        {
            coordinator.uncommitted.onAppended(position);
        }
        for (int i = 0; i < count; i++)
        {
            final CommittedOffset input = offsets[i];
            input.advance(nextOffsets[i], coordinator.writer.storeTimestampMs());
            if (null != input.owner)
            {
                input.owner.hasSteps = true;
            }
        }
    }

    private ErrorCode checkRow(final BrokerEvent step, final DirectBuffer buffer, final int row)
    {
        step.topicId = StepLayout.topicId(buffer, row);
        step.queueId = StepLayout.queueId(buffer, row);
        final Group group = coordinator.groups.byId(step.groupId);
        final Topic topic = coordinator.topics.byId(step.topicId);
        final ErrorCode status = ownerStatus(step, group, topic, StepLayout.generation(buffer, row));
        if (ErrorCode.OK != status)
        {
            return status;
        }
        if (null == group.offset(step.topicId, step.queueId) && !hasRoomForOffset())
        {
            return ErrorCode.LIMIT_REACHED;
        }

        final CommittedOffset offset = group.committed(step.topicId, step.queueId);
        offsets[count] = offset;
        nextOffsets[count] = StepLayout.nextOffset(buffer, row);
        count++;
        final ErrorCode moveStatus = moveStatus(topic.queue(step.queueId), offset, buffer, row);
        step.queueOffset = ErrorCode.OK == moveStatus ? 0 : offset.currentOffset();

        return moveStatus;
    }

    private ErrorCode ownerStatus(final BrokerEvent step, final Group group, final Topic topic, final long generation)
    {
        if (null == topic || null == group)
        {
            return null == topic ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.NOT_A_MEMBER;
        }
        if (null != step.session.user &&
            !RequestRight.CONSUME.isGiven(step.session.user.rights(), topic.name(), group.name()))
        {
            step.session.onRefusal("step", topic.name(), group.name(), ErrorCode.ACCESS_DENIED);
            return ErrorCode.ACCESS_DENIED;
        }

        return null == topic.queue(step.queueId) ? ErrorCode.QUEUE_NOT_FOUND :
            coordinator.ownerStatus(step.session, group, step.topicId, step.queueId, generation);
    }

    private static ErrorCode moveStatus(
        final TopicQueue queue, final CommittedOffset offset, final DirectBuffer buffer, final int row)
    {
        if (StepLayout.resetEpoch(buffer, row) != offset.resetEpoch())
        {
            return ErrorCode.OFFSETS_RESET;
        }
        if (StepLayout.expected(buffer, row) != offset.currentOffset())
        {
            return ErrorCode.INPUT_MOVED;
        }

        final long nextOffset = StepLayout.nextOffset(buffer, row);
        return nextOffset < Math.max(0, offset.currentOffset()) ? ErrorCode.OFFSET_TOO_SMALL :
            nextOffset > queue.nextAppendOffset ? ErrorCode.OFFSET_TOO_LARGE : ErrorCode.OK;
    }

    private boolean hasRoomForOffset()
    {
        return coordinator.groups.offsetCount() < coordinator.ctx.get(BrokerContext.MAX_OFFSETS) &&
            coordinator.writer.tableSpace().hasRoom(RowCost.OFFSET, 1);
    }
}
