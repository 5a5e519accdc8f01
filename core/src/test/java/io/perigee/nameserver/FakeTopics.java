package io.perigee.nameserver;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Topics named by a test; the queue count of a topic is its id.
 */
final class FakeTopics implements RegisteredTopics
{
    private final List<RegisteredTopic> topics = new ArrayList<>();
    private final List<Integer> versions = new ArrayList<>();
    private final Set<String> names = new TreeSet<>();
    private final PlacementStore placements = new PlacementStore();
    private int version;

    FakeTopics add(final String name)
    {
        final int topicId = topics.size() + 1;
        topics.add(new RegisteredTopic(topicId, name, topicId, topicId, 6));
        versions.add(++version);
        names.add(name);
        return this;
    }

    FakeTopics addMany(final String prefix, final int count)
    {
        for (int i = 0; i < count; i++)
        {
            add(prefix + i);
        }
        return this;
    }

    void change(final int topicId, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        final String name = topics.get(topicId - 1).name();
        topics.set(topicId - 1, new RegisteredTopic(topicId, name, readQueueCount, writeQueueCount, permission));
        versions.set(topicId - 1, ++version);
    }

    void delete(final int topicId)
    {
        change(topicId, 0, 0, 0);
        names.remove(topics.get(topicId - 1).name());
    }

    /** Do what the sequencer does, and return the number of pages. */
    int storePlacements()
    {
        final int count = placements.fetched().size();
        while (!placements.fetched().isEmpty())
        {
            placements.fetched().remove().forEach(placements.committed()::merge);
        }
        return count;
    }

    @Override
    public PlacementStore placements()
    {
        return placements;
    }

    @Override
    public long version()
    {
        return version;
    }

    @Override
    public int count()
    {
        return names.size();
    }

    @Override
    public List<RegisteredTopic> changedSince(final long since)
    {
        return topics.stream().filter((topic) -> versions.get(topic.topicId() - 1) > since)
            .filter((topic) -> topic.readQueueCount() > 0).toList();
    }
}
