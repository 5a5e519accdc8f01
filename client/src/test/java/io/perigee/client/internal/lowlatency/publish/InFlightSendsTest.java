package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.internal.shared.CounterTable;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class InFlightSendsTest
{
    private final InFlightSends sends = new InFlightSends(4, null, new CounterTable());

    @Test
    void shouldForgetAnsweredRuns()
    {
        sends.add(2, InFlightSends.NO_COPY);
        sends.add(3, InFlightSends.NO_COPY);
        sends.add(7, InFlightSends.NO_COPY);

        assertTrue(sends.answered(2, 2));
        assertEquals(1, sends.size());
        assertTrue(sends.answered(7, 1));
        assertEquals(0, sends.size());
    }

    @Test
    void shouldKeepRoomOfSendsThatWereAnsweredOutOfOrder()
    {
        sends.add(1, InFlightSends.NO_COPY);
        sends.add(2, InFlightSends.NO_COPY);
        sends.add(3, InFlightSends.NO_COPY);

        assertTrue(sends.answered(2, 1));
        assertEquals(3, sends.size());
        assertTrue(sends.answered(1, 1));
        assertEquals(1, sends.size());
    }

    @Test
    void shouldRefuseAnswersToWhatWasNotSent()
    {
        sends.add(1, InFlightSends.NO_COPY);
        sends.add(3, InFlightSends.NO_COPY);

        assertFalse(sends.answered(2, 1));
        assertFalse(sends.answered(1, 3));
        assertFalse(sends.answered(1, 0));
        assertFalse(sends.answered(1, -1));
        assertFalse(sends.answered(1, Integer.MAX_VALUE));
        assertFalse(sends.answered(1, 2));
    }

    @Test
    void shouldReportUnansweredSendsInRuns()
    {
        final List<String> acks = new ArrayList<>();
        sends.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
            acks.add(sequence + "+" + count + " " + ErrorCode.of(status)));
        for (long sequence = 1; sequence <= 3; sequence++)
        {
            sends.add(sequence, InFlightSends.NO_COPY);
            assertTrue(sends.answered(sequence, 1));
        }
        sends.add(10, InFlightSends.NO_COPY);
        sends.add(11, InFlightSends.NO_COPY);
        sends.add(13, InFlightSends.NO_COPY);
        sends.onSessionEnded();

        assertEquals(List.of("10+2 OUTCOME_UNKNOWN", "13+1 OUTCOME_UNKNOWN"), acks);
        assertEquals(0, sends.size());
        assertEquals(14, sends.add(1, InFlightSends.NO_COPY));
    }
}
