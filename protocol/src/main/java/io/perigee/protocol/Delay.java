package io.perigee.protocol;

/**
 * The kinds of the frame SendDelayed, which decide what its field {@code delay} means.
 */
public final class Delay
{
    /** The longest delay: 40 days. */
    public static final long MAX_MS = 40L * 24 * 60 * 60 * 1000;

    /** The message is not delayed, and travels in the frame Send. */
    public static final int NONE = 0;
    /** One of the broker's delay levels, counted from 1. */
    public static final int LEVEL = 1;
    /** Milliseconds after the broker has stored the message. */
    public static final int AFTER = 2;
    /** Milliseconds since 1970, by the broker's clock. */
    public static final int AT = 3;
    /** The due time of a message to be recalled, which travels in the frame Recall. */
    public static final int RECALL = 4;

    private Delay()
    {
    }
}
