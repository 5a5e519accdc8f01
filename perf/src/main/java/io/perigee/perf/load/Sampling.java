package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadSettings;

/**
 * Chooses the messages that are timed. At full load, reading the clock for each message would cost more than the
 * message, so one in 64 is timed. Its place among the 64 rotates, so that it is not always the first of a burst.
 */
final class Sampling
{
    private static final int SHIFT = 6;
    private static final int BLOCK = 1 << SHIFT;
    private static final long MAX_FULLY_TIMED_RATE = 250_000;

    private final boolean isTimed;
    private final long mask;

    Sampling(final LoadSettings settings)
    {
        final boolean isFullLoad =
            settings.isOpenLoop() ? settings.rate() > MAX_FULLY_TIMED_RATE : settings.window() > BLOCK;
        this.isTimed = settings.workload().isTimed();
        this.mask = isFullLoad && !settings.isRocketMq() ? BLOCK - 1 : 0;
    }

    boolean isTimed(final long sequence)
    {
        return isTimed && 0 == ((sequence ^ sequence >>> SHIFT) & mask);
    }
}
