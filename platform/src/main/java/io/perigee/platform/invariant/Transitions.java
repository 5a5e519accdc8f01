package io.perigee.platform.invariant;

import java.util.Arrays;

/**
 * The legal transitions of a state machine, declared once in a constant. A check does not allocate.
 *
 * @param <S> the states, at most 64.
 */
public final class Transitions<S extends Enum<S>>
{
    /** By the ordinal of a state, a bit for each state that may follow it. */
    private final long[] targets = new long[Long.SIZE];

    /** Allow these states after one. A state follows itself only if it is listed. */
    @SafeVarargs
    public final Transitions<S> from(final S state, final S... nextStates)
    {
        for (final S next : nextStates)
        {
            targets[state.ordinal()] |= 1L << next.ordinal();
        }
        return this;
    }

    /** Allow these states after each one. */
    @SafeVarargs
    public final Transitions<S> fromAny(final S... nextStates)
    {
        for (final S next : nextStates)
        {
            Arrays.setAll(targets, (ordinal) -> targets[ordinal] | 1L << next.ordinal());
        }
        return this;
    }

    /**
     * Returns the next state.
     *
     * @throws IllegalStateException if it may not follow the present one.
     */
    public S check(final S state, final S next)
    {
        if (0 == (targets[state.ordinal()] & 1L << next.ordinal()))
        {
            throw new IllegalStateException(
                state.getDeclaringClass().getName() + " cannot change from " + state + " to " + next);
        }
        return next;
    }
}
