package io.perigee.broker;

import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicTable;
import io.perigee.nameserver.PlacementStore;
import io.perigee.nameserver.RegisteredTopic;
import io.perigee.nameserver.RegisteredTopics;

import java.util.List;

/**
 * The topics of a broker as they are registered with NameServers. Thread-safe.
 */
public final class BrokerTopics implements RegisteredTopics
{
    private final TopicTable topics;
    private final PlacementStore placements;

    BrokerTopics(final Tables tables)
    {
        topics = tables.topics;
        placements = tables.placements.store();
    }

    @Override
    public PlacementStore placements()
    {
        return placements;
    }

    @Override
    public long version()
    {
        return topics.version();
    }

    @Override
    public int count()
    {
        return topics.all().size();
    }

    @Override
    public List<RegisteredTopic> changedSince(final long version)
    {
        final boolean areAllChanged = topics.permissionVersion() > version;
        return topics.all().stream().filter((topic) -> areAllChanged || topic.version() > version)
            .map(this::registered).toList();
    }

    private RegisteredTopic registered(final Topic topic)
    {
        return new RegisteredTopic(topic.id(), topic.name(), topic.readQueueCount(), topic.writeQueueCount(),
            topic.permission() & topic.allowedBy(topics.permission()));
    }
}
