package io.perigee.broker.group;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.OffsetQueryDecoder;
import org.agrona.DirectBuffer;

/** Reads a group's offset in a queue, the start or end of the queue, or the start of the log. */
final class OffsetQueryRequest extends QueueRequest
{
    private static final int COMMITTED = 1;
    private static final int MINIMUM = 2;
    private static final int MAXIMUM = 3;
    private static final int LOG_START = 4;

    private final OffsetQueryDecoder frame = new OffsetQueryDecoder();
    private int wanted;

    OffsetQueryRequest(final GroupCoordinator coordinator)
    {
        super(OffsetQueryDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        begin(frame.groupId(), frame.topicId(), frame.queueId());
        wanted = frame.kind();

        return LOG_START == wanted ? RequestKind.LOG_START_QUERY : RequestKind.OFFSET_QUERY;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (LOG_START == wanted)
        {
            queueOffset = null == queue() ? Group.NO_OFFSET : coordinator.writer.startPosition();
            return true;
        }

        // The end of a queue must cover all messages that a Raft group has acknowledged.
        final BrokerPositions positions = coordinator.ctx.positions();
        if (Server.LEADER == server && positions.dispatch().get() < positions.commit().get() &&
            !coordinator.writer.isStorageLimited())
        {
            return false;
        }

        final TopicQueue queue = queue();
        queueOffset = Group.NO_OFFSET;
        if (null == queue)
        {
            return true;
        }
        if (MINIMUM == wanted || MAXIMUM == wanted)
        {
            queueOffset = MINIMUM == wanted ? queue.consumeQueue().minOffset() : queue.consumeQueue().maxOffset();
            return true;
        }

        return COMMITTED == wanted ? readCommitted(server) : finish(ErrorCode.REQUEST_INVALID);
    }

    private boolean readCommitted(final Server server)
    {
        final Group group = groups.byId(groupId);
        final CommittedOffset offset = null == group ? null : group.offset(topicId, queueId);
        if (null != offset)
        {
            answerWith(offset);
        }
        // The next leader must not answer with an older offset.
        isDurable = Server.LEADER == server;

        return !isDurable || RecordWriter.NOT_READY != coordinator.appendChanged();
    }
}
