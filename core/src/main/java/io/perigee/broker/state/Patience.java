package io.perigee.broker.state;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Counts the open sessions of all lanes, by whether their clients need the broker to poll without pauses. A gateway
 * does not: its own clients take far longer than a pause. Thread-safe.
 */
public final class Patience
{
    private final AtomicInteger patientCount = new AtomicInteger();
    private final AtomicInteger otherCount = new AtomicInteger();

    /** @param change 1 for a session that opens, -1 for one that ends. */
    public void count(final boolean isPatient, final int change)
    {
        (isPatient ? patientCount : otherCount).addAndGet(change);
    }

    /** False without sessions. */
    public boolean areAllPatient()
    {
        return patientCount.get() > 0 && 0 == otherCount.get();
    }
}
