package io.perigee.client.producer;

/**
 * Receives the outcome of an asynchronous send. Called once for each send, by a thread of the producer's callback pool.
 */
public interface SendCallback
{
    /**
     * The message is stored.
     *
     * @param sendResult where it is stored.
     */
    void onSuccess(SendResult sendResult);

    /**
     * The message is not stored, or it is not known whether it is.
     */
    void onException(Throwable e);
}
