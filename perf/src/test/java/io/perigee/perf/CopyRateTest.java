package io.perigee.perf;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CopyRateTest
{
    private final CopyRate rate = new CopyRate(SECONDS.toNanos(3), SECONDS.toNanos(3));
    private final List<String> lines = new ArrayList<>();

    @Test
    void shouldMeasureBetweenReportsAfterTheWarmUp()
    {
        assertFalse(print(0, "waiting for the master"));
        assertFalse(print(1, "copying 1000 bytes from the master"));
        assertFalse(print(3, "990 bytes left to copy"));
        assertFalse(print(4, "another line"));
        assertFalse(print(5, "900 bytes left to copy"));
        assertFalse(print(7, "700 bytes left to copy"));
        assertFalse(print(8, "another line"));
        assertTrue(print(9, "600 bytes left to copy"));

        assertEquals(75, rate.bytesPerSecond());
    }

    @Test
    void shouldMeasureAllOfACopyThatEndsEarly()
    {
        print(0, "copying 1000 bytes from the master");
        print(2, "600 bytes left to copy");
        assertTrue(print(4, "copied the log: building its consume queues"));

        assertEquals(250, rate.bytesPerSecond());
    }

    private boolean print(final int second, final String line)
    {
        lines.add(line);
        return rate.onLines(lines, SECONDS.toNanos(second));
    }
}
