package io.perigee.raft;

import io.perigee.invariant.Invariant;

/**
 * The state that a member forces to its disk before it sends any message.
 *
 * @param term         highest that the member has seen.
 * @param candidateId  that has its vote in that term; 0 for none.
 * @param isRecovering whether it may have lost votes or acknowledged records, and so counts for no majority.
 */
public record Vote(long term, int candidateId, boolean isRecovering)
{
    /** Of a member with an empty disk. */
    public static final Vote NONE = new Vote(0, 0, true);

    /** The same vote after a loss of data. */
    public Vote recovering()
    {
        return new Vote(term, candidateId, true);
    }

    /** Check that a running member may replace this vote by another one. */
    void checkSuccessor(final Vote next)
    {
        Invariant.checkAtMost(term, next.term, "the term of a member never goes back");
        Invariant.check(term < next.term || 0 == candidateId || candidateId == next.candidateId,
            "a member votes once in a term");
        Invariant.check(isRecovering || !next.isRecovering, "a recovery begins only at the start of a member");
    }
}
