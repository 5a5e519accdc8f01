package io.perigee.perf.gate;

import java.util.OptionalDouble;

/**
 * The source of a gate's runs.
 */
interface Runs
{
    /** The pairs of a gate that has no time of its own. */
    int USUAL_PAIRS = 20;

    Pair nextPair(boolean isBaselineFirst);

    /** Whether there is a further pair after so many. It must not depend on their figures. */
    default boolean hasMore(final int pairCount)
    {
        return pairCount < USUAL_PAIRS;
    }

    /** The p50 of a raw Aeron echo in microseconds; empty if the scenario has no control. */
    default OptionalDouble nextControlUs()
    {
        return OptionalDouble.empty();
    }
}
