package io.perigee.platform.idle;

import java.util.function.LongSupplier;

import static io.perigee.platform.idle.WaitPlan.MAX_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.QUIET_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.SILENCE_NS;

/**
 * Watches a position that moves with traffic. Work counts cannot do that, because they include keep-alives and timers.
 * It starts quiet. For one thread; all times are as of its last update.
 */
public final class Flow
{
    /** A spell of moves is over after so many times its length. */
    private static final int SPELL_FACTOR = 4;

    private final LongSupplier position;
    private long lastPosition;
    /** The first move after the last {@link WaitPlan#SILENCE_NS}. */
    private long spellStartNs;
    private long nowNs;
    private long firstMoveNs;
    private long lastMoveNs;

    public Flow(final LongSupplier position, final long nowNs)
    {
        this.position = position;
        this.nowNs = nowNs;
        lastMoveNs = nowNs - QUIET_NS;
        firstMoveNs = lastMoveNs;
        spellStartNs = lastMoveNs;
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
            spellStartNs = silenceNs() >= SILENCE_NS ? nowNs : spellStartNs;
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

    /** Whether the silence has lasted for a time, or for less after a lone move, such as the bookmark of a relay. */
    public boolean isOver(final long afterNs)
    {
        return silenceNs() >= Math.min(afterNs, Math.max(MAX_TICK_NS, SPELL_FACTOR * (lastMoveNs - spellStartNs)));
    }

    /** Whether more is likely: a flow may pause for as long as it has lasted, so a short burst ends soon. */
    public boolean isFlowing()
    {
        return silenceNs() < Math.max(MIN_TICK_NS, Math.min(lastMoveNs - firstMoveNs, REST_NS));
    }
}
