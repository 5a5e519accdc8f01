package io.perigee.client.producer;

import io.perigee.common.message.Message;

/**
 * Receives the one outcome of a request, in a thread for callbacks.
 */
public interface RequestCallback
{
    /** The first reply has arrived. */
    void onSuccess(Message message);

    /** The send has failed, or there is a {@link io.perigee.client.exception.RequestTimeoutException}. */
    void onException(Throwable e);
}
