package io.perigee.transport.thread;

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
    private static MethodHandle applyAsInt = find(ToIntFunction.class, "applyAsInt", int.class, Object.class);

    /**
     * A stage without a result.
     *
     * @param <T> of its argument.
     */
    @FunctionalInterface
    public interface Stage<T> extends ToIntFunction<T>
    {
        void run(T argument);

        @Override
        default int applyAsInt(final T argument)
        {
            run(argument);
            return 0;
        }
    }

    private CompileBoundary()
    {
    }

    public static <T> void run(final Stage<T> stage, final T argument)
    {
        call(stage, argument);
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

    /** A boundary before a public method. Its field must not be final: C2 inlines through a constant handle. */
    public static MethodHandle find(
        final Class<?> owner, final String name, final Class<?> result, final Class<?>... parameters)
    {
        try
        {
            return MethodHandles.lookup().findVirtual(owner, name, MethodType.methodType(result, parameters));
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
