package io.perigee.transport.aeron.driver;

import org.junit.jupiter.api.Test;

import static io.perigee.transport.aeron.driver.TailProbes.BULK_LENGTH;
import static io.perigee.transport.aeron.driver.TailProbes.DELAY_NS;
import static io.perigee.transport.aeron.driver.TailProbes.MAX_PAUSE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TailProbesTest
{
    private static final long TURN_NS = 3 * DELAY_NS;

    private final TailProbes.Pauses pauses = new TailProbes.Pauses();
    private long nowNs = 100 * MAX_PAUSE_NS;

    @Test
    void shouldNotRepeatABlockBeforeItsNextTurn()
    {
        send(BULK_LENGTH, TURN_NS);
        for (int i = 0; i < 100; i++)
        {
            assertTrue(send(BULK_LENGTH, 0 == i % 2 ? TURN_NS : TURN_NS / 10) > TURN_NS);
        }
    }

    @Test
    void shouldRepeatAShortOrLoneMessageSoon()
    {
        assertEquals(DELAY_NS, send(BULK_LENGTH, TURN_NS));
        assertEquals(DELAY_NS, send(BULK_LENGTH - 1, TURN_NS));
        assertEquals(DELAY_NS, send(BULK_LENGTH, MAX_PAUSE_NS + 1));
        assertEquals(DELAY_NS, send(BULK_LENGTH, 1000));
    }

    @Test
    void shouldForgetALongPause()
    {
        send(BULK_LENGTH, 0);
        send(BULK_LENGTH, MAX_PAUSE_NS);
        for (int i = 0; i < 30; i++)
        {
            send(BULK_LENGTH, 1000);
        }

        assertEquals(DELAY_NS, send(BULK_LENGTH, 1000));
    }

    private long send(final int length, final long pauseNs)
    {
        nowNs += pauseNs;
        return pauses.onSent(length, nowNs);
    }
}
