package io.perigee.transport.aeron.driver;

import io.perigee.transport.idle.Lull;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.locks.LockSupport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class TrafficIdleStrategyTest
{
    private static final int IDLES = 20;

    private long nowNs;
    private long datagramBytes;
    private long eventPosition;
    private final Lull lull = new Lull();
    private final PeerWait peerWait = new PeerWait();
    private final TrafficIdleStrategy strategy =
        new TrafficIdleStrategy(() -> datagramBytes, () -> eventPosition, () -> nowNs, lull, peerWait);

    @Test
    void shouldParkWhenNoDatagramEverCame()
    {
        assertTrue(shortestIdleNs(0) >= TrafficIdleStrategy.MIN_PARK_NS);
    }

    @Test
    void shouldParkAfterWorkThatWasForNoDatagram()
    {
        assertTrue(shortestIdleNs(1) >= TrafficIdleStrategy.MIN_PARK_NS);
    }

    @Test
    void shouldNotParkWhileDatagramsFlow()
    {
        datagramBytes += 100;
        nowNs += TrafficIdleStrategy.QUIET_NS;
        strategy.idle(1);
        nowNs += TrafficIdleStrategy.SILENCE_NS - 1;

        assertTrue(shortestIdleNs(0) < TrafficIdleStrategy.MIN_PARK_NS);
        assertTrue(shortestIdleNs(1) < TrafficIdleStrategy.MIN_PARK_NS);
    }

    @Test
    void shouldParkBrieflyBetweenTheHeartbeatsOfIdlePeers()
    {
        datagramBytes += 100;
        strategy.idle(0);
        nowNs += TrafficIdleStrategy.SILENCE_NS;

        final long idleNs = shortestIdleNs(0);
        assertTrue(idleNs >= TrafficIdleStrategy.MIN_PARK_NS);
        assertTrue(idleNs < TrafficIdleStrategy.MAX_PARK_NS);
    }

    @Test
    void shouldSleepOnInALullAfterTimersButNotAfterOtherWork()
    {
        shortestIdleNs(0);
        lull.begin();
        nowNs += TrafficIdleStrategy.TIMER_NS;

        final long startNs = System.nanoTime();
        strategy.idle(1);

        assertTrue(System.nanoTime() - startNs >= TrafficIdleStrategy.MAX_LULL_PARK_NS / 2);
        assertTrue(shortestIdleNs(1) < TrafficIdleStrategy.MAX_PARK_NS);
        assertTrue(lull.isOn());
    }

    @Test
    void shouldEndALullForNewsAndStayAlertInTheNextOne()
    {
        lull.begin();
        eventPosition += 64;

        strategy.idle(1);

        assertFalse(lull.isOn());
        shortestIdleNs(0);
        lull.begin();
        assertTrue(shortestIdleNs(0) < TrafficIdleStrategy.MAX_LULL_PARK_NS / 2);
    }

    @Test
    void shouldSleepInALullWithPeersUntilItIsWokenOrMuchArrives() throws IOException
    {
        final long halfWaitNs = PeerWait.MAX_WAIT_MS * 500_000;
        try (DatagramChannel socket = DatagramChannel.open(); PeerWait wait = peerWait)
        {
            socket.configureBlocking(false);
            wait.watch(() -> socket);
            lull.begin();
            datagramBytes += 100;
            strategy.idle(0);

            long startNs = System.nanoTime();
            strategy.idle(0);
            assertTrue(System.nanoTime() - startNs >= halfWaitNs);

            long shortestNs = Long.MAX_VALUE;
            for (int i = 0; i < IDLES; i++)
            {
                wait.wake();
                startNs = System.nanoTime();
                strategy.idle(0);
                shortestNs = Math.min(shortestNs, System.nanoTime() - startNs);
            }
            assertTrue(shortestNs < halfWaitNs && lull.isOn());

            datagramBytes += TrafficIdleStrategy.LULL_ENDING_BYTES;
            strategy.idle(1);
            assertFalse(lull.isOn());
        }
    }

    @Test
    void shouldSayWhatItIs()
    {
        assertEquals("traffic", strategy.alias());
    }

    private long shortestIdleNs(final int workCount)
    {
        LockSupport.parkNanos(1); // uses up a permit that another test has left
        long shortestNs = Long.MAX_VALUE;
        for (int i = 0; i < IDLES; i++)
        {
            final long startNs = System.nanoTime();
            strategy.idle(workCount);
            shortestNs = Math.min(shortestNs, System.nanoTime() - startNs);
        }

        return shortestNs;
    }
}
