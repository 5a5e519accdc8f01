package io.perigee.broker.group;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.topic.Topic;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.OffsetResetDecoder;
import org.agrona.DirectBuffer;

import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Moves a group's offset anywhere. After the last queue of a reset the members start again. */
final class OffsetResetRequest extends QueueRequest
{
    private final OffsetResetDecoder frame = new OffsetResetDecoder();
    private long target;
    private boolean isLast;

    OffsetResetRequest(final GroupCoordinator coordinator)
    {
        super(OffsetResetDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        begin(frame.groupId(), frame.topicId(), frame.queueId());
        target = frame.queueOffset();
        isLast = 0 != frame.last();

        return RequestKind.OFFSET_RESET;
    }

    @Override
    public String changeDetail()
    {
        return "queue " + queueId + " offset " + queueOffset;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        isDurable = true;
        final boolean isDone = !hasRoomForTopic() || reset(target);
        if (isDone && isLast && ErrorCode.OK.status() == status)
        {
            restartMembers("the offsets of topic " + coordinator.topics.byId(topicId).name() + " were reset");
        }

        return isDone;
    }

    /**
     * An operator resets a topic queue by queue, so the first request is refused unless all offsets have room. A member
     * resets only a queue of its own.
     */
    private boolean hasRoomForTopic()
    {
        final Group group = groups.byId(groupId);
        final Topic topic = coordinator.topics.byId(topicId);
        if (null == group || null == topic || Stream.of(members.of(groupId)).anyMatch((it) -> session == it.session()))
        {
            return true;
        }
        final long newCount = IntStream.range(0, topic.queueCount()).filter((id) -> null == group.offset(topicId, id))
            .count();
        return 0 == newCount || coordinator.hasRoomForOffsets(this, newCount);
    }
}
