package io.perigee.client.internal.shared.warmup;

/**
 * Sends scratch messages to one topic, and reads them. Belongs to one thread.
 */
public interface WarmUpTraffic extends AutoCloseable
{
    /** The sends of a round that are followed by a pause. */
    int STEPS_PER_ROUND = 128;

    /**
     * Send lone messages and bursts, and wait for their acknowledgements.
     *
     * @param number from 0 on.
     * @throws io.perigee.client.PerigeeException if a message is refused.
     */
    void round(int number);

    /** The messages that the broker has stored. */
    long storedCount();

    @Override
    void close();
}
