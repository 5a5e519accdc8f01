package io.perigee.journal.log;

import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Bounded back-pressure from the background readers of every record. A reader that leaves the {@link TailWindow} must
 * read from the disk, which costs producers more than a short wait. The waits have a budget, so the appender overtakes
 * a stuck or slow reader, and ignores it until it is back in the window. Owned by the appender's agent.
 */
final class WindowReaders
{
    /** Longest wait for a byte of the window: about the time to read it from a busy disk. */
    static final long WAIT_NS_PER_BYTE = 4;
    /** Time without a wait that earns one unit of the budget, so waits take at most a third of the time. */
    static final int EARNING_DIVISOR = 2;

    private static final long MAX_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(250);
    /** For a reader that is more windows behind, new records would not stay in the page cache long enough. */
    private static final long CACHED_WINDOWS = 16;

    private final TailWindow window;
    private final NanoClock clock;
    private final LongSupplier[] readers;
    private final long maxBudgetNs;
    private final long cachedLength;
    private long budgetNs;
    private long lastNs;
    private boolean isWaiting;

    WindowReaders(final TailWindow window, final NanoClock clock, final LongSupplier... readers)
    {
        this.window = window;
        this.clock = clock;
        this.readers = readers;
        maxBudgetNs = Math.min(MAX_WAIT_NS, WAIT_NS_PER_BYTE * window.buffer().capacity());
        cachedLength = CACHED_WINDOWS * window.buffer().capacity();
        lastNs = clock.nanoTime();
    }

    /**
     * Whether the appender may overwrite the records before a position now.
     *
     * @param startPosition of the window's first lap. A reader before it is rebuilding, and is ignored.
     */
    boolean mayOverwrite(final long startPosition, final long endPosition)
    {
        boolean isNeeded = false;
        for (final LongSupplier reader : readers)
        {
            final long position = reader.getAsLong();
            if (position < endPosition && window.holds(position))
            {
                isNeeded = true;
            }
            else if (position < endPosition && position >= Math.max(startPosition, endPosition - cachedLength))
            {
                window.cacheForReaders();
            }
        }

        if (isNeeded || isWaiting)
        {
            final long nowNs = clock.nanoTime();
            final long changeNs = isWaiting ? lastNs - nowNs : (nowNs - lastNs) / EARNING_DIVISOR;
            budgetNs = Math.max(0, Math.min(maxBudgetNs, budgetNs + changeNs));
            lastNs = nowNs;
            isWaiting = isNeeded && budgetNs > 0;
        }
        return !isWaiting;
    }
}
