package io.perigee.transport.aeron.driver;

import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.idle.Blocker;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CachedNanoClock;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static io.perigee.platform.idle.WaitPlan.MAX_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.MAX_WAIT_NS;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.QUIET_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The sockets with their two users: a link's pacer, and the driver's thread. */
class DriverSocketsTest implements Blocker
{
    private static final int WINDOW_LENGTH = 1024 * 1024;
    private static final int FRAME_LENGTH = 128;

    private final CachedNanoClock clock = new CachedNanoClock();
    private final List<Throwable> errors = new ArrayList<>();
    private final Backlog sender = new Backlog();
    private final Backlog receiver = new Backlog();
    private final Backlog conductor = new Backlog();
    private long datagramBytes;
    private long eventPosition;
    private int wakeUps;
    private long sleptNs;
    private Runnable duringSleep = () -> {};
    private final Waiter waiter = new Waiter(null, this, clock, CpuBudget.ofCores(2));
    private final ConductorRest rest =
        new ConductorRest(() -> datagramBytes, () -> Integer.MAX_VALUE, Integer.MAX_VALUE, waiter);
    private final DriverSockets sockets = new DriverSockets(sender, receiver, null, () -> false, rest, errors::add);
    private final ReceiverWindows windows = new ReceiverWindows(WINDOW_LENGTH);
    private final SendPacer pacer = new SendPacer(sockets, windows, clock);
    private final DriverLoop loop = new DriverLoop(
        conductor, sockets, rest, DriverIdling.YIELD, () -> datagramBytes, () -> eventPosition, () -> false, clock);

    @Test
    void shouldSendAFrameAfterAPauseInTheCallThatWritesIt()
    {
        write();
        assertEquals(0, sender.waiting);

        clock.advance(SendPacer.MAX_PAUSE_NS);
        write();
        assertEquals(0, sender.waiting);
    }

    @Test
    void shouldSendABurstWhenTheCallerPollsWithoutHavingWritten()
    {
        write();
        for (int i = 0; i < 3 * SendPacer.BURST_POLLS; i++)
        {
            write();
            pacer.onEmptyPoll();
        }
        assertEquals(3 * SendPacer.BURST_POLLS, sender.waiting);

        pacer.onEmptyPoll();
        assertEquals(3 * SendPacer.BURST_POLLS, sender.waiting);
        clock.advance(SendPacer.MIN_PAUSE_NS);
        pacer.onEmptyPoll();
        assertEquals(0, sender.waiting);
    }

    @Test
    void shouldSendAtOnceAfterAnAnswer()
    {
        write();
        pacer.onFrames(0, 0);
        write();

        assertEquals(0, sender.waiting);
    }

    @Test
    void shouldPauseForLongerWhereSendsAreSlow()
    {
        for (int i = 0; i < 20; i++)
        {
            clock.advance(SendPacer.MAX_PAUSE_NS);
            sender.duringStep = () -> clock.advance(SendPacer.MAX_PAUSE_NS);
            write();
            assertEquals(0, sender.waiting);
        }

        clock.advance(SendPacer.MAX_PAUSE_NS - 1);
        write();
        assertEquals(1, sender.waiting);
    }

    @Test
    void shouldReceiveDuringABurst()
    {
        receiver.waiting = 1;
        write();
        for (int i = 0; i < SendPacer.BURST_POLLS; i++)
        {
            write();
            pacer.onEmptyPoll();
        }
        assertEquals(0, receiver.waiting);
    }

    @Test
    void shouldStepForOnlySomeOfManyLinks()
    {
        final List<SendPacer> links =
            Stream.generate(() -> new SendPacer(sockets, windows, clock)).limit(500).toList();
        links.forEach((link) -> windows.open(0, "socket", WINDOW_LENGTH, 1408, () -> true, 0));
        for (int round = 0; round < 100; round++)
        {
            final int before = sockets.visits();
            receiver.waiting = 1;
            links.forEach(SendPacer::onEmptyPoll);

            assertEquals(0, receiver.waiting);
            assertTrue(sockets.visits() - before <= 2 * SendPacer.ENOUGH_VISITS, "visits in round " + round);
        }
    }

    @Test
    void shouldTakeAsManyCommandsAsDatagramsInACycle() throws Exception
    {
        receiver.waiting = 1000;
        conductor.waiting = 1000;

        loop.doWork();

        assertEquals(receiver.waiting, conductor.waiting);
    }

    @Test
    void shouldSendALongBurstInParts()
    {
        write();
        for (int i = 0; i < 3; i++)
        {
            sender.waiting++;
            pacer.onFrame(SendPacer.BURST_LENGTH / 2);
        }
        assertEquals(1, sender.waiting);
    }

    @Test
    void shouldSendTheBurstOfACallerThatNeverComesBack() throws Exception
    {
        pacer.onEmptyPoll();
        write();
        write();
        assertEquals(1, sender.waiting);

        loop.doWork();
        assertEquals(0, sender.waiting);

        clock.advance(SendPacer.MAX_PAUSE_NS);
        write();
        assertEquals(0, sender.waiting);
    }

    @Test
    void shouldLeaveAFrameToTheDriverWhileAnotherThreadSends()
    {
        sender.duringStep = () ->
        {
            pacer.onFrame(FRAME_LENGTH);
            assertEquals(1, sockets.send());
        };
        sockets.send();

        assertTrue(sockets.hasUnsent());
    }

    @Test
    void shouldReceiveInTheDriverOnlyWhileNoOtherThreadDoes() throws Exception
    {
        sockets.receive();
        receiver.waiting = 1;
        loop.doWork();
        assertEquals(1, receiver.waiting);

        clock.advance(MAX_TICK_NS);
        loop.doWork();
        assertEquals(0, receiver.waiting);

        sockets.receive();
        sockets.leave();
        receiver.waiting = 1;
        loop.doWork();
        assertEquals(0, receiver.waiting);
    }

    @Test
    void shouldReceiveInTheDriverForASleeperAlthoughAnotherThreadPolls() throws Exception
    {
        sockets.leaveForSleep();
        sockets.receive();
        receiver.waiting = 1;
        loop.doWork();
        assertEquals(0, receiver.waiting);

        sockets.onWake();
        receiver.waiting = 1;
        loop.doWork();
        assertEquals(1, receiver.waiting);
    }

    @Test
    void shouldEndOnlyALongSleepForTheProbeOfALoneFrame()
    {
        duringSleep = this::write;
        rest.begin(Long.MAX_VALUE, true);
        waiter.idle(0, WaitPlan.every(TailProbes.DELAY_NS));
        assertEquals(0, wakeUps);
        assertTrue(rest.takeSend());

        clock.advance(SendPacer.MAX_PAUSE_NS);
        waiter.idle(0, WaitPlan.every(MAX_WAIT_NS));
        assertEquals(1, wakeUps);
    }

    @Test
    void shouldPollWhileDatagramsFlowAndNapBetweenHeartbeats() throws Exception
    {
        datagramBytes += FRAME_LENGTH;
        assertEquals(0, sleepNs());

        clock.advance(MIN_TICK_NS);
        assertEquals(List.of(NAP_NS, NAP_NS), List.of(sleepNs(), sleepNs()));
    }

    @Test
    void shouldSleepRightAfterFlowControlAndEverLongerWithoutPeers() throws Exception
    {
        assertEquals(List.of(NAP_NS, 2 * NAP_NS), List.of(sleepNs(), sleepNs()));

        conductor.waiting = 1;
        assertEquals(NAP_NS, sleepNs());
    }

    @Test
    void shouldSleepLongBesideABrokerUntilItsLinksUseHalfAWindowInOneSleep() throws Exception
    {
        final DriverSockets polled = new DriverSockets(sender, receiver, null, () -> true, rest, errors::add);
        final DriverLoop ofBroker = new DriverLoop(
            conductor, polled, rest, DriverIdling.YIELD, () -> 0, () -> eventPosition, () -> false, clock)
            .preferring(new BusyPublications(conductor, 0));
        polled.isWaitable();
        duringSleep = () -> polled.onSharedMemory(ConductorRest.BUSY_EIGHTHS - 1);
        for (int i = 0; i < 10; i++)
        {
            clock.advance(REST_NS);
            conductor.waiting = 1;
            polled.receive();
            ofBroker.idle(ofBroker.doWork());
        }
        assertEquals(List.of(REST_NS, 0L), List.of(sleptNs, (long)wakeUps));

        duringSleep = () -> polled.onSharedMemory(1);
        ofBroker.idle(ofBroker.doWork());
        assertEquals(1, wakeUps);
        ofBroker.idle(ofBroker.doWork());
        assertTrue(sleptNs <= TICK_NS);
    }

    @Test
    void shouldEndALongSleepOnceForAFullLinkAndAfterHalfAWindow()
    {
        duringSleep = () -> List.of(0, 0, ConductorRest.BUSY_EIGHTHS - 1).forEach(sockets::onSharedMemory);
        waiter.idle(0, WaitPlan.LULL);
        assertEquals(1, wakeUps);
        assertTrue(rest.takeFullLink());
        assertEquals(0, rest.takeEighths(false));

        duringSleep = () -> sockets.onSharedMemory(1);
        waiter.idle(0, WaitPlan.LULL);
        assertEquals(2, wakeUps);
        assertFalse(rest.takeFullLink());
        assertEquals(ConductorRest.BUSY_EIGHTHS, rest.takeEighths(false));
    }

    @Test
    void shouldNotSleepWhileItsClientHasWork() throws Exception
    {
        loop.following(new Lull(), () -> 1);
        duringSleep = () -> errors.add(new AssertionError("it has slept"));
        loop.idle(loop.doWork());

        assertEquals(List.of(), errors);
    }

    @Test
    void shouldEndALullForAnEventButNotForTimersAndStayAlertInTheNextOne() throws Exception
    {
        final Lull lull = new Lull();
        loop.following(lull, () -> 0);
        lull.begin();
        sockets.receive();
        conductor.waiting = 1;
        assertEquals(MAX_WAIT_NS, sleepNs());

        eventPosition += 64;
        sleepNs();
        assertFalse(lull.isOn());

        lull.begin();
        assertEquals(2 * NAP_NS, sleepNs());
    }

    @Test
    void shouldHavePeersForASecondAfterADatagram() throws Exception
    {
        loop.doWork();
        assertFalse(sockets.hasPeers());

        datagramBytes += FRAME_LENGTH;
        loop.doWork();
        assertTrue(sockets.hasPeers());

        clock.advance(QUIET_NS);
        loop.doWork();
        assertFalse(sockets.hasPeers());
    }

    @Test
    void shouldPassOnTheFirstDatagramAfterAnEmptyPollWithoutAnotherRead()
    {
        assertEquals(0, sockets.receive());
        receiver.waiting = 10;

        assertEquals(1, sockets.receive());
        assertEquals(9, sockets.receive());
    }

    @Test
    void shouldReturnFromAFloodOfDatagrams()
    {
        receiver.waiting = 1000;
        sockets.receive();
        assertEquals(1000 - DriverSockets.MAX_STEPS, receiver.waiting);
    }

    @Test
    void shouldKeepAFailureOfTheDriverFromTheCaller()
    {
        final IllegalStateException failure = new IllegalStateException();
        sender.duringStep = () ->
        {
            throw failure;
        };
        write();
        assertEquals(List.of(failure), errors);

        sockets.send();
        assertEquals(0, sender.waiting);
    }

    @Test
    void shouldStepNoAgentAfterTheStop()
    {
        sockets.stop();
        receiver.waiting = 1;
        write();

        assertFalse(pacer.onEmptyPoll());
        assertEquals(1, sender.waiting);
        assertEquals(1, receiver.waiting);
    }

    @Override
    public boolean await(final long timeoutNs)
    {
        sleptNs = timeoutNs;
        duringSleep.run();
        return false;
    }

    @Override
    public void wakeUp()
    {
        wakeUps++;
    }

    private long sleepNs() throws Exception
    {
        sleptNs = 0;
        loop.idle(loop.doWork());
        return sleptNs;
    }

    private void write()
    {
        sender.waiting++;
        pacer.onFrame(FRAME_LENGTH);
    }

    /** Moves one datagram in a step. */
    private static final class Backlog implements Agent
    {
        private int waiting;
        /** Runs once. */
        private Runnable duringStep = () -> {};

        @Override
        public int doWork()
        {
            final Runnable action = duringStep;
            duringStep = () -> {};
            action.run();
            final int moved = Math.min(1, waiting);
            waiting -= moved;
            return moved;
        }

        @Override
        public String roleName()
        {
            return "backlog";
        }
    }
}
