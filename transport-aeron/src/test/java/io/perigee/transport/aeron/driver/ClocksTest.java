package io.perigee.transport.aeron.driver;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ClocksTest
{
    private static final long TIMEOUT_MS = 10_000;
    private static final long HEARTBEAT_INTERVAL_MS = 500;

    private long realMs = 1_000_000;
    private long realNs = Long.MAX_VALUE - 10;

    @Test
    void shouldNotTimeOutItsOwnClientsAfterALongPause()
    {
        final GraceClock clock = new GraceClock(() -> realMs, TIMEOUT_MS);
        assertEquals(0, largestLagMs(clock, 5_300));

        final long heartbeatMs = realMs - HEARTBEAT_INTERVAL_MS;
        realMs += 60_000;
        largestLagMs(clock, HEARTBEAT_INTERVAL_MS);
        assertTrue(clock.time() < heartbeatMs + TIMEOUT_MS);

        largestLagMs(clock, 2 * GraceClock.WINDOW_MS);
        assertEquals(realMs, clock.time());
    }

    @ParameterizedTest
    @CsvSource({"600, 900, 0", "600, 10, 0", "1000, 200, 0", "3000, 1000, 3000", "4000, 1000, 7000"})
    void shouldKeepUpWithRepeatedPauses(final long pauseMs, final long runMs, final long maxLagMs)
    {
        final GraceClock clock = new GraceClock(() -> realMs, TIMEOUT_MS);
        for (int i = 0; i < 100; i++)
        {
            realMs += pauseMs;
            final long lagMs = largestLagMs(clock, runMs);
            assertTrue(lagMs <= maxLagMs, lagMs + " ms after pause " + i);
        }
    }

    @Test
    void shouldFollowAClockThatIsSetBack()
    {
        final GraceClock clock = new GraceClock(() -> realMs, TIMEOUT_MS);
        realMs -= 5_000;
        assertEquals(realMs, clock.time());
        realMs += 1;
        assertEquals(realMs, clock.time());
    }

    @Test
    void shouldFollowAClockThatIsSetBackAfterAStop()
    {
        final GraceClock clock = new GraceClock(() -> realMs, TIMEOUT_MS);
        realMs += 3_600_000;
        clock.time();
        realMs -= 3_600_000;
        assertEquals(realMs, clock.time());
        realMs += 1;
        assertEquals(realMs, clock.time());
    }

    @Test
    void shouldLimitSteps()
    {
        final StepLimitClock clock = new StepLimitClock(() -> realNs);
        final long startNs = clock.nanoTime();
        realNs += 1_000;
        assertEquals(1_000, clock.nanoTime() - startNs);
        realNs += 60 * StepLimitClock.MAX_STEP_NS;
        assertEquals(1_000 + StepLimitClock.MAX_STEP_NS, clock.nanoTime() - startNs);
        realNs += 5;
        assertEquals(1_005 + StepLimitClock.MAX_STEP_NS, clock.nanoTime() - startNs);
    }

    private long largestLagMs(final GraceClock clock, final long runMs)
    {
        long lagMs = 0;
        for (int i = 0; i < runMs; i++)
        {
            realMs++;
            lagMs = Math.max(lagMs, realMs - clock.time());
        }
        return lagMs;
    }
}
