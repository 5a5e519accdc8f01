package io.perigee.transport.aeron;

import io.aeron.Aeron;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DriverHeartbeatTest
{
    private static final long INTERVAL_NS = DriverHeartbeat.TIMEOUT_NS / 2;

    private long heartbeatMs = System.currentTimeMillis();
    private final DriverHeartbeat heartbeat = new DriverHeartbeat(() -> heartbeatMs);

    @Test
    void shouldEndOnlyWhenTheHeartbeatStandsStill()
    {
        for (final long stepDays : new long[]{0, -1, 0, 2, -3, 0})
        {
            heartbeatMs += TimeUnit.DAYS.toMillis(stepDays);
            assertFalse(heartbeat.hasEnded(INTERVAL_NS));
        }

        assertTrue(heartbeat.hasEnded(INTERVAL_NS));
    }

    @Test
    void shouldEndAtOnceAfterAShutdownOfTheDriver()
    {
        heartbeatMs = Aeron.NULL_VALUE;

        assertTrue(heartbeat.hasEnded(0));
    }
}
