package io.perigee.protocol.watch;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.function.Predicate;

/**
 * The patterns that a subscriber watches in a topic, in the order of their addition. The changes of a list have rising
 * numbers, and each queue applies them at its own pace: a queue that has reached a number delivers the keys that the
 * list has had {@link #since} that number or an earlier one. One owner.
 *
 * @param <P> a pattern with the owner's state.
 */
public final class WatchList<P extends WatchedPattern>
{
    /** The most patterns or tags of a list. */
    public static final int MAX_PATTERNS = 200_000;
    /** Higher than the number of any change. */
    public static final int NEVER = Integer.MAX_VALUE;

    private final PatternTable<P> table;
    private WatchedPattern oldest;
    private WatchedPattern newest;

    /** A list of the process's own patterns. */
    public WatchList()
    {
        this(0);
    }

    /** @param seed as for {@link PatternTable}. */
    public WatchList(final long seed)
    {
        table = new PatternTable<>(seed);
    }

    public int size()
    {
        return table.size();
    }

    /** The equal pattern of this list, or null. */
    public P get(final KeyPattern pattern)
    {
        return table.get(pattern);
    }

    /**
     * Add a pattern. It takes the number of an older pattern that covers it, so that its keys continue if that is
     * removed.
     *
     * @return false if the list has it already, and is unchanged.
     */
    public boolean add(final P pattern)
    {
        if (null != table.get(pattern))
        {
            return false;
        }

        pattern.since = Math.min(pattern.since, coveredSince(pattern));
        pattern.older = newest;
        pattern.newer = null;
        if (null == newest)
        {
            oldest = pattern;
        }
        else
        {
            newest.newer = pattern;
        }
        newest = pattern;
        table.put(pattern);

        return true;
    }

    /** Remove and return the equal pattern; null if there is none. */
    public P remove(final KeyPattern pattern)
    {
        final P removed = table.remove(pattern);
        if (null == removed)
        {
            return null;
        }

        if (null == removed.older)
        {
            oldest = removed.newer;
        }
        else
        {
            removed.older.newer = removed.newer;
        }
        if (null == removed.newer)
        {
            newest = removed.older;
        }
        else
        {
            removed.newer.older = removed.older;
        }

        return removed;
    }

    /** The lowest number among the patterns that match a key; {@link #NEVER} if none does. Does not allocate. */
    public int since(final DirectBuffer key, final int offset, final int length)
    {
        int since = NEVER;
        for (int i = table.match(key, offset, length) - 1; i >= 0; i--)
        {
            since = Math.min(since, table.matched(i).since);
        }

        return since;
    }

    /** Whether a pattern that passes a test matches a key. Does not allocate. */
    public boolean anyMatch(final DirectBuffer key, final int offset, final int length, final Predicate<P> test)
    {
        int count = table.match(key, offset, length);
        while (count > 0 && !test.test(table.matched(count - 1)))
        {
            count--;
        }

        return count > 0;
    }

    /** The lowest number among the other patterns that cover a pattern; {@link #NEVER} if none does. */
    public int coveredSince(final KeyPattern pattern)
    {
        int since = NEVER;
        // No literal part has a star, so only a wider wildcard matches the stars of the text.
        for (int i = table.match(new UnsafeBuffer(pattern.stem()), 0, pattern.stem().length) - 1; i >= 0; i--)
        {
            final P wider = table.matched(i);
            if ((wider.isPrefix() || wider.hasStar() && !pattern.isPrefix()) && !wider.equals(pattern))
            {
                since = Math.min(since, wider.since);
            }
        }

        return since;
    }

    /** The pattern that was added after another one, or the first for null; null at the end. */
    @SuppressWarnings("unchecked")
    public P after(final P pattern)
    {
        return (P)(null == pattern ? oldest : pattern.newer);
    }

    /** The pattern that was added before another one, or the last for null; null at the start. */
    @SuppressWarnings("unchecked")
    public P before(final P pattern)
    {
        return (P)(null == pattern ? newest : pattern.older);
    }
}
