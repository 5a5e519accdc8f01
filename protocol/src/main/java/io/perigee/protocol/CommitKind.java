package io.perigee.protocol;

/** How a member stores the offsets of its group: the values of {@code GroupJoin.commitKind}. */
public final class CommitKind
{
    /** The member stores no offsets. */
    public static final int NOT_STATED = 0;
    public static final int COMMITS = 1;
    public static final int STEPS = 2;

    private CommitKind()
    {
    }
}
