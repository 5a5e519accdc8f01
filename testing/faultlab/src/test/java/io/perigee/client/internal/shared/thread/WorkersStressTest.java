package io.perigee.client.internal.shared.thread;

import io.perigee.faultlab.stress.OptimizedJvm;
import io.perigee.faultlab.stress.Rounds;
import io.perigee.platform.idle.WaitPlan;
import org.agrona.concurrent.SystemNanoClock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@ExtendWith(OptimizedJvm.class)
class WorkersStressTest
{
    private static final int CLIENT_COUNT = 4;
    private static final int MAX_THREADS = 2;

    private final Workers workers = new Workers();
    private final AtomicInteger doneCount = new AtomicInteger();
    private int addedCount;
    /** Only the hand-over of tasks orders its changes. */
    private int unguardedCount;

    @Test
    void shouldRunEachTaskOnceWheneverItComes()
    {
        final List<TaskThreads> clients = List.of(newClient(1), newClient(MAX_THREADS));
        Rounds.repeat((round) ->
        {
            final TaskThreads client = clients.get(Rounds.random(clients.size()));
            client.execute(() ->
            {
                unguardedCount++;
                doneCount.setRelease(round);
            });
            Rounds.await("the task has run", () -> round == doneCount.get());
            assertEquals(round, unguardedCount);
            pauseIntoAStepOfTheWorker(64);
        });
    }

    @Test
    void shouldStartTheLimitOfEachClientWhileAllCallsBlock()
    {
        final List<TaskThreads> clients = IntStream.range(0, CLIENT_COUNT).mapToObj((i) -> newClient(MAX_THREADS))
            .toList();
        Rounds.repeat((round) ->
        {
            // Brief calls leave some workers polling, and others asleep.
            for (int i = Rounds.random(8); i > 0; i--)
            {
                clients.forEach((client) -> add(client, () -> {}));
                Rounds.await("the brief calls have run", this::isDone);
            }
            pauseIntoAStepOfTheWorker(4);

            final CompletableFuture<Void> gate = new CompletableFuture<>();
            final AtomicInteger blockedCount = new AtomicInteger();
            final List<TaskThreads> blocking = clients.subList(0, 1 + Rounds.random(CLIENT_COUNT));
            for (final TaskThreads client : blocking)
            {
                IntStream.range(0, MAX_THREADS).forEach((i) -> add(client, () ->
                {
                    blockedCount.incrementAndGet();
                    gate.join();
                }));
                add(client, () -> assertTrue(gate.isDone(), "a call has begun beyond the limit"));
            }
            Rounds.await("all calls block", () -> blockedCount.get() == MAX_THREADS * blocking.size());
            gate.complete(null);
            Rounds.await("all calls have ended", this::isDone);
        });
    }

    @Test
    void shouldEndAllThreadsWheneverTheLastClientCloses()
    {
        Rounds.repeat((round) ->
        {
            final TaskThreads client = newClient(MAX_THREADS);
            IntStream.rangeClosed(0, Rounds.random(3)).forEach((i) -> add(client, () -> {}));
            Rounds.await("the tasks have run", this::isDone);
            pauseIntoAStepOfTheWorker(2);
            client.close();
            if (0 == Rounds.random(4))
            {
                add(client, () -> {});
            }
            Rounds.await("all workers have ended", () -> isDone() && 0 == workers.threadCount());
        });
    }

    /** The worker ends its visit, or in one of so many calls its polling. */
    private static void pauseIntoAStepOfTheWorker(final int callsPerSleep)
    {
        if (0 == Rounds.random(callsPerSleep))
        {
            Rounds.jitter(WaitPlan.POLL_NS - 2_000, WaitPlan.POLL_NS + 8_000);
        }
        else
        {
            Rounds.jitter(0, 300);
        }
    }

    private void add(final TaskThreads client, final Runnable task)
    {
        addedCount++;
        client.execute(() ->
        {
            task.run();
            doneCount.incrementAndGet();
        });
    }

    private boolean isDone()
    {
        return addedCount == doneCount.get();
    }

    private TaskThreads newClient(final int maxThreads)
    {
        return new TaskThreads(workers, maxThreads, Integer::toString, SystemNanoClock.INSTANCE);
    }
}
