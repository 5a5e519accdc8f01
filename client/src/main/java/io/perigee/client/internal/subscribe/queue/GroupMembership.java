package io.perigee.client.internal.subscribe.queue;

import io.perigee.client.GroupAssignment;

/**
 * The membership of a session in its group. A member has leases of its queues; at a broker of an older version it is
 * alone and has none.
 */
public final class GroupMembership
{
    /** Part of a lease that is left unused, because the clocks of two hosts differ. */
    private static final int CLOCK_ERROR_DIVISOR = 20;

    private final GroupAssignment assignment;
    private int groupId;
    private long generation;
    private int orderlyMs;
    private volatile boolean hasLeases;
    private volatile long leaseEndNs;

    public GroupMembership(final GroupAssignment assignment)
    {
        this.assignment = assignment;
    }

    /** Which queues are this member's. */
    public GroupAssignment assignment()
    {
        return assignment;
    }

    public boolean isMember()
    {
        return 0 != groupId;
    }

    /** Whether the queues are shared with other members; also after the session, until another one begins. */
    public boolean hasLeases()
    {
        return hasLeases;
    }

    public void onJoined(final int newGroupId, final long newGeneration, final boolean isShared)
    {
        groupId = newGroupId;
        generation = newGeneration;
        hasLeases = isShared;
    }

    public void onSessionEnded()
    {
        groupId = 0;
    }

    /**
     * The broker has answered a request.
     *
     * @param sentNs    when it was sent: the broker has certainly heard from this member since.
     * @param timeoutNs that the queues stay this member's after that.
     */
    public void renew(final long sentNs, final long timeoutNs)
    {
        leaseEndNs = sentNs + timeoutNs - timeoutNs / CLOCK_ERROR_DIVISOR;
    }

    /** Whether the queues are certainly still this member's. Any thread. */
    public boolean isLeaseValid(final long nowNs)
    {
        return !hasLeases || leaseEndNs - nowNs > 0;
    }

    /** Whether this member may commit in a queue: between two sessions, if the queue was its own before. */
    public boolean mayCommit(final QueueLease lease)
    {
        return !hasLeases || lease.isHeld() || 0 != lease.lastGeneration();
    }

    /** The timeout of its leases that an orderly member requests; 0 for other members. */
    public int orderlyMs()
    {
        return orderlyMs;
    }

    public void orderlyMs(final int timeoutMs)
    {
        orderlyMs = timeoutMs;
    }

    public int groupId()
    {
        return groupId;
    }

    long generation()
    {
        return generation;
    }
}
