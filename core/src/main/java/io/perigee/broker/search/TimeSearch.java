package io.perigee.broker.search;

/**
 * Bisects a queue for the first message that was stored at a time or later. The caller reads the messages.
 * <p>
 * Store times rise, except around a step of the broker's clock. A time that lies outside those of the messages at both
 * ends of the range, or in the future, is from a wrong clock and decides nothing; a later message decides instead. If
 * there is none, such messages count as stored after the time, so that a reader gets too many rather than too few.
 */
final class TimeSearch
{
    /** Store times may be this far ahead of the clock: after a small step, or from another replica. */
    private static final long MAX_AHEAD_MS = 5_000;

    private long targetMs;
    private long low;
    private long lowMs;
    private long high;
    private long highMs;
    /** The probe, or the first one of a series that has met only wrong times. */
    private long middle;
    private long probe;

    /** Start with the range from one offset to before another. */
    void begin(final long firstOffset, final long endOffset, final long timeMs, final long nowMs)
    {
        targetMs = timeMs;
        low = firstOffset;
        lowMs = Long.MIN_VALUE;
        high = endOffset;
        // A search for a later time suggests that the clock is behind.
        highMs = timeMs > nowMs + MAX_AHEAD_MS ? Long.MAX_VALUE : nowMs + MAX_AHEAD_MS;
        // The first message gives the lower bound.
        middle = low;
        probe = low;
    }

    boolean isDone()
    {
        return low >= high;
    }

    /** Of the message whose store time is needed next. */
    long probeOffset()
    {
        return probe;
    }

    void onProbe(final long storeTimestampMs)
    {
        if (storeTimestampMs < lowMs || storeTimestampMs > highMs)
        {
            onUnknownTime();
            return;
        }

        if (storeTimestampMs >= targetMs)
        {
            high = probe;
            highMs = storeTimestampMs;
        }
        else
        {
            low = probe + 1;
            lowMs = storeTimestampMs;
        }
        middle = low + high >>> 1;
        probe = middle;
    }

    /** The probe has a wrong time, or is damaged. */
    void onUnknownTime()
    {
        if (probe < high - 1)
        {
            probe = probe + high >>> 1;
            return;
        }
        high = middle;
        middle = low + high >>> 1;
        probe = middle;
    }

    /** The result; the end of the range if no message is that late. */
    long queueOffset()
    {
        return low;
    }
}
