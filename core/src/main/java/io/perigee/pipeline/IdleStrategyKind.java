package io.perigee.pipeline;

import io.perigee.platform.idle.Flow;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.util.function.LongSupplier;

import static io.perigee.platform.idle.WaitPlan.FOLLOW_UP_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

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

    /** Work that is no message, such as a slice for a catch-up reader, is often followed by more. */
    private static final WaitPlan BETWEEN_MESSAGES = new WaitPlan(FOLLOW_UP_NS, NAP_NS, NAP_NS);
    private static final WaitPlan WITHOUT_CLIENTS = new WaitPlan(FOLLOW_UP_NS, NAP_NS, TICK_NS);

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
        if (YIELD != this)
        {
            return new Waiter(plan(null, null));
        }

        final Flow messages = new Flow(position, clock.nanoTime());
        return new Waiter(() ->
        {
            messages.update(clock.nanoTime());
            return plan(messages, sessions);
        });
    }

    WaitPlan plan(final Flow messages, final LongSupplier sessions)
    {
        return switch (this)
        {
            case SPIN -> WaitPlan.SPIN;
            case BACKOFF -> WaitPlan.BACKOFF;
            case YIELD -> messages.isFlowing() ? WaitPlan.YIELD :
                messages.isQuiet() && 0 == sessions.getAsLong() ? WITHOUT_CLIENTS : BETWEEN_MESSAGES;
        };
    }
}
