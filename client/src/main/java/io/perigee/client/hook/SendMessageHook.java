package io.perigee.client.hook;

/**
 * Runs once around each send, however many attempts that takes. A failure of a hook is logged, and does not change the
 * send. Several threads may call a hook at once.
 */
public interface SendMessageHook
{
    /** The name by which the log reports a failure of this hook. */
    String hookName();

    /** Called by the sending thread before the message is encoded, so it may add properties. */
    void sendMessageBefore(SendMessageContext context);

    /**
     * Called after a send, with the context that {@link #sendMessageBefore} got. The context now holds the result or
     * the exception; a one-way send has no result. This method runs in the sending thread or, if the send has a
     * callback, in the callback's thread just before the callback.
     */
    void sendMessageAfter(SendMessageContext context);
}
