package io.perigee.perf.gate;

import java.util.OptionalDouble;

/**
 * The source of a gate's runs.
 */
interface Runs
{
    Pair nextPair(boolean isBaselineFirst);

    /** The p50 of a raw Aeron echo in microseconds; empty if the scenario has no control. */
    OptionalDouble nextControlUs();
}
