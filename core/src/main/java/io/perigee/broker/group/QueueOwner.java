package io.perigee.broker.group;

import io.perigee.broker.request.ClientSession;
import io.perigee.broker.topic.Lease;

/**
 * The member of a group that was given a queue last. A lost owner keeps the queue until its lease has certainly ended
 * on its own clock, too. Owned by the sequencer.
 */
final class QueueOwner
{
    private Lease lease;
    private ClientSession session;
    private long endNs;
    /** The member that was refused last, and is notified when the queue is free; null if none. */
    ClientSession waiting;
    /** The members of the group at that time: with others it may not want the queue any more. */
    GroupMembers.Member[] waitingAmong;
    /** Whether the owner is to be notified when another member asks for the queue. */
    boolean isOffered;
    /** Whether a step has moved the offset under this lease. */
    boolean hasSteps;

    /**
     * @param session of the owner; null if it is lost.
     * @param endNs   of the lease of a lost owner.
     */
    QueueOwner(final Lease lease, final ClientSession session, final long endNs)
    {
        this.lease = lease;
        this.session = session;
        this.endNs = endNs;
    }

    /** The owner may be alive, and keeps the queue for its full timeout from the start of this term on. */
    static QueueOwner ofEarlierTerm(final Lease lease, final long termStartNs)
    {
        return new QueueOwner(lease, null, termStartNs + (lease.isOwned() ? lease.timeoutNs() : 0));
    }

    Lease lease()
    {
        return lease;
    }

    void timeoutMs(final int timeoutMs)
    {
        lease = lease.withTimeout(timeoutMs);
    }

    /** Null if the owner is lost, or has released the queue. */
    ClientSession session()
    {
        return session;
    }

    boolean isIn(final ClientSession ofMember)
    {
        return session == ofMember;
    }

    /** Whether a session has this lease, and may commit for the group. */
    boolean isOwner(final ClientSession ofMember, final long generation)
    {
        return session == ofMember && lease.generation() == generation;
    }

    /** Whether the queue cannot be given to a member now. */
    boolean isTakenFor(final long memberId, final long nowNs)
    {
        return memberId != lease.memberId() && (null != session || endNs - nowNs > 0);
    }

    /** Time until the lease of a lost owner ends; 0 if the owner is connected. */
    long remainingNs(final long nowNs)
    {
        return null == session ? Math.max(0, endNs - nowNs) : 0;
    }

    /** The session is over, or has released the queue. */
    void onLost(final long newEndNs)
    {
        session = null;
        endNs = newEndNs;
    }
}
