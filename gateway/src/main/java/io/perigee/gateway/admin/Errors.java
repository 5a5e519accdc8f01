package io.perigee.gateway.admin;

import io.perigee.client.PerigeeException;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.request.Refusals;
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

    /** Returns null if the topic, queue or group of the call does not exist, or its name is not valid. */
    static <T> T orNull(final Supplier<T> call)
    {
        try
        {
            return call.get();
        }
        catch (final PerigeeException ex)
        {
            return switch (ex.code())
            {
                case TOPIC_NOT_FOUND, TOPIC_NAME_INVALID, QUEUE_NOT_FOUND, GROUP_NOT_FOUND, GROUP_NAME_INVALID -> null;
                default -> throw ex;
            };
        }
    }

    /** Give an error the result that RocketMQ has for it in this request. */
    static <T> T withResult(final ErrorCode error, final int resultCode, final Supplier<T> call)
    {
        try
        {
            return call.get();
        }
        catch (final PerigeeException ex)
        {
            throw error == ex.code() ? new Refusal(resultCode, Refusals.of(ex).getMessage()) : ex;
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
