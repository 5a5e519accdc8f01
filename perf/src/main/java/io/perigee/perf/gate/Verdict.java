package io.perigee.perf.gate;

/**
 * The answer of the gate. Scripts depend on the exit codes.
 */
enum Verdict
{
    /** Each metric is shown to be within its budget. */
    PASS(0),
    /** The candidate is worse, possibly by the whole budget. */
    REGRESSION(1),
    /** The runs support neither. */
    INCONCLUSIVE(2);

    private final int exitCode;

    Verdict(final int exitCode)
    {
        this.exitCode = exitCode;
    }

    int exitCode()
    {
        return exitCode;
    }
}
