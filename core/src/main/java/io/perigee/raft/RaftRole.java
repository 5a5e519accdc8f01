package io.perigee.raft;

/** The role of a member in its term. */
public enum RaftRole
{
    /** The member copies the log of the leader, or waits for a leader. */
    FOLLOWER,
    /** The member checks whether it could win an election, without raising any term. */
    PRE_CANDIDATE,
    /** The member has raised its term, and collects votes. */
    CANDIDATE,
    /** The member has won the election, and appends records. */
    LEADER;

    /** Whether a member in this role may change to the given role, which can be the same role. */
    boolean mayBecome(final RaftRole next)
    {
        return switch (next)
        {
            case FOLLOWER -> true;
            case PRE_CANDIDATE, CANDIDATE -> LEADER != this;
            case LEADER -> CANDIDATE == this;
        };
    }
}
