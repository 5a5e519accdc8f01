package io.perigee.client.internal.classic.producer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Collections;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(20)
class InFlightLimitTest
{
    @Test
    void shouldBoundNumberAndBytesButTakeOneLongSend()
    {
        final InFlightLimit limit = new InFlightLimit(2, 100);
        assertTrue(limit.tryAcquire(Integer.MAX_VALUE));
        assertFalse(limit.tryAcquire(1));
        limit.release(Integer.MAX_VALUE);
        assertTrue(limit.tryAcquire(60));
        assertFalse(limit.tryAcquire(41));
        assertTrue(limit.tryAcquire(1));
        assertFalse(limit.tryAcquire(1));
        assertEquals(2, limit.sends());
    }

    @Test
    void shouldLeaveTheLongestSendOutOfThePace()
    {
        final int mib = 1024 * 1024;
        final InFlightLimit limit = new InFlightLimit(10, 100 * mib);
        assertTrue(limit.tryAcquire(1000, 2 * mib));
        assertTrue(limit.tryAcquire(4 * mib, 2 * mib));
        assertTrue(limit.tryAcquire(1000, 2 * mib));
        assertFalse(limit.tryAcquire(3 * mib, 2 * mib));

        limit.release(4 * mib);
        assertTrue(limit.tryAcquire(mib, 2 * mib));
        assertTrue(limit.tryAcquire(mib, 2 * mib));
        assertFalse(limit.tryAcquire(mib, 2 * mib));
    }

    @Test
    void shouldWakeEachWaitingThread() throws Exception
    {
        final InFlightLimit limit = new InFlightLimit(1, 100);
        final Callable<Integer> sender = () ->
        {
            int most = 0;
            for (int i = 0; i < 5_000 && limit.acquire(1, Long.MAX_VALUE); i++)
            {
                most = Math.max(most, limit.sends());
                limit.release(1);
            }
            return most;
        };
        final ExecutorService threads = Executors.newCachedThreadPool();
        try
        {
            for (final Future<Integer> most : threads.invokeAll(Collections.nCopies(4, sender)))
            {
                assertEquals(1, most.get());
            }
        }
        finally
        {
            threads.shutdownNow();
        }
    }
}
