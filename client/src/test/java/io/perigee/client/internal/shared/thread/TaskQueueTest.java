package io.perigee.client.internal.shared.thread;

import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(30)
class TaskQueueTest
{
    private static final int THREADS = 4;

    @Test
    void shouldKeepTheOrderOfTasks()
    {
        final TaskQueue queue = new TaskQueue();
        final List<Integer> order = new ArrayList<>();
        queue.add(new Runnable[]{() -> order.add(0), () -> order.add(1)});
        queue.add(new Runnable[0]);
        queue.add(new Runnable[]{() -> order.add(2)});
        for (int i = 0; i < 3; i++)
        {
            assertFalse(queue.isEmpty());
            queue.poll().run();
        }

        assertEquals(List.of(0, 1, 2), order);
        assertTrue(queue.isEmpty());
        assertNull(queue.poll());
    }

    @Test
    void shouldRunTasksOfOneRunAtTheSameTime()
    {
        final TaskThreads threads = new TaskThreads(THREADS, Integer::toString, SystemNanoClock.INSTANCE);
        final Phaser meeting = new Phaser(THREADS + 1);
        for (int round = 0; round < 20; round++)
        {
            final Runnable[] run = new Runnable[THREADS];
            Arrays.fill(run, (Runnable)meeting::arriveAndAwaitAdvance);
            threads.executeAll(run);
            assertEquals(round + 1, meeting.arriveAndAwaitAdvance());
        }
        threads.close();
    }

    @Test
    void shouldRunEachTaskOnceWhileManyThreadsAddAndTake() throws Exception
    {
        final int runLength = 5;
        final AtomicIntegerArray counts = new AtomicIntegerArray(THREADS * runLength * 2_000);
        final CountDownLatch done = new CountDownLatch(counts.length());
        final TaskThreads threads = new TaskThreads(THREADS, Integer::toString, SystemNanoClock.INSTANCE);
        for (int t = 0; t < THREADS; t++)
        {
            final int first = t * runLength;
            new Thread(() ->
            {
                for (int from = first; from < counts.length(); from += THREADS * runLength)
                {
                    threads.executeAll(IntStream.range(from, from + runLength).<Runnable>mapToObj((i) -> () ->
                    {
                        counts.incrementAndGet(i);
                        done.countDown();
                    }).toArray(Runnable[]::new));
                }
            }).start();
        }
        done.await();
        threads.close();

        assertTrue(IntStream.range(0, counts.length()).allMatch((i) -> 1 == counts.get(i)));
    }
}
