package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadCount;
import io.perigee.perf.scenario.LoadFlag;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadText;

/**
 * Chooses the messages that are timed. At full load, reading the clock for each message would cost more than the
 * message, so one in 64 is timed. Its place among the 64 rotates, so that it is not always the first of a burst. Other
 * hosts return each timed message, so there fewer are timed.
 */
final class Sampling
{
    private static final int FULL_LOAD_SHIFT = 6;
    private static final long MAX_FULLY_TIMED_RATE = 250_000;
    private static final int FULL_LOAD_ECHO_SHIFT = 10;
    private static final long MAX_ECHO_RATE = 2_000;

    private final boolean isTimed;
    private final int shift;

    Sampling(final LoadSettings settings)
    {
        isTimed = settings.workload().isTimed() && settings.get(LoadText.ROLE).isEmpty();
        shift = settings.get(LoadCount.SUBSCRIBER_HOSTS) > 0 ? echoShift(settings) : shift(settings);
    }

    boolean isTimed(final long number)
    {
        return isTimed && 0 == ((number ^ number >>> shift) & (1L << shift) - 1);
    }

    private static int shift(final LoadSettings settings)
    {
        final boolean isFullLoad = settings.isOpenLoop() ? settings.rate() > MAX_FULLY_TIMED_RATE :
            settings.window() > 1 << FULL_LOAD_SHIFT && !settings.has(LoadFlag.SYNCHRONOUS);
        return isFullLoad && !settings.isRocketMq() ? FULL_LOAD_SHIFT : 0;
    }

    private static int echoShift(final LoadSettings settings)
    {
        final long echoes = settings.rate() * settings.subscribers() / settings.get(LoadCount.PUBLISHER_HOSTS);
        return settings.isOpenLoop() ?
            Long.SIZE - Long.numberOfLeadingZeros(Math.max(0, echoes - 1) / MAX_ECHO_RATE) : FULL_LOAD_ECHO_SHIFT;
    }
}
