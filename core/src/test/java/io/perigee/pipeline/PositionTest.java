package io.perigee.pipeline;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class PositionTest
{
    private final Position position =
        new Position(new AtomicCounter(new UnsafeBuffer(ByteBuffer.allocateDirect(128)), 0));

    @Test
    void shouldGoBackOnlyAtACut()
    {
        position.set(128);
        position.set(128);
        assertThrows(IllegalStateException.class, () -> position.set(64));
        assertEquals(128, position.get());

        position.reset(64);
        assertEquals(64, position.get());
    }

    @Test
    void shouldRunTheActionOnceForEachMovePastAStep()
    {
        final List<Long> seen = new ArrayList<>();
        position.onEach(1024, () -> seen.add(position.get()));
        LongStream.of(8, 1016, 1024, 2040, 9000, 9008).forEach(position::set);

        assertEquals(List.of(1024L, 9000L), seen);
    }
}
