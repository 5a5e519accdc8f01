package io.perigee.pipeline;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

class NappingIdleStrategyTest
{
    private long nowNs;
    private int clockReadings;

    /** The strategy reads the clock after work, and again after a rest. */
    @ParameterizedTest
    @CsvSource({"false, true, 2", "false, false, 1", "true, true, 1"})
    void shouldRestAfterWorkOnlyWhileMessagesNeedItsCore(
        final boolean hasSpareCore, final boolean doMessagesFlow, final int expectedReadings)
    {
        final NappingIdleStrategy strategy = new NappingIdleStrategy(
            new SignalledIdleStrategy(1), this::readClock, hasSpareCore, () -> doMessagesFlow ? nowNs : 0, () -> {});
        clockReadings = 0;
        nowNs += TimeUnit.SECONDS.toNanos(1);

        strategy.idle(1);

        assertEquals(expectedReadings, clockReadings);
    }

    private long readClock()
    {
        clockReadings++;
        return nowNs;
    }
}
