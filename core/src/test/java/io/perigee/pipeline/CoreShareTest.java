package io.perigee.pipeline;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CoreShareTest
{
    private long nowNs;

    @ParameterizedTest
    @CsvSource({"true, 2000, 7", "true, 200000, 7", "true, 2000000, 2", "false, 200000, 1"})
    void shouldPauseAfterWorkOnlyWhileMessagesFlow(final boolean doMessagesFlow, final long workNs, final int slowdown)
    {
        final CoreShare share = new CoreShare(() -> doMessagesFlow ? nowNs : 0, nowNs);
        for (int i = 0; i < 1000; i++)
        {
            nowNs += workNs;
            nowNs += share.pauseNs(nowNs - workNs, nowNs);
        }

        assertEquals(slowdown, nowNs / (1000.0 * workNs), 0.1);
    }
}
