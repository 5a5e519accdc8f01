package io.perigee.protocol;

/**
 * What a ReplicaRequest asks for.
 */
public final class ReplicaAction
{
    /** Change nothing. */
    public static final int QUERY = 0;
    /** Make a slave the master. */
    public static final int PROMOTE = 1;
    /** Set how many slaves a master waits for. */
    public static final int REQUIRE_SLAVES = 2;

    private ReplicaAction()
    {
    }
}
