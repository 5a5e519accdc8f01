package io.perigee.api;

import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The entries of one build. Most entries offer something, and break users if they go. An entry of the form
 * {@code OWNER requires WHAT} demands something, such as an abstract method: it breaks the users of its owner if it
 * comes, and may go.
 */
final class Api
{
    private static final String REQUIRES = " requires ";

    private final Set<String> offered = new TreeSet<>();
    private final Set<String> implied = new HashSet<>();

    void offer(final String entry)
    {
        offered.add(entry);
    }

    /** An entry that holds and need not be listed, such as that of an inherited method. */
    void imply(final String entry)
    {
        implied.add(entry);
    }

    void require(final String owner, final String what)
    {
        offered.add(owner + REQUIRES + what);
    }

    /** The differences that break users of the listed entries. */
    List<String> breaks(final Collection<String> listed)
    {
        final Set<String> breaks = new TreeSet<>();
        for (final String entry : listed)
        {
            if (!entry.contains(REQUIRES) && !offered.contains(entry) && !implied.contains(entry))
            {
                breaks.add("gone: " + entry);
            }
        }
        for (final String entry : unlisted(listed))
        {
            if (entry.contains(REQUIRES) && listed.contains(entry.substring(0, entry.indexOf(REQUIRES))))
            {
                breaks.add("new: " + entry);
            }
        }
        return List.copyOf(breaks);
    }

    List<String> unlisted(final Collection<String> listed)
    {
        return offered.stream().filter((entry) -> !listed.contains(entry)).toList();
    }
}
