package io.perigee.client.internal.shared.thread;

import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TaskThreadsTest
{
    private static final int MAX_THREADS = 3;

    private final AtomicInteger failures = new AtomicInteger();
    private final Workers workers = new Workers();
    private final List<TaskThreads> clients = new ArrayList<>();
    private final TaskThreads threads = newClient();

    @AfterEach
    void close()
    {
        clients.forEach(TaskThreads::close);
        awaitThreads(0);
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
        assertEquals(5_000, count.get());
    }

    @Test
    void shouldLetEachClientBlockItsLimitOfCallsAndNoMore()
    {
        IntStream.range(0, 4).forEach((i) -> newClient());
        for (int round = 0; round < 100; round++)
        {
            final CompletableFuture<Void> gate = new CompletableFuture<>();
            final AtomicInteger begun = new AtomicInteger();
            final AtomicInteger early = new AtomicInteger();
            for (final TaskThreads client : clients)
            {
                IntStream.range(0, MAX_THREADS).forEach((i) -> client.execute(() ->
                {
                    begun.incrementAndGet();
                    gate.join();
                }));
                client.execute(() ->
                {
                    early.addAndGet(gate.isDone() ? 0 : 1);
                    begun.incrementAndGet();
                });
            }
            await(begun, clients.size() * MAX_THREADS);
            gate.complete(null);
            await(begun, clients.size() * (MAX_THREADS + 1));

            assertEquals(0, early.get());
        }
    }

    @Test
    void shouldServeOtherClientsWhenACallBlocksAfterBriefOnes()
    {
        IntStream.range(0, 7).forEach((i) -> newClient());
        final AtomicInteger count = new AtomicInteger();
        for (int round = 1; round <= 300; round++)
        {
            final CompletableFuture<Void> gate = new CompletableFuture<>();
            count.set(0);
            for (int burst = 1; burst <= 20; burst++)
            {
                clients.forEach((client) -> client.execute(count::incrementAndGet));
                await(count, burst * clients.size());
            }

            count.set(0);
            threads.execute(gate::join);
            clients.forEach((client) -> client.execute(count::incrementAndGet));
            await(count, clients.size());
            gate.complete(null);
        }
    }

    @Test
    void shouldNeedFewThreadsForManyClients()
    {
        final Set<Thread> used = ConcurrentHashMap.newKeySet();
        for (int i = 0; i < 1_000; i++)
        {
            used.add(CompletableFuture.supplyAsync(Thread::currentThread, newClient()).join());
        }

        assertTrue(used.size() < 100, used.size() + " threads");
    }

    @Test
    void shouldGiveEachCallTheNameAndClassLoaderOfItsClient()
    {
        final Thread caller = Thread.currentThread();
        final ClassLoader own = caller.getContextClassLoader();
        final List<ClassLoader> loaders = List.of(own, new ClassLoader(own) {}, new ClassLoader(own) {});
        for (final ClassLoader loader : loaders.subList(1, loaders.size()))
        {
            caller.setContextClassLoader(loader);
            newClient();
        }
        caller.setContextClassLoader(own);

        for (int i = 0; i < 300; i++)
        {
            final int index = i % clients.size();
            CompletableFuture.runAsync(() ->
            {
                assertSame(loaders.get(index), Thread.currentThread().getContextClassLoader());
                assertTrue(Thread.currentThread().getName().startsWith("client" + index + "_"));
                assertFalse(Thread.currentThread().isDaemon() || Thread.currentThread().isInterrupted());
                assertTrue(0 == index || Thread.NORM_PRIORITY == Thread.currentThread().getPriority());
                Thread.currentThread().interrupt();
                Thread.currentThread().setPriority(0 == index ? Thread.MIN_PRIORITY : Thread.NORM_PRIORITY);
            }, clients.get(index)).join();
        }
    }

    @Test
    void shouldGoOnAfterATaskThatThrows()
    {
        final AtomicInteger count = new AtomicInteger();
        for (int i = 0; i < 100; i++)
        {
            threads.execute(() ->
            {
                Thread.currentThread().setUncaughtExceptionHandler((thread, ex) -> failures.incrementAndGet());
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

    private TaskThreads newClient()
    {
        final String prefix = "client" + clients.size() + "_";
        clients.add(new TaskThreads(workers, MAX_THREADS, (number) -> prefix + number, SystemNanoClock.INSTANCE));
        return clients.get(clients.size() - 1);
    }

    private void awaitThreads(final int count)
    {
        while (count != workers.threadCount())
        {
            Thread.yield();
        }
    }

    private static void await(final AtomicInteger count, final int expected)
    {
        while (count.get() < expected)
        {
            Thread.yield();
        }
    }
}
