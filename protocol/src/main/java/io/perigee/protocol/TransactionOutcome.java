package io.perigee.protocol;

/** How a transaction has ended. The ordinals are in frames, records and snapshots. */
public enum TransactionOutcome
{
    /** It is open, or the broker does not remember it. */
    NONE,
    /** The message is in its queue. */
    COMMITTED,
    /** The message is never delivered. */
    ROLLED_BACK,
    /** No check was answered, and the message is in the topic {@link #GIVEN_UP_TOPIC}. */
    GIVEN_UP,
    /** The record of the half message was damaged. */
    LOST;

    /** Gets the messages of all transactions that a broker has given up. */
    public static final String GIVEN_UP_TOPIC = "TRANS_CHECK_MAX_TIME_TOPIC";

    private static final TransactionOutcome[] VALUES = values();

    /** The outcome with an ordinal; NONE if there is none. */
    public static TransactionOutcome of(final int ordinal)
    {
        return ordinal > 0 && ordinal < VALUES.length ? VALUES[ordinal] : NONE;
    }
}
