package io.perigee.gateway.session;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.lowlatency.admin.FailoverCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.protocol.ErrorCode;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/**
 * Turns calls into futures, and reads their failures.
 */
public final class Futures
{
    private Futures()
    {
    }

    static <T> CompletableFuture<T> run(final FailoverCalls calls, final Supplier<Call<T>> attempt)
    {
        final CompletableFuture<Supplier<T>> done = new CompletableFuture<>();
        calls.start(attempt, done::complete);
        return done.thenApply(Supplier::get);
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
