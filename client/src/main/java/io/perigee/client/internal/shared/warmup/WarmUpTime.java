package io.perigee.client.internal.shared.warmup;

import io.perigee.client.internal.shared.thread.ClientRuntime;
import org.agrona.concurrent.NanoClock;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The end and the pauses of a warm-up. It sleeps instead of polling, which leaves the cores to the compilers.
 */
public final class WarmUpTime
{
    /** Linux adds about 50 us. */
    private static final long PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(10);

    private final ReentrantLock lock = new ReentrantLock();
    private final Condition never = lock.newCondition();
    private final NanoClock clock;
    private final long startNs;
    private final LongSupplier limitNs;
    private final BooleanSupplier isCancelled;

    /** @param limitNs from the start; it may change. */
    public WarmUpTime(final NanoClock clock, final LongSupplier limitNs, final BooleanSupplier isCancelled)
    {
        this.clock = clock;
        this.limitNs = limitNs;
        this.isCancelled = isCancelled;
        startNs = clock.nanoTime();
    }

    /** Also true after an interrupt, whose flag stays set. */
    public boolean isCancelled()
    {
        return isCancelled.getAsBoolean() || Thread.currentThread().isInterrupted();
    }

    public boolean isOver()
    {
        return elapsedNs() >= limitNs.getAsLong() || isCancelled();
    }

    public Duration elapsed()
    {
        return Duration.ofNanos(elapsedNs());
    }

    long elapsedNs()
    {
        return clock.nanoTime() - startNs;
    }

    /** At least a millisecond, so that it can be a timeout. */
    public Duration remaining()
    {
        return Duration.ofMillis(Math.max(1, Duration.ofNanos(limitNs.getAsLong()).minus(elapsed()).toMillis()));
    }

    /** Sleep for long enough that the next message travels alone. */
    public void pause()
    {
        lock.lock();
        try
        {
            ClientRuntime.current().awaitNanos(never, PAUSE_NS);
        }
        catch (final InterruptedException ignored)
        {
            Thread.currentThread().interrupt();
        }
        finally
        {
            lock.unlock();
        }
    }

    /** Pause until a condition holds or the warm-up is over. */
    public void await(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean() && !isOver())
        {
            pause();
        }
    }
}
