package io.perigee.pipeline;

import io.perigee.pipeline.EventLoop.Source;
import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.ServerTransport;
import io.perigee.transport.Sockets;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static io.perigee.pipeline.EventLoop.BUSY_LENGTH;
import static io.perigee.platform.idle.WaitPlan.BURST_NS;
import static io.perigee.platform.idle.WaitPlan.FOLLOW_UP_NS;
import static io.perigee.platform.idle.WaitPlan.MAX_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.QUIET_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.SILENCE_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Times in the expected calls are microseconds. */
class EventLoopTest implements EventLoop.Load, ServerTransport
{
    private final List<String> calls = new ArrayList<>();
    private final Lull lull = new Lull();
    private CpuBudget budget = CpuBudget.ofCores(2);
    private boolean hasPeers;
    private boolean isWaitable = true;
    private boolean canArm = true;
    private boolean needsPolling;
    private boolean isCatchingUp;
    private boolean isTimerDue;
    private long sessions = 1;
    private long timerBytes;
    private long position;
    private long nowNs;
    private int preparations;
    private int datagrams;
    private EventLoop loop;

    @Test
    void shouldPollWhileMessagesFlowThenNapThenSleepOnTheDoorbell()
    {
        start(Source.CLIENTS);
        flow(100);
        assertEquals("yield", idleAfter(REST_NS - 1));
        assertEquals("park-100", idleAfter(1));
        assertEquals("park-100", idleAfter(SILENCE_NS - REST_NS - 1));
        assertEquals("arm", idleAfter(1));
        assertEquals("pipe-1000 arm pipe-4000 arm pipe-16000 arm pipe-20000", cycles(0, 7));

        assertEquals("disarm", cycles(1, 1));
        assertEquals("yield", idleAfter(0));
        assertEquals("arm", idleAfter(FOLLOW_UP_NS));
        assertEquals("pipe-1000", idleAfter(0));
    }

    @Test
    void shouldReturnToTheLullSoonAfterALoneMessageButNapBetweenRegularOnes()
    {
        start(Source.CLIENTS);
        beginLull();
        flow(1);
        assertEquals("park-100", idleAfter(MAX_TICK_NS - 1));
        assertFalse(lull.isOn());
        assertEquals("arm", idleAfter(1));
        assertEquals("pipe-1000", idleAfter(0));
        assertTrue(lull.isOn());

        nowNs += SILENCE_NS / 2;
        flow(1);
        assertEquals("park-100", idleAfter(SILENCE_NS - 1));
        assertFalse(lull.isOn());
    }

    @Test
    void shouldEndTheLullForAMessageAlthoughItsNextCycleIsLate()
    {
        start(Source.CLIENTS);
        beginLull();
        final Waiter flusher = lull.newWaiter(WaitPlan.NAP, WaitPlan.LULL, new Recorder("flusher"));
        flow(1);
        idleAfter(QUIET_NS);

        calls.clear();
        flusher.idle();
        assertEquals(List.of(), calls, "it was woken, and does not sleep");
    }

    @Test
    void shouldReportEachWatchedChangeWithinAMillisecond()
    {
        final long[] number = {0};
        final List<Long> changes = new ArrayList<>();
        lull.watch(() -> number[0], () -> changes.add(number[0]));
        start(Source.CLIENTS);
        assertTrue(lull.isWatching());

        number[0] = 7;
        idleAfter(MIN_TICK_NS);
        idleAfter(MIN_TICK_NS);
        number[0] = 8;
        idleAfter(MIN_TICK_NS);

        assertEquals(List.of(7L, 8L), changes);
    }

    @Test
    void shouldNapSoonAfterAShortBurstAndLongerWithoutSessions()
    {
        start(Source.GROUP);
        flow(2);
        assertEquals("park-100", idleAfter(MIN_TICK_NS));
        assertEquals("park-100", idleAfter(QUIET_NS));
        sessions = 0;
        assertEquals("park-200 park-400 park-800 park-1600 park-2000", cycles(0, 5));
    }

    @Test
    void shouldLeaveASharedCoreToClients()
    {
        start(Source.CLIENTS);
        assertEquals("yield", flow(1));
        assertEquals("yield yield", cycles(1, 4));
        assertEquals("yield", idleAfter(SILENCE_NS), "after work on a quiet log");
    }

    @Test
    void shouldYieldAfterEachCycleOfACatchUp()
    {
        isCatchingUp = true;
        start(Source.CLIENTS);
        assertEquals("yield yield yield", cycles(1, 3));
    }

    @Test
    void shouldApplyNoRuleOfSharedCoresWithCoresToSpare()
    {
        budget = CpuBudget.ofCores(8);
        start(Source.CLIENTS);
        assertEquals("yield", flow(1));
        assertEquals("", cycles(1, 4));

        hasPeers = true;
        trickle(2 * BUSY_LENGTH);
        timerBytes += BUSY_LENGTH;
        assertEquals("receive send yield", idleAfter(REST_NS));
    }

    @Test
    void shouldNeverPollUnderAQuotaOfHalfACore()
    {
        budget = new CpuBudget(64, 0.5, false);
        start(Source.CLIENTS);
        assertEquals("arm", flow(20));
        canArm = false;
        assertEquals("arm disarm park-100", flow(1));

        hasPeers = true;
        trickle(10 * BUSY_LENGTH);
        assertEquals("receive send select-2000", flow(1));
    }

    @Test
    void shouldNapAndEndTheLullIfALinkCannotRingOrATimerIsDue()
    {
        start(Source.CLIENTS);
        beginLull();
        canArm = false;
        assertTrue(cycles(0, 3).endsWith("arm disarm park-100"));
        assertFalse(lull.isOn());

        canArm = true;
        beginLull();
        isTimerDue = true;
        assertEquals("disarm park-100", idleAfter(0));
        assertFalse(lull.isOn());
    }

    @Test
    void shouldEndTheLullSoonAfterTheFirstMessageAndPrepareOnlyBeforeIt()
    {
        start(Source.CLIENTS);
        beginLull();
        assertTrue(preparations > 0);
        preparations = 0;

        flow(1);
        assertTrue(lull.isOn());
        idleAfter(BURST_NS);
        assertFalse(lull.isOn());
        assertEquals(0, preparations);
    }

    @Test
    void shouldKeepTheLullForKeepAlivesButNotForMoreWork()
    {
        start(Source.CLIENTS);
        beginLull();
        for (int i = 0; i < 2 * LullControl.ENDING_WORK; i++)
        {
            cycles(1, 1);
            assertTrue(lull.isOn());
            beginLull();
        }

        cycles(LullControl.ENDING_WORK, 1);
        assertFalse(lull.isOn());
    }

    @Test
    void shouldSleepOnTheSocketsAtOnceAndLongerInASilence()
    {
        hasPeers = true;
        start(Source.GROUP);
        assertEquals("receive send receive send", cycles(1, 2));
        assertEquals("receive send select-2000", idleAfter(0));
        assertEquals("receive send select-2000", idleAfter(REST_NS - 1));
        assertEquals("receive send select-4000", idleAfter(1));
        assertEquals("receive send select-4000", idleAfter(QUIET_NS));
    }

    @Test
    void shouldPollTheSocketsWhileTheLogGrowsQuicklyExceptForTimersAndSlaves()
    {
        hasPeers = true;
        isTimerDue = true;
        start(Source.GROUP);
        trickle(BUSY_LENGTH);
        assertEquals("receive send yield", idleAfter(REST_NS));
        trickle(BUSY_LENGTH - 1);
        assertEquals("receive send yield", idleAfter(REST_NS - 1));
        assertEquals("receive send select-1000", idleAfter(1));

        trickle(2 * BUSY_LENGTH);
        timerBytes += BUSY_LENGTH;
        assertEquals("receive send select-1000", idleAfter(REST_NS));

        start(Source.MASTER);
        trickle(BUSY_LENGTH);
        assertEquals("receive send select-1000", idleAfter(REST_NS));
    }

    @Test
    void shouldSleepOnTheSocketsBetweenBursts()
    {
        hasPeers = true;
        start(Source.CLIENTS);
        for (int i = 0; i < 20; i++)
        {
            position += EventLoop.BURST_LENGTH;
            cycles(1, 1);
        }
        assertEquals("receive send select-2000", idleAfter(REST_NS));
    }

    @Test
    void shouldPollWhileWorkCanComeWithoutADatagramAndLeaveSocketsWithoutPeers()
    {
        hasPeers = true;
        isWaitable = false;
        start(Source.GROUP);
        assertEquals("receive send yield", idleAfter(0));
        isWaitable = true;
        needsPolling = true;
        assertEquals("receive send yield", idleAfter(0));
        hasPeers = false;
        assertEquals("leave yield", idleAfter(0));
    }

    @Test
    void shouldLeaveTheSocketsInASilenceOnlyForTheDoorbell()
    {
        hasPeers = true;
        start(Source.CLIENTS);
        beginLull();
        assertEquals("receive send select-20000", idleAfter(0));

        datagrams = LullControl.ENDING_WORK;
        cycles(0, 1);
        assertTrue(lull.isOn(), "after heartbeats");
        datagrams = 0;
        beginLull();

        isWaitable = false;
        assertEquals("leave arm", idleAfter(0));
        assertEquals("wake-select disarm", cycles(1, 1));
        lull.end();
        assertEquals("", cycles(1, 1).replace("yield", ""));
    }

    @Override
    public long position()
    {
        return position;
    }

    @Override
    public long timerBytes()
    {
        return timerBytes;
    }

    @Override
    public boolean isTimerDueWithin(final long durationMs)
    {
        return isTimerDue;
    }

    @Override
    public long sessions()
    {
        return sessions;
    }

    @Override
    public boolean isCatchingUp()
    {
        return isCatchingUp;
    }

    @Override
    public boolean needsPolling()
    {
        return needsPolling;
    }

    @Override
    public Doorbell doorbell()
    {
        return new Recorder("pipe");
    }

    @Override
    public Sockets sockets()
    {
        return new Recorder("select");
    }

    @Override
    public Lull lull()
    {
        return lull;
    }

    @Override
    public LinkAcceptor listen(final Lane lane)
    {
        return null;
    }

    @Override
    public BrokerAddress address()
    {
        return null;
    }

    @Override
    public int maxFrameLengthBytes()
    {
        return 0;
    }

    @Override
    public int maxLinks()
    {
        return 1;
    }

    @Override
    public void prepare()
    {
        preparations++;
    }

    @Override
    public void close()
    {
    }

    private void start(final Source source)
    {
        final Waiter waiter = new Waiter(null, new Recorder("park"), () -> nowNs, budget);
        loop = new EventLoop(IdleStrategyKind.YIELD, source, this, this, budget, waiter, nowNs);
    }

    private void beginLull()
    {
        for (int i = 0; i < 4; i++)
        {
            idleAfter(QUIET_NS);
        }
        assertTrue(lull.isOn());
    }

    private String flow(final int messageCount)
    {
        for (int i = 0; i < messageCount; i++)
        {
            nowNs += MIN_TICK_NS;
            position += 100;
            cycles(1, 1);
        }
        return cycles(0, 1);
    }

    private String idleAfter(final long durationNs)
    {
        nowNs += durationNs;
        return cycles(0, 1);
    }

    /** Let the log grow by single messages. */
    private void trickle(final int length)
    {
        for (int rest = length; rest > 0; rest -= 200)
        {
            position += Math.min(200, rest);
            loop.receiver().perform(nowNs);
        }
    }

    private String cycles(final int workCount, final int count)
    {
        calls.clear();
        for (int i = 0; i < count; i++)
        {
            loop.idle(loop.receiver().perform(nowNs) + workCount + loop.sender().perform(nowNs));
        }
        return String.join(" ", calls);
    }

    private final class Recorder implements Doorbell, Sockets
    {
        private final String name;

        Recorder(final String name)
        {
            this.name = name;
        }

        @Override
        public boolean await(final long timeoutNs)
        {
            calls.add(name + "-" + timeoutNs / 1000);
            return false;
        }

        @Override
        public void wakeUp()
        {
            calls.add("wake-" + name);
        }

        @Override
        public void giveWay()
        {
            calls.add("yield");
        }

        @Override
        public boolean tryArm()
        {
            calls.add("arm");
            return canArm;
        }

        @Override
        public void disarm()
        {
            calls.add("disarm");
        }

        @Override
        public boolean hasPeers()
        {
            return hasPeers;
        }

        @Override
        public boolean isWaitable()
        {
            return isWaitable;
        }

        @Override
        public int receive()
        {
            calls.add("receive");
            return datagrams;
        }

        @Override
        public int send()
        {
            calls.add("send");
            return 0;
        }

        @Override
        public void leave()
        {
            calls.add("leave");
        }
    }
}
