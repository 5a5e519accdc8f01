package io.perigee.protocol;

/**
 * The actions of a GroupStart frame. All answer with the start that was stored before them.
 */
public final class GroupStartAction
{
    /** Change nothing. */
    public static final int READ = 0;
    /** Store a start. */
    public static final int STORE = 1;
    /** Store a start after the group was moved back: all members start again at the committed offsets. */
    public static final int STORE_AND_RESTART = 2;
    /** Move the group back in a queue, to where an earlier start lies. */
    public static final int MOVE_BACK = 3;

    private GroupStartAction()
    {
    }
}
