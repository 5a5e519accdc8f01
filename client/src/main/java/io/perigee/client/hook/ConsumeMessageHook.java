package io.perigee.client.hook;

/**
 * Runs around each call of a listener, in its thread. For a pull or poll with messages, both methods run before the
 * pull or poll returns. A failure of a hook is logged, and does not change the outcome. Several threads may call a hook
 * at once.
 */
public interface ConsumeMessageHook
{
    /** The name by which the log reports a failure of this hook. */
    String hookName();

    /** Called before the application gets the messages of the context. */
    void consumeMessageBefore(ConsumeMessageContext context);

    /**
     * Called after the listener has run, with the same context as {@link #consumeMessageBefore}. The context then holds
     * the outcome.
     */
    void consumeMessageAfter(ConsumeMessageContext context);
}
