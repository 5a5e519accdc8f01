package io.perigee.transport.aeron.driver;

import io.perigee.transport.RestingIdleStrategy;
import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.BusySpinIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemNanoClock;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Idle strategies of driver threads. A strategy has state, so every thread gets one of its own.
 */
final class IdleStrategies
{
    private static final int MAX_YIELDS = 20;
    private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);
    private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(8);
    /** A driver has internal work ten times a second, so it must rest after a shorter time. */
    private static final int IDLES_BEFORE_REST = 45;

    private IdleStrategies()
    {
    }

    static void check(final String name)
    {
        named(name, () -> 0, () -> 0, new Lull(), new PeerWait());
    }

    /**
     * Create a strategy for one thread.
     *
     * @param name          {@code spin}, {@code yield} or {@code backoff}.
     * @param datagramBytes that the driver has sent and received; read by its threads only.
     * @param eventPosition of the driver's broadcast to its clients.
     * @return the strategy.
     * @throws IllegalArgumentException if the name is unknown.
     */
    static IdleStrategy named(
        final String name,
        final LongSupplier datagramBytes,
        final LongSupplier eventPosition,
        final Lull lull,
        final PeerWait peerWait)
    {
        return switch (name)
        {
            case "spin" -> BusySpinIdleStrategy.INSTANCE;
            case "yield" -> new TrafficIdleStrategy(
                datagramBytes, eventPosition, SystemNanoClock.INSTANCE, lull, peerWait);
            case "backoff" -> new RestingIdleStrategy(
                MAX_YIELDS, MIN_PARK_NS, MAX_PARK_NS, IDLES_BEFORE_REST, REST_NS);
            default -> throw new IllegalArgumentException(
                "idle strategy '" + name + "' is none of spin, yield and backoff");
        };
    }
}
