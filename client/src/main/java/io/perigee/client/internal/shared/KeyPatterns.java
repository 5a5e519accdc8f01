package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchList;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Checks the patterns that an application names, before a watch list changes.
 */
public final class KeyPatterns
{
    private KeyPatterns()
    {
    }

    /** @throws PerigeeException for the first malformed pattern. */
    public static Set<KeyPattern> parse(final String... texts)
    {
        final Set<KeyPattern> patterns = new LinkedHashSet<>();
        try
        {
            for (final String text : texts)
            {
                patterns.add(KeyPattern.parse(text));
            }
        }
        catch (final IllegalArgumentException ex)
        {
            throw new PerigeeException(ErrorCode.PATTERN_INVALID, ex.getMessage());
        }
        return patterns;
    }

    /** The same for patterns that must fit into a list of some size, unless that has them already. */
    public static Set<KeyPattern> parseAdded(final String[] texts, final int size, final Predicate<KeyPattern> isListed)
    {
        final Set<KeyPattern> patterns = parse(texts);
        int newSize = size;
        for (final KeyPattern pattern : patterns)
        {
            newSize += isListed.test(pattern) ? 0 : 1;
        }
        if (newSize > WatchList.MAX_PATTERNS)
        {
            throw new PerigeeException(ErrorCode.TOO_MANY_PATTERNS,
                "it may have " + WatchList.MAX_PATTERNS + " patterns, and would have " + newSize);
        }
        return patterns;
    }
}
