package io.perigee.raft;

/** The role of a member in its term. */
public enum RaftRole
{
    /** Copies the log of the leader, or waits for one. */
    FOLLOWER,
    /** Checks whether it could win, without raising any term. */
    PRE_CANDIDATE,
    /** Has raised its term, and collects votes. */
    CANDIDATE,
    /** Appends records. */
    LEADER;

    /** Whether a member in this role may take another one, or this one again. */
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
