package io.perigee.transport.idle;

import java.util.function.LongSupplier;

import static io.perigee.transport.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.transport.idle.WaitPlan.QUIET_NS;
import static io.perigee.transport.idle.WaitPlan.REST_NS;

/**
 * Watches a position that moves with traffic. Work counts cannot do that, because they include keep-alives and timers.
 * It starts quiet. For one thread; all times are as of its last update.
 */
public final class Flow
{
    private final LongSupplier position;
    private long lastPosition;
    private long nowNs;
    private long firstMoveNs;
    private long lastMoveNs;

    public Flow(final LongSupplier position, final long nowNs)
    {
        this.position = position;
        this.nowNs = nowNs;
        lastMoveNs = nowNs - QUIET_NS;
        firstMoveNs = lastMoveNs;
    }

    /** Returns how far the position has moved. */
    public long update(final long newNowNs)
    {
        final long distance = position.getAsLong() - lastPosition;
        nowNs = newNowNs;
        if (0 != distance)
        {
            lastPosition += distance;
            firstMoveNs = silenceNs() > 3 * REST_NS / 2 ? nowNs : firstMoveNs;
            lastMoveNs = nowNs;
        }

        return distance;
    }

    public long position()
    {
        return lastPosition;
    }

    public long silenceNs()
    {
        return nowNs - lastMoveNs;
    }

    /** Time since the first move after the last pause. */
    public long ageNs()
    {
        return nowNs - firstMoveNs;
    }

    public boolean isQuiet()
    {
        return silenceNs() >= QUIET_NS;
    }

    /** Whether more is likely: a flow may pause for as long as it has lasted, so a short burst ends soon. */
    public boolean isFlowing()
    {
        return silenceNs() < Math.max(MIN_TICK_NS, Math.min(lastMoveNs - firstMoveNs, REST_NS));
    }
}
