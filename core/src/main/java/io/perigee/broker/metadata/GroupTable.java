package io.perigee.broker.metadata;

import org.agrona.collections.MutableInteger;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * The consumer groups of the broker. A deleted group keeps its id, and one that is created again gets a new one. One
 * owner.
 */
public final class GroupTable
{
    private final Map<String, Group> byName = new HashMap<>();
    private final List<Group> byId = new ArrayList<>();
    private final Collection<Group> shared = new ConcurrentLinkedQueue<>();
    private final MutableInteger offsetCount = new MutableInteger();

    public Group byName(final String name)
    {
        return byName.get(name);
    }

    /**
     * Look a group up.
     *
     * @param groupId from a frame or a record.
     * @return null if there is no such group.
     */
    public Group byId(final int groupId)
    {
        return groupId > 0 && groupId <= byId.size() ? byId.get(groupId - 1) : null;
    }

    /** The highest id of a group, also of a deleted one; 0 if there was never a group. */
    public int lastId()
    {
        return byId.size();
    }

    /** All groups, for other threads, which may iterate while the groups change. */
    public Iterable<Group> shared()
    {
        return shared;
    }

    public int count()
    {
        return byName.size();
    }

    /** How many offsets all groups have together. */
    public int offsetCount()
    {
        return offsetCount.get();
    }

    /** How many starts all groups have together. */
    public int startCount()
    {
        return byName.values().stream().mapToInt((group) -> group.starts().size()).sum();
    }

    /**
     * Add the group that a record describes.
     *
     * @param groupId one more than there were groups.
     * @param name    that no group has.
     * @return the new group.
     */
    public Group add(final int groupId, final String name)
    {
        checkNext(groupId);
        final Group group = new Group(groupId, name, offsetCount);
        byId.add(group);
        byName.put(name, group);
        shared.add(group);

        return group;
    }

    /** Add a group that was deleted. */
    public void addDeleted(final int groupId)
    {
        checkNext(groupId);
        byId.add(null);
    }

    private void checkNext(final int groupId)
    {
        if (groupId != byId.size() + 1)
        {
            throw new IllegalStateException("group id " + groupId + " does not follow " + byId.size());
        }
    }

    /** Delete a group with its offsets. */
    void delete(final int groupId)
    {
        final Group group = byId.set(groupId - 1, null);
        byName.remove(group.name());
        shared.remove(group);
        offsetCount.set(offsetCount.get() - group.offsets().size());
    }

    /** How many groups have a committed offset in a topic. */
    public long countIn(final int topicId)
    {
        return byName.values().stream().filter((group) -> group.hasCommittedIn(topicId)).count();
    }

    /**
     * Let the groups that have offsets in a topic start at the first message of its new queues: the next member could
     * start at the end, and miss what has arrived while the group had no members. Offsets that exist stay.
     *
     * @param topicId      of the topic.
     * @param firstQueueId of the new queues.
     * @param queueCount   of the topic.
     */
    void addQueues(final int topicId, final int firstQueueId, final int queueCount)
    {
        for (final Group group : byName.values())
        {
            if (firstQueueId < queueCount && group.hasCommittedIn(topicId))
            {
                for (int queueId = firstQueueId; queueId < queueCount; queueId++)
                {
                    group.committed(topicId, queueId).apply(0, 0);
                }
            }
        }
    }

    /** Forget all offsets in a topic, which is deleted. */
    void removeOffsets(final int topicId)
    {
        byName.values().forEach((group) -> group.removeOffsets(topicId));
    }

    /** Forget the offsets that no committed record says. */
    public void revertOffsets()
    {
        byName.values().forEach((group) -> group.offsets().forEach(CommittedOffset::revert));
    }
}
