package io.perigee.gateway.admin;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.util.function.Supplier;

/** Tolerates errors of Perigee that are none in RocketMQ, such as the deletion of a missing topic. */
final class Errors
{
    private Errors()
    {
    }

    static <T> T orElse(final ErrorCode tolerated, final Supplier<T> call, final T otherwise)
    {
        try
        {
            return call.get();
        }
        catch (final PerigeeException ex)
        {
            if (tolerated != ex.code())
            {
                throw ex;
            }
            return otherwise;
        }
    }

    /** Returns whether the call has succeeded. */
    static boolean ignore(final ErrorCode tolerated, final Runnable call)
    {
        final Supplier<Boolean> attempt = () ->
        {
            call.run();
            return true;
        };

        return orElse(tolerated, attempt, false);
    }
}
