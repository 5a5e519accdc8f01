package io.perigee.client.internal.shared.thread;

import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.lang.management.ManagementFactory;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The timeout is shorter than the sleep of a worker, after which a lost request would be found. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WorkersTest
{
    private static final Runnable NOTHING = () -> {};

    /** Runs once, when a worker has found no request and is not yet among the sleepers: it reads the clock then. */
    private final AtomicReference<Runnable> beforeSleep = new AtomicReference<>(NOTHING);
    private volatile Consumer<Runnable> starter = (worker) -> ClientThreads.start("worker", worker);
    private final Workers workers = new Workers(this::readClock, (worker) -> starter.accept(worker));
    private final TaskThreads client = newClient();

    @AfterEach
    void close()
    {
        client.close();
        await(() -> 0 == workers.threadCount());
    }

    @Test
    void shouldServeARequestThatGotNoThreadBeforeAWorkerSleeps()
    {
        final CompletableFuture<Thread> second = new CompletableFuture<>();
        beforeSleep.set(() ->
        {
            starter = WorkersTest::refuse;
            client.execute(() -> second.complete(Thread.currentThread()));
        });

        assertSame(call(), second.join());
    }

    @Test
    void shouldWakeAWorkerThatFellAsleepWhileAStartFailed()
    {
        final CompletableFuture<Void> isIdle = new CompletableFuture<>();
        final CompletableFuture<Void> isStarting = new CompletableFuture<>();
        beforeSleep.set(() ->
        {
            isIdle.complete(null);
            isStarting.join();
        });
        final Thread only = call();
        isIdle.join();
        starter = (worker) ->
        {
            isStarting.complete(null);
            awaitSleep(only);
            refuse(worker);
        };

        assertSame(only, call());
    }

    @Test
    void shouldThrowWithoutAnyThreadAndRunTheTaskWithTheNextOne()
    {
        final Consumer<Runnable> working = starter;
        final CompletableFuture<Void> first = new CompletableFuture<>();
        starter = WorkersTest::refuse;
        assertThrows(OutOfMemoryError.class, () -> client.execute(() -> first.complete(null)));
        assertEquals(0, workers.threadCount());

        starter = working;
        client.execute(NOTHING);

        first.join();
    }

    @Test
    void shouldClearAnInterruptThatComesBeforeAVisit()
    {
        starter = (worker) -> ClientThreads.start("worker", () ->
        {
            Thread.currentThread().interrupt();
            worker.run();
        });

        assertFalse(CompletableFuture.supplyAsync(Thread::interrupted, client).join());
    }

    @Test
    void shouldLetTheWorkersOfOtherClientsSleepThroughAClose()
    {
        final Thread worker = call();
        awaitSleep(worker);
        final long sleepCount = sleepCount(worker);

        for (int i = 0; i < 1_000; i++)
        {
            newClient().close();
            awaitSleep(worker);
            Thread.yield();
        }

        // A park may return without a reason.
        assertTrue(sleepCount(worker) - sleepCount < 5);
    }

    private Thread call()
    {
        return CompletableFuture.supplyAsync(Thread::currentThread, client).join();
    }

    private TaskThreads newClient()
    {
        return new TaskThreads(workers, 2, Integer::toString, SystemNanoClock.INSTANCE);
    }

    private long readClock()
    {
        beforeSleep.getAndSet(NOTHING).run();
        return 0;
    }

    private void awaitSleep(final Thread worker)
    {
        await(() -> workers.isAsleep(worker) && Thread.State.TIMED_WAITING == worker.getState());
    }

    private static void refuse(final Runnable worker)
    {
        throw new OutOfMemoryError("unable to create native thread");
    }

    @SuppressWarnings("deprecation")
    private static long sleepCount(final Thread thread)
    {
        return ManagementFactory.getThreadMXBean().getThreadInfo(thread.getId()).getWaitedCount();
    }

    private static void await(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            assertFalse(Thread.interrupted());
            Thread.yield();
        }
    }
}
