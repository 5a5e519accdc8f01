package io.perigee.broker.group;

import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;

/** The groups that have an offset, a start or a lease in each topic, so that a deletion visits no others. One owner. */
final class TopicReaders
{
    private final Int2ObjectHashMap<IntHashSet> groupsByTopic = new Int2ObjectHashMap<>();
    private final Int2ObjectHashMap<IntHashSet> topicsByGroup = new Int2ObjectHashMap<>();

    void add(final int topicId, final int groupId)
    {
        groupsByTopic.computeIfAbsent(topicId, (id) -> new IntHashSet()).add(groupId);
        topicsByGroup.computeIfAbsent(groupId, (id) -> new IntHashSet()).add(topicId);
    }

    int[] groupsOf(final int topicId)
    {
        return toArray(groupsByTopic.get(topicId));
    }

    /** Returns the ids of its groups. */
    int[] removeTopic(final int topicId)
    {
        return remove(topicId, groupsByTopic, topicsByGroup);
    }

    /** Returns the ids of its topics. */
    int[] removeGroup(final int groupId)
    {
        return remove(groupId, topicsByGroup, groupsByTopic);
    }

    private static int[] remove(
        final int id, final Int2ObjectHashMap<IntHashSet> index, final Int2ObjectHashMap<IntHashSet> inverse)
    {
        final int[] others = toArray(index.remove(id));
        for (final int other : others)
        {
            inverse.get(other).remove(id);
        }
        return others;
    }

    private static int[] toArray(final IntHashSet ids)
    {
        return null == ids ? new int[0] : ids.stream().mapToInt(Integer::intValue).toArray();
    }
}
