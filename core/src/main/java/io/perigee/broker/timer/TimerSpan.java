package io.perigee.broker.timer;

/**
 * The part of a segment that holds timers. Written by the owner of the {@link TimerTable}; the index reads the
 * positions.
 */
final class TimerSpan
{
    /** Start of the first timer that may wait. */
    volatile long startPosition;
    /** End of the last timer. */
    volatile long endPosition;
    /** The greatest key of its timers. */
    final TimerKey last = new TimerKey();

    TimerSpan(final long startPosition, final long endPosition, final long lastDueMs, final long lastOrder)
    {
        this.startPosition = startPosition;
        this.endPosition = endPosition;
        last.setAfter(lastDueMs, lastOrder);
    }
}
