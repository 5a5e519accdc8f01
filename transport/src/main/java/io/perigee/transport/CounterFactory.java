package io.perigee.transport;

import org.agrona.concurrent.status.AtomicCounter;

/**
 * Creates the counters that are visible to tools. Each counter has one writer.
 */
@FunctionalInterface
public interface CounterFactory
{
    /** Lowest type of Perigee's counters; lower ones belong to Aeron. */
    int MIN_TYPE_ID = 1000;

    /**
     * Create a counter at 0. Called at the start of a component, never in a duty cycle.
     *
     * @param typeId what is counted, at least {@link #MIN_TYPE_ID}.
     * @param label  for people, at most 380 characters.
     * @return the counter; closing it frees its slot.
     */
    AtomicCounter newCounter(int typeId, String label);
}
