package io.perigee.broker.topic;

import io.perigee.broker.request.RequestKind;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.TopicAlterDecoder;
import org.agrona.DirectBuffer;

import java.util.stream.IntStream;

/**
 * Changes the numbers of queues or the permission of a topic. Unless it is forced, it must hide no message from
 * consumers, and move no key of a last value. Delayed messages and open transactions need no check, because they move
 * to a queue that remains.
 */
final class TopicAlterRequest extends TopicRequest
{
    private final TopicAlterDecoder frame = new TopicAlterDecoder();
    /** 0 if they are not changed. */
    private int readQueueCount;
    private int writeQueueCount;
    /** Less than 0 if it is not changed. */
    private int permission;
    private boolean isForced;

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
        isForced = 0 != frame.isForced();
        name = frame.topicName();

        return RequestKind.TOPIC_ALTER;
    }

    @Override
    public String changeDetail()
    {
        return (0 == readQueueCount ? "" : "read queues " + readQueueCount + " ") +
            (0 == writeQueueCount ? "" : "write queues " + writeQueueCount + " ") +
            (isForced ? "forced " : "") + (permission < 0 ? "" : "permission " + permission);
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
        final boolean hasSameQueues = readCount == topic.readQueueCount() && writeCount == topic.writeQueueCount();
        if (!isForced && !hasSameQueues && isHarmful(topic, readCount, writeCount))
        {
            return true;
        }

        final boolean isSame = hasSameQueues && newPermission == topic.permission();

        return isSame || !hasRoom(topic, Math.max(readCount, writeCount)) ||
            append(topic, readCount, writeCount, newPermission);
    }

    private boolean append(final Topic topic, final int readCount, final int writeCount, final int newPermission)
    {
        final boolean isDone = change(RecordType.TOPIC_ALTER,
            TopicRecords.putTopicAlter(coordinator.scratch, 0, readCount, writeCount, newPermission), "altered");
        if (endPosition > 0)
        {
            topic.stopSendsFrom(Math.max(readCount, writeCount));
        }

        return isDone;
    }

    /** Refuses the request if it is. */
    private boolean isHarmful(final Topic topic, final int readCount, final int writeCount)
    {
        return hidesMessages(topic, readCount, writeCount) ||
            writeCount != topic.writeQueueCount() && hasValues(topic) && finish(ErrorCode.KEYS_WOULD_MOVE);
    }

    private boolean hasValues(final Topic topic)
    {
        return coordinator.keepsLastValues.test(topicId) &&
            IntStream.range(0, topic.storedQueueCount()).mapToObj(topic::queue).anyMatch(this::isNeeded);
    }

    /** Refuses the request if it does. */
    private boolean hidesMessages(final Topic topic, final int readCount, final int writeCount)
    {
        if (writeCount > readCount)
        {
            return finish(ErrorCode.QUEUES_UNREADABLE);
        }

        return IntStream.range(readCount, topic.readQueueCount()).mapToObj(topic::queue).anyMatch(this::isNeeded) &&
            finish(ErrorCode.QUEUES_UNREAD);
    }

    /** Last values outlast their messages, and only delivery has their queues, so any former message counts. */
    private boolean isNeeded(final TopicQueue queue)
    {
        return coordinator.keepsLastValues.test(topicId) ? queue.nextAppendOffset > 0 :
            queue.nextAppendOffset >
            Math.max(coordinator.readers.lowestOffset(queue), queue.consumeQueue().minOffset());
    }

    private boolean hasRoom(final Topic topic, final int queueCount)
    {
        return coordinator.hasRoomForQueues(this, queueCount - topic.storedQueueCount()) &&
            coordinator.readers.hasRoomForQueues(this, topicId, queueCount - topic.queueCount());
    }
}
