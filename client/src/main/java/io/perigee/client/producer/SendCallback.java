package io.perigee.client.producer;

/**
 * Receives the outcome of an asynchronous send. Called once for each send, by a thread of the producer's callback pool.
 */
public interface SendCallback
{
    /**
     * The message is stored.
     *
     * @param sendResult tells where the message is stored.
     */
    void onSuccess(SendResult sendResult);

    /** Called if a send has failed: its message is not stored, or it is unknown whether it is stored. */
    void onException(Throwable e);
}
