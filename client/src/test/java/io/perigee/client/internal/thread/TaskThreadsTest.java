package io.perigee.client.internal.thread;

import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(30)
class TaskThreadsTest
{
    private static final int MAX_THREADS = 3;

    private final AtomicInteger failures = new AtomicInteger();
    private final TaskThreads threads = new TaskThreads(MAX_THREADS, (task) ->
    {
        final Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.setUncaughtExceptionHandler((failed, ex) -> failures.incrementAndGet());
        return thread;
    }, SystemNanoClock.INSTANCE);

    @AfterEach
    void close()
    {
        threads.close();
    }

    /** Pauses are as long as a thread polls, so that many tasks meet one that is about to sleep. */
    @Test
    void shouldRunEachTaskOnce()
    {
        final AtomicInteger count = new AtomicInteger();
        for (int i = 1; i <= 5_000; i++)
        {
            threads.execute(count::incrementAndGet);
            if (0 == i % 5)
            {
                LockSupport.parkNanos(150_000 + i * 37 % 150_000);
            }
            if (0 == i % 500)
            {
                await(count, i);
            }
        }
        assertTrue(threads.threadCount() <= MAX_THREADS);
    }

    @Test
    void shouldRunTasksWhileOthersWaitForThem() throws Exception
    {
        final CyclicBarrier barrier = new CyclicBarrier(MAX_THREADS + 1);
        for (int round = 0; round < 100; round++)
        {
            for (int i = 0; i < MAX_THREADS; i++)
            {
                threads.execute(() ->
                {
                    try
                    {
                        barrier.await();
                    }
                    catch (final Exception ex)
                    {
                        throw new IllegalStateException(ex);
                    }
                });
            }
            barrier.await();
        }
        assertEquals(MAX_THREADS, threads.threadCount());
    }

    @Test
    void shouldGoOnAfterATaskThatThrows()
    {
        final AtomicInteger count = new AtomicInteger();
        for (int i = 0; i < 100; i++)
        {
            threads.execute(() ->
            {
                throw new IllegalStateException();
            });
            threads.execute(count::incrementAndGet);
        }
        await(count, 100);
        await(failures, 100);
    }

    @Test
    void shouldEndIdleThreadsWhenItIsClosed() throws Exception
    {
        final CountDownLatch started = new CountDownLatch(1);
        threads.execute(started::countDown);
        started.await();
        threads.close();

        awaitThreads(0);
        final AtomicInteger count = new AtomicInteger();
        threads.execute(count::incrementAndGet);
        await(count, 1);
        awaitThreads(0);
    }

    private void awaitThreads(final int count)
    {
        while (count != threads.threadCount())
        {
            Thread.yield();
        }
    }

    private static void await(final AtomicInteger count, final int expected)
    {
        while (count.get() != expected)
        {
            Thread.yield();
        }
    }
}
