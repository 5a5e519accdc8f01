package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Timeout(value = 20, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SharedRunnerTest
{
    private final PerigeeClient client =
        PerigeeClient.connect(new ClientContext().transportLauncher(() -> SharedTransport.lease(null)));
    private final List<Probe> probes = new ArrayList<>();

    @AfterEach
    void after()
    {
        probes.forEach(Probe::close);
        client.close();
    }

    @Test
    void shouldRunIdleAgentsRarelyInOneThreadThatEndsWithTheLast()
    {
        final long startNs = System.nanoTime();
        Stream.generate(() -> start(() -> 0)).limit(100).toList()
            .forEach((probe) -> await(() -> probe.cycles.get() >= 4));

        assertTrue(System.nanoTime() - startNs > SharedRunner.REST_NS);
        assertTrue(probes.stream().map((probe) -> probe.thread).distinct().count() < 4);
        final Thread thread = probes.get(0).thread;
        probes.forEach(Probe::close);
        assertFalse(thread.isAlive());
    }

    @Test
    void shouldNotInheritFromTheStartingThread() throws InterruptedException
    {
        final Thread starter = new Thread(() -> start(() -> 0));
        starter.setDaemon(true);
        starter.setContextClassLoader(ClassLoader.getPlatformClassLoader());
        starter.start();
        starter.join();
        final Probe probe = probes.get(0);
        await(() -> null != probe.thread);

        assertFalse(probe.thread.isDaemon());
        assertSame(SharedRunner.class.getClassLoader(), probe.thread.getContextClassLoader());
    }

    @Test
    void shouldSpreadAgentsOverAFixedSetOfThreads()
    {
        final IoThreads threads = new IoThreads(3);
        for (int i = 0; i < 7; i++)
        {
            final Probe probe = new Probe(() -> 1);
            probes.add(probe);
            threads.add(i < 3 ? probe.runner : probe.runner.spread());
        }
        probes.forEach((probe) -> await(() -> probe.cycles.get() > 1000));

        assertEquals(List.of("", "", "", "-1", "-2", "-1", "-2"),
            probes.stream().map((probe) -> probe.thread.getName().substring("perigee-io".length())).toList());
        probes.forEach(Probe::close);
        probes.forEach((probe) -> assertFalse(probe.thread.isAlive()));
    }

    @Test
    void shouldNotSpinForAnAgentThatWakesItself()
    {
        final Probe probe = start(() ->
        {
            probes.get(0).runner.wake();
            return 0;
        });
        final long startNs = System.nanoTime();
        await(() -> System.nanoTime() - startNs > SharedRunner.REST_NS);
        final long countedNs = System.nanoTime();
        final int cycles = probe.cycles.get();
        await(() -> probe.cycles.get() > cycles + 100);

        assertTrue(System.nanoTime() - countedNs > SharedRunner.REST_NS);
    }

    @Test
    void shouldRefuseAStepWithinAStepAndAfterTheEnd()
    {
        final SharedRunner runner = new Probe(() -> 0).runner;

        assertEquals(7, runner.tryStep(Integer::intValue, 7));
        assertEquals(SharedRunner.NOT_STEPPED, runner.tryStep((it) -> runner.tryStep(Integer::intValue, it), 7));
        runner.close(() -> {});
        assertEquals(SharedRunner.NOT_STEPPED, runner.tryStep(Integer::intValue, 7));
    }

    @Test
    void shouldRunTheOthersWhileAnAgentBlocksOrFails()
    {
        final CompletableFuture<Integer> gate = new CompletableFuture<>();
        final Probe blocked = start(gate::join);
        await(() -> null != blocked.thread);
        final AtomicInteger failures = new AtomicInteger(1);
        final Probe failing = start(() ->
        {
            if (failures.getAndDecrement() > 0)
            {
                throw new AssertionError("of the application's strategy");
            }
            return 0;
        });

        await(() -> failing.cycles.get() > 1);
        assertEquals(1, blocked.cycles.get());
        gate.complete(0);
        await(() -> blocked.cycles.get() > 1);
    }

    @Test
    void shouldKeepTheThreadOfALongRoundOfBusyAgents()
    {
        final IoThreads threads = new IoThreads(1);
        final AtomicReference<Thread> last = new AtomicReference<>();
        final AtomicInteger keptRounds = new AtomicInteger();
        probes.add(new Probe(() ->
        {
            final boolean isKept = Thread.currentThread() == last.getAndSet(Thread.currentThread());
            keptRounds.updateAndGet((count) -> isKept && probes.get(40).cycles.get() > 0 ? count + 1 : 0);
            return 1;
        }));
        Stream.generate(() -> new Probe(() ->
        {
            final long startNs = System.nanoTime();
            await(() -> keptRounds.get() > 1 || System.nanoTime() - startNs > SharedRunner.REST_NS / 5);
            return 1;
        })).limit(40).forEach(probes::add);
        probes.forEach((probe) -> threads.add(probe.runner));

        await(() -> keptRounds.get() > 1);
    }

    @Test
    void shouldRunAPublishingAgentWithinALongRoundOfConsumers()
    {
        final IoThreads threads = new IoThreads(1);
        final Probe producer = new Probe(() -> 1);
        final AtomicInteger seenCycles = new AtomicInteger();
        final Probe first = new Probe(() ->
        {
            final long startNs = System.nanoTime();
            seenCycles.set(producer.cycles.get());
            await(() -> System.nanoTime() - startNs > SharedRunner.REST_NS / 10);
            return 1;
        });
        final CompletableFuture<Integer> cyclesBetween = new CompletableFuture<>();
        final Probe second = new Probe(() ->
        {
            cyclesBetween.complete(producer.cycles.get() - seenCycles.get());
            return 0;
        });
        first.runner.spread();
        second.runner.spread();
        probes.addAll(List.of(producer, first, second));
        probes.forEach((probe) -> threads.add(probe.runner));

        assertTrue(cyclesBetween.join() > 0);
    }

    @Test
    void shouldCloseCompletelyOnAnInterruptedThreadAndKeepTheFlag()
    {
        final Probe probe = start(() -> 0);

        Thread.currentThread().interrupt();
        probe.close();
        probe.close();

        assertTrue(Thread.interrupted());
        assertEquals(List.of("closed", "released"), probe.ends);
    }

    @Test
    void shouldCloseAfterTheCycleThatAsksForIt()
    {
        final CompletableFuture<Probe> self = new CompletableFuture<>();
        final Probe other = start(() -> 0);
        final Probe probe = start(() ->
        {
            self.join().close();
            other.close();
            self.join().ends.add("other " + other.ends);
            return 1;
        });
        self.complete(probe);
        await(() -> null != probe.thread);

        probe.close();

        assertEquals(List.of("other [closed, released]", "closed", "released"), probe.ends);
        assertEquals(1, probe.cycles.get());
    }

    private Probe start(final IntSupplier work)
    {
        final Probe probe = new Probe(work);
        probes.add(probe);
        probe.runner.start();
        return probe;
    }

    private static void await(final BooleanSupplier condition)
    {
        while (!condition.getAsBoolean())
        {
            assertFalse(Thread.interrupted());
            Thread.yield();
        }
    }

    private final class Probe implements Agent
    {
        private final SharedRunner runner = new SharedRunner(this, client.context(), () -> false);
        private final AtomicInteger cycles = new AtomicInteger();
        private final List<String> ends = new ArrayList<>();
        private final IntSupplier work;
        private volatile Thread thread;

        Probe(final IntSupplier work)
        {
            this.work = work;
        }

        @Override
        public int doWork()
        {
            cycles.incrementAndGet();
            thread = Thread.currentThread();
            return work.getAsInt();
        }

        @Override
        public void onClose()
        {
            ends.add(Thread.currentThread().isInterrupted() ? "interrupted" : "closed");
        }

        @Override
        public String roleName()
        {
            return "probe";
        }

        void close()
        {
            runner.close(() -> ends.add("released"));
        }
    }
}
