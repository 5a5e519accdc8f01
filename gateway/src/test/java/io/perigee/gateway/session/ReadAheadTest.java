package io.perigee.gateway.session;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ReadAheadTest
{
    @Test
    void shouldPaceOnlyLongRecordsOfCongestedGateway()
    {
        assertEquals(11, recordsInOneSecond(true, 4_000_000));
        assertEquals(1000, recordsInOneSecond(true, 100_000));
        assertEquals(1000, recordsInOneSecond(false, 4_000_000));
    }

    private static int recordsInOneSecond(final boolean isCongested, final int length)
    {
        final ReadAhead memory = new ReadAhead(() -> isCongested);
        int count = 0;
        for (long nowNs = -500_000_000; nowNs < 500_000_000; nowNs += 1_000_000)
        {
            if (memory.beginLongRecord(length, nowNs))
            {
                memory.endLongRecord(length);
                count++;
            }
        }
        return count;
    }
}
