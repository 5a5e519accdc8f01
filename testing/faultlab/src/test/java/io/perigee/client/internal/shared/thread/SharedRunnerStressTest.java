package io.perigee.client.internal.shared.thread;

import io.perigee.client.ClientContext;
import io.perigee.faultlab.stress.OptimizedJvm;
import io.perigee.faultlab.stress.Rounds;
import org.agrona.concurrent.Agent;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.concurrent.atomic.AtomicInteger;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
@ExtendWith(OptimizedJvm.class)
class SharedRunnerStressTest
{
    private final ClientContext context = new ClientContext();
    private final IoThreads threads = new IoThreads(2);
    private final AtomicInteger overlapCount = new AtomicInteger();

    /** With two callers, one agent often starts while the last other one ends the I/O threads. */
    @Test
    void shouldStepAgentsAloneAndNotAfterTheirClose()
    {
        final Thread other = Rounds.start(() -> Rounds.repeat(this::runAgent));
        Rounds.repeat(this::runAgent);
        Rounds.join(other);

        Rounds.await("the I/O threads have ended", () ->
            Thread.getAllStackTraces().keySet().stream().noneMatch((it) -> it.getName().startsWith("perigee-io")));
    }

    private void runAgent(final int round)
    {
        final Probe probe = new Probe();
        threads.add(0 == round % 2 ? probe.runner : probe.runner.spread());
        Rounds.await("the agent has a cycle", () -> probe.cycleCount > 0);
        final Thread caller = Rounds.start(() ->
        {
            for (int i = Rounds.random(200); i > 0; i--)
            {
                probe.runner.tryStep(Probe::step, probe);
                probe.runner.wake();
            }
            probe.close();
        });
        Rounds.jitter(0, 300_000);
        probe.close();
        Rounds.join(caller);

        assertEquals(0, overlapCount.get(), "steps beside another one, or after the close");
    }

    private final class Probe implements Agent
    {
        private final SharedRunner runner = new SharedRunner(this, context, () -> false);
        private final AtomicInteger stepperCount = new AtomicInteger();
        private volatile int cycleCount;
        private int closeCount;
        private int releaseCount;

        @Override
        public int doWork()
        {
            cycleCount++;
            return step();
        }

        @Override
        public void onClose()
        {
            step();
            closeCount++;
        }

        @Override
        public String roleName()
        {
            return "probe";
        }

        /** A yield lets the others run within the step, also on one core. */
        int step()
        {
            overlapCount.addAndGet(stepperCount.getAndIncrement() + closeCount);
            Thread.yield();
            overlapCount.addAndGet(stepperCount.decrementAndGet() + closeCount);
            return 1;
        }

        void close()
        {
            runner.close(() -> releaseCount++);
            assertEquals(1, closeCount);
            assertEquals(1, releaseCount);
        }
    }
}
