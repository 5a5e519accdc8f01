package io.perigee.client.internal.classic.producer;

import org.junit.jupiter.api.Test;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;

class SendPaceTest
{
    private static final int MIB = 1024 * 1024;

    private long nowNs = Long.MAX_VALUE - MILLISECONDS.toNanos(700);
    private final SendPace pace = new SendPace(MILLISECONDS.toNanos(3_000), nowNs);

    @Test
    void shouldFollowTheBytesThatAreStored()
    {
        assertEquals(SendPace.MIN_BYTES, afterMs(0, 0));
        assertEquals(40 * MIB, afterMs(100, 40));
        assertEquals(80 * MIB, afterMs(900, 40));
        assertEquals(80 * MIB, afterMs(500, 3));
        assertEquals(6 * MIB, afterMs(500, 3));
    }

    @Test
    void shouldLimitNothingInAnOutage()
    {
        assertEquals(SendPace.MIN_BYTES, afterMs(60_000, 0));
        assertEquals(SendPace.MIN_BYTES, afterMs(1_400, 0));
        assertEquals(Long.MAX_VALUE, afterMs(100, 0));
        assertEquals(MIB, afterMs(100, 1));
    }

    private long afterMs(final long durationMs, final int storedMib)
    {
        nowNs += MILLISECONDS.toNanos(durationMs);
        pace.onStored(storedMib * MIB);
        return pace.maxBytes(nowNs);
    }
}
