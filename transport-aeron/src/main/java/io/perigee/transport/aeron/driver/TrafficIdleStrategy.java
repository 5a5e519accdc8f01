package io.perigee.transport.aeron.driver;

import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Yields while datagrams flow, and parks after a short silence: briefly as long as there are peers, which send
 * heartbeats ten times a second, and for up to a millisecond at a time without any. Over IPC, clients and broker share
 * log buffers, and the media driver only updates flow control limits. On a machine with few cores, a driver thread that
 * yields in between would take CPU time from the threads that carry messages.
 * <p>
 * During a lull it sleeps longer; with peers in a {@link PeerWait}.
 * <p>
 * Stateful: create one for each thread.
 */
final class TrafficIdleStrategy implements IdleStrategy
{
    static final String ALIAS = "traffic";
    /** Flow control has work after each eighth of a window, and soon again. */
    static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** The first step of a client that connects waits for up to this time. */
    static final long MAX_LULL_PARK_NS = TimeUnit.MILLISECONDS.toNanos(40);
    /** Longest time to park while there are peers, whose next message may come at any time. */
    static final long MAX_PEER_PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    /** Silence after which to park. Heartbeats and keep-alives of idle peers are further apart. */
    static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Silence after which there are no peers. */
    static final long QUIET_NS = TimeUnit.SECONDS.toNanos(1);
    /** The driver counts the check of its timers as one piece of work, once in this time. */
    static final long TIMER_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Datagrams without a sleep in between that are more than keep-alives, and may wait for status messages. */
    static final long LULL_ENDING_BYTES = 32 * 1024;

    private final LongSupplier datagramBytes;
    private final LongSupplier eventPosition;
    private final NanoClock clock;
    private final Lull lull;
    private final PeerWait peerWait;
    private long lastBytes;
    private long bytesAtSleep;
    private long lastTrafficNs;
    private long lastEventPosition;
    private long lastEventNs;
    private long lastWorkNs;
    private long parkNs = MIN_PARK_NS;

    /**
     * Create a strategy for one thread of a driver.
     *
     * @param datagramBytes that were sent and received since the start of the driver.
     * @param eventPosition moves with each answer or notice of the driver for its clients, which ends a lull.
     * @param clock         that is monotonic.
     */
    TrafficIdleStrategy(
        final LongSupplier datagramBytes,
        final LongSupplier eventPosition,
        final NanoClock clock,
        final Lull lull,
        final PeerWait peerWait)
    {
        this.peerWait = peerWait;
        this.eventPosition = eventPosition;
        this.lull = lull;
        this.datagramBytes = datagramBytes;
        this.clock = clock;
        this.lastTrafficNs = clock.nanoTime() - QUIET_NS;
        this.lastEventNs = lastTrafficNs;
        this.lastWorkNs = lastTrafficNs;
    }

    @Override
    public void idle(final int workCount)
    {
        final long bytes = datagramBytes.getAsLong();
        final long nowNs = clock.nanoTime();
        if (bytes != lastBytes)
        {
            lastBytes = bytes;
            lastTrafficNs = nowNs;
        }
        if (workCount > 0 && eventPosition.getAsLong() != lastEventPosition)
        {
            lastEventPosition = eventPosition.getAsLong();
            lastEventNs = nowNs;
            lull.end();
        }

        final long silenceNs = nowNs - lastTrafficNs;
        if (lull.isOn() && silenceNs < QUIET_NS && nowNs - lastEventNs >= QUIET_NS && tryWaitForPeers(workCount))
        {
            return;
        }

        peerWait.reset();
        bytesAtSleep = bytes;
        if (silenceNs >= SILENCE_NS)
        {
            park(workCount, nowNs, silenceNs);
        }
        else if (workCount <= 0)
        {
            Thread.yield();
        }
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
    }

    @Override
    public String alias()
    {
        return ALIAS;
    }

    /** The work was not for a datagram. */
    private void park(final int workCount, final long nowNs, final long silenceNs)
    {
        final boolean isTimerInLull = 1 == workCount && nowNs - lastWorkNs >= TIMER_NS && lull.isOn();
        lastWorkNs = workCount > 0 ? nowNs : lastWorkNs;
        parkNs = workCount > 0 && !isTimerInLull ? MIN_PARK_NS :
            Math.min(2 * parkNs, silenceNs < QUIET_NS ? MAX_PEER_PARK_NS : MAX_PARK_NS);
        final boolean isQuiet = MAX_PARK_NS == parkNs && nowNs - lastEventNs >= QUIET_NS;
        lull.park(parkNs, isQuiet ? MAX_LULL_PARK_NS : parkNs);
    }

    private boolean tryWaitForPeers(final int workCount)
    {
        if (lastBytes - bytesAtSleep >= LULL_ENDING_BYTES)
        {
            lull.end();
            return false;
        }
        if (workCount > 0)
        {
            return true;
        }

        bytesAtSleep = lastBytes;
        return peerWait.tryIdle();
    }
}
