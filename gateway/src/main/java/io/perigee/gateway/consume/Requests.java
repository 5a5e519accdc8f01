package io.perigee.gateway.consume;

import io.perigee.client.internal.Names;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.QueueName;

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
        return Names.checkGroup(request.command().text(Consuming.GROUP));
    }

    public static QueueName queue(final Request request)
    {
        return new QueueName(Names.checkTopic(request.command().text("topic")), request.command().intValue("queueId"));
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

    public static void fail(final Request request, final Throwable failure)
    {
        request.fail(Futures.cause(failure));
    }
}
