package io.perigee.perf.load;

/**
 * Receives the outcome of a producer's messages.
 */
@FunctionalInterface
interface AckListener
{
    /**
     * The next messages have an outcome. Called by the thread that polls the producer.
     *
     * @param count    of messages.
     * @param isStored false if the broker has refused them or the outcome is unknown.
     */
    void onSettled(int count, boolean isStored);

    /** A timed message is acknowledged. Any thread. */
    default void onStored(final long intendedNs)
    {
    }
}
