package io.perigee.broker.topic;

import io.perigee.broker.request.Clients;
import io.perigee.broker.request.RequestKind;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.TopicDescribeDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Finds a topic by its name, or without one by its id. Each subscriber repeats it. */
final class TopicDescribeRequest extends TopicRequest
{
    private final TopicDescribeDecoder frame = new TopicDescribeDecoder();
    private final UnsafeBuffer nameBytes = new UnsafeBuffer();
    private final RecentNames names;
    private int requestedId;
    private boolean watches;

    TopicDescribeRequest(final TopicCoordinator coordinator, final RecentNames names)
    {
        super(TopicDescribeDecoder.TEMPLATE_ID, coordinator);
        this.names = names;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        requestedId = frame.topicId();
        watches = 1 == frame.watchesLastValues();
        frame.wrapTopicName(nameBytes);
        name = names.decode(nameBytes);
        topicId = 0;
        nextTopicId = 0;

        return RequestKind.TOPIC_DESCRIBE;
    }

    @Override
    public String topicName()
    {
        return name.isEmpty() ? null : name;
    }

    @Override
    public void complete(final Clients clients)
    {
        session.watchesTopics |= watches;
        super.complete(clients);
    }

    @Override
    boolean serve()
    {
        topicId = requestedId;
        final boolean isFound = name.isEmpty() ? isListed(topics.nameOf(topicId)) : 0 != find();
        topicId = isFound ? topicId : 0;
        nextTopicId = isFound ? 0 : topics.idAfter(requestedId);

        return isFound || finish(ErrorCode.TOPIC_NOT_FOUND);
    }

    /** A topic that the user may not see looks like a deleted one. */
    private boolean isListed(final String topic)
    {
        return null != topic && (null == session.user || session.user.rights().maySeeTopic(topic));
    }
}
