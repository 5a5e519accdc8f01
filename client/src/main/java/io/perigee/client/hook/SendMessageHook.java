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
     * Called with the context of {@link #sendMessageBefore}, which now has a result or an exception. It runs in the
     * sending thread, or in the thread of the callback before the callback. A one-way send has no result.
     */
    void sendMessageAfter(SendMessageContext context);
}
