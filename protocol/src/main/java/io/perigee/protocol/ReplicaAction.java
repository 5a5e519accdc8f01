package io.perigee.protocol;

/**
 * What a ReplicaRequest or MemberRequest asks for.
 */
public final class ReplicaAction
{
    /** Change nothing. */
    public static final int QUERY = 0;
    /** Make a slave the master, or a learner a voter. */
    public static final int PROMOTE = 1;
    /** Set how many slaves a master waits for. */
    public static final int REQUIRE_SLAVES = 2;
    /** Add a learner to a Raft group. */
    public static final int ADD_MEMBER = 3;
    /** Remove a member from it. */
    public static final int REMOVE_MEMBER = 4;
    /** Make another member its leader. */
    public static final int TRANSFER_LEADER = 5;
    /** Remove the old segments of one replica. */
    public static final int TRIM = 6;
    /** Make a slave the master, even if it lacks old messages that its master has kept. */
    public static final int PROMOTE_WITH_LOSS = 7;
    /** Let one replica stop waiting for intact copies of its damaged records. */
    public static final int GIVE_UP_DAMAGE = 8;

    private ReplicaAction()
    {
    }
}
