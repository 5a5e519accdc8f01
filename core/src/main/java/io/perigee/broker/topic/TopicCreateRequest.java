package io.perigee.broker.topic;

import io.perigee.broker.request.RequestKind;
import io.perigee.broker.session.Rights;
import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.TopicCreateDecoder;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.DirectBuffer;

import static io.perigee.broker.config.BrokerContext.AUTO_CREATE_QUEUES;
import static io.perigee.broker.config.BrokerContext.NAME;

/** Creates a topic. Without a number of queues it is the first use of the topic, which may create it. */
final class TopicCreateRequest extends TopicRequest
{
    private final TopicCreateDecoder frame = new TopicCreateDecoder();
    private int requestedCount;
    private int maxAutoQueues;

    TopicCreateRequest(final TopicCoordinator coordinator)
    {
        super(TopicCreateDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        requestedCount = frame.queueCount();
        maxAutoQueues = frame.maxAutoQueues() > 0 ? frame.maxAutoQueues() : Integer.MAX_VALUE;
        name = frame.topicName();

        return 0 == requestedCount ? RequestKind.TOPIC_USE : RequestKind.TOPIC_CREATE;
    }

    @Override
    public boolean isAllowed(final Rights rights)
    {
        return isOfClients() ? rights.mayUseTopic(name) : super.isAllowed(rights);
    }

    @Override
    public boolean isChange()
    {
        return endPosition > 0 || super.isChange() && !isOfClients();
    }

    @Override
    public String changeDetail()
    {
        return 0 == requestedCount ? "" : "queues " + requestedCount;
    }

    @Override
    boolean serve()
    {
        final boolean isAutomatic = RequestKind.TOPIC_USE == kind;
        final int queueCount = isAutomatic ? automaticQueueCount() : requestedCount;
        if (!Names.isTopic(name))
        {
            return finish(ErrorCode.TOPIC_NAME_INVALID);
        }
        if (0 == queueCount)
        {
            return 0 != find() || finish(ErrorCode.TOPIC_NOT_FOUND);
        }
        if (!coordinator.isQueueCount(this, queueCount))
        {
            return true;
        }
        if (0 != find())
        {
            return isAutomatic || queueCount == find() || finish(ErrorCode.TOPIC_EXISTS);
        }
        if (!coordinator.hasRoomForTopic(this, queueCount))
        {
            return true;
        }

        final long end = coordinator.create(name, queueCount);
        find();

        return end >= 0 || refuseAppend(end);
    }

    /** The topic of a warm-up belongs to one broker, which creates it whatever its settings. */
    private int automaticQueueCount()
    {
        if (name.startsWith(SystemTopics.WARM_UP_PREFIX))
        {
            return SystemTopics.warmUp(coordinator.ctx.get(NAME)).equals(name) ? SystemTopics.WARM_UP_QUEUES : 0;
        }
        return Math.min(maxAutoQueues, coordinator.ctx.get(AUTO_CREATE_QUEUES));
    }

    /** Whether it is a topic that clients create for themselves. */
    private boolean isOfClients()
    {
        return 1 == requestedCount && (SystemTopics.REPLY.equals(name) || SystemTopics.TRACE.equals(name));
    }
}
