package io.perigee.transport.aeron.path;

import java.util.Arrays;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The measured round trips of a path, and what they show of its queue. The <em>base</em> is the shortest round trip of
 * the last minutes, and the <em>floor</em> the shortest since the path's own bytes last left the queue. Their
 * difference is the queue of other flows. The <em>target</em> allows the path a short queue of its own above the floor,
 * and more beside a flow that fills the queue, which would otherwise take the whole link.
 */
final class RoundTrips
{
    /** The base is that of this epoch and the last one, because a route can become longer. */
    static final long EPOCH_NS = SECONDS.toNanos(60);

    /** A shorter wait counts as no queue for a loss, because the threads at both ends cause such waits too. */
    private static final long SHORT_QUEUE_NS = MILLISECONDS.toNanos(5);
    private static final long OWN_QUEUE_NS = MILLISECONDS.toNanos(1);
    /** A long way has more jitter, so the own queue grows by this part of the base. */
    private static final int BASE_DIVISOR = 16;
    /** The own queue grows by half of the others' queue, up to this time. */
    private static final long MAX_SHARE_NS = MILLISECONDS.toNanos(25);
    /** A power of two. */
    private static final int RECENT_COUNT = 4;

    private final long[] recentNs = new long[RECENT_COUNT];
    private int count;
    private long smoothNs;
    private long baseNs;
    private long floorNs;
    private boolean isFloorDue = true;
    private long epochShortestNs;
    private long epochStartNs;

    void add(final long rttNs, final long nowNs)
    {
        if (0 == smoothNs || nowNs - epochStartNs >= EPOCH_NS)
        {
            baseNs = 0 == smoothNs ? rttNs : epochShortestNs;
            epochShortestNs = rttNs;
            epochStartNs = nowNs;
        }

        if (0 == smoothNs)
        {
            Arrays.fill(recentNs, rttNs);
        }
        recentNs[count++ & RECENT_COUNT - 1] = rttNs;
        smoothNs = 0 == smoothNs ? rttNs : smoothNs + (rttNs - smoothNs) / 4;
        epochShortestNs = Math.min(epochShortestNs, rttNs);
        baseNs = Math.min(baseNs, rttNs);
        floorNs = isFloorDue ? rttNs : Math.max(baseNs, Math.min(floorNs, rttNs));
        isFloorDue = false;
    }

    /** The queue has none of the path's bytes, so the next round trip is the floor. */
    void onDrained()
    {
        isFloorDue = true;
    }

    /** Zero until the first round trip. */
    long smoothNs()
    {
        return smoothNs;
    }

    /** Zero until the first round trip. */
    long floorNs()
    {
        return floorNs;
    }

    /** Zero until the first round trip. */
    long baseNs()
    {
        return baseNs;
    }

    long targetNs()
    {
        return floorNs + OWN_QUEUE_NS + baseNs / BASE_DIVISOR + Math.min(MAX_SHARE_NS, (floorNs - baseNs) / 2);
    }

    /** A longer round trip has met a part of the queue that the target allows. */
    long busyNs()
    {
        return (floorNs + targetNs()) / 2;
    }

    /** The shortest of the last few round trips. A queue delays each of them, and a detour only some. */
    long currentNs()
    {
        long shortestNs = Long.MAX_VALUE;
        for (final long rttNs : recentNs)
        {
            shortestNs = Math.min(shortestNs, rttNs);
        }
        return shortestNs;
    }

    /** Whether the last round trips have met a queue. */
    boolean hasQueue()
    {
        return currentNs() - baseNs > SHORT_QUEUE_NS;
    }

    /** Whether the way is shorter than the queue that the target allows, as in a LAN. */
    boolean isLocal()
    {
        return baseNs < OWN_QUEUE_NS;
    }

    boolean hasLongForeignQueue()
    {
        return floorNs - baseNs > MAX_SHARE_NS;
    }

    /** Whether the floor includes a queue, which may have gone since. */
    boolean hasRaisedFloor()
    {
        return floorNs - baseNs > OWN_QUEUE_NS;
    }
}
