package io.perigee.client.internal.classic.producer;

import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.exception.RequestTimeoutException;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.protocol.ErrorCode;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;

/**
 * A request until its first outcome: a reply, a failed send, or the timeout. Any thread.
 */
final class PendingRequest extends CompletableFuture<Message> implements SendCallback
{
    final long id;
    final long deadlineNs;
    final SendOrigin producer;
    private final String topic;
    private final long timeoutMs;
    private volatile boolean isStored;

    PendingRequest(
        final long id, final SendOrigin producer, final String topic, final long timeoutMs, final long deadlineNs)
    {
        this.id = id;
        this.producer = producer;
        this.topic = topic;
        this.timeoutMs = timeoutMs;
        this.deadlineNs = deadlineNs;
    }

    @Override
    public void onSuccess(final SendResult result)
    {
        isStored = true;
    }

    @Override
    public void onException(final Throwable failure)
    {
        completeExceptionally(failure);
    }

    void expire()
    {
        completeExceptionally(new RequestTimeoutException(ClientErrorCode.REQUEST_TIMEOUT_EXCEPTION,
            "the request to " + topic + (isStored ? " is stored" : " may be stored") + ", but after " + timeoutMs +
            " ms " + SendFailure.describe(ErrorCode.NO_REPLY)));
    }

    /**
     * Wait for the outcome. After an interrupt a reply is dropped.
     *
     * @throws ExecutionException with the failure of the send, or the timeout.
     */
    Message await(final long waitNs) throws InterruptedException, ExecutionException
    {
        try
        {
            return ClientRuntime.current().get(this, waitNs);
        }
        catch (final TimeoutException ex)
        {
            expire();
            return get();
        }
        finally
        {
            cancel(false);
        }
    }
}
