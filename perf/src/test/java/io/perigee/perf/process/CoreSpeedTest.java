package io.perigee.perf.process;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CoreSpeedTest
{
    private long nowNs;
    private long workNs;
    private final CoreSpeed coreSpeed = new CoreSpeed(() -> nowNs += workNs);

    @Test
    void shouldFollowACoreThatSlowsDown()
    {
        assertEquals(2, speedAfter(9, CoreSpeed.NOMINAL_NS / 2));
        assertEquals(0.5, speedAfter(5, CoreSpeed.NOMINAL_NS * 2));
    }

    @Test
    void shouldIgnoreInterruptedTimings()
    {
        assertEquals(1, speedAfter(4, CoreSpeed.NOMINAL_NS * 100));
    }

    private double speedAfter(final int timings, final long eachNs)
    {
        workNs = eachNs;
        for (int i = 1; i < timings; i++)
        {
            coreSpeed.measure();
        }
        return coreSpeed.measure();
    }
}
