package io.perigee.client.internal.thread;

import org.agrona.LangUtil;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.function.ToIntFunction;

/**
 * A call that HotSpot cannot inline. C2 compiles a chain of calls again at each level, with all levels below it, and
 * once more after each branch that is taken for the first time. Until then the code is profiled, and several times
 * slower. A boundary between two stages has each of them compiled once, and costs a few nanoseconds.
 */
public final class CompileBoundary
{
    /** Not final: C2 inlines through a constant handle. */
    private static MethodHandle applyAsInt = find();

    private CompileBoundary()
    {
    }

    /** Returns the result of the stage, and throws what it throws. */
    public static <T> int call(final ToIntFunction<T> stage, final T argument)
    {
        try
        {
            return (int)applyAsInt.invokeExact(stage, argument);
        }
        catch (final Throwable failure)
        {
            LangUtil.rethrowUnchecked(failure);
            return 0;
        }
    }

    private static MethodHandle find()
    {
        try
        {
            return MethodHandles.lookup().findVirtual(
                ToIntFunction.class, "applyAsInt", MethodType.methodType(int.class, Object.class));
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
