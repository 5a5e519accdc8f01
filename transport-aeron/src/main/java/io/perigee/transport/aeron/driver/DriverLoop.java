package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/**
 * The work and the sleep of the one thread of a shared media driver. It always runs Aeron's conductor, which maps files
 * and resolves names. It also serves the sockets, unless another thread does: then it sleeps for most of the time.
 */
final class DriverLoop implements Agent, IdleStrategy
{
    /** Time without a visit after which this thread serves the sockets again. */
    static final long ABSENCE_NS = TimeUnit.MILLISECONDS.toNanos(4);
    /** Heartbeats of peers come ten times a second. */
    static final long PEER_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long SHORT_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    /** While datagrams flow. */
    private static final long FLOWING_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(8);
    /** From so many bytes in a cycle on, short sleeps are cheaper than being woken. */
    private static final int BULK_BYTES = ConductorRest.WAKING_BYTES / 2;
    private static final int MAX_CONDUCTOR_STEPS = 8;

    private final Agent conductor;
    private final DriverSockets sockets;
    private final ConductorRest rest;
    private final IdleStrategy whenServing;
    private final LongSupplier datagramBytes;
    private final LongSupplier eventPosition;
    private final NanoClock clock;
    private int lastVisits;
    private long lastVisitNs;
    private boolean isServing = true;
    private long lastBytes;
    private long movedBytes;
    private long lastDatagramNs;
    private long lastEventPosition;
    private boolean hasEvent;
    private boolean isHurried;
    private long parkNs = SHORT_PARK_NS;

    /**
     * @param whenServing   idles this thread while it serves the sockets.
     * @param datagramBytes that the driver has sent and received.
     * @param eventPosition moves with each answer or notice of the driver for its clients.
     */
    DriverLoop(
        final Agent conductor,
        final DriverSockets sockets,
        final ConductorRest rest,
        final IdleStrategy whenServing,
        final LongSupplier datagramBytes,
        final LongSupplier eventPosition,
        final NanoClock clock)
    {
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

    @Override
    public void onStart()
    {
        conductor.onStart();
    }

    @Override
    public int doWork() throws Exception
    {
        observe(clock.nanoTime());
        final int received = isServing ? sockets.tryReceive() : 0;
        final int conducted = conduct();
        // Also beside a serving thread, which may have written a frame and not come back.
        final int sent = Math.max(0, sockets.trySend());
        if (received + conducted > 0 || !isServing && parkNs <= 2 * SHORT_PARK_NS)
        {
            // There may be frames to read, room to write, a status message to send, or a NAK, which counts as no work.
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
        if (isServing)
        {
            rest.begin(datagramBytes.getAsLong());
            whenServing.idle(workCount);
        }
        else
        {
            parkNs = nextParkNs(workCount);
            if (parkNs > SHORT_PARK_NS)
            {
                rest.begin(lastBytes);
            }
            LockSupport.parkNanos(parkNs);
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

    /** A command takes several steps, which must not each wait for a sleep. */
    private int conduct() throws Exception
    {
        int workCount = conductor.doWork();
        for (int steps = 1, last = workCount; !isServing && last > 0 && steps < MAX_CONDUCTOR_STEPS; steps++)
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
        final boolean isBusy = isHurried || hasEvent || movedBytes >= BULK_BYTES || workCount > 0 && sockets.isPolled();
        return isBusy ? SHORT_PARK_NS :
            Math.min(2 * parkNs, movedBytes > 0 || sockets.isPolled() ? FLOWING_PARK_NS : MAX_PARK_NS);
    }
}
