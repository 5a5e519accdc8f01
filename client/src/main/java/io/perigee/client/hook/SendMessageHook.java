package io.perigee.client.hook;

/**
 * Runs once around each send, however many attempts that takes. A failure of a hook is logged, and does not change the
 * send. Several threads may call a hook at once.
 */
public interface SendMessageHook
{
    /** For the log. */
    String hookName();

    /** Called by the sending thread before the message is encoded, so it may add properties. */
    void sendMessageBefore(SendMessageContext context);

    /**
     * Called with the same context, which now has a result or an exception: by the sending thread, or by the thread of
     * the callback before that. A one-way send has no result.
     */
    void sendMessageAfter(SendMessageContext context);
}
