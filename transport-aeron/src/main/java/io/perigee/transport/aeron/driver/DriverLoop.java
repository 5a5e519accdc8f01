package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The work and the sleep of the one thread of a shared media driver. It always runs Aeron's conductor, which maps
 * files. It also serves the sockets, unless another thread does: then it sleeps for most of the time.
 */
final class DriverLoop implements Agent, IdleStrategy
{
    /** Time without a visit after which this thread serves the sockets again. */
    static final long ABSENCE_NS = TimeUnit.MILLISECONDS.toNanos(4);
    /** Heartbeats of peers come ten times a second. */
    static final long PEER_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long SHORT_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    /** While a caller writes bursts. */
    private static final long BURST_PARK_NS = TimeUnit.MICROSECONDS.toNanos(500);
    /** After many bytes, which the serving thread may not have consumed yet. */
    private static final long BULK_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Streams in shared memory do not wake this thread. */
    private static final long POLLED_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(8);
    /** Cycles that a command or a NAK takes. Some of its steps count as no work. */
    private static final int FOLLOW_UP_CYCLES = 3;
    /** Waits for datagrams are short for this time after a loss, a command or many bytes, which have later steps. */
    private static final long ALERT_NS = TimeUnit.MILLISECONDS.toNanos(50);
    /** A closed socket is freed only by a selection. */
    private static final long SELECT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private final Agent conductor;
    private final DriverSockets sockets;
    private final ConductorRest rest;
    private final IdleStrategy whenServing;
    private final LongSupplier datagramBytes;
    private final LongSupplier eventPosition;
    private final BooleanSupplier hasStatus;
    private final NanoClock clock;
    /** Null unless this thread sleeps on the sockets. */
    private SocketSelector selector;
    private long cycleNs;
    private long alertNs;
    private long selectedNs;
    private long sentNs;
    private int followUps;
    private long rungBytes;
    private int lastVisits;
    private long lastVisitNs;
    private boolean isServing = true;
    private long lastBytes;
    private long movedBytes;
    private long lastDatagramNs;
    private long lastEventPosition;
    private boolean hasEvent;
    private boolean isHurried;
    private boolean hasBurst;
    private long parkNs = SHORT_PARK_NS;

    /**
     * @param whenServing   idles this thread while it serves the sockets.
     * @param datagramBytes that the driver has sent and received.
     * @param eventPosition moves with each answer or notice of the driver for its clients.
     * @param hasStatus     whether the conductor has scheduled a status message since the last call.
     */
    DriverLoop(
        final Agent conductor,
        final DriverSockets sockets,
        final ConductorRest rest,
        final IdleStrategy whenServing,
        final LongSupplier datagramBytes,
        final LongSupplier eventPosition,
        final BooleanSupplier hasStatus,
        final NanoClock clock)
    {
        this.hasStatus = hasStatus;
        this.conductor = conductor;
        this.sockets = sockets;
        this.rest = rest;
        this.whenServing = whenServing;
        this.datagramBytes = datagramBytes;
        this.eventPosition = eventPosition;
        this.clock = clock;
        lastVisitNs = clock.nanoTime() - ABSENCE_NS;
        lastDatagramNs = lastVisitNs - PEER_SILENCE_NS;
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
        if (null != selector)
        {
            prepareSelector();
        }
        observe(cycleNs);
        final int received = isServing ? sockets.tryReceive() : 0;
        final int conducted = conduct();
        // Also beside a serving thread, which may have written a frame and not come back.
        final int sent = Math.max(0, sockets.trySend());
        sentNs = rest.takeSend() || sent > 0 ? clock.nanoTime() : sentNs;
        followUps = isHurried || hasEvent ? FOLLOW_UP_CYCLES : Math.max(0, followUps - 1);
        final boolean mayHaveRoom = conducted > 0 && lastBytes - rungBytes >= rest.wakingBytes() / 2;
        if (hasStatus.getAsBoolean() || received > 0 || followUps > 0 || mayHaveRoom)
        {
            // Each ring costs the serving thread a cycle. A sleep of its own is short, so it finds other work soon.
            rungBytes = lastBytes;
            sockets.ring();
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
        if (isHurried || hasEvent || isBulk())
        {
            alertNs = cycleNs;
        }

        if (isServing)
        {
            rest.begin(datagramBytes.getAsLong() + rest.wakingBytes(), true);
            serveIdle(workCount);
        }
        else
        {
            parkNs = nextParkNs(workCount);
            if (parkNs > SHORT_PARK_NS)
            {
                rest.begin(
                    lastBytes + (isBulk() ? rest.bulkWakingBytes() : rest.wakingBytes()), parkNs > BURST_PARK_NS);
            }
            if (!sockets.hasLeft())
            {
                LockSupport.parkNanos(parkNs);
            }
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
        whenServing.reset();
    }

    @Override
    public String alias()
    {
        return whenServing.alias();
    }

    private void prepareSelector() throws IOException
    {
        selector.forgetRings();
        if (cycleNs - selectedNs >= SELECT_INTERVAL_NS)
        {
            selectedNs = cycleNs;
            selector.select();
        }
    }

    private void serveIdle(final int workCount)
    {
        if (null == selector)
        {
            whenServing.idle(workCount);
        }
        else if (workCount <= 0)
        {
            try
            {
                selector.await(waitMs());
            }
            catch (final IOException ignore)
            {
                whenServing.idle(0);
            }
        }
    }

    private long waitMs()
    {
        if (cycleNs - alertNs < ALERT_NS)
        {
            return 1;
        }

        final boolean isProbeDue = cycleNs - sentNs < TailProbes.DELAY_NS || !rest.trySleepBeyondProbe();
        return isProbeDue ? TimeUnit.NANOSECONDS.toMillis(TailProbes.DELAY_NS) : PeerWait.MAX_WAIT_MS;
    }

    /**
     * A command takes several steps, which must not each wait for a sleep. And each step of the sockets can queue a
     * command, so with fewer steps than those the conductor would fall behind while many links connect.
     */
    private int conduct() throws Exception
    {
        int workCount = conductor.doWork();
        for (int steps = 1, last = workCount; last > 0 && steps < DriverSockets.MAX_STEPS; steps++)
        {
            last = conductor.doWork();
            workCount += last;
        }

        final long position = eventPosition.getAsLong();
        hasEvent = position != lastEventPosition;
        lastEventPosition = position;
        return workCount;
    }

    private void observe(final long nowNs)
    {
        isHurried = rest.takeHurry();
        hasBurst = rest.takeBurst();
        final int visits = sockets.visits();
        if (visits != lastVisits || sockets.isAwaited())
        {
            lastVisits = visits;
            lastVisitNs = nowNs;
        }
        isServing = sockets.hasLeft() || nowNs - lastVisitNs >= ABSENCE_NS;

        final long bytes = datagramBytes.getAsLong();
        movedBytes = bytes - lastBytes;
        lastBytes = bytes;
        lastDatagramNs = movedBytes > 0 ? nowNs : lastDatagramNs;
        sockets.hasPeers(nowNs - lastDatagramNs < PEER_SILENCE_NS);
    }

    /** Of a sleep beside a serving thread. Streams in shared memory need the conductor, too. */
    private long nextParkNs(final int workCount)
    {
        if (isHurried || hasEvent || workCount > 0 && sockets.isPolled())
        {
            return SHORT_PARK_NS;
        }

        return Math.min(2 * parkNs,
            hasBurst ? BURST_PARK_NS : isBulk() ? BULK_PARK_NS : sockets.isPolled() ? POLLED_PARK_NS : MAX_PARK_NS);
    }

    private boolean isBulk()
    {
        return hasBurst || movedBytes >= rest.wakingBytes() / 2;
    }
}
