package io.perigee.transport;

import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

import java.util.concurrent.TimeUnit;

/**
 * Backs off up to a millisecond. After a longer time without work it rests for several milliseconds at a time, until
 * there is work again. So an idle process takes almost no CPU, and one with occasional work still wakes within a
 * millisecond.
 * <p>
 * Stateful: create one for each agent.
 */
public final class RestingIdleStrategy implements IdleStrategy
{
    /** Value of {@link #alias()}. */
    public static final String ALIAS = "resting";
    private static final long MAX_SPINS = 10;
    private static final int MAX_YIELDS = 20;
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** Nearly all of them park for a millisecond, so these are about a second. */
    private static final int IDLES_BEFORE_REST = 1_000;
    /** The agent's own work may go on in steps with another thread. */
    private static final int MAX_IDLES_BEFORE_LULL = 20;

    private final IdleStrategy active;
    private final long restNs;
    private final Lull lull;
    private final long lullRestNs;
    private final int idlesBeforeRest;
    private final int idlesBeforeLull;
    private int idles;

    /**
     * Create a strategy for data: park up to a millisecond, rest after a second.
     */
    public RestingIdleStrategy()
    {
        this(MAX_YIELDS, MIN_PARK_NS, MAX_PARK_NS, IDLES_BEFORE_REST, REST_NS);
    }

    /**
     * Create a strategy for other agents.
     *
     * @param maxYields       how often to yield before the first park; 0 for a background thread.
     * @param minParkNs       first time to park.
     * @param maxParkNs       longest time to park, before the rest.
     * @param idlesBeforeRest after so many idle cycles rest.
     * @param restNs          how long a rest takes.
     */
    public RestingIdleStrategy(
        final int maxYields,
        final long minParkNs,
        final long maxParkNs,
        final int idlesBeforeRest,
        final long restNs)
    {
        this(maxYields, minParkNs, maxParkNs, idlesBeforeRest, restNs, new Lull(), restNs);
    }

    /**
     * Create a strategy for a background agent of a broker, which rests sooner and longer during a lull.
     */
    public RestingIdleStrategy(
        final int maxYields,
        final long minParkNs,
        final long maxParkNs,
        final int idlesBeforeRest,
        final long restNs,
        final Lull lull,
        final long lullRestNs)
    {
        this.active = new BackoffIdleStrategy(MAX_SPINS, maxYields, minParkNs, maxParkNs);
        this.restNs = restNs;
        this.lull = lull;
        this.lullRestNs = lullRestNs;
        this.idlesBeforeRest = idlesBeforeRest;
        this.idlesBeforeLull = Math.min(MAX_IDLES_BEFORE_LULL, idlesBeforeRest / 8);
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            reset();
        }
        else
        {
            idle();
        }
    }

    @Override
    public void idle()
    {
        if (idles < idlesBeforeRest && (idles < idlesBeforeLull || !lull.isOn()))
        {
            idles++;
            active.idle();
        }
        else
        {
            lull.park(restNs, lullRestNs);
        }
    }

    @Override
    public void reset()
    {
        if (0 != idles)
        {
            idles = 0;
            active.reset();
        }
    }

    @Override
    public String alias()
    {
        return ALIAS;
    }
}
