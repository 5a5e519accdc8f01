package io.perigee.broker.topic;

import java.util.concurrent.TimeUnit;

/**
 * The right of one member of a consumer group to read a queue.
 *
 * @param groupId    of the group.
 * @param generation higher than that of each earlier lease of the queue.
 * @param memberId   of the owner; 0 if it has released the queue.
 * @param timeoutMs  how long the queue stays its own after its last sign of life.
 */
public record Lease(int groupId, long generation, long memberId, int timeoutMs)
{
    public boolean isOwned()
    {
        return 0 != memberId;
    }

    public Lease withTimeout(final int newTimeoutMs)
    {
        return new Lease(groupId, generation, memberId, newTimeoutMs);
    }

    public long timeoutNs()
    {
        return TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }
}
