package io.perigee.transport.aeron.driver;

import io.perigee.broker.state.Signals;
import io.perigee.faultlab.stress.OptimizedJvm;
import io.perigee.faultlab.stress.Rounds;
import io.perigee.pipeline.Position;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.IntSupplier;

/** The background thread sleeps for an hour, where a real one would find its work after the next sleep. */
@Tag("system")
@ExtendWith(OptimizedJvm.class)
class BackgroundWakeStressTest
{
    private static final int STEP_LENGTH = 1024;

    private final Waiter waiter = new Waiter(WaitPlan.every(TimeUnit.HOURS.toNanos(1)));
    private volatile int seenCount;
    private volatile boolean isOver;
    private int count;

    @Test
    void shouldLoseNoRequest()
    {
        final AtomicInteger requests = new AtomicInteger();
        final Signals signals = new Signals();
        signals.connect(waiter, waiter);
        race(requests::getAcquire, (number) ->
        {
            requests.setRelease(number);
            (0 == Rounds.random(2) ? (Runnable)signals::wakeHousekeeping : (Runnable)signals::wakePrefetcher).run();
        });
    }

    @Test
    void shouldLoseNoStepOfTheLog()
    {
        final Position position = new Position(new AtomicCounter(new UnsafeBuffer(ByteBuffer.allocateDirect(128)), 0));
        position.onEach(STEP_LENGTH, waiter::wake);
        race(() -> (int)(position.get() / STEP_LENGTH), (number) -> position.set((long)number * STEP_LENGTH));
    }

    @Test
    void shouldLoseNoBurstInSharedMemory()
    {
        final ConductorRest rest = new ConductorRest(() -> 0, () -> 0, 0, waiter);
        race(() -> seenCount + (rest.takeEighths(false) > 0 ? 1 : 0), (number) ->
        {
            rest.onSharedMemory(1);
            rest.onSharedMemory(ConductorRest.BUSY_EIGHTHS - 1);
        });
    }

    /** @param cycle of the background thread, which returns the number of the last work that it has found. */
    private void race(final IntSupplier cycle, final IntConsumer publish)
    {
        final Thread background = Rounds.start(() ->
        {
            while (!isOver)
            {
                seenCount = cycle.getAsInt();
                waiter.idle(0);
            }
        });
        Rounds.repeat((round) ->
        {
            Rounds.jitter(0, 1 << 4 + Rounds.random(9));
            publish.accept(++count);
            Rounds.await("the thread has seen its work", () -> count == seenCount);
        });
        isOver = true;
        waiter.stop();
        Rounds.join(background);
    }
}
