package io.perigee.broker.group;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;

class ConsumptionRateTest
{
    private final ConsumptionRate rate = new ConsumptionRate();

    @Test
    void shouldAverageStepsOfSeconds()
    {
        for (long nowMs = 0; nowMs <= 60_000; nowMs += 5_000)
        {
            rate.add(500, nowMs);
        }

        assertEquals(150, rate.perSecond(60_000));
        assertEquals(100, rate.perSecond(65_000));
    }

    @Test
    void shouldForgetAfterTwoWindows()
    {
        rate.add(1_000, 4_000);
        assertEquals(100, rate.perSecond(9_999));
        assertEquals(50, rate.perSecond(15_000));
        assertEquals(0, rate.perSecond(20_000));
        rate.add(10, 90_000);

        assertEquals(1, rate.perSecond(90_000));
    }
}
