package io.perigee.transport.udp;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.transport.DatagramPort;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SelectorBlockerTest
{
    private static final WaitPlan ENDLESS = WaitPlan.every(FOREVER);

    @Test
    void shouldMissNoWakeUpBetweenAParkedAndASelectingThread()
    {
        try (SelectorBlocker selector = new SelectorBlocker())
        {
            final Waiter parked = new Waiter(ENDLESS);
            final Waiter selecting = new Waiter(() -> ENDLESS, selector);
            final AtomicInteger turn = new AtomicInteger();
            final CompletableFuture<Void> other = CompletableFuture.runAsync(() -> play(turn, 1, parked, selecting));
            play(turn, 0, selecting, parked);
            other.join();
        }
    }

    @Test
    void shouldWakeForADatagramAndFreeTheAddressWithTheSelector()
    {
        final SelectorBlocker selector = new SelectorBlocker();
        final UdpDatagramTransport transport = selector.transport();
        final DatagramPort port = transport.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        try (selector; port; DatagramPort sender = new UdpDatagramTransport().connect(port.localAddress()))
        {
            sender.send(port.localAddress(), new UnsafeBuffer(new byte[1]), 0, 1);
            assertTrue(selector.await(FOREVER));
        }

        assertFalse(selector.await(FOREVER));
        transport.bind(port.localAddress()).close();
    }

    private static void play(final AtomicInteger turn, final int first, final Waiter own, final Waiter other)
    {
        for (int i = first; i < 20_000; i += 2)
        {
            while (!turn.compareAndSet(i, i + 1))
            {
                own.idle();
            }
            other.wake();
        }
    }
}
