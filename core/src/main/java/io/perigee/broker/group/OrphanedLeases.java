package io.perigee.broker.group;

import io.perigee.broker.topic.Lease;
import io.perigee.broker.topic.Topic;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The leases of deleted topics. An orderly call can outlive its topic, so its lease also holds for the next topic of
 * that name. Snapshots leave them out. One owner.
 */
final class OrphanedLeases
{
    /** The oldest lease makes room for another one. */
    private static final int MAX_COUNT = 4_096;

    private record Key(int groupId, String topic, int queueId)
    {
    }

    private final Map<Key, Lease> leases = new LinkedHashMap<>();
    /** Of the leases that were granted in this term. */
    private final Map<Key, QueueOwner> owners = new HashMap<>();

    /** Called while the groups still have their offsets in the topic. */
    void onDeleted(final Topic topic, final GroupTable groups)
    {
        for (int queueId = 0; queueId < topic.storedQueueCount(); queueId++)
        {
            for (final Lease lease : topic.queue(queueId).leases())
            {
                if (lease.isOwned())
                {
                    add(new Key(lease.groupId(), topic.name(), queueId), lease,
                        groups.byId(lease.groupId()).offset(topic.id(), queueId));
                }
            }
        }
    }

    /** A queue has a lease of its own. */
    void onLease(final int groupId, final String topic, final int queueId)
    {
        if (!leases.isEmpty())
        {
            remove(new Key(groupId, topic, queueId));
        }
    }

    /** The last owner of a deleted queue; null if there is none. */
    QueueOwner owner(final int groupId, final String topic, final int queueId, final long termStartNs)
    {
        final Key key = new Key(groupId, topic, queueId);
        final Lease lease = leases.get(key);

        return null == lease ? null : owners.getOrDefault(key, QueueOwner.ofEarlierTerm(lease, termStartNs));
    }

    Iterable<QueueOwner> owners()
    {
        return owners.values();
    }

    void endTerm()
    {
        owners.clear();
    }

    private void add(final Key key, final Lease lease, final CommittedOffset offset)
    {
        leases.put(key, lease);
        if (null != offset && null != offset.owner)
        {
            owners.put(key, offset.owner);
        }
        if (leases.size() > MAX_COUNT)
        {
            remove(leases.keySet().iterator().next());
        }
    }

    private void remove(final Key key)
    {
        leases.remove(key);
        owners.remove(key);
    }
}
