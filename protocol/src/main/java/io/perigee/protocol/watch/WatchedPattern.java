package io.perigee.protocol.watch;

/** A pattern of one {@link WatchList}. */
public class WatchedPattern extends KeyPattern
{
    int since;
    WatchedPattern older;
    WatchedPattern newer;

    /** @param since the number of the change that adds it. */
    public WatchedPattern(final KeyPattern pattern, final int since)
    {
        super(pattern);
        this.since = since;
    }

    /** Number of the change since which the list has had all keys of this pattern. */
    public final int since()
    {
        return since;
    }
}
