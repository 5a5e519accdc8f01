package io.perigee.protocol.access;

import java.util.List;
import java.util.TreeSet;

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

    private static final int MAX_PATTERN_LENGTH = 127;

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
        return Right.MONITOR == right ? monitor :
            !SystemTopics.GATEWAY.equals(name) && (null != match(right, name, 0) || null != matchGroup(right, name));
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
        // A rule for all topics leaves out those of groups.
        final int minLength =
            (Right.READ == right || Right.WRITE == right) && SystemTopics.groupStart(name) > 0 ? 1 : 0;
        for (int i = 0; i < patterns.size(); i++)
        {
            final String pattern = patterns.get(i);
            final boolean isPrefix = pattern.endsWith("*");
            final int length = pattern.length() - (isPrefix ? 1 : 0);
            if ((isPrefix ? length >= minLength : name.length() - start == length) &&
                name.regionMatches(start, pattern, 0, length))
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
        if (patterns.size() > MAX_PATTERNS)
        {
            throw new IllegalArgumentException(
                right + " has more than " + MAX_PATTERNS + " names; use prefixes such as \"prices-*\"");
        }

        boolean isSorted = true;
        for (int i = 0; i < patterns.size(); i++)
        {
            if (!isPattern(patterns.get(i)))
            {
                throw new IllegalArgumentException(right + " has the name " + Policy.quoted(patterns.get(i)) +
                    "; use up to 127 letters, digits, '%', '|', '-' and '_', and '*' only at the end");
            }
            isSorted &= 0 == i || patterns.get(i - 1).compareTo(patterns.get(i)) < 0;
        }

        return List.copyOf(isSorted ? patterns : new TreeSet<>(patterns));
    }

    /** Without a regular expression, because a broker decodes the rules of a user on its hot thread. */
    static boolean isPattern(final String text)
    {
        boolean isValid = !text.isEmpty() && text.length() <= MAX_PATTERN_LENGTH;
        for (int i = text.length() - (text.endsWith("*") ? 2 : 1); i >= 0; i--)
        {
            final char c = text.charAt(i);
            isValid &= c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || "%|-_".indexOf(c) >= 0;
        }

        return isValid;
    }
}
