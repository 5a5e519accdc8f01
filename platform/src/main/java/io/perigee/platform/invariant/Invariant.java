package io.perigee.platform.invariant;

/**
 * Checks facts that only a bug in this process can falsify. The checks stay on in production, and allocate only when
 * they fail. A failure throws {@link IllegalStateException}, which ends the broker, so a fact that depends on a frame
 * or a file needs an error code instead. Each rule is a constant sentence that states what must hold. Any thread.
 */
public final class Invariant
{
    private Invariant()
    {
    }

    public static void check(final boolean holds, final String rule)
    {
        if (!holds)
        {
            throw broken(rule);
        }
    }

    public static void checkEqual(final long value, final long expected, final String rule)
    {
        if (value != expected)
        {
            throw broken(rule, value, " != ", expected);
        }
    }

    public static void checkAtMost(final long value, final long limit, final String rule)
    {
        if (value > limit)
        {
            throw broken(rule, value, " > ", limit);
        }
    }

    private static IllegalStateException broken(
        final String rule, final long left, final String relation, final long right)
    {
        return broken(rule + " (" + left + relation + right + ")");
    }

    private static IllegalStateException broken(final String rule)
    {
        return new IllegalStateException("broken invariant: " + rule);
    }
}
