package io.perigee.broker.topic;

import org.agrona.BitUtil;
import org.agrona.collections.Hashing;

import java.util.Comparator;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.IntStream;

/**
 * The leases of one queue by group, in a hash table with linear probing. One agent writes; any agent reads, without
 * allocation. A lease never changes its slot: a full table is replaced.
 */
final class QueueLeases
{
    /** Has no room, so it is never changed. */
    static final QueueLeases NONE = new QueueLeases(1);

    private static final Lease REMOVED = new Lease(0, 0, 0, 0);

    private final AtomicReferenceArray<Lease> slots;
    private int usedCount;

    private QueueLeases(final int capacity)
    {
        slots = new AtomicReferenceArray<>(capacity);
    }

    /** Null if the group has none. */
    Lease get(final int groupId)
    {
        final Lease lease = slots.get(slotOf(groupId));
        // The writer may have filled the slot since.
        return isOf(lease, groupId) ? lease : null;
    }

    /** Enter a lease, and return the table that has it. */
    QueueLeases put(final Lease lease)
    {
        final int slot = slotOf(lease.groupId());
        if (null == slots.get(slot))
        {
            if (usedCount == slots.length() / 2)
            {
                return withRoom().put(lease);
            }
            usedCount++;
        }
        slots.set(slot, lease);
        return this;
    }

    void remove(final int groupId)
    {
        if (null != get(groupId))
        {
            slots.set(slotOf(groupId), REMOVED);
        }
    }

    /** In the order of their groups. */
    Lease[] all()
    {
        return IntStream.range(0, slots.length()).mapToObj(slots::get)
            .filter((lease) -> null != lease && REMOVED != lease)
            .sorted(Comparator.comparingInt(Lease::groupId)).toArray(Lease[]::new);
    }

    private QueueLeases withRoom()
    {
        final Lease[] all = all();
        final QueueLeases copy = new QueueLeases(BitUtil.findNextPositivePowerOfTwo(3 * all.length + 2));
        for (final Lease lease : all)
        {
            copy.put(lease);
        }
        return copy;
    }

    /** The slot of a group, or the free one that it would get. */
    private int slotOf(final int groupId)
    {
        final int mask = slots.length() - 1;
        int slot = Hashing.hash(groupId, mask);
        while (null != slots.get(slot) && !isOf(slots.get(slot), groupId))
        {
            slot = slot + 1 & mask;
        }
        return slot;
    }

    private static boolean isOf(final Lease lease, final int groupId)
    {
        return null != lease && REMOVED != lease && groupId == lease.groupId();
    }
}
