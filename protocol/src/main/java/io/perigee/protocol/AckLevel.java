package io.perigee.protocol;

/** What the acknowledgement of a message means. The ordinal is the number in frames. */
public enum AckLevel
{
    /** A majority of the Raft group has forced it to disk; without a group, the broker has. */
    DURABLE,
    /** A majority has it in memory that outlives the processes. */
    REPLICATED,
    /** The leader has it in such memory; without a group, the broker in async flush has. */
    LEADER;

    private static final AckLevel[] ALL = values();

    /** The level of a number; null if it is unknown. */
    public static AckLevel of(final int number)
    {
        return number >= 0 && number < ALL.length ? ALL[number] : null;
    }
}
