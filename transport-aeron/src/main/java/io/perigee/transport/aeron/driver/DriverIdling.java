package io.perigee.transport.aeron.driver;

import io.perigee.platform.idle.Flow;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;

import java.util.function.LongSupplier;

import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.REST_NS;
import static io.perigee.platform.idle.WaitPlan.TICK_NS;

/**
 * The plans of driver threads that poll their sockets, for each value of {@link MediaDriverContext#IDLE_STRATEGY}.
 */
enum DriverIdling
{
    SPIN, YIELD, BACKOFF;

    /** For shared memory the driver only moves limits: after each eighth of a window, and soon again. */
    static final WaitPlan FLOW_CONTROL = new WaitPlan(0, NAP_NS, TICK_NS);
    /** A driver has internal work ten times a second, so it must rest early. */
    private static final WaitPlan EARLY_REST = WaitPlan.BACKOFF.resting(WaitPlan.MAX_TICK_NS, REST_NS);

    static DriverIdling named(final String name)
    {
        return switch (name)
        {
            case "spin" -> SPIN;
            case "yield" -> YIELD;
            case "backoff" -> BACKOFF;
            default -> throw new IllegalArgumentException(
                "idle strategy '" + name + "' is none of spin, yield and backoff");
        };
    }

    WaitPlan plan(final Flow datagrams)
    {
        if (YIELD != this)
        {
            return SPIN == this ? WaitPlan.SPIN : EARLY_REST;
        }

        return datagrams.isQuiet() ? FLOW_CONTROL : datagrams.silenceNs() < MIN_TICK_NS ? WaitPlan.YIELD : WaitPlan.NAP;
    }

    /** For a thread that Aeron starts. */
    Waiter newWaiter(final LongSupplier datagramBytes)
    {
        final Flow datagrams = new Flow(datagramBytes, System.nanoTime());
        return SPIN == this ? new Waiter(WaitPlan.SPIN) : new Waiter(() ->
        {
            datagrams.update(System.nanoTime());
            return plan(datagrams);
        });
    }
}
