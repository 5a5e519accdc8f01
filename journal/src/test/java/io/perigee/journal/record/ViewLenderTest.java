package io.perigee.journal.record;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

class ViewLenderTest
{
    private final RecordView message = new RecordView().wrap(new UnsafeBuffer(new byte[256]), 0);
    private final ViewLender lender = new ViewLender();

    @Test
    void shouldFailInEachAccessorAfterTheCall()
    {
        final RecordView view = lender.lend(message);
        lender.expire();

        for (final Method method : RecordView.class.getMethods())
        {
            if (0 == method.getParameterCount() && Object.class != method.getDeclaringClass() &&
                !"toString".equals(method.getName()))
            {
                assertInstanceOf(IllegalStateException.class, assertThrows(
                    InvocationTargetException.class, () -> method.invoke(view), method::getName).getCause());
            }
        }
    }

    @Test
    void shouldLendNoViewAgainOnceAKeptOneWasUsed()
    {
        final List<RecordView> kept = new ArrayList<>();
        for (int i = 0; i < 3_000; i++)
        {
            kept.add(lender.lend(message));
            lender.expire();
        }

        lender.lend(message);
        kept.forEach((view) -> assertThrows(IllegalStateException.class, view::buffer));
        for (int i = 0; i < 3_000; i++)
        {
            lender.expire();
            assertEquals(message.buffer(), lender.lend(message).buffer());
            assertThrows(IllegalStateException.class, kept.get(i)::buffer);
        }
    }
}
