package io.perigee.transport.thread;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class CompileBoundaryTest
{
    @Test
    void shouldPassOnResultAndFailure()
    {
        assertEquals(7, CompileBoundary.call(Integer::parseInt, "7"));
        assertThrows(NumberFormatException.class, () -> CompileBoundary.call(Integer::parseInt, "x"));
    }
}
