package io.perigee.broker.topic;

import io.perigee.broker.request.RequestKind;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.TopicDeleteDecoder;
import org.agrona.DirectBuffer;

/** Deletes a topic. */
final class TopicDeleteRequest extends TopicRequest
{
    private final TopicDeleteDecoder frame = new TopicDeleteDecoder();

    TopicDeleteRequest(final TopicCoordinator coordinator)
    {
        super(TopicDeleteDecoder.TEMPLATE_ID, coordinator);
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        name = frame.topicName();

        return RequestKind.TOPIC_DELETE;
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

        return change(RecordType.TOPIC_DELETE, 0, "deleted");
    }
}
