package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.platform.idle.WaitPlan;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.BooleanSupplier;
import java.util.logging.Logger;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;

@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PollingTurnTest implements Agent
{
    private final PerigeeClient client =
        PerigeeClient.connect(new ClientContext().transportLauncher(() -> SharedTransport.lease(null)));
    private final SharedRunner runner = new SharedRunner(this, client.context(), () -> false);
    private final TaskThreads threads = new TaskThreads(2, Integer::toString, SystemNanoClock.INSTANCE);
    private final Queue<Runnable> arriving = new ConcurrentLinkedQueue<>();
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final Logger logger = Logger.getLogger("io.perigee.client");
    private final Queue<String> reports = new ConcurrentLinkedQueue<>();
    private volatile Thread lastPoller;

    @BeforeEach
    void before()
    {
        logger.setFilter((record) -> !reports.add(record.getMessage()));
        threads.pollWith(runner.pollingTurn());
        runner.start();
    }

    @AfterEach
    void after()
    {
        gate.complete(null);
        threads.close();
        runner.close(client::close);
        logger.setFilter(null);
    }

    @Test
    void shouldRunTasksInThePollingThreadUntilASilence()
    {
        final Thread poller = runInTurn(() -> {});

        await(() -> !runner.pollingTurn().isTaken() && poller != lastPoller);
    }

    @Test
    void shouldWakeTheLastPollerBeforeAThreadThatFellAsleepLater()
    {
        final CompletableFuture<Thread> helper = new CompletableFuture<>();
        threads.execute(() ->
        {
            helper.complete(Thread.currentThread());
            gate.join();
        });
        helper.join();
        awaitSleep(runInTurn(() -> {}));
        gate.complete(null);
        awaitSleep(helper.join());

        assertNotSame(helper.join(), CompletableFuture.supplyAsync(Thread::currentThread, threads).join());
    }

    @Test
    void shouldGoOnWhileATaskBlocksThePollingThread()
    {
        final Thread blocked = runInTurn(gate::join);
        final CompletableFuture<Thread> next = new CompletableFuture<>();
        arrive(() -> next.complete(Thread.currentThread()));

        assertNotSame(blocked, next.join());
        assertNotSame(blocked, runInTurn(() -> {}));
    }

    @Test
    void shouldReportABlockedPollingThreadOnce()
    {
        runInTurn(gate::join);
        await(() -> 0 != countReports("PG-1043"));
        runInTurn(gate::join);
        final long startNs = System.nanoTime();
        await(() -> System.nanoTime() - startNs > 6 * SharedRunner.REST_NS);

        assertEquals(1, countReports("PG-1043"));
    }

    @Test
    void shouldNotBlameATaskForACycleThatIsHeldUp()
    {
        final PollingTurn turn = new SharedRunner(this, client.context(), () -> false).pollingTurn();
        turn.tryTake(0, () -> {});

        turn.isServed(WaitPlan.REST_NS);
        turn.isServed(WaitPlan.REST_NS + WaitPlan.LULL_NS);

        assertEquals(1, countReports("the client's own work"));
        assertEquals(0, countReports("PG-1043"));
    }

    @Test
    void shouldGoOnAfterATaskThatThrows()
    {
        final Thread failed = runInTurn(() ->
        {
            Thread.currentThread().setUncaughtExceptionHandler((thread, ex) -> {});
            throw new AssertionError("of the application");
        });

        assertNotSame(failed, runInTurn(() -> {}));
    }

    @Test
    void shouldLetATaskCloseTheAgent()
    {
        final CompletableFuture<Void> closed = new CompletableFuture<>();
        runInTurn(() ->
        {
            runner.close(client::close);
            closed.complete(null);
        });

        closed.join();
    }

    @Test
    void shouldRunTasksAfterTheEndOfTheAgentWhileThePollingThreadBlocks() throws InterruptedException
    {
        runInTurn(gate::join);
        runner.close(client::close);
        final CountDownLatch hasRun = new CountDownLatch(1);
        threads.execute(hasRun::countDown);
        threads.close();

        hasRun.await();
    }

    @Override
    public int doWork()
    {
        lastPoller = Thread.currentThread();
        final Runnable task = arriving.poll();
        if (null == task)
        {
            return 0;
        }
        threads.execute(task);
        return 1;
    }

    @Override
    public String roleName()
    {
        return "probe";
    }

    /** Returns when the thread that has polled for the task has begun to run it. */
    private Thread runInTurn(final Runnable task)
    {
        Thread poller = null;
        while (null == poller)
        {
            final CompletableFuture<Thread> begun = new CompletableFuture<>();
            arrive(() ->
            {
                final boolean isInTurn = Thread.currentThread() == lastPoller && !runner.isInCycle() &&
                    runner.pollingTurn().isHeldByCaller();
                begun.complete(isInTurn ? Thread.currentThread() : null);
                if (isInTurn)
                {
                    task.run();
                }
            });
            poller = begun.join();
        }
        return poller;
    }

    private long countReports(final String text)
    {
        return reports.stream().filter((report) -> report.contains(text)).count();
    }

    private void awaitSleep(final Thread thread)
    {
        await(() -> Thread.State.TIMED_WAITING == thread.getState() && !runner.pollingTurn().isTaken());
    }

    private void arrive(final Runnable task)
    {
        arriving.add(task);
        runner.wake();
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
