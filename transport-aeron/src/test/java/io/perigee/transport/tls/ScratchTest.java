package io.perigee.transport.tls;

import org.junit.jupiter.api.Test;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ScratchTest
{
    @Test
    void shouldNotGrowWithThreads() throws InterruptedException
    {
        final Set<Scratch> used = new HashSet<>();
        for (int i = 0; i < 3 * Scratch.POOL_SIZE; i++)
        {
            final Thread thread = new Thread(() ->
            {
                try (Scratch scratch = Scratch.borrow())
                {
                    used.add(scratch);
                }
            });
            thread.start();
            thread.join();
        }

        assertTrue(used.size() <= Scratch.POOL_SIZE);
    }

    @Test
    void shouldNeverLendMemoryTwice()
    {
        final List<Scratch> borrowed = Stream.generate(Scratch::borrow).limit(Scratch.POOL_SIZE + 2).toList();
        borrowed.forEach(Scratch::close);

        assertEquals(borrowed.size(), Set.copyOf(borrowed).size());
    }
}
