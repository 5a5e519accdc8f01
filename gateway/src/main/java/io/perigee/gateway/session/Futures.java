package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;

import java.util.concurrent.CompletionException;

/**
 * Reads the failures of futures.
 */
public final class Futures
{
    private Futures()
    {
    }

    /** The exception that a stage has thrown, without the wrapper of later stages. */
    public static RuntimeException cause(final Throwable failure)
    {
        final Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof RuntimeException unchecked ? unchecked : new IllegalStateException(cause);
    }

    public static ErrorCode code(final Throwable failure)
    {
        return cause(failure) instanceof PerigeeException refusal ? refusal.code() : ErrorCode.INTERNAL;
    }
}
