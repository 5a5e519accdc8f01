package io.perigee.platform.idle;

import io.perigee.platform.host.CpuBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.stream.Stream;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.LULL_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;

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
}
