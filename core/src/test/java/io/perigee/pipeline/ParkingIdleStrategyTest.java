package io.perigee.pipeline;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ParkingIdleStrategyTest
{
    private long nowNs;
    private long position;
    private long sessions;
    private final ParkingIdleStrategy strategy = new ParkingIdleStrategy(() -> position, () -> sessions, () -> nowNs);

    @Test
    void shouldParkWithoutMessages()
    {
        idle(ParkingIdleStrategy.YIELDS_AFTER_WORK);

        assertTrue(shortestIdleNs() >= ParkingIdleStrategy.PARK_NS);
    }

    @Test
    void shouldYieldWhileMessagesFlow()
    {
        flow(20);
        nowNs += ParkingIdleStrategy.SILENCE_NS - 1;

        assertTrue(shortestIdleNs() < ParkingIdleStrategy.PARK_NS);
    }

    @Test
    void shouldParkAfterAShortSilence()
    {
        flow(20);
        nowNs += ParkingIdleStrategy.SILENCE_NS;
        idle(ParkingIdleStrategy.YIELDS_PER_CLOCK_READING);

        assertTrue(shortestIdleNs() >= ParkingIdleStrategy.PARK_NS);
    }

    @Test
    void shouldParkSoonAfterAShortBurst()
    {
        flow(2);
        nowNs += ParkingIdleStrategy.MIN_SILENCE_NS;
        idle(ParkingIdleStrategy.YIELDS_PER_CLOCK_READING);

        assertTrue(shortestIdleNs() >= ParkingIdleStrategy.PARK_NS);
    }

    @Test
    void shouldParkLongerAfterALongSilence()
    {
        idle(ParkingIdleStrategy.YIELDS_AFTER_WORK);
        nowNs += ParkingIdleStrategy.LONG_SILENCE_NS;

        assertTrue(shortestIdleNs() >= ParkingIdleStrategy.LONG_PARK_NS);
    }

    @Test
    void shouldParkBrieflyWhileAClientIsConnected()
    {
        sessions = 1;

        assertEquals(ParkingIdleStrategy.PARK_NS, strategy.parkNs(ParkingIdleStrategy.LONG_SILENCE_NS));
    }

    @Test
    void shouldYieldAfterWorkThatWasNoMessage()
    {
        idle(ParkingIdleStrategy.YIELDS_AFTER_WORK);
        strategy.idle(1);

        assertTrue(shortestIdleNs() < ParkingIdleStrategy.PARK_NS);
    }

    private void flow(final int messageCount)
    {
        for (int i = 0; i < messageCount; i++)
        {
            nowNs += ParkingIdleStrategy.MIN_SILENCE_NS;
            position += 100;
            idle(ParkingIdleStrategy.YIELDS_AFTER_WORK + 1);
        }
    }

    private void idle(final int count)
    {
        for (int i = 0; i < count; i++)
        {
            strategy.idle(0);
        }
    }

    private long shortestIdleNs()
    {
        long shortestNs = Long.MAX_VALUE;
        for (int i = 0; i < 20; i++)
        {
            final long startNs = System.nanoTime();
            strategy.idle(0);
            shortestNs = Math.min(shortestNs, System.nanoTime() - startNs);
        }

        return shortestNs;
    }
}
