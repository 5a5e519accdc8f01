package io.perigee.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import org.agrona.LangUtil;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Calls Aeron's claim in a way that HotSpot cannot inline. On Java 17, C2 compiles each method that inlines it twice
 * ("retry without subsuming loads" in {@code -XX:+LogCompilation}), and these are the largest methods of broker and
 * client.
 */
final class ClaimCall
{
    /** Not final: C2 inlines through a constant handle. */
    private static MethodHandle tryClaim = find();

    private ClaimCall()
    {
    }

    static long tryClaim(final ExclusivePublication publication, final int lengthBytes, final BufferClaim claim)
    {
        try
        {
            return (long)tryClaim.invokeExact(publication, lengthBytes, claim);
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
            return MethodHandles.lookup().findVirtual(ExclusivePublication.class, "tryClaim",
                MethodType.methodType(long.class, int.class, BufferClaim.class));
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
