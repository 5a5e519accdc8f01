package io.perigee.pipeline;

import io.perigee.transport.idle.Doorbell;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.YieldingIdleStrategy;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Yields while messages flow and parks after a short silence.
 * <p>
 * One for each agent: it keeps state.
 */
final class ParkingIdleStrategy implements IdleStrategy
{
    /** Silence after which to park: long enough for a hundred messages a second. */
    static final long SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(10);
    /** The same after a short burst, such as a slave gets for each force of its master. */
    static final long MIN_SILENCE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** With the 50 us and more that Linux adds, the first message after a silence waits for 80 us at the median. */
    static final long PARK_NS = TimeUnit.MICROSECONDS.toNanos(100);
    /** Silence after which a server without clients need not react as fast. */
    static final long LONG_SILENCE_NS = TimeUnit.SECONDS.toNanos(10);
    static final long LONG_PARK_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** Work that is no message, such as a keep-alive or a slice for a catch-up reader, is often followed by more. */
    static final int YIELDS_AFTER_WORK = 50;
    /** Reading the clock takes longer than a look for frames. */
    static final int YIELDS_PER_CLOCK_READING = 16;
    /** A subscriber on the same core would otherwise run once in a time slice, and its buffer holds less than that. */
    private static final int BUSY_CYCLES_PER_YIELD = 2;

    private final LongSupplier position;
    private final LongSupplier sessions;
    private final NanoClock clock;
    private final Sleep sleep;
    private long lastPosition;
    private long lastMessageNs;
    /** Of the first message after the last silence. */
    private long firstMessageNs;
    private int idles;
    private int busyCycles;

    /** Idles the thread once during a silence. */
    interface Sleep
    {
        /** @param parkNs longest time to sleep if nothing wakes the thread for a frame. */
        void sleep(long silenceNs, long parkNs);
    }

    /**
     * Create for one agent that nothing wakes.
     *
     * @param position of the log, which moves with each message.
     * @param sessions of clients, which could send at any time.
     * @param clock    that is monotonic.
     */
    ParkingIdleStrategy(final LongSupplier position, final LongSupplier sessions, final NanoClock clock)
    {
        this(position, sessions, clock, (silenceNs, parkNs) -> Doorbell.NONE.park(parkNs));
    }

    ParkingIdleStrategy(
        final LongSupplier position, final LongSupplier sessions, final NanoClock clock, final Sleep sleep)
    {
        this.sleep = sleep;
        this.position = position;
        this.sessions = sessions;
        this.clock = clock;
        this.lastPosition = position.getAsLong();
        this.lastMessageNs = clock.nanoTime() - 2 * SILENCE_NS;
        this.firstMessageNs = lastMessageNs;
    }

    @Override
    public void idle(final int workCount)
    {
        if (workCount > 0)
        {
            busyCycles = 0 == idles ? busyCycles + 1 : 1;
            reset();
            if (0 == busyCycles % BUSY_CYCLES_PER_YIELD)
            {
                YieldingIdleStrategy.INSTANCE.idle();
            }
        }
        else if (idles < YIELDS_AFTER_WORK)
        {
            idles++;
            YieldingIdleStrategy.INSTANCE.idle();
        }
        else
        {
            final long silenceNs = silenceNs();
            if (silenceNs >= Math.max(MIN_SILENCE_NS, Math.min(lastMessageNs - firstMessageNs, SILENCE_NS)))
            {
                sleep.sleep(silenceNs, parkNs(silenceNs));
            }
            else
            {
                idles -= YIELDS_PER_CLOCK_READING;
                YieldingIdleStrategy.INSTANCE.idle();
            }
        }
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    /** Idle without yields while messages flow. After a silence, work such as a catch-up read keeps its yields. */
    void idlePatiently()
    {
        final long silenceNs = silenceNs();
        if (silenceNs < SILENCE_NS)
        {
            idles = YIELDS_AFTER_WORK;
            sleep.sleep(silenceNs, PARK_NS);
        }
        else
        {
            idle();
        }
    }

    long parkNs(final long silenceNs)
    {
        return silenceNs >= LONG_SILENCE_NS && 0 == sessions.getAsLong() ? LONG_PARK_NS : PARK_NS;
    }

    private long silenceNs()
    {
        final long nowNs = clock.nanoTime();
        final long newPosition = position.getAsLong();
        if (newPosition != lastPosition)
        {
            lastPosition = newPosition;
            firstMessageNs = nowNs - lastMessageNs > 3 * SILENCE_NS / 2 ? nowNs : firstMessageNs;
            lastMessageNs = nowNs;
        }

        return nowNs - lastMessageNs;
    }

    @Override
    public void reset()
    {
        idles = 0;
    }

    @Override
    public String alias()
    {
        return "parking";
    }
}
