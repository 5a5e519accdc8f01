package io.perigee.transport.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.logbuffer.BufferClaim;
import io.perigee.transport.thread.CompileBoundary;
import org.agrona.LangUtil;

import java.lang.invoke.MethodHandle;

/**
 * Calls Aeron's claim in a way that HotSpot cannot inline. On Java 17, C2 compiles each method that inlines it twice
 * ("retry without subsuming loads" in {@code -XX:+LogCompilation}), and these are the largest methods of broker and
 * client.
 */
final class ClaimCall
{
    private static MethodHandle tryClaim =
        CompileBoundary.find(ExclusivePublication.class, "tryClaim", long.class, int.class, BufferClaim.class);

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
}
