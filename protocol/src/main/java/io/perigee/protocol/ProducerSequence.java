package io.perigee.protocol;

/**
 * The limits of the sends that an idempotent producer may have unanswered.
 */
public final class ProducerSequence
{
    /** Sends that every broker remembers for each producer, and so the most that may be unanswered without a grant. */
    public static final int MAX_UNANSWERED = 1024;
    /** The most unanswered sends that a broker grants. */
    public static final int MAX_GRANTED = 16 * 1024;

    private ProducerSequence()
    {
    }
}
