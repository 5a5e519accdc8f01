package io.perigee.broker;

import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.nameserver.RegisteredTopic;
import io.perigee.nameserver.RegisteredTopics;

import java.util.List;
import java.util.stream.Stream;

/**
 * The topics of a broker as they are registered with NameServers. Thread-safe.
 */
public final class BrokerTopics implements RegisteredTopics
{
    private final TopicTable topics;

    BrokerTopics(final TopicTable topics)
    {
        this.topics = topics;
    }

    @Override
    public long version()
    {
        return topics.version();
    }

    @Override
    public int count()
    {
        return (int)Stream.of(topics.all()).filter((topic) -> !topic.isDeleted()).count();
    }

    @Override
    public List<RegisteredTopic> changedSince(final long version)
    {
        final boolean areAllChanged = topics.permissionVersion() > version;
        return Stream.of(topics.all()).filter((topic) -> areAllChanged || topic.version() > version)
            .map(this::registered).toList();
    }

    /**
     * Id of a topic, by its index below {@link #count()}.
     *
     * @deprecated use {@link #changedSince(long)}.
     */
    @Deprecated(since = "0.2")
    public int topicId(final int index)
    {
        return at(index).id();
    }

    /**
     * Name of a topic, by its index below {@link #count()}.
     *
     * @deprecated use {@link #changedSince(long)}.
     */
    @Deprecated(since = "0.2")
    public String topicName(final int index)
    {
        return at(index).name();
    }

    /**
     * Number of queues of a topic, by its index below {@link #count()}.
     *
     * @deprecated use {@link #changedSince(long)}.
     */
    @Deprecated(since = "0.2")
    public int queueCount(final int index)
    {
        return at(index).readQueueCount();
    }

    private Topic at(final int index)
    {
        return Stream.of(topics.all()).filter((topic) -> !topic.isDeleted()).toList().get(index);
    }

    private RegisteredTopic registered(final Topic topic)
    {
        return new RegisteredTopic(topic.id(), topic.name(), topic.readQueueCount(), topic.writeQueueCount(),
            topic.permission() & topic.allowedBy(topics.permission()));
    }
}
