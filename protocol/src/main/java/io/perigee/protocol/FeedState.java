package io.perigee.protocol;

import java.util.Locale;

/** The state of a feed, as its last status in the log has it. */
public enum FeedState
{
    /** An instance may send. */
    OPEN,
    /** The instance was closed. */
    CLOSED,
    /** The instance was silent for its session timeout, or another one has replaced it. */
    LOST,
    /** An operator has deleted the name, and with it the position. */
    DELETED;

    private static final FeedState[] VALUES = values();

    /** The state of a {@link #number()}; null for any other number. */
    public static FeedState of(final int number)
    {
        return number > 0 && number <= VALUES.length ? VALUES[number - 1] : null;
    }

    /** Stands for the state in frames and records. */
    public int number()
    {
        return ordinal() + 1;
    }

    /** The name in lower case. */
    public String label()
    {
        return name().toLowerCase(Locale.ROOT);
    }
}
