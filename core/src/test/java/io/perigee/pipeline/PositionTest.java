package io.perigee.pipeline;

import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;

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
}
