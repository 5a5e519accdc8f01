package io.perigee.client.producer;

import io.perigee.common.message.Message;

/**
 * Receives the one outcome of a request, in a thread for callbacks.
 */
public interface RequestCallback
{
    /** The first reply has arrived. */
    void onSuccess(Message message);

    /**
     * Called if the request could not be sent, or with a {@link io.perigee.client.exception.RequestTimeoutException} if
     * no reply has arrived in time.
     */
    void onException(Throwable e);
}
