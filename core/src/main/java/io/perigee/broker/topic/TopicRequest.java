package io.perigee.broker.topic;

import io.perigee.broker.metadata.CreatedNames;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.Permission;
import io.perigee.protocol.TopicReplyEncoder;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** A request that is answered with a topic and the permission of the broker. */
abstract class TopicRequest extends Request
{
    final TopicCoordinator coordinator;
    final TopicTable topics;
    int topicId;
    int nextTopicId;
    String name;
    private final TopicReplyEncoder reply = new TopicReplyEncoder();
    private final ExpandableArrayBuffer replyName = new ExpandableArrayBuffer();

    TopicRequest(final int templateId, final TopicCoordinator coordinator)
    {
        super(templateId);
        this.coordinator = coordinator;
        topics = coordinator.topics;
    }

    /** Serve it; no earlier change is uncommitted. */
    abstract boolean serve();

    @Override
    public String topicName()
    {
        return name;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        final boolean isOfFeeds = SystemTopics.FEEDS.equals(name);
        if (isOfFeeds && (RequestKind.TOPIC_ALTER == kind || RequestKind.TOPIC_DELETE == kind))
        {
            return finish(ErrorCode.FEED_TOPIC_RESERVED);
        }
        return !coordinator.uncommitted.isChanging() &&
            (!isOfFeeds || !server.writesLog() || coordinator.tryCreateFeedsTopic()) && serve();
    }

    @Override
    public void complete(final Clients clients)
    {
        clients.answer(this);
        if (endPosition > 0 && RequestKind.TOPIC_DESCRIBE != kind && RequestKind.BROKER_ALTER != kind)
        {
            // Members of groups check then whether the topic is one of theirs.
            clients.repeatNotices();
        }
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        final Topic topic = topics.byId(topicId);

        return reply.wrapAndApplyHeader(buffer, 0, header)
            .status(status)
            .topicId(null == topic ? 0 : topic.id())
            .queueCount(null == topic ? 0 : topic.queueCount())
            .topicCount(topics.lastId())
            .readQueueCount(null == topic ? 0 : topic.readQueueCount())
            .writeQueueCount(null == topic ? 0 : topic.writeQueueCount())
            .permission(null == topic ? Permission.NONE : topic.permission())
            .brokerPermission(null == topic ? topics.permission() : topic.allowedBy(topics.permission()))
            .reachedLimit(limit)
            .keepsLastValues(coordinator.keepsLastValues.test(topicId) ? 1 : 0)
            .nextTopicId(nextTopicId)
            .putTopicName(replyName, 0, null == topic ? 0 : replyName.putStringWithoutLengthAscii(0, topic.name()))
            .encodedLength();
    }

    /**
     * Enter the topic of the name in the answer, which waits until the topic is committed.
     *
     * @return its number of queues, 0 if there is no such topic.
     */
    final int find()
    {
        final Topic topic = topics.byName(name);
        if (null != topic)
        {
            topicId = topic.id();
            return topic.queueCount();
        }
        final CreatedNames.Entry created = topics.created().get(name);
        if (null != created)
        {
            topicId = created.id();
            endPosition = created.endPosition();
            return created.queueCount();
        }

        return 0;
    }

    /** Refuse the change of a topic that does not exist; false, to try again, if it is about to be created. */
    final boolean refuseMissing()
    {
        return null == topics.created().get(name) && finish(ErrorCode.TOPIC_NOT_FOUND);
    }

    /** Append a record that changes the topic, whose groups then divide its queues again. */
    final boolean change(final int type, final int length, final String verb)
    {
        final boolean isDone = coordinator.change(this, type, topicId, length);
        if (endPosition > 0)
        {
            coordinator.readers.onTopicChange(topicId, "topic " + name + " was " + verb);
        }

        return isDone;
    }
}
