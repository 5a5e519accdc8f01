package io.perigee.transport.mux;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.concurrent.CompletableFuture;

import static org.junit.jupiter.api.Assertions.assertEquals;

class BacklogTest
{
    private static final int FRAMES = 200_000;
    private static final int LONG_LENGTH = 4000;

    @Test
    void shouldPassEachFrameToAnotherThreadWhileBuffersGrowAndAreFreed()
    {
        final Backlog backlog = new Backlog(false);
        final CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> addAll(backlog));
        int count = 0;
        while (!writer.isDone() || !backlog.isEmpty())
        {
            if (backlog.hasNext())
            {
                assertEquals(length(count), backlog.length());
                assertEquals(count, backlog.buffer().getInt(backlog.offset()));
                assertEquals(~count, backlog.buffer().getInt(backlog.offset() + length(count) - Integer.BYTES));
                backlog.next();
                count++;
            }
        }

        writer.join();
        assertEquals(FRAMES, count);
    }

    private static void addAll(final Backlog backlog)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[LONG_LENGTH]);
        for (int i = 0; i < FRAMES; i++)
        {
            frame.putInt(0, i);
            frame.putInt(length(i) - Integer.BYTES, ~i);
            backlog.add(frame, 0, length(i));
        }
    }

    private static int length(final int number)
    {
        return 0 == number % 500 ? LONG_LENGTH : 8 + number % 23;
    }
}
