package io.perigee.protocol.access;

import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The entry of one user in a {@link Policy}. A pattern is a name, or the start of names followed by {@code *}.
 *
 * @param read    patterns of topics.
 * @param write   patterns of topics.
 * @param groups  patterns of consumer and producer groups.
 * @param manage  patterns of topics and groups.
 * @param monitor whether it has {@link Right#MONITOR}.
 * @param quotas  that differ from the defaults.
 */
public record UserRules(
    List<String> read, List<String> write, List<String> groups, List<String> manage, boolean monitor, Quotas quotas)
{
    /** Of one right of one user. */
    public static final int MAX_PATTERNS = 1000;

    private static final Pattern PATTERN = Pattern.compile("[A-Za-z0-9%|_-]{1,127}|[A-Za-z0-9%|_-]{0,126}\\*");

    /**
     * Sorts the patterns, and drops repeated ones.
     *
     * @throws IllegalArgumentException if a pattern is not valid, or there are too many.
     */
    public UserRules
    {
        read = checked(Right.READ, read);
        write = checked(Right.WRITE, write);
        groups = checked(Right.GROUPS, groups);
        manage = checked(Right.MANAGE, manage);
    }

    public List<String> patterns(final Right right)
    {
        return switch (right)
        {
            case READ -> read;
            case WRITE -> write;
            case GROUPS -> groups;
            case MANAGE -> manage;
            case MONITOR -> List.of();
        };
    }

    /** Whether a rule gives the right to a name. Does not allocate. */
    public boolean allows(final Right right, final String name)
    {
        return Right.MONITOR == right ? monitor : null != match(right, name, 0) || null != matchGroup(right, name);
    }

    /** The rule that gives the right, such as {@code read = "prices-*"}; null if there is none. */
    String rule(final Right right, final String name)
    {
        if (!allows(right, name))
        {
            return null;
        }

        if (Right.MONITOR == right)
        {
            return "monitor = true";
        }

        final String pattern = match(right, name, 0);
        return null == pattern ? ofGroup(right) + " = \"" + matchGroup(right, name) + "\"" :
            right + " = \"" + pattern + "\"";
    }

    /** The topics of a group's retries and dead letters follow the right to the group. */
    private String matchGroup(final Right right, final String topic)
    {
        final int start = SystemTopics.groupStart(topic);
        return 0 == start || Right.GROUPS == right ? null : match(ofGroup(right), topic, start);
    }

    private String match(final Right right, final String name, final int start)
    {
        final List<String> patterns = patterns(right);
        for (int i = 0; i < patterns.size(); i++)
        {
            final String pattern = patterns.get(i);
            final boolean isPrefix = pattern.endsWith("*");
            final int length = pattern.length() - (isPrefix ? 1 : 0);
            if ((isPrefix || name.length() - start == length) && name.regionMatches(start, pattern, 0, length))
            {
                return pattern;
            }
        }

        return null;
    }

    private static Right ofGroup(final Right right)
    {
        return Right.MANAGE == right ? Right.MANAGE : Right.GROUPS;
    }

    private static List<String> checked(final Right right, final List<String> patterns)
    {
        Policy.require(patterns.size() <= MAX_PATTERNS,
            right + " has more than " + MAX_PATTERNS + " names; use prefixes such as \"prices-*\"");
        for (final String pattern : patterns)
        {
            if (!PATTERN.matcher(pattern).matches())
            {
                throw new IllegalArgumentException(right + " has the name " + Policy.quoted(pattern) +
                    "; use up to 127 letters, digits, '%', '|', '-' and '_', and '*' only at the end");
            }
        }

        return List.copyOf(new TreeSet<>(patterns));
    }
}
