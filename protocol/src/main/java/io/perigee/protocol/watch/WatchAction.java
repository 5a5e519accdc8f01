package io.perigee.protocol.watch;

/** The actions of a Watch frame. */
public final class WatchAction
{
    /** Create a list of key patterns, in place of any list with its id. */
    public static final int DEFINE_KEYS = 0;
    /** The same for a list of tag hashes, which cannot be changed. */
    public static final int DEFINE_TAGS = 1;
    public static final int ADD = 2;
    public static final int REMOVE = 3;
    /** Free a list when its last pull has ended. There is no reply. */
    public static final int DROP = 4;

    private WatchAction()
    {
    }
}
