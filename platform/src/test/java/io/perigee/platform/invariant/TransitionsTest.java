package io.perigee.platform.invariant;

import org.junit.jupiter.api.Test;

import static java.lang.Thread.State.NEW;
import static java.lang.Thread.State.RUNNABLE;
import static java.lang.Thread.State.TERMINATED;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class TransitionsTest
{
    @Test
    void shouldAllowOnlyTheDeclaredTransitions()
    {
        final Transitions<Thread.State> legal =
            new Transitions<Thread.State>().from(NEW, RUNNABLE).fromAny(TERMINATED);

        assertEquals(RUNNABLE, legal.check(NEW, RUNNABLE));
        assertEquals(TERMINATED, legal.check(RUNNABLE, TERMINATED));
        assertThrows(IllegalStateException.class, () -> legal.check(NEW, NEW));
        assertEquals("java.lang.Thread$State cannot change from RUNNABLE to NEW",
            assertThrows(IllegalStateException.class, () -> legal.check(RUNNABLE, NEW)).getMessage());
    }
}
