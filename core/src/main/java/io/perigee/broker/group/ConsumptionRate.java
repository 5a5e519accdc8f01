package io.perigee.broker.group;

/**
 * Messages that a group consumes in a queue, on average of the last ten seconds: members commit in steps of seconds.
 * The part of the window before the current one counts as if its messages were spread evenly.
 */
final class ConsumptionRate
{
    private static final long WINDOW_MS = 10_000;
    private static final double MS_PER_S = 1_000;

    private long window;
    private long count;
    private long countBefore;

    void add(final long messageCount, final long nowMs)
    {
        moveTo(nowMs);
        count += messageCount;
    }

    int perSecond(final long nowMs)
    {
        moveTo(nowMs);
        final double restOfLast = 1 - (double)Math.floorMod(nowMs, WINDOW_MS) / WINDOW_MS;
        return (int)Math.round((count + countBefore * restOfLast) * MS_PER_S / WINDOW_MS);
    }

    private void moveTo(final long nowMs)
    {
        final long current = Math.floorDiv(nowMs, WINDOW_MS);
        if (current != window)
        {
            countBefore = current == window + 1 ? count : 0;
            count = 0;
            window = current;
        }
    }
}
