package io.perigee.pipeline;

import io.perigee.transport.RestingIdleStrategy;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.util.Locale;
import java.util.function.LongSupplier;

/**
 * The strategy of an agent without work.
 */
public enum IdleStrategyKind
{
    /** Spin: the lowest latency, at the cost of a core for each thread. Use at most one thread less than cores. */
    SPIN,
    /** Yield while messages flow; after a short silence sleep until a doorbell rings, or else poll. */
    YIELD,
    /**
     * Spin, yield, then sleep for longer and longer: almost no CPU when idle, but up to a millisecond of latency, and
     * ten after a second without work.
     */
    BACKOFF;

    /**
     * The strategy of a name in any case.
     *
     * @deprecated use {@link #valueOf(String)}.
     */
    @Deprecated(since = "0.2")
    public static IdleStrategyKind of(final String name)
    {
        return valueOf(name.toUpperCase(Locale.ROOT));
    }

    /**
     * The default of version 0.1 for a number of cores.
     *
     * @deprecated the default is {@link #YIELD} on every machine.
     */
    @Deprecated(since = "0.2")
    public static IdleStrategyKind defaultFor(final int coreCount)
    {
        return coreCount <= 4 ? YIELD : SPIN;
    }

    /**
     * Create a strategy that does not watch the log, so that {@link #YIELD} never parks.
     *
     * @deprecated use {@link #newStrategy(LongSupplier, LongSupplier, NanoClock)}.
     */
    @Deprecated(since = "0.2")
    public IdleStrategy newStrategy()
    {
        return YIELD == this ? YieldingIdleStrategy.INSTANCE : newStrategy(null, null, null);
    }

    /**
     * Create a strategy for one agent; strategies have state.
     *
     * @param position of the log, which moves with each message.
     * @param sessions of clients.
     * @param clock    that is monotonic.
     * @return the strategy.
     */
    public IdleStrategy newStrategy(final LongSupplier position, final LongSupplier sessions, final NanoClock clock)
    {
        return switch (this)
        {
            case SPIN -> BusySpinIdleStrategy.INSTANCE;
            case YIELD -> new ParkingIdleStrategy(position, sessions, clock);
            case BACKOFF -> new RestingIdleStrategy();
        };
    }
}
