package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.faultlab.stress.OptimizedJvm;
import io.perigee.faultlab.stress.Rounds;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;

import static org.junit.jupiter.api.Assertions.assertEquals;

/** Two clients share the turn of one agent, as producers do. */
@Tag("system")
@ExtendWith(OptimizedJvm.class)
class PollingTurnStressTest implements Agent
{
    private static final int ROUNDS_PER_BLOCK = 256;

    private final SharedRunner runner = new SharedRunner(this, new ClientContext(), () -> false);
    private final PollingTurn turn = runner.pollingTurn();
    private final List<TaskThreads> clients = List.of(newClient(), newClient());
    private final Queue<Runnable> arriving = new ConcurrentLinkedQueue<>();
    private final AtomicInteger doneCount = new AtomicInteger();
    private volatile boolean hasRunInTurn;
    private int addedCount;

    @Test
    void shouldRunEachTaskWhoeverEndsTheTurn()
    {
        clients.forEach((client) -> client.pollWith(turn));
        runner.start();
        Rounds.await("a task has run in the polling thread", () ->
        {
            runRound(1);
            return hasRunInTurn;
        });

        Rounds.repeat(this::runRound);

        clients.forEach(TaskThreads::close);
        Rounds.await("all workers have ended", () ->
            clients.stream().allMatch((client) -> 0 == client.workers().threadCount()));
        runner.close(() -> {});
        assertEquals(addedCount, doneCount.get());
    }

    @Override
    public int doWork()
    {
        final Runnable handOver = arriving.poll();
        if (null == handOver)
        {
            return 0;
        }
        handOver.run();
        return 1;
    }

    @Override
    public String roleName()
    {
        return "probe";
    }

    private void runRound(final int round)
    {
        if (0 == round % ROUNDS_PER_BLOCK)
        {
            // If the first task has the turn, only an I/O thread can bring the second one.
            final CompletableFuture<Void> gate = new CompletableFuture<>();
            arrive(gate::join);
            arrive(() -> gate.complete(null));
        }
        else
        {
            arrive(0 == Rounds.random(8) ? turn::leave : () -> {});
        }
        Rounds.jitter(0, 2_000);
        if (0 == Rounds.random(8))
        {
            turn.end();
        }
        Rounds.await("the tasks have run", () -> addedCount == doneCount.get());
    }

    private void arrive(final Runnable task)
    {
        final TaskThreads client = clients.get(0 == Rounds.random(4) ? 1 : 0);
        addedCount++;
        arriving.add(() -> client.execute(() ->
        {
            if (turn.isHeldByCaller())
            {
                hasRunInTurn = true;
            }
            task.run();
            doneCount.incrementAndGet();
        }));
        runner.wake();
    }

    private static TaskThreads newClient()
    {
        return new TaskThreads(2, Integer::toString, SystemNanoClock.INSTANCE);
    }
}
