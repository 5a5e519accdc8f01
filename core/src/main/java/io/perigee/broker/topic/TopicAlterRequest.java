package io.perigee.broker.topic;

import io.perigee.broker.request.RequestKind;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.TopicAlterDecoder;
import org.agrona.DirectBuffer;

/** Changes the numbers of queues or the permission of a topic. */
final class TopicAlterRequest extends TopicRequest
{
    private final TopicAlterDecoder frame = new TopicAlterDecoder();
    /** 0 if they are not changed. */
    private int readQueueCount;
    private int writeQueueCount;
    /** Less than 0 if it is not changed. */
    private int permission;

    TopicAlterRequest(final TopicCoordinator coordinator)
    {
        super(TopicAlterDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        readQueueCount = frame.readQueueCount();
        writeQueueCount = frame.writeQueueCount();
        permission = frame.permission();
        name = frame.topicName();

        return RequestKind.TOPIC_ALTER;
    }

    @Override
    public String changeDetail()
    {
        return (0 == readQueueCount ? "" : "read queues " + readQueueCount + " ") +
            (0 == writeQueueCount ? "" : "write queues " + writeQueueCount + " ") +
            (permission < 0 ? "" : "permission " + permission);
    }

    @Override
    boolean serve()
    {
        final Topic topic = topics.byName(name);
        if (null == topic)
        {
            return refuseMissing();
        }

        topicId = topic.id();
        final int readCount = 0 == readQueueCount ? topic.readQueueCount() : readQueueCount;
        final int writeCount = 0 == writeQueueCount ? topic.writeQueueCount() : writeQueueCount;
        final int newPermission = permission < 0 ? topic.permission() : permission;
        if (!coordinator.isQueueCount(this, readCount) || !coordinator.isQueueCount(this, writeCount))
        {
            return true;
        }
        if (!Permission.isValid(newPermission))
        {
            return finish(ErrorCode.REQUEST_INVALID);
        }
        final boolean isSame = readCount == topic.readQueueCount() && writeCount == topic.writeQueueCount() &&
            newPermission == topic.permission();

        return isSame || !hasRoom(topic, Math.max(readCount, writeCount)) || change(RecordType.TOPIC_ALTER,
            TopicRecords.putTopicAlter(coordinator.scratch, 0, readCount, writeCount, newPermission), "altered");
    }

    private boolean hasRoom(final Topic topic, final int queueCount)
    {
        return coordinator.hasRoomForQueues(this, queueCount - topic.storedQueueCount()) &&
            coordinator.readers.hasRoomForQueues(this, topicId, queueCount - topic.queueCount());
    }
}
