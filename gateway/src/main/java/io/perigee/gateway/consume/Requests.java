package io.perigee.gateway.consume;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.ErrorCode;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * What the handlers of consumers' requests have in common.
 */
public final class Requests
{
    private Requests()
    {
    }

    public static String group(final Request request)
    {
        return NameChecks.checkGroup(request.command().text(Consuming.GROUP));
    }

    public static QueueName queue(final Request request)
    {
        return new QueueName(
            NameChecks.checkTopic(request.command().text("topic")), request.command().intValue("queueId"));
    }

    /** Continue with the result of a future. A failure of either becomes the answer. */
    public static <T> void then(final Request request, final CompletableFuture<T> future, final Consumer<T> next)
    {
        future.whenComplete((result, failure) ->
        {
            if (null == failure)
            {
                request.attempt(() -> next.accept(result));
            }
            else
            {
                fail(request, failure);
            }
        });
    }

    /** A missing queue has RocketMQ's result here. A send keeps the one after which clients try another queue. */
    public static void fail(final Request request, final Throwable failure)
    {
        final RuntimeException cause = Futures.cause(failure);
        request.fail(cause instanceof final PerigeeException error && ErrorCode.QUEUE_NOT_FOUND == error.code() ?
            new Refusal(ResultCode.INVALID_PARAMETER, Refusals.of(error).getMessage()) : cause);
    }
}
