package io.perigee.broker.simulation;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LongPollTimeoutsTest
{
    private final LongPollTimeouts longPollTimeouts = new LongPollTimeouts();

    @Test
    void shouldAcceptMessagesJustBeforeTheTimeout()
    {
        expire(10, true);
        expire(10, false);
        longPollTimeouts.verify();
    }

    @Test
    void shouldAcceptOneBurstJustBeforeManyTimeouts()
    {
        for (int i = 0; i < 20; i++)
        {
            longPollTimeouts.onExpired(0, 1, 7);
        }
        longPollTimeouts.verify();
    }

    @Test
    void shouldFindLostWakeUps()
    {
        expire(11, true);
        expire(10, false);
        assertThrows(AssertionError.class, longPollTimeouts::verify);
    }

    @Test
    void shouldIgnoreAFewLongPolls()
    {
        expire(19, true);
        longPollTimeouts.verify();
        expire(1, true);
        assertThrows(AssertionError.class, longPollTimeouts::verify);
    }

    @Test
    void shouldReportAWaitingMessage()
    {
        assertTrue(longPollTimeouts.onExpired(6, 7, 0));
        assertFalse(longPollTimeouts.onExpired(7, 7, 0));
    }

    private void expire(final int count, final boolean isLate)
    {
        for (int i = 0; i < count; i++)
        {
            longPollTimeouts.onExpired(isLate ? 0 : 1, 1, i);
        }
    }
}
