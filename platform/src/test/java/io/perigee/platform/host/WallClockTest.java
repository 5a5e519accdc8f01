package io.perigee.platform.host;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WallClockTest
{
    /** A reading on a busy machine can be disturbed, so this allows more than the usual error of under 1 us. */
    private static final long TOLERANCE_US = 50;

    @Test
    void shouldLieBetweenTwoReadingsOfTheSystem()
    {
        for (int i = 0; i < 100_000; i++)
        {
            final long beforeUs = systemUs();
            final long timeUs = WallClock.INSTANCE.microTime();
            final long afterUs = systemUs();

            assertTrue(timeUs >= beforeUs - TOLERANCE_US && timeUs <= afterUs + TOLERANCE_US,
                () -> beforeUs + ", " + timeUs + ", " + afterUs);
        }
    }

    @Test
    void shouldGiveWholeMillisecondsOfAClockWithoutMicroseconds()
    {
        assertEquals(7_000, WallClock.inMicroseconds(() -> 7).microTime());
    }

    private static long systemUs()
    {
        return Instant.EPOCH.until(Instant.now(), ChronoUnit.MICROS);
    }
}
