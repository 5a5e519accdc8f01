package io.perigee.transport.udp;

import io.perigee.transport.DatagramPort;
import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DatagramIdleStrategyTest
{
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final int ATTEMPTS = 10;

    private final DatagramIdleStrategy strategy = new DatagramIdleStrategy();

    @AfterEach
    void close()
    {
        strategy.close();
    }

    @Test
    void shouldSleepUntilADatagramArrives()
    {
        try (DatagramPort port = strategy.transport().bind(ANY_PORT);
            DatagramPort sender = new UdpDatagramTransport().connect(port.localAddress()))
        {
            assertTrue(idleNs() >= Lull.REST_NS / 2);

            assertWakes(() -> sender.send(port.localAddress(), new UnsafeBuffer(new byte[1]), 0, 1));
        }
    }

    @Test
    void shouldWakeWhenTheLullEnds()
    {
        final Lull lull = new Lull();
        strategy.follow(lull);

        assertWakes(() ->
        {
            lull.begin();
            lull.end();
            lull.begin();
        });
    }

    @Test
    void shouldPollAndFreeTheAddressOfAClosedPortAfterTheClose()
    {
        final DatagramPort port = strategy.transport().bind(ANY_PORT);
        port.close();

        assertWakes(strategy::close);

        try (DatagramPort again = strategy.transport().bind(port.localAddress()))
        {
            assertEquals(port.localAddress(), again.localAddress());
        }
    }

    private void assertWakes(final Runnable cause)
    {
        long shortestNs = Long.MAX_VALUE;
        for (int i = 0; i < ATTEMPTS; i++)
        {
            cause.run();
            shortestNs = Math.min(shortestNs, idleNs());
        }

        assertTrue(shortestNs < Lull.REST_NS / 2);
    }

    private long idleNs()
    {
        final long startNs = System.nanoTime();
        strategy.idle(0);
        return System.nanoTime() - startNs;
    }
}
