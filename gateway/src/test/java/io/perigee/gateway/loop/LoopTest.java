package io.perigee.gateway.loop;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

class LoopTest
{
    @Test
    void shouldRunNoTimerAfterTheWorkersHaveEnded()
    {
        final List<Throwable> errors = new ArrayList<>();
        try (Loop loop = new Loop(System::nanoTime, System::currentTimeMillis, errors::add, (notice) -> {}))
        {
            loop.start();
            loop.workers().execute(() ->
            {
                try
                {
                    new CountDownLatch(1).await();
                }
                catch (final InterruptedException ex)
                {
                    loop.after(0, () -> loop.workers().execute(() -> {}));
                }
            });
        }

        assertEquals(List.of(), errors);
    }
}
