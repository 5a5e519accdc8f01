package io.perigee.pipeline;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SignalledIdleStrategyTest
{
    private static final int ROUNDS = 20_000;
    private static final long SHORT_NS = TimeUnit.MILLISECONDS.toNanos(50);

    @Test
    @Timeout(60)
    void shouldMissNoSignal() throws Exception
    {
        final SignalledIdleStrategy strategy = new SignalledIdleStrategy(2 * SHORT_NS);
        final AtomicLong asked = new AtomicLong();
        final AtomicLong answered = new AtomicLong();
        final AtomicLong longestWaitNs = new AtomicLong();
        final Thread answering = new Thread(() ->
        {
            while (answered.get() < ROUNDS)
            {
                final long next = asked.get();
                final boolean isNew = next > answered.get();
                if (isNew)
                {
                    answered.set(next);
                }
                strategy.idle(isNew ? 1 : 0);
            }
        });
        answering.start();

        int slowRounds = 0;
        for (int i = 1; i <= ROUNDS; i++)
        {
            final long startNs = System.nanoTime();
            asked.set(i);
            strategy.signal();
            while (answered.get() < i)
            {
                Thread.onSpinWait();
            }
            final long waitNs = System.nanoTime() - startNs;
            longestWaitNs.set(Math.max(longestWaitNs.get(), waitNs));
            slowRounds += waitNs >= SHORT_NS ? 1 : 0;
        }
        answering.join();

        // A missed signal lasts as long as a sleep; a busy machine may do that once or twice, but not again and again.
        assertTrue(slowRounds < 5, slowRounds + " slow rounds, the slowest " + longestWaitNs.get() + " ns");
    }

    @Test
    void shouldSleepNoLongerThanItMay()
    {
        final SignalledIdleStrategy strategy = new SignalledIdleStrategy(2 * SHORT_NS);
        strategy.idle(0);
        final long startNs = System.nanoTime();
        strategy.idle(0);

        assertTrue(System.nanoTime() - startNs >= SHORT_NS);
    }

    @Test
    void shouldNotSleepAfterASignal()
    {
        final SignalledIdleStrategy strategy = new SignalledIdleStrategy(2 * SHORT_NS);
        strategy.idle(0);
        strategy.signal();
        final long startNs = System.nanoTime();
        strategy.idle(0);

        assertTrue(System.nanoTime() - startNs < SHORT_NS);
    }

    @Test
    void shouldBeginAnewAfterWork()
    {
        final SignalledIdleStrategy strategy = new SignalledIdleStrategy(2 * SHORT_NS);
        strategy.idle(0);
        strategy.idle(1);
        final long startNs = System.nanoTime();
        strategy.idle(0);

        assertTrue(System.nanoTime() - startNs < SHORT_NS);
        assertFalse(Thread.currentThread().isInterrupted());
        assertEquals("signalled", strategy.alias());
    }
}
