package io.perigee.raft;

import io.perigee.platform.invariant.Invariant;

/**
 * The state that a member forces to its disk before it sends any message.
 *
 * @param term         the highest term that the member has seen.
 * @param candidateId  the member that it has voted for in that term; 0 for none.
 * @param isRecovering whether it may have lost votes or acknowledged records, and so does not count towards a majority.
 */
public record Vote(long term, int candidateId, boolean isRecovering)
{
    /** The vote of a member that starts with an empty disk: term 0, no candidate, and recovering. */
    public static final Vote NONE = new Vote(0, 0, true);

    /** A copy of this vote that marks the member as recovering from a loss of data. */
    public Vote recovering()
    {
        return new Vote(term, candidateId, true);
    }

    /**
     * Assert that the given vote may replace this one: the term does not go back, the member does not change its vote
     * within a term, and it does not start to recover while it is running.
     */
    void checkSuccessor(final Vote next)
    {
        Invariant.checkAtMost(term, next.term, "the term of a member never goes back");
        Invariant.check(term < next.term || 0 == candidateId || candidateId == next.candidateId,
            "a member votes once in a term");
        Invariant.check(isRecovering || !next.isRecovering, "a recovery begins only at the start of a member");
    }
}
