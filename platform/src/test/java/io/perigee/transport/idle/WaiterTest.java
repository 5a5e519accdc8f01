package io.perigee.transport.idle;

import io.perigee.transport.DatagramPort;
import io.perigee.transport.host.CpuBudget;
import io.perigee.transport.udp.SelectorBlocker;
import io.perigee.transport.udp.UdpDatagramTransport;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

import static io.perigee.transport.idle.WaitPlan.FOREVER;
import static io.perigee.transport.idle.WaitPlan.LULL_NS;
import static io.perigee.transport.idle.WaitPlan.NAP_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WaiterTest implements Blocker
{
    private static final WaitPlan ENDLESS = WaitPlan.every(FOREVER);

    private long nowNs;
    private long yieldNs = 10;
    private long sleptNs;
    private final Waiter waiter = new Waiter(null, this, () -> nowNs, CpuBudget.ofCores(2));

    @Test
    void shouldPollThenBackOffThenRestAndStartAgainAfterWork()
    {
        final WaitPlan plan = new WaitPlan(20, 100, 300, 900, 5000);
        for (int i = 0; i < 2; i++)
        {
            assertEquals(List.of(0L, 0L, 100L, 200L, 300L, 300L, 5000L, 5000L),
                Stream.generate(() -> sleepNs(plan)).limit(8).toList());
            waiter.idle(1, plan);
        }
    }

    @Test
    void shouldHalveShortenedSleepsDownToTheFirst()
    {
        final WaitPlan plan = new WaitPlan(0, 100, 800);
        assertEquals(List.of(100L, 200L, 400L, 800L), Stream.generate(() -> sleepNs(plan)).limit(4).toList());

        for (final long expectedNs : List.of(400L, 200L, 100L, 100L))
        {
            waiter.shorten();
            assertEquals(expectedNs, sleepNs(plan));
        }
    }

    @Test
    void shouldSleepUntilTheDeadlineAtMostAndNotAfterAStop()
    {
        waiter.idle(0, ENDLESS, Doorbell.NONE, 7);
        waiter.idle(0, ENDLESS, Doorbell.NONE, -1);
        assertEquals(7, nowNs);

        waiter.stop();
        assertEquals(0, sleepNs(ENDLESS) + sleepNs(ENDLESS));
    }

    @Test
    void shouldSleepLongerInALullAndWakeAtItsEnd()
    {
        final Lull lull = new Lull();
        final Waiter follower = lull.newWaiter(WaitPlan.NAP, WaitPlan.LULL, this);
        lull.begin();
        follower.idle();
        lull.end();
        follower.idle();
        follower.idle();

        assertEquals(LULL_NS + NAP_NS, nowNs);
    }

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

    @Override
    public boolean await(final long timeoutNs)
    {
        sleptNs = timeoutNs;
        nowNs += timeoutNs;
        return false;
    }

    @Override
    public void wakeUp()
    {
    }

    @Override
    public void giveWay()
    {
        nowNs += yieldNs;
    }

    private long sleepNs(final WaitPlan plan)
    {
        sleptNs = 0;
        waiter.idle(0, plan);
        return sleptNs;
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
