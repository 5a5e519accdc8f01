package io.perigee.protocol;

/**
 * Number of a message of an idempotent producer, as a Send or SendBatch frame has it: the complement says that the
 * message may have been sent before.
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

    /**
     * Whether the message may have been sent before.
     *
     * @param field of a frame.
     */
    public static boolean isRepeated(final long field)
    {
        return field < 0;
    }

    /**
     * The number of the message.
     *
     * @param field of a frame.
     * @return 0 or more.
     */
    public static long of(final long field)
    {
        return field < 0 ? ~field : field;
    }

    /**
     * The field of a frame that is sent again.
     *
     * @param field of the frame when it was sent before.
     */
    public static long repeated(final long field)
    {
        return field < 0 ? field : ~field;
    }
}
