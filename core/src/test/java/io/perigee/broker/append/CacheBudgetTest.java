package io.perigee.broker.append;

import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;

class CacheBudgetTest
{
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long ALLOWED_LENGTH = INTERVAL_NS / CacheBudget.NS_PER_BYTE;

    private long nowNs = Long.MAX_VALUE - INTERVAL_NS;
    private final CacheBudget budget = new CacheBudget(nowNs);

    @Test
    void shouldCacheALastingRateUpToTheLimit()
    {
        assertEquals(10_000, cachedCount(10_000, ALLOWED_LENGTH));
    }

    @Test
    void shouldCacheOnlyTheStartOfAHigherRateAndResumeAfterIt()
    {
        assertEquals(8, cachedCount(10_000, CacheBudget.BURST_LENGTH / 9 + ALLOWED_LENGTH));
        assertEquals(100, cachedCount(100, ALLOWED_LENGTH / 2));
    }

    private int cachedCount(final int writeCount, final long lengthBytes)
    {
        int count = 0;
        for (int i = 0; i < writeCount; i++)
        {
            nowNs += INTERVAL_NS;
            count += budget.onWrite(lengthBytes, nowNs) ? 1 : 0;
        }
        return count;
    }
}
