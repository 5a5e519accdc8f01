package io.perigee.transport.aeron;

import java.util.function.IntConsumer;

/**
 * Reports how much of its flow-control window one direction of a link in shared memory has used, so that the media
 * driver can sleep until it has limits to move. The unit is an eighth of the window, the step of Aeron's limits.
 * Belongs to the thread that reads or writes.
 */
final class WindowMeter
{
    /** The window is half a term. */
    private static final int EIGHTHS_PER_TERM = 16;

    private final IntConsumer onEighths;
    private final int shift;
    private long eighths;

    WindowMeter(final int termLength, final IntConsumer onEighths)
    {
        this.onEighths = onEighths;
        shift = Integer.numberOfTrailingZeros(termLength / EIGHTHS_PER_TERM);
    }

    /** The window has no room for a frame, which is reported as 0 eighths. */
    void onFull()
    {
        onEighths.accept(0);
    }

    void onPosition(final long position)
    {
        final long count = (position >> shift) - eighths;
        if (count > 0)
        {
            eighths += count;
            onEighths.accept((int)Math.min(EIGHTHS_PER_TERM, count));
        }
    }
}
