package io.perigee.broker.group;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.OffsetCommitDecoder;
import org.agrona.DirectBuffer;

/** Moves a group's offset forward, for the owner of the queue. */
final class OffsetCommitRequest extends QueueRequest
{
    private final OffsetCommitDecoder frame = new OffsetCommitDecoder();
    private final long logId;
    private long target;
    /** The log that the offset belongs to; 0 if the client does not say. */
    private long clientLogId;
    private boolean reportsLoss;

    OffsetCommitRequest(final GroupCoordinator coordinator, final long logId)
    {
        super(OffsetCommitDecoder.TEMPLATE_ID, coordinator);
        this.logId = logId;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        begin(frame.groupId(), frame.topicId(), frame.queueId());
        generation = frame.generation();
        target = frame.queueOffset();
        isDurable = 0 != frame.durable();
        clientLogId = frame.logId();
        resetEpoch = frame.resetEpoch();
        reportsLoss = 1 == frame.afterLoss();

        return isDurable ? RequestKind.OFFSET_COMMIT_DURABLE : RequestKind.OFFSET_COMMIT;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final Group group = groups.byId(groupId);
        final TopicQueue queue = queue();
        if (null == queue)
        {
            return true;
        }
        finish(coordinator.ownerStatus(session, group, topicId, queueId, generation));
        if (ErrorCode.OK.status() != status || !hasRoom(group))
        {
            return true;
        }

        final CommittedOffset offset = group.committed(topicId, queueId);
        if (reportsLoss && target < 0)
        {
            target = offset.currentOffset() < 0 ? queue.consumeQueue().minOffset() : offset.currentOffset();
        }
        // The member may have read further at the master.
        target = server.writesLog() ? target : Math.min(target, queue.nextAppendOffset);
        final ErrorCode code = commitStatus(queue, offset);
        if (ErrorCode.OK == code && offset.advance(target, coordinator.writer.storeTimestampMs()))
        {
            coordinator.changedOffsets.add(offset);
        }
        if (ErrorCode.OK == code && reportsLoss && !offset.isAfterLoss())
        {
            offset.markLoss();
            coordinator.changedOffsets.add(offset);
        }
        finish(code);
        answerWith(offset);
        final long end = isDurable ? coordinator.appendChanged() : 0;

        return end >= 0 || refuseAppend(end);
    }

    /** A group that was moved past the end of a queue would miss what comes there. */
    private ErrorCode commitStatus(final TopicQueue queue, final CommittedOffset offset)
    {
        if (0 != clientLogId && clientLogId != logId)
        {
            return ErrorCode.LOG_CHANGED;
        }
        if (resetEpoch >= 0 && resetEpoch != offset.resetEpoch())
        {
            return ErrorCode.OFFSETS_RESET;
        }
        final QueueOwner owner = offset.owner;
        if (null != owner && owner.hasSteps && owner.isOwner(session, generation) && target > offset.currentOffset())
        {
            return ErrorCode.COMMIT_BESIDE_STEPS;
        }

        return target < 0 ? ErrorCode.OFFSET_TOO_SMALL :
            target > queue.nextAppendOffset ? ErrorCode.OFFSET_TOO_LARGE : ErrorCode.OK;
    }
}
