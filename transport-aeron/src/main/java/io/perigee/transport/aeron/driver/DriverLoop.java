package io.perigee.transport.aeron.driver;

import io.perigee.platform.idle.Flow;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

import static io.perigee.platform.idle.WaitPlan.BURST_NS;
import static io.perigee.platform.idle.WaitPlan.MAX_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.MAX_WAIT_NS;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.QUIET_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;

/**
 * The work and the sleep of the one thread of a shared media driver. It always runs the conductors of the driver and
 * of its {@link DriverClient}, which map files. It also serves the sockets, unless another thread does: then it sleeps
 * for most of the time.
 */
final class DriverLoop implements Agent, IdleStrategy
{
    /** The first step of a client that connects in a lull waits for up to this time. */
    private static final WaitPlan ALONE = WaitPlan.every(2 * MAX_WAIT_NS);
    private static final WaitPlan HEARTBEATS = WaitPlan.every(MAX_WAIT_NS);
    /** While a full link waits for its reader, or while no other thread watches for commands. */
    private static final WaitPlan WATCHFUL = WaitPlan.every(REST_NS);
    private static final WaitPlan PROBE = WaitPlan.every(TailProbes.DELAY_NS);
    /** After a loss, a command or many bytes, which have later steps. */
    private static final WaitPlan ALERT = WaitPlan.every(MIN_TICK_NS);
    private static final long ALERT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final WaitPlan BESIDE = new WaitPlan(0, NAP_NS, REST_NS);
    private static final WaitPlan BESIDE_BURST = new WaitPlan(0, NAP_NS, BURST_NS);
    /** Cycles that a command or a NAK takes. Some of its steps count as no work. */
    private static final int FOLLOW_UP_CYCLES = 3;

    private final Agent conductor;
    private final DriverSockets sockets;
    private final ConductorRest rest;
    private final Waiter waiter;
    private final DriverIdling idling;
    private final Flow datagrams;
    private final Flow events;
    private final BooleanSupplier hasStatus;
    private final NanoClock clock;
    /** Null unless this thread sleeps on the sockets. */
    private SocketSelector selector;
    /** Null if all steps of the conductor are whole ones. */
    private BusyPublications publications;
    private Lull lull = new Lull();
    private IntSupplier client = () -> 0;
    private long cycleNs;
    private long alertNs;
    private long selectedNs;
    /** The last cycle that has found links in shared memory busy, and the start of the current count. */
    private long busyNs;
    private long countedNs;
    private long sentNs;
    private int followUps;
    private long rungBytes;
    private int lastVisits;
    private long lastVisitNs;
    private boolean isServing = true;
    private long movedBytes;
    private boolean hasEvent;
    private boolean isHurried;
    private boolean hasBurst;
    private boolean hasFullLink;
    private boolean hasClientWork;

    /**
     * @param idling        of this thread while it serves the sockets.
     * @param datagramBytes that the driver has sent and received.
     * @param eventPosition moves with each answer or notice of the driver for its clients.
     * @param hasStatus     whether the conductor has scheduled a status message since the last call.
     */
    DriverLoop(
        final Agent conductor,
        final DriverSockets sockets,
        final ConductorRest rest,
        final DriverIdling idling,
        final LongSupplier datagramBytes,
        final LongSupplier eventPosition,
        final BooleanSupplier hasStatus,
        final NanoClock clock)
    {
        this.hasStatus = hasStatus;
        this.conductor = conductor;
        this.sockets = sockets;
        this.rest = rest;
        this.idling = idling;
        this.clock = clock;
        waiter = rest.waiter();
        datagrams = new Flow(datagramBytes, clock.nanoTime());
        events = new Flow(eventPosition, clock.nanoTime());
        lastVisitNs = clock.nanoTime() - MAX_TICK_NS;
        busyNs = lastVisitNs - MAX_WAIT_NS;
        countedNs = lastVisitNs;
    }

    /** Sleep longer in the lull of a broker. Each event ends it. Step the client after the conductor. */
    DriverLoop following(final Lull brokerLull, final IntSupplier clientStep)
    {
        client = clientStep;
        lull = brokerLull;
        lull.add(waiter);
        return this;
    }

    /** For a broker, whose links report their traffic in shared memory: make short steps while nothing else is due. */
    DriverLoop preferring(final BusyPublications busyPublications)
    {
        publications = busyPublications;
        return this;
    }

    /** Sleep on the sockets while serving them, in the place of the idle strategy. */
    DriverLoop waitingOn(final SocketSelector sleepSelector)
    {
        selector = sleepSelector;
        alertNs = clock.nanoTime();
        selectedNs = alertNs;
        sentNs = alertNs;
        return this;
    }

    @Override
    public void onStart()
    {
        conductor.onStart();
    }

    @Override
    public int doWork() throws Exception
    {
        cycleNs = clock.nanoTime();
        if (null != selector && cycleNs - selectedNs >= QUIET_NS)
        {
            selectedNs = cycleNs;
            selector.select(); // A closed socket is freed only by a selection.
        }
        observe(cycleNs);
        final int received = isServing ? sockets.tryReceive() : 0;
        final int conducted = conduct();
        hasClientWork = client.getAsInt() > 0;
        // Also beside a serving thread, which may have written a frame and not come back.
        final int sent = Math.max(0, sockets.trySend());
        sentNs = sent > 0 ? clock.nanoTime() : sentNs;
        followUps = isHurried || hasEvent ? FOLLOW_UP_CYCLES : Math.max(0, followUps - 1);
        final boolean mayHaveRoom = conducted > 0 && datagrams.position() - rungBytes >= rest.wakingBytes() / 2;
        if ((hasStatus.getAsBoolean() || received > 0 || followUps > 0 || mayHaveRoom) && !sockets.hasLeft())
        {
            // Each wake-up costs the serving thread a cycle. A sleep of its own is short, so it finds other work soon.
            rungBytes = datagrams.position();
            sockets.wakeUp();
        }

        return received + conducted + sent;
    }

    @Override
    public String roleName()
    {
        return conductor.roleName();
    }

    @Override
    public void idle(final int workCount)
    {
        movedBytes += isServing ? datagrams.update(cycleNs) : 0;
        if (isHurried || hasEvent || isBulk())
        {
            alertNs = cycleNs;
        }

        if (hasEvent)
        {
            lull.end();
        }
        if (hasClientWork)
        {
            // It preallocates a log buffer in many steps.
            waiter.reset();
            return;
        }

        rest.begin(
            datagrams.position() + (!isServing && isBulk() ? rest.bulkWakingBytes() : rest.wakingBytes()), isServing);
        sentNs = rest.takeSend() ? clock.nanoTime() : sentNs;
        if (isServing)
        {
            idleServing(workCount);
        }
        else if (!sockets.hasLeft())
        {
            sleep(isHurried || hasEvent, workCount > 0 && sockets.isPolled() && !isCalm(), planBeside());
        }
        rest.onWoken();
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
        waiter.reset();
    }

    private void idleServing(final int workCount)
    {
        final WaitPlan plan = idling.plan(datagrams);
        if (null != selector)
        {
            waiter.idle(workCount, cycleNs - alertNs < ALERT_NS ? ALERT :
                cycleNs - sentNs < TailProbes.DELAY_NS ? PROBE : HEARTBEATS, selector);
        }
        else if (isInLull())
        {
            waiter.idle(workCount, datagrams.isQuiet() ? ALONE : HEARTBEATS, sockets);
        }
        else if (DriverIdling.FLOW_CONTROL == plan && isCalm() && sockets.hasLeft())
        {
            waiter.idle(0, lull.isWatching() && !hasFullLink ? WaitPlan.LULL : WATCHFUL, sockets);
        }
        else if (0 == plan.pollNs())
        {
            sleep(followUps > 0, workCount > 0, plan);
        }
        else
        {
            waiter.idle(workCount, plan);
        }
    }

    /** The conductor has done all its steps, so a cycle right after its work would find none. */
    private void sleep(final boolean isUrgent, final boolean hasMovedLimits, final WaitPlan plan)
    {
        if (isUrgent)
        {
            waiter.reset();
        }
        else if (hasMovedLimits)
        {
            waiter.shorten();
        }
        waiter.idle(0, plan);
    }

    /** Whether no client is connecting, and links in shared memory would wake this thread before they need it. */
    private boolean isCalm()
    {
        return null != publications && 0 == followUps && events.isQuiet() && cycleNs - busyNs >= MAX_WAIT_NS;
    }

    private boolean isInLull()
    {
        return lull.isOn() && events.isQuiet();
    }

    /**
     * A command takes several steps, which must not each wait for a sleep. And each step of the sockets can queue a
     * command, so with fewer steps than those the conductor would fall behind while many links connect.
     */
    private int conduct() throws Exception
    {
        // A client that has got an answer sends its next command soon.
        final boolean isSparing = null != publications && publications.areMany() && !isHurried && 0 == followUps &&
            events.silenceNs() >= ALERT_NS;
        if (isSparing && !publications.isWholeStepDue(cycleNs))
        {
            return publications.shortStep(cycleNs);
        }

        int workCount = conductor.doWork();
        for (int steps = 1, last = workCount; last > 0 && !isSparing && steps < DriverSockets.MAX_STEPS; steps++)
        {
            last = conductor.doWork();
            workCount += last;
        }

        if (null != publications)
        {
            publications.onWholeStep(cycleNs);
        }

        hasEvent = 0 != events.update(cycleNs);
        return workCount;
    }

    private void observe(final long nowNs)
    {
        isHurried = rest.takeHurry();
        hasBurst = rest.takeBurst();
        hasFullLink = rest.takeFullLink();
        final long countNs = nowNs - countedNs;
        final int eighths = rest.takeEighths(countNs >= REST_NS);
        final boolean isBusy = eighths * REST_NS >= ConductorRest.BUSY_EIGHTHS * Math.max(REST_NS, countNs);
        busyNs = isBusy ? nowNs : busyNs;
        countedNs = eighths > 0 || countNs >= REST_NS ? nowNs : countedNs;
        final int visits = sockets.visits();
        if (visits != lastVisits || sockets.isAwaited())
        {
            lastVisits = visits;
            lastVisitNs = nowNs;
        }
        isServing = sockets.hasLeft() || nowNs - lastVisitNs >= MAX_TICK_NS;

        movedBytes = datagrams.update(nowNs);
        sockets.hasPeers(!datagrams.isQuiet());
    }

    /** Beside a serving thread. Streams in shared memory need the conductor, too. */
    private WaitPlan planBeside()
    {
        if (isBulk() || sockets.isPolled() && !isCalm())
        {
            return hasBurst ? BESIDE_BURST : DriverIdling.FLOW_CONTROL;
        }

        return isInLull() && !isHurried ? HEARTBEATS : BESIDE;
    }

    private boolean isBulk()
    {
        return hasBurst || movedBytes >= rest.wakingBytes() / 2;
    }
}
