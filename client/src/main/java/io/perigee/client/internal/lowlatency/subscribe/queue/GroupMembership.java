package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.GroupAssignment;
import io.perigee.protocol.CommitKind;

import java.util.concurrent.TimeUnit;

/**
 * The membership of a session in its group. A member has leases of its queues.
 */
public final class GroupMembership
{
    /** Part of a lease that is left unused, because the clocks of two hosts differ. */
    private static final int CLOCK_ERROR_DIVISOR = 20;
    /** A member counts as slow for this multiple of its slow poll. */
    private static final int SLOW_PERIOD_FACTOR = 10;

    private final GroupAssignment assignment;
    private int commitKind = CommitKind.COMMITS;
    private int groupId;
    private long generation;
    private int orderlyMs;
    private long slowPollNs;
    private long slowEndNs;
    private int slowPollCount;
    private volatile boolean hasGroup;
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

    public int commitKind()
    {
        return commitKind;
    }

    public void useSteps()
    {
        commitKind = CommitKind.STEPS;
    }

    public boolean isMember()
    {
        return 0 != groupId;
    }

    /** Whether a session has joined the group; also after that session. */
    public boolean hasGroup()
    {
        return hasGroup;
    }

    public void onJoined(final int newGroupId, final long newGeneration)
    {
        groupId = newGroupId;
        generation = newGeneration;
        hasGroup = true;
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
        return !hasGroup || leaseEndNs - nowNs > 0;
    }

    /** Whether this member may commit in a queue: between two sessions, if the queue was its own before. */
    public boolean mayCommit(final QueueLease lease)
    {
        return !hasGroup || lease.isHeld() || 0 != lease.lastGeneration();
    }

    /** A poll has taken about as long as a session lasts without one, or longer. */
    public void onSlowPoll(final long durationNs, final long nowNs)
    {
        slowPollCount++;
        slowPollNs = durationNs;
        slowEndNs = nowNs + SLOW_PERIOD_FACTOR * durationNs;
    }

    /**
     * The index of the queue that is leased and pulled in a given place. A slow poll can end its session after one
     * message, so the next session starts with another queue.
     */
    public int queueIndex(final int place, final int queueCount)
    {
        return 0 == slowPollCount ? place : Math.floorMod(place + slowPollCount, queueCount);
    }

    public boolean isSlow()
    {
        return slowPollNs > 0;
    }

    /**
     * The lease that outlasts another slow poll; 0 without a recent one. With the usual lease, two members would take a
     * slow message from each other for ever.
     */
    public int slowLeaseMs(final long nowNs)
    {
        slowPollNs = nowNs - slowEndNs < 0 ? slowPollNs : 0;
        return (int)Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(2 * slowPollNs));
    }

    /** The timeout of its leases that an orderly or slow member requests; 0 for other members. */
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
