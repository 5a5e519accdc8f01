package io.perigee.faultlab.stress;

import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;

/**
 * The loop and the waits of a stress test. Each round awaits its own effects, so that no later round can make up for a
 * lost wake-up. A slow machine has fewer rounds; no test judges how long a round takes.
 */
public final class Rounds
{
    static final boolean IS_LONG = Boolean.getBoolean("test.long");

    private static final long DURATION_NS = TimeUnit.SECONDS.toNanos(IS_LONG ? 15 : 1);
    private static final int SPINS = 500;
    private static final int YIELDS = 200;
    private static final long SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** A wait counts its sleeps and not the time, so that a pause of the machine does not end it. */
    private static final int MAX_SLEEPS = 30_000;

    private Rounds()
    {
    }

    /** Run rounds until the time is over. Their numbers start at 1. */
    public static void repeat(final IntConsumer round)
    {
        try
        {
            round.accept(1);
            final long startNs = System.nanoTime();
            for (int number = 2; System.nanoTime() - startNs < DURATION_NS; number++)
            {
                round.accept(number);
            }
        }
        catch (final AssertionError | RuntimeException failure)
        {
            // This ends the JVM before the test closes its objects, which could wait for a thread that is stuck.
            Thread.getDefaultUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        }
    }

    /** Spins at first, so that the caller's next step meets the other thread right after its last one. */
    public static void await(final String what, final BooleanSupplier condition)
    {
        for (int i = 0; !condition.getAsBoolean(); i++)
        {
            if (i < SPINS)
            {
                Thread.onSpinWait();
            }
            else if (i < SPINS + YIELDS)
            {
                Thread.yield();
            }
            else if (i < SPINS + YIELDS + MAX_SLEEPS)
            {
                LockSupport.parkNanos(SLEEP_NS);
            }
            else
            {
                throw new AssertionError("waited in vain until " + what);
            }
        }
    }

    /** Spin for a random time in a range, which moves the caller's next step across the steps of another thread. */
    public static void jitter(final long minNs, final long maxNs)
    {
        final long endNs = System.nanoTime() + ThreadLocalRandom.current().nextLong(minNs, maxNs);
        while (System.nanoTime() - endNs < 0)
        {
            Thread.onSpinWait();
        }
    }

    /** From 0 to before the bound. */
    public static int random(final int bound)
    {
        return ThreadLocalRandom.current().nextInt(bound);
    }

    public static Thread start(final Runnable task)
    {
        final Thread thread = new Thread(task);
        thread.start();
        return thread;
    }

    public static void join(final Thread thread)
    {
        await("a thread of the test ends", () -> !thread.isAlive());
    }
}
